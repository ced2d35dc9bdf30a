package io.ratiskv.server.apply;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.Expiry;
import io.ratiskv.server.mvcc.KeyChange;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.WriteTxn;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import io.ratiskv.server.work.EntryWork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes keys whose time to live has passed. Each such key has a row in an index by deadline, and nothing in memory.
 * Deadlines are on a clock that is log time plus the time that it has skipped in outages and restores.
 *
 * <p>Thread: the writer.
 */
final class ExpiringKeys {
    /** The maximum number of keys with a time to live. Like the bounds below, another value needs a new log format. */
    static final long KEYS_MAX = 100_000_000;

    /** An entry deletes this many keys, and one more for each time to live that it sets, so that expiry keeps up. */
    static final int KEYS_PER_ENTRY = 64;

    /** No caller waits for the response to an entry without commands. */
    static final int KEYS_PER_EMPTY_ENTRY = 256;

    /** From log format 9, a key that has been due for longer than this shows a backlog. */
    static final long OVERDUE_MILLIS = 1_000;

    /** Reads wait for a backlog, so writes accept a few more milliseconds for each entry meanwhile. */
    static final int KEYS_PER_LATE_ENTRY = 2_000;

    /** Deadlines are rounded up to this, because each read of the index first writes all buffered batches. */
    static final long TICK_MILLIS = 20;

    private static final int KEYS_PER_ENTRY_MAX = 10_000;

    /** Below log format 9, the key that reaches this size of values is the last of its entry. */
    private static final long BYTES_PER_ENTRY = 4 * 1024 * 1024;

    /**
     * How far the search for the next deadline goes. It steps over the deleted row of each renewed key, and an idle
     * leader proposes an entry every second anyway.
     */
    private static final long LOOK_AHEAD_MILLIS = 1_000;

    private static final byte[] SUMMARY_ROW = {'W'};
    private static final byte[] OFFSET_ROW = {'W', 'O'};
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Followed by the deadline and the key. */
    private static final char INDEX_ROW = 'X';

    private static final int KEY_OFFSET = 1 + Long.BYTES;
    private static final byte[] EMPTY = {};

    private final StoreReader store;
    private final List<Consumer<StoreBatch>> unsavedRows = new ArrayList<>();
    private boolean isUnsaved;

    private long count;
    private long skippedMillis;

    /** This clock and the wall clock when a deadline was last set. A restore measures from there. */
    private long markMillis;

    private long markWallMillis;

    /** At least a majority's wall clocks minus this clock, when that was last measured. An outage counts from there. */
    private long offsetMillis = UNKNOWN;

    /** The index has no row before this position. */
    private byte[] next = KeyLayout.row(INDEX_ROW, 0);

    // Of the entry that is being applied.
    private long nowMillis;
    private long wallMillis;
    private boolean isMeasured;

    ExpiringKeys(StoreReader store) {
        this.store = store;
        byte[] row = store.get(Family.LEASES, SUMMARY_ROW);
        if (row != null) {
            ByteBuffer in = ByteBuffer.wrap(row);
            count = in.getLong();
            skippedMillis = in.getLong();
            markMillis = in.getLong();
            markWallMillis = in.getLong();
            next = Arrays.copyOfRange(row, in.position(), row.length);
        }
        byte[] offset = store.get(Family.LEASES, OFFSET_ROW);
        if (offset != null) {
            offsetMillis = ByteBuffer.wrap(offset).getLong();
        }
    }

    /**
     * Sets the clocks. Called before anything else of an entry is applied.
     *
     * @param isAfterRestore whether this is the first entry after a restore; log time has stood still since the backup
     * @param measured null if the entry has no measurement, or its format ignores it
     */
    void begin(long logTimeMillis, long wallTimeMillis, boolean isAfterRestore, @Nullable ClockOffset measured) {
        wallMillis = Math.max(0, wallTimeMillis);
        if (isAfterRestore && count > 0 && markWallMillis > 0) {
            skippedMillis = Math.max(skippedMillis, markMillis + wallMillis - markWallMillis - logTimeMillis);
            isUnsaved = true;
        }
        isMeasured = measured != null;
        if (measured != null) {
            if (measured.getAfterOutage() && offsetMillis != UNKNOWN) {
                skipTo(measured.getMinMs() - offsetMillis);
            }
            setOffset(measured.getMaxMs() - skippedMillis);
        }
        nowMillis = logTimeMillis + skippedMillis;
    }

