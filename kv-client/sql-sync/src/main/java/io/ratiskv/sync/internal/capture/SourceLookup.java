package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.PublishedStatus;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the capture that writes a follower's prefix. Not thread-safe. */
public final class SourceLookup {
    private static final Pattern DEFAULT_PREFIX = Pattern.compile("tables/([^/]+)/.*");

    /** The store logs and counts each denied request. */
    private static final Duration DENIED_INTERVAL = Duration.ofMinutes(10);

    public enum Writer {
        CAPTURE,
        NO_CAPTURE,
        /** The store's user may not read the keys of other jobs. */
        UNKNOWN
    }

    /** @param schema empty unless the writer is a capture that has published it; see {@link SourceSchema} */
    public record Source(Writer writer, Optional<SourceSchema> schema) {
        public static Source of(SourceSchema schema) {
            return new Source(Writer.CAPTURE, Optional.of(schema));
        }
    }

    private final KvClient db;
    private final String prefix;
    private final Ticker retry = new Ticker(DENIED_INTERVAL);
    private boolean isDenied;
    private boolean mayReadSchema;

    /** The capture that is tried first, which saves a search; or empty. */
    private String likely;

    public SourceLookup(KvClient db, String prefix) {
        this.db = db;
        this.prefix = prefix;
        Matcher name = DEFAULT_PREFIX.matcher(prefix);
        this.likely = name.matches() ? name.group(1) : "";
    }

    public Source find() {
        if (!isDenied || retry.isDue()) {
            try {
                isDenied = false;
                return search();
            } catch (PermissionDeniedException e) {
                isDenied = true;
                mayReadSchema = false;
                retry.restart();
            }
        }
        return new Source(Writer.UNKNOWN, Optional.empty());
    }

    private Source search() {
        if (!likely.isEmpty() && !mayReadSchema) {
            requireReadable(db, KeyRange.key(JobKeys.schemaKey(likely)));
            mayReadSchema = true;
        }
        Optional<SourceSchema> expected = likely.isEmpty() ? Optional.empty() : schemaOf(likely);
        if (expected.isPresent()) {
            return Source.of(expected.get());
        }
        Writer writer = Writer.NO_CAPTURE;
        for (String job : jobs(db)) {
            if (db.get(JobKeys.receiptKey(job)).filter(this::coversPrefix).isPresent()) {
                Optional<SourceSchema> schema = schemaOf(job);
                if (schema.isPresent()) {
                    likely = job;
                    return Source.of(schema.get());
                }
                writer = Writer.CAPTURE;
            }
        }
        return new Source(writer, Optional.empty());
    }

    private static Set<String> jobs(KvClient db) {
        requireReadable(db, KeyRange.prefix(JobKeys.ROOT));
        return PublishedStatus.jobsWith(db, JobKeys::receiptKey);
    }

    /** Fails like a denied read, without sending one. Until roles are enforced, the job uses what the read returns. */
    private static void requireReadable(KvClient db, KeyRange keys) {
        AccessControl access = db.accessControl();
        if (!access.isGranted(Grant.of(Grant.Verb.READ, keys)).orElse(true)
                && access.status().required()) {
            throw new PermissionDeniedException("the store's user may not read " + keys, null);
        }
    }

    private Optional<SourceSchema> schemaOf(String capture) {
        return db.get(JobKeys.schemaKey(capture)).filter(this::coversPrefix).map(entry -> {
            try {
                return SourceSchema.decode(capture, entry.value());
            } catch (IllegalArgumentException e) {
                throw new JobBlockedException(
                        "the key " + entry.keyText() + " is not the schema of a capture: " + e.getMessage()
                                + "; delete it, and the capture writes it again",
                        e);
            }
        });
    }

    private boolean coversPrefix(KeyValue entry) {
        return prefixOf(entry).filter(prefix::startsWith).isPresent();
    }

    /** Returns the longer prefixes that captures write below this one; none if their receipts may not be read. */
    static List<String> prefixesBelow(KvClient db, String prefix) {
        try {
            return jobs(db).stream()
                    .flatMap(job -> db.get(JobKeys.receiptKey(job)).flatMap(SourceLookup::prefixOf).stream())
                    .filter(other -> other.startsWith(prefix) && !other.equals(prefix))
                    .toList();
        } catch (PermissionDeniedException e) {
            return List.of();
        }
    }

    /** The receipt of an outbox has an empty prefix. */
    private static Optional<String> prefixOf(KeyValue entry) {
        try {
            return Json.parseObject(entry.value()).get("prefix") instanceof String written && !written.isEmpty()
                    ? Optional.of(written)
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            // Applications of earlier releases may have their own keys under the root.
            return Optional.empty();
        }
    }
}
