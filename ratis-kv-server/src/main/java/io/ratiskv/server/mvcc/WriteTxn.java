package io.ratiskv.server.mvcc;

import io.ratiskv.server.mvcc.ChangedKeys.Effect;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.work.EntryWork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one Raft entry, command by command; later commands see the effects of earlier ones. Each
 * command runs between {@link #beginCommand} and either {@link #commitCommand} or {@link #rollbackCommand}. A command
 * that changes anything creates one revision, with one event per key. {@link #finish} writes the result into the
 * entry's batch.
 *
 * <p>Thread: the writer.
 */
public final class WriteTxn {
    /** Below log format 9, the maximum number of existing keys that one command may visit in ranges. */
    public static final long VISITS_MAX = 1_000_000;

    /** The maximum size of one command's response, in bytes. */
    public static final long ANSWER_BYTES_MAX = 8 * 1024 * 1024;

    /** Below log format 9, the maximum number of keys that one command may delete or put. */
    public static final int EVENTS_MAX = 100_000;

    /** Below log format 9, the maximum bytes of superseded states that one command may move into history. */
    public static final long MOVED_BYTES_MAX = 64 * 1024 * 1024;

    /**
     * The maximum bytes of keys and values that one command may read or scan, where its {@link ReadBound} applies. What
     * it deletes or overwrites counts against {@link #MOVED_BYTES_MAX} instead. Another value needs a new log format.
     */
    public static final long READ_BYTES_MAX = 64 * 1024 * 1024;

    /** A deleted key is here and in three rows of the batch. Its value is here and in one row. */
    private static final int COPIES = 4;

    /** The heap's reserve has room for the copies of this much. */
    private static final long CHANGED_BYTES_RESERVED = 8 * 1024 * 1024;

    /** The objects for each changed key, divided by {@link #COPIES}. */
    private static final int CHANGE_BYTES = 125;

    private static final long NEWEST = VersionScanner.NEWEST;

    private final MvccStore mvcc;

    private final StoreBatch batch;
    private final Overlay overlay;
    private final ChangedKeys changed = new ChangedKeys();
    private final ReadValidation validation;
    private final HistoryLayout layout;
    private final List<PendingKey> touched = new ArrayList<>();

    /** The keys that the running command has read while they did not exist. They may have no cell to remember that. */
    private final Set<byte[]> readMissing = new TreeSet<>(Arrays::compareUnsigned);

    private Counters counters;
    private final ReadBound readBound;
    private final WorkBudget budget;
    private final EntryWork work;
    private long commands;
    private long movedBytes;
    private long scannedDeadlineMillis = Expiry.NEVER;
    private long rowBytes;
    private long changedBytes;

    WriteTxn(MvccStore mvcc, Counters counters, HistoryLayout layout, ReadBound readBound, EntryWork work) {
        this.mvcc = mvcc;
        this.readBound = readBound;
        this.work = work;
        this.budget = WorkBudget.ofCommand(readBound, work::charge);
        this.counters = counters;
        this.layout = layout;
        this.batch = mvcc.store().newBatch();
        this.overlay = new Overlay(mvcc);
        this.validation = new ReadValidation(mvcc, overlay, changed);
    }

    /** Store revision after the commands so far, without the running one. */
    public long revision() {
        return counters.revision();
    }

    public long compactRevision() {
        return counters.compactRevision();
    }

    /** Store revision as the running command sees it: the new one as soon as it has changed something. */
    public long runningRevision() {
        return touched.isEmpty() ? revision() : nextRevision();
    }

    /** Store revision after the running command, if it ends here: puts and deletions that cancel out make none. */
    public long revisionIfCommitted() {
        return touched.stream().anyMatch(PendingKey::isChanged) ? nextRevision() : revision();
    }

    /** Revision that the running command makes if it changes anything. */
    public long nextRevision() {
        return revision() + 1;
    }

    public void beginCommand() {
        commands++;
        budget.begin();
        readMissing.clear();
        movedBytes = 0;
        scannedDeadlineMillis = Expiry.NEVER;
    }

    /** The earliest deadline of the keys that the running command has read or compared in ranges of the newest state. */
    public long scannedDeadlineMillis() {
        return scannedDeadlineMillis;
    }

    /** The key's newest state, what the running command did included; null if it does not exist. */
    public @Nullable KeyVersion get(byte[] key) {
        budget.lookUp();
        PendingKey pending = overlay.lookUp(key);
        // The state stays in the overlay, so a command is charged for it once.
        if (pending.alive() == null) {
            readMissing.add(key);
        } else if (pending.read(commands) && !readMissing.contains(key)) {
            budget.read(KeyVersion.readBytes(pending.current()));
        }
        return pending.alive();
    }

    /** Reads the states of keys in parallel, before they are needed one by one. Charges no command. */
    public void prefetch(List<byte[]> keys) {
        Prefetcher.Batch reads = mvcc.store().prefetch();
        keys.forEach(key -> mvcc.prefetch(key, reads));
        reads.await();
    }

    /** Writes a key without a time to live. */
    public @Nullable KeyVersion put(byte[] key, ByteBuffer value, long lease) {
        return put(key, value, lease, null);
    }

    /** Writes a key. Returns its state before, null if it did not exist. */
    public @Nullable KeyVersion put(byte[] key, ByteBuffer value, long lease, @Nullable Expiry expiry) {
        PendingKey pending = overlay.pendingKey(key);
        KeyVersion previous = pending.alive();
        if (pending.isTouched()) {
            // A put that keeps the value copies it, and only the first one counts as moved.
            budget.read(value.remaining());
        }
        overlay.deleted().remove(key);
        long revision = nextRevision();
        long create = previous == null ? revision : previous.createRevision();
        long version = previous == null ? 1 : previous.version() + 1;
        change(pending, RowCodec.alive(pending.key(), create, revision, version, lease, expiry, value));
        return previous;
    }

    /** Deletes a key because its time to live has passed. Returns its state before, null if it did not exist. */
    public @Nullable KeyVersion expire(byte[] key) {
        PendingKey pending = overlay.pendingKey(key);
        KeyVersion previous = pending.alive();
        if (previous != null) {
            change(pending, RowCodec.expired(pending.key(), nextRevision()));
        }
        return previous;
    }

    /** Deletes every key of the interval. Returns the states before, in order of the keys. */
    public List<KeyVersion> deleteRange(KeyInterval interval) {
        if (interval.isSingle()) {
            PendingKey pending = overlay.lookUp(interval.from());
            KeyVersion previous = pending.alive();
            if (previous == null) {
                budget.lookUp();
                return List.of();
            }
            change(pending, RowCodec.tombstone(pending.key(), nextRevision()));
            return List.of(previous);
        }
        List<KeyVersion> deleted = new ArrayList<>();
        try (VersionScanner scanner = scan(interval, NEWEST)) {
            while (scanner.next()) {
                budget.visitToDelete();
                KeyVersion found = scanner.get();
                deleted.add(found);
                change(overlay.pendingKey(found), RowCodec.tombstone(found.key(), nextRevision()));
            }
        }
        if (!deleted.isEmpty()) {
            overlay.deleted().add(interval);
        }
        return deleted;
    }

    /**
     * Executes a range query and returns one page. A {@code revision} of 0 reads the newest state, including the
     * running command's changes. The charge for reading an older revision depends on the commands that precede it in
     * this object, so none may precede it if all members are to agree.
     */
    public RangePage range(RangeQuery query, long revision) {
        if (revision > revision()) {
            throw new FutureRevisionException(revision());
        }
        if (revision > 0 && revision < compactRevision()) {
            throw new CompactedException(compactRevision());
        }
        if (query.interval().isSingle() && revision <= 0) {
            return SingleKeyRead.of(query, get(query.interval().from()), budget);
        }
        long at = revision <= 0 ? NEWEST : revision;
        try (VersionScanner scanner = scan(query.interval(), at).chargedTo(budget)) {
            RangePage page =
                    new RangeScan(scanner, query, budget).next(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
            if (at == NEWEST) {
                scannedDeadlineMillis = Math.min(scannedDeadlineMillis, page.deadlineMillis());
            }
            return page;
        }
    }

    /** A walk over the keys that exist, to be closed. */
    VersionScanner scan(KeyInterval interval, long revision) {
        budget.beginScan();
        return new VersionScanner(mvcc, interval, revision, overlay, false);
    }

    /**
     * Passes the keys of the interval that exist to {@code visitor}, ascending, until it returns false. Charges no
     * command.
     */
    public void visit(KeyInterval interval, Predicate<KeyVersion> visitor) {
        try (VersionScanner scanner = scan(interval, NEWEST)) {
            boolean wanted = true;
            while (wanted && scanner.next()) {
                wanted = visitor.test(scanner.get());
            }
        }
    }

    /** Whether every key of the interval that exists satisfies the test. */
    public boolean allMatch(KeyInterval interval, Predicate<KeyVersion> test) {
        try (VersionScanner scanner = scan(interval, NEWEST).chargedTo(budget)) {
            while (scanner.next()) {
                budget.visit();
                scannedDeadlineMillis = Math.min(scannedDeadlineMillis, scanner.deadlineMillis());
                if (!test.test(scanner.get())) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Charges a key and its value to the running command's response. */
    public void answerWith(KeyVersion kv) {
        budget.keep(kv.sizeBytes());
    }

    /**
     * Returns a key of the reads that was changed, created or deleted after they were made; null if there is none.
     *
     * @param visitsAfter the maximum number of keys in ranges that the command may visit after this; see
     *     {@link #VISITS_MAX}
     * @throws CompactedException if the read revision is compacted
     * @throws FutureRevisionException if the read revision does not exist yet
     */
    public @Nullable Conflict validate(List<KeyInterval> reads, long readRevision, long visitsAfter) {
        if (readRevision > revision()) {
            throw new FutureRevisionException(revision());
        }
        if (readRevision < compactRevision()) {
            throw new CompactedException(compactRevision());
        }
        return readBound == ReadBound.NONE
                ? validation.check(reads, readRevision, counters, budget, visitsAfter)
                : new BoundedReadValidation(mvcc, overlay, changed, reads, readRevision)
                        .check(revision(), readBound, work);
    }

    /** Forgets, from now on, what is superseded at a revision between the compact and the newest one. */
    public void compact(long revision) {
        counters = new Counters(counters.revision(), revision, counters.keys());
    }

    /** Makes a higher revision stand for the current state, and compacts all history. No command may precede this. */
    public void skipTo(long revision) {
        counters = new Counters(revision, revision, counters.keys());
    }

    /** The number of keys that the running command has put or deleted. */
    public int touchedKeys() {
        return touched.size();
    }

    /** What the running command changes if it ends here, in the order in which it first touched the keys. */
    public List<KeyChange> changes() {
        List<KeyChange> changes = new ArrayList<>(touched.size());
        for (PendingKey pending : touched) {
            KeyChange change = pending.change(nextRevision());
            if (change != null) {
                changes.add(change);
            }
        }
        return changes;
    }

    /** Commits the running command. Returns whether it changed anything and so created a revision. */
    public boolean commitCommand(ChangeListener listener) {
        long revision = nextRevision();
        long keys = counters.keys();
        int events = 0;
        for (PendingKey pending : touched) {
            if (!pending.isChanged()) {
                overlay.restore(pending);
                continue;
            }
            if (layout == HistoryLayout.WITH_CHANGES) {
                pending.number(events);
            }
            KeyChange change = Objects.requireNonNull(pending.change(revision), "it is changed");
            KeyVersion after = change.after();
            boolean existed = change.before() != null;
            writeChange(KeyLayout.change(revision, events++), pending.before(), after);
            keys += (after.isTombstone() ? 0 : 1) - (existed ? 1 : 0);
            rowBytes += pending.key().length + after.row().length;
            listener.changed(change);
            Effect effect = after.isTombstone() ? Effect.DELETE : existed ? Effect.UPDATE : Effect.CREATE;
            changed.add(revision, pending.key(), effect, readBytes(change));
            pending.keep();
        }
        touched.clear();
        if (events > 0) {
            counters = new Counters(revision, counters.compactRevision(), keys);
        }
        return events > 0;
    }

    /** As {@link ChangeHead#readBytes} returns them for the stored change. */
    private int readBytes(KeyChange change) {
        KeyVersion before = change.before();
        return change.after().key().length
                + (before != null && layout == HistoryLayout.WITH_CHANGES ? before.row().length : 0);
    }

    private void writeChange(byte[] at, @Nullable KeyVersion before, KeyVersion after) {
        boolean deletes = after.isTombstone();
        if (layout == HistoryLayout.WITH_CHANGES) {
            boolean signposted = HistoryIndex.isDue(before, after);
            ChangeRow.put(batch, at, before, deletes, after.key(), signposted);
            if (signposted) {
                HistoryIndex.put(batch, after);
            }
            return;
        }
        long previous = before == null ? 0 : before.modRevision();
        batch.put(Family.CHANGES, at, ChangeRow.encode(deletes, previous, after.key()));
        if (before != null) {
            rowBytes += after.key().length + before.row().length;
        }
    }

    /** The running command is refused: nothing of it remains. */
    public void rollbackCommand() {
        touched.forEach(overlay::restore);
        touched.clear();
        overlay.deleted().clear();
    }

    /** The batch that the entry's changes go into; others may add rows of their own families. */
    public StoreBatch batch() {
        return batch;
    }

    /**
     * The approximate final size of the batch, or the size of the states that were read and are retained, if that is
     * larger.
     */
    public long sizeBytes() {
        return Math.max(batch.sizeBytes() + rowBytes, overlay.loadedBytes());
    }

    /** Puts what remains into the batch but for the newest states, which are written with those of other entries. */
    public StoreBatch finish() {
        if (layout == HistoryLayout.MOVED) {
            moveSuperseded();
        }
        batch.put(Family.META, Counters.ROW, counters.encode());
        return batch;
    }

    private void moveSuperseded() {
        for (PendingKey pending : overlay.pendingKeys()) {
            for (KeyVersion old : pending.superseded()) {
                batch.put(Family.VERSIONS, KeyLayout.version(pending.key(), old.modRevision()), old.row());
            }
        }
    }

    /** Caches the newest states, which are to be written with the batch. In the order of the keys. */
    void newestTo(NewestStates newest) {
        for (PendingKey pending : overlay.pendingKeys()) {
            KeyVersion state = pending.current();
            if (pending.isDirty() && state != null) {
                newest.put(state);
            }
        }
    }

    /** What the entry has changed. */
    ChangedKeys changed() {
        return changed;
    }

    Counters counters() {
        return counters;
    }

    private void change(PendingKey pending, KeyVersion next) {
        KeyVersion previous = pending.current();
        if (!pending.change(next, nextRevision())) {
            work.charge(EntryWork.ROW_READ + (long) next.row().length);
            return;
        }
        touched.add(pending);
        // Tombstones do not count: members free them at different times, and must agree on what is too much.
        long superseded = previous == null || previous.isTombstone() ? 0 : previous.row().length;
        movedBytes += superseded;
        work.charge(
                EntryWork.ROW_CHANGED + (long) COPIES * pending.key().length + 2 * (superseded + next.row().length));
        changedBytes += CHANGE_BYTES + pending.key().length + (previous == null ? 0 : previous.row().length);
        if (changedBytes > CHANGED_BYTES_RESERVED) {
            mvcc.leaveRoomForEntry(COPIES * (changedBytes - CHANGED_BYTES_RESERVED));
        }
        if (readBound == ReadBound.WORK) {
            return;
        }
        if (touched.size() > EVENTS_MAX) {
            throw new RangeTooLargeException("keys changed", EVENTS_MAX);
        }
        if (movedBytes > MOVED_BYTES_MAX) {
            throw new RangeTooLargeException("bytes superseded", MOVED_BYTES_MAX);
        }
    }
}