    private void skipTo(long millis) {
        isUnsaved |= millis > skippedMillis;
        skippedMillis = Math.max(skippedMillis, millis);
    }

    private void setOffset(long millis) {
        if (millis != offsetMillis) {
            offsetMillis = millis;
            isUnsaved = true;
            byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
            unsavedRows.add(batch -> batch.put(Family.LEASES, OFFSET_ROW, row));
        }
    }

    /** This clock minus log time. */
    long skippedMillis() {
        return skippedMillis;
    }

    /** Returns the end of a time to live that starts now; null for 0. */
    @Nullable
    Expiry after(long ttlMillis) {
        if (ttlMillis == 0) {
            return null;
        }
        long deadline = (nowMillis + ttlMillis + TICK_MILLIS - 1) / TICK_MILLIS * TICK_MILLIS;
        return new Expiry(deadline, wallMillis + ttlMillis);
    }

    boolean isDue(@Nullable Expiry expiry) {
        return expiry != null && expiry.deadlineMillis() <= nowMillis;
    }

    /** Deletes due keys in one revision, oldest first, as many as the entry may. Called before its commands. */
    void expire(List<Command> commands, WriteTxn txn, EntryEvents events, EntryWork work) {
        if (count == 0 || deadlineOf(next) > nowMillis) {
            return;
        }
        int keysLeft = commands.isEmpty()
                ? KEYS_PER_EMPTY_ENTRY
                : Math.min(KEYS_PER_ENTRY + ttlsOf(commands), KEYS_PER_ENTRY_MAX);
        if (work.isLimited() && isOverdue(deadlineOf(next))) {
            keysLeft = Math.max(keysLeft, KEYS_PER_LATE_ENTRY);
        }
        long bytesLeft = work.isLimited() ? Long.MAX_VALUE : BYTES_PER_ENTRY;
        byte[] end = KeyLayout.row(INDEX_ROW, nowMillis + LOOK_AHEAD_MILLIS);
        List<byte[]> due = new ArrayList<>();
        work.beginShare();
        try (StoreCursor index = store.cursor(Family.LEASES, next, end)) {
            next = end;
            for (boolean valid = index.seekToFirst(); valid; valid = index.next()) {
                byte[] row = index.key();
                if (deadlineOf(row) > nowMillis || keysLeft-- == 0 || !work.hasShare()) {
                    next = row;
                    break;
                }
                work.charge(EntryWork.ROW_READ + (long) row.length);
                due.add(row);
            }
        }
        txn.prefetch(due.stream().map(ExpiringKeys::keyOf).toList());
        txn.beginCommand();
        work.beginShare();
        for (byte[] row : due) {
            if (bytesLeft <= 0 || !work.hasShare()) {
                next = row;
                break;
            }
            KeyVersion expired = txn.expire(keyOf(row));
            if (expired == null || !Arrays.equals(indexRow(expired), row)) {
                throw new IllegalStateException("the index of expiring keys names a deadline that no key has");
            }
            bytesLeft -= expired.row().length;
        }
        if (work.isLimited() && deadlineOf(next) <= nowMillis) {
            expireNamed(commands, txn, work);
        }
        isUnsaved = true;
        txn.commitCommand(events);
    }

    /** Deletes the due keys that the commands would otherwise find, ahead of their turn. */
    private void expireNamed(List<Command> commands, WriteTxn txn, EntryWork work) {
        work.beginShare();
        for (Command command : commands) {
            NamedKeys.forEach(command, (key, rangeEnd) -> {
                KeyVersion state =
                        key.isEmpty() || !rangeEnd.isEmpty() || !work.hasShare() ? null : txn.get(key.toByteArray());
                if (state != null && isDue(state.expiry())) {
                    txn.expire(state.key());
                }
            });
        }
    }

    /** Rejects the running command if it has found a key of a backlog in a range. */
    void requireNoneOverdue(WriteTxn txn) {
        if (isOverdue(txn.scannedDeadlineMillis())) {
            throw new Rejection(Error.newBuilder()
                    .setCode(ErrorCode.CONFLICT)
                    .setMessage("nothing was changed: a range has expired keys that are still being deleted; repeat the"
                            + " request in a few seconds")
                    .build());
        }
    }

