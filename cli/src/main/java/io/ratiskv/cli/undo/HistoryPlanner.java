package io.ratiskv.cli.undo;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Plans how to undo the changes of some revisions, from history. It writes nothing.
 *
 * <p>History is read twice. The first pass goes up to the revision of the plan and notes, without values, what happened
 * to each key. The second pass reads the previous values and passes on one step for each key. If the notes exceed their
 * budget, the greatest keys are left to a further round. Memory is that budget plus the events of one revision.
 *
 * <p>The expiry of a key is not a change: it is never undone, and does not protect the key as a later change would.
 */
public final class HistoryPlanner {
    /** At most about 400,000 short keys in a round. */
    private static final long NOTES_BYTES_MAX =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 4);

    private static final int NOTE_BYTES = 140;

    /**
     * The changes to undo.
     *
     * @param first the first revision, inclusive
     * @param last the last revision, inclusive
     * @param onlyDeletes whether to undo only the last deletion of each key, and no puts
     */
    public record Selection(KeyRange keys, long first, long last, boolean onlyDeletes) {}

    /** What happened to one key. */
    private static final class Note {
        /** The events up to and including the one whose previous state is restored. The second pass counts it down. */
        int untilUndone;

        int events;
        long newestRevision;
        boolean exists;
        boolean leased;
        Optional<Instant> expiresAt = Optional.empty();
        long checksum;
    }

    private final KvClient db;
    private final Selection selection;
    private final Exclusions exclusions;
    private final long notesBytesMax;
    private final UndoSummary summary = new UndoSummary();
    private final TreeMap<Bytes, Note> notes = new TreeMap<>();
    private long notesBytes;
    /** The first key of the next round; null if this one is the last. */
    private @Nullable Bytes postponed;

    public HistoryPlanner(KvClient db, Selection selection, Exclusions exclusions) {
        this(db, selection, exclusions, NOTES_BYTES_MAX);
    }

    HistoryPlanner(KvClient db, Selection selection, Exclusions exclusions, long notesBytesMax) {
        this.db = db;
        this.selection = selection;
        this.exclusions = exclusions;
        this.notesBytesMax = notesBytesMax;
    }

    /**
     * Passes on a step for each key that the selection changed. Call it once.
     *
     * @param revision the revision as of which to decide; at least the last of the selection
     * @throws io.ratiskv.client.CompactedException if history does not reach back to the selection
     */
    public UndoSummary plan(long revision, Consumer<Step> steps) throws InterruptedException {
        if (selection.first() > selection.last()) {
            return summary;
        }
        KeyRange rest = selection.keys();
        while (true) {
            boolean firstRound = rest.equals(selection.keys());
            read(Watch.of(rest), revision, changes -> {
                if (firstRound) {
                    summarize(changes);
                }
                changes.events().forEach(this::note);
            });
            Bytes next = postponed;
            if (!notes.isEmpty()) {
                KeyRange noted = next == null ? rest : KeyRange.of(rest.start(), next);
                read(Watch.of(noted).withPrevious(), summary.last(), changes -> decide(changes, steps));
            }
            if (next == null) {
                return summary;
            }
            rest = KeyRange.of(next, rest.end());
            notes.clear();
            notesBytes = 0;
            postponed = null;
        }
    }

    private void read(Watch watch, long through, Consumer<WatchItem.Changes> reader) throws InterruptedException {
        try (Changes changes = new Changes(db, watch.from(selection.first()))) {
            changes.readThrough(through, revision -> {
                if (revision.revision() <= through) {
                    reader.accept(revision);
                }
            });
        }
    }

    private boolean isSelected(Event event) {
        return event.revision() <= selection.last() && !event.expired() && !(selection.onlyDeletes() && event.isPut());
    }

    private void summarize(WatchItem.Changes changes) {
        long selected = changes.events().stream().filter(this::isSelected).count();
        long deletes = changes.events().stream()
                .filter(event -> !event.isPut() && !event.expired())
                .count();
        if (selected > 0) {
            summary.add(new UndoSummary.Revision(changes.revision(), selected - deletes, deletes));
        }
    }

    private void note(Event event) {
        Bytes key = event.key();
        if (postponed != null && key.compareTo(postponed) >= 0) {
            return;
        }
        Note note = notes.get(key);
        if (note == null) {
            if (!isSelected(event)) {
                return;
            }
            note = new Note();
            notes.put(key, note);
            notesBytes += NOTE_BYTES + key.length();
        }
        if (isSelected(event)) {
            note.events++;
            note.untilUndone = selection.onlyDeletes() ? note.events : 1;
        }
        if (!event.expired()) {
            note.newestRevision = event.revision();
        }
        note.exists = event.isPut();
        note.leased = event.keyValue().lease() != 0;
        note.expiresAt = event.keyValue().expiresAt();
        note.checksum = checksum(event.keyValue().value());
        while (notesBytes > notesBytesMax && notes.size() > 1) {
            Bytes greatest = notes.pollLastEntry().getKey();
            notesBytes -= NOTE_BYTES + greatest.length();
            postponed = greatest;
        }
    }

    private void decide(WatchItem.Changes changes, Consumer<Step> steps) {
        for (Event event : changes.events()) {
            Note note = isSelected(event) ? notes.get(event.key()) : null;
            if (note != null && --note.untilUndone == 0) {
                Step step = step(event, note);
                if (step.verdict().writes()) {
                    summary.undoes(event.revision(), note.newestRevision, note.exists);
                }
                steps.accept(step);
            }
        }
    }

    private Step step(Event undone, Note note) {
        Bytes key = undone.key();
        Optional<KeyValue> before = undone.previous();
        if (before.isEmpty() && (!undone.isPut() || undone.keyValue().version() > 1)) {
            throw new IllegalStateException(
                    "the member did not send the state of " + key + " before revision " + undone.revision());
        }
        boolean wasLeased = before.isPresent() && before.get().lease() != 0;
        Optional<Instant> expiry = before.flatMap(KeyValue::expiresAt);
        // An earlier undo has restored the expiry only approximately.
        boolean sameExpiry = note.newestRevision > selection.last()
                ? note.expiresAt.isPresent() == expiry.isPresent()
                : note.expiresAt.equals(expiry);
        boolean same = before.isEmpty()
                ? !note.exists
                : note.exists
                        && note.leased == wasLeased
                        && sameExpiry
                        && note.checksum == checksum(before.get().value());
        if (same) {
            return Step.of(key, Verdict.UNCHANGED, undone.revision());
        }
        if (note.newestRevision > selection.last() || (selection.onlyDeletes() && note.exists)) {
            return Step.of(key, Verdict.CHANGED_LATER, note.newestRevision);
        }
        if (wasLeased || note.leased) {
            return Step.of(key, Verdict.LEASED, undone.revision());
        }
        return exclusions.filter(before.map(state -> Step.restoring(state, undone.revision(), note.exists))
                .orElseGet(() -> Step.of(key, Verdict.DELETE, undone.revision())));
    }

    /** Two CRCs with different polynomials: 64 bits, at a small fraction of the cost of a cryptographic hash. */
    private static long checksum(Bytes value) {
        byte[] bytes = value.toArray();
        CRC32 high = new CRC32();
        high.update(bytes);
        CRC32C low = new CRC32C();
        low.update(bytes);
        return high.getValue() << Integer.SIZE | low.getValue();
    }
}
