package io.ratiskv.sync.internal.job;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.MessageLoss;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.state.StoredRemedy;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Stores the status of jobs in the cluster as JSON, where tools can read it without access to the databases. */
public final class PublishedStatus {
    /** Running jobs report every {@link JobMonitor#REPORT_INTERVAL}; the rest allows for clock skew. */
    private static final Duration STALE_AFTER = Duration.ofMinutes(1);

    private static final int PAGE_KEYS_MAX = 500;

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    private PublishedStatus() {}

    public static void write(KvClient db, JobStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", status.type().name());
        fields.put("state", status.state().name());
        fields.put("problem", status.problem());
        fields.put("waiting", status.waiting());
        fields.put("held", status.held());
        fields.put("lag_ms", status.lag().toMillis());
        fields.put("rewinds", status.rewinds());
        fields.put("duplicates", status.duplicates());
        fields.put("reported_ms", status.reported().toEpochMilli());
        fields.put("notes", status.notes());
        fields.put("remedy", status.remedy().name());
        fields.put("losses", status.losses());
        status.consistentAt().ifPresent(time -> fields.put("consistent_ms", time.toEpochMilli()));
        StoreCalls.commit(db, Txn.of(Put.of(Bytes.of(JobKeys.statusKey(status.name())), Json.write(fields))));
    }

    public static void writeDifferences(KvClient db, String job, long different) {
        StoreCalls.commit(db, Txn.of(Put.of(JobKeys.differencesKey(job), Long.toString(different))));
    }

    public static OptionalLong readDifferences(Kv db, String job) {
        return db.get(JobKeys.differencesKey(job)).map(KeyValue::valueText).stream()
                .filter(text -> text.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .findFirst();
    }

    public static Optional<JobStatus> read(Kv db, String job) {
        // The relay may have stopped before it has reported a loss.
        return db.get(JobKeys.statusKey(job))
                .flatMap(entry -> parse(job, entry.value(), readDifferences(db, job)))
                .map(status -> status.type() == Job.Type.OUTBOX
                        ? withLosses(status, MessageLoss.addTo(status.losses(), db, job))
                        : status);
    }

    /**
     * Deletes the record of a loss, and removes all losses from the latest report, which a stopped job never renews.
     */
    public static void acceptLoss(KvClient db, String job) {
        StoreCalls.commit(db, Txn.of(Delete.key(JobKeys.lossKey(job))));
        read(db, job)
                .filter(status -> status.loss().isPresent())
                .ifPresent(status -> write(db, withLosses(status, List.of())));
    }

    private static JobStatus withLosses(JobStatus status, List<String> losses) {
        List<String> notes = Stream.concat(status.notes().stream(), losses.stream())
                .filter(note -> losses.contains(note) || !status.losses().contains(note))
                .distinct()
                .toList();
        return new JobStatus(
                status.name(),
                status.type(),
                status.state(),
                status.problem(),
                status.waiting(),
                status.held(),
                status.lag(),
                status.rewinds(),
                status.duplicates(),
                status.differences(),
                status.reported(),
                notes,
                status.consistentAt(),
                status.remedy(),
                losses);
    }

    public static List<JobStatus> readAll(Kv db) {
        return jobsWith(db, JobKeys::statusKey).stream()
                .flatMap(job -> read(db, job).stream())
                .toList();
    }

    /**
     * Returns the sorted names of the jobs that may have this key. Applications of earlier releases may have many keys
     * under the root, so at most a page of each folder is read.
     */
    public static Set<String> jobsWith(Kv db, UnaryOperator<String> keyOfJob) {
        Set<String> jobs = new TreeSet<>();
        Bytes end = Bytes.of(JobKeys.ROOT).prefixEnd();
        Bytes from = Bytes.of(JobKeys.ROOT);
        while (from != null) {
            RangeResult page = db.range(
                    Range.of(KeyRange.between(from, end)).withKeysOnly().limit(PAGE_KEYS_MAX));
            from = null;
            for (KeyValue entry : page.entries()) {
                folderOf(entry)
                        .filter(job -> entry.key().equals(Bytes.of(keyOfJob.apply(job))))
                        .ifPresent(jobs::add);
            }
            if (page.more()) {
                KeyValue last = page.entries().get(page.entries().size() - 1);
                Optional<String> unfinished = folderOf(last);
                unfinished.ifPresent(jobs::add);
                from = unfinished
                        .map(job -> Bytes.of(JobKeys.ROOT + job + "/").prefixEnd())
                        .orElse(last.key().next());
            }
        }
        return jobs;
    }

    /** Returns the part of the key between the root and the next slash, if there is one and it is text. */
    private static Optional<String> folderOf(KeyValue entry) {
        String key = entry.key().utf8();
        int slash = key.indexOf('/', JobKeys.ROOT.length());
        return slash >= 0 && entry.key().startsWith(Bytes.of(key.substring(0, slash)))
                ? Optional.of(key.substring(JobKeys.ROOT.length(), slash))
                : Optional.empty();
    }

    private static Optional<JobStatus> parse(String job, Bytes value, OptionalLong differences) {
        try {
            Map<String, Object> fields = Json.parseObject(value);
            Instant reported = Instant.ofEpochMilli(Json.integer(fields.get("reported_ms")));
            boolean isStale = reported.plus(STALE_AFTER).isBefore(Instant.now());
            JobStatus.State state =
                    isStale ? JobStatus.State.STOPPED : JobStatus.State.valueOf(Json.string(fields.get("state")));
            String problem = isStale ? "" : Json.string(fields.get("problem"));
            List<String> notes = texts(fields.getOrDefault("notes", List.of()));
            return Optional.of(new JobStatus(
                    job,
                    Job.Type.valueOf(Json.string(fields.get("type"))),
                    state,
                    problem,
                    Json.integer(fields.get("waiting")),
                    Json.integer(fields.get("held")),
                    Duration.ofMillis(Json.integer(fields.get("lag_ms"))),
                    Json.integer(fields.get("rewinds")),
                    Json.integer(fields.get("duplicates")),
                    differences,
                    reported,
                    notes,
                    Optional.ofNullable(fields.get("consistent_ms"))
                            .map(Json::integer)
                            .map(Instant::ofEpochMilli),
                    isStale ? Remedy.NONE : StoredRemedy.decode(fields.get("remedy")),
                    texts(fields.getOrDefault("losses", List.of()))));
        } catch (IllegalArgumentException e) {
            // Applications of earlier releases may use this prefix for their own keys.
            LOG.log(Level.DEBUG, "{0} is not the status of a job: {1}", JobKeys.statusKey(job), e.getMessage());
            return Optional.empty();
        }
    }

    private static List<String> texts(Object array) {
        return Json.array(array).stream().map(Json::string).toList();
    }
}