    private boolean isOverdue(long deadlineMillis) {
        return deadlineMillis < nowMillis - OVERDUE_MILLIS;
    }

    /** Rejects the running command if it would exceed {@link #KEYS_MAX}. */
    void requireRoom(WriteTxn txn) {
        if (count + EntryWork.BUDGET / EntryWork.ROW_CHANGED <= KEYS_MAX) {
            return;
        }
        long added = 0;
        for (KeyChange change : txn.changes()) {
            added += (indexRow(change.after()) == null ? 0 : 1) - (indexRow(change.before()) == null ? 0 : 1);
        }
        if (count + added > KEYS_MAX) {
            throw new Rejection(Error.newBuilder()
                    .setCode(ErrorCode.TOO_MANY_EXPIRING_KEYS)
                    .setLimit(KEYS_MAX)
                    .setMessage("nothing was changed: at most " + KEYS_MAX
                            + " keys can have a time to live; delete some, or use shorter times")
                    .build());
        }
    }

    /** Updates the index for a committed change. */
    void follow(KeyChange change) {
        byte[] before = indexRow(change.before());
        byte[] after = indexRow(change.after());
        if (Arrays.equals(before, after)) {
            return;
        }
        isUnsaved = true;
        if (before != null) {
            count--;
            unsavedRows.add(batch -> batch.delete(Family.LEASES, before));
        }
        if (after != null) {
            if (count++ == 0 || Arrays.compareUnsigned(after, next) < 0) {
                next = after;
            }
            markMillis = nowMillis;
            markWallMillis = wallMillis;
            if (!isMeasured) {
                setOffset(UNKNOWN); // An outage before this entry must not count against the new deadline.
            }
            unsavedRows.add(batch -> batch.put(Family.LEASES, after, EMPTY));
        }
    }

    long count() {
        return count;
    }

    /** The log time before which no key is due; {@link LeaseTable#NEVER} if no key has a time to live. */
    long nextDeadlineMillis() {
        return count == 0 ? LeaseTable.NEVER : deadlineOf(next) - skippedMillis;
    }

    void save(StoreBatch batch) {
        if (!isUnsaved) {
            return;
        }
        unsavedRows.forEach(row -> row.accept(batch));
        unsavedRows.clear();
        ByteBuffer summary = ByteBuffer.allocate(4 * Long.BYTES + next.length)
                .putLong(count)
                .putLong(skippedMillis)
                .putLong(markMillis)
                .putLong(markWallMillis)
                .put(next);
        batch.put(Family.LEASES, SUMMARY_ROW, summary.array());
        isUnsaved = false;
    }

    private static byte @Nullable [] indexRow(@Nullable KeyVersion state) {
        if (state == null) {
            return null;
        }
        Expiry expiry = state.expiry();
        return expiry == null
                ? null
                : ByteBuffer.allocate(KEY_OFFSET + state.key().length)
                        .put((byte) INDEX_ROW)
                        .putLong(expiry.deadlineMillis())
                        .put(state.key())
                        .array();
    }

    private static byte[] keyOf(byte[] indexRow) {
        return Arrays.copyOfRange(indexRow, KEY_OFFSET, indexRow.length);
    }

    private static long deadlineOf(byte[] indexRow) {
        return KeyLayout.numberOfRow(indexRow, 0);
    }

    private static int ttlsOf(List<Command> commands) {
        int ttls = 0;
        for (Command command : commands) {
            ttls += (command.getPut().getTtlMs() == 0 ? 0 : 1)
                    + ttlsIn(command.getTxn().getSuccessList())
                    + ttlsIn(command.getTxn().getFailureList())
                    + ttlsIn(command.getCommit().getWritesList());
        }
        return ttls;
    }

    private static int ttlsIn(List<Operation> operations) {
        int ttls = 0;
        for (Operation operation : operations) {
            if (operation.hasTxn()) {
                ttls += ttlsIn(operation.getTxn().getSuccessList())
                        + ttlsIn(operation.getTxn().getFailureList());
            } else if (operation.getPut().getTtlMs() != 0 || operation.getAdd().getTtlMs() != 0) {
                ttls++;
            }
        }
        return ttls;
    }
}
