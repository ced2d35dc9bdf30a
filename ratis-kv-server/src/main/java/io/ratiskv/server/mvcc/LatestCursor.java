package io.ratiskv.server.mvcc;

import static io.ratiskv.server.mvcc.KeyInterval.isBefore;
import static io.ratiskv.server.storage.RowRange.after;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of {@code latest} in an interval. It returns every key that exists at a revision or has changed
 * since, and may omit older tombstones. Where most rows are such tombstones, it skips {@link EmptyRanges}, looks up the
 * keys between them, and records the ranges that are not known yet. Elsewhere it steps from row to row.
 *
 * <p>Thread: one at a time.
 */
final class LatestCursor implements AutoCloseable {
    /** The {@link #surplus} from which the index is worth using and extending. */
    static final int SURPLUS_MIN = 32;

    private static final int SURPLUS_MAX = 96;
    /** Looking a key up costs as much as this many steps. */
    private static final int LOOKUP_STEPS = 4;
    /** Rows up to this size are copied whole when their head is read; larger values only when asked for. */
    private static final int PREFIX_BYTES = 512;

    /** A suspended cursor keeps its {@link KeyTurnover} up to this size, because collecting it again delays writes. */
    private static final int SUSPENDED_KEYS_MAX = 16;

    private final MvccStore mvcc;
    private final StoreReader reader;
    private final KeyInterval interval;
    private final long revision;
    private final boolean descending;
    private KeyTurnover turnover;
    private final RowCodec.Head head = new RowCodec.Head();
    private final byte[] prefix = new byte[PREFIX_BYTES];

    // A position is the boundary directly before a key, in both directions.
    private final byte[] end;
    private byte[] position;

    private @Nullable StoreCursor rows;
    /** Whether {@link #rows} is at the row that was passed last. */
    private boolean stepping;
    /** The deleted rows that were passed recently, less the cost of looking up the keys among them. */
    private int surplus;

    // The run of old tombstones that ends at the position.
    private byte[] runStart;
    private long runSince;
    private int runRows;

    private byte[] key = RowCodec.NOTHING;
    private byte[] lookedUp = RowCodec.NOTHING;
    private int rowBytes;

    /** @param revision must have been readable before the reader's snapshot was taken */
    LatestCursor(MvccStore mvcc, StoreReader reader, KeyInterval interval, long revision, boolean descending) {
        byte[] to = requireNonNullElse(interval.to(), MvccStore.AFTER_EVERY_KEY);
        this.mvcc = mvcc;
        this.reader = reader;
        this.interval = interval;
        this.revision = revision;
        this.descending = descending;
        this.turnover = new KeyTurnover(mvcc.recent(), interval, revision);
        this.end = descending ? interval.from() : to;
        this.position = descending ? to : interval.from();
        this.runStart = position;
    }

    /** Advances to the next row, and returns whether there is one. */
    boolean next() {
        while (!isAtEnd()) {
            boolean skipped = surplus >= (stepping ? SURPLUS_MIN : 0) && skipEmptyRanges();
            if (skipped ? !isAtEnd() && lookUp() : step()) {
                pass();
                return true;
            }
        }
        return false;
    }

    /** Continues at a position, without regard to the rows before it. */
    void jumpTo(byte[] target) {
        endRun();
        position = target;
        runStart = target;
        stepping = false;
    }

    /** Closes the store's cursor until the next row is needed, which is the current one again if {@code repeats}. */
    void suspend(boolean repeats) {
        if (repeats) {
            jumpTo(descending ? after(key) : key);
        }
        if (rows != null) {
            rows.close();
            rows = null;
        }
        stepping = false;
        lookedUp = RowCodec.NOTHING;
        if (turnover.keys().size() > SUSPENDED_KEYS_MAX) {
            turnover = new KeyTurnover(mvcc.recent(), interval, revision);
        }
    }

    byte[] key() {
        return key;
    }

    RowCodec.Head head() {
        return head;
    }

    int rowBytes() {
        return rowBytes;
    }

    byte[] row() {
        if (!stepping) {
            return lookedUp;
        }
        return rowBytes <= PREFIX_BYTES
                ? Arrays.copyOf(prefix, rowBytes)
                : requireNonNull(rows).row();
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
        endRun();
    }

    private boolean isAtEnd() {
        return descending ? !isBefore(end, position) : !isBefore(position, end);
    }

    /** Returns whether the index has led to the next position at which a key may exist. */
    private boolean skipEmptyRanges() {
        boolean skipped = false;
        while (!isAtEnd()) {
            EmptyRange range =
                    descending ? mvcc.empty().reaching(position) : mvcc.empty().containing(position);
            if (range == null || (range.since() > revision && !turnover.reaches(range.since()))) {
                break;
            }
            addSurplus(range.rows());
            byte[] changed = descending
                    ? turnover.keys().lower(position)
                    : turnover.keys().ceiling(position);
            if (changed != null && range.contains(changed)) {
                jumpTo(descending ? after(changed) : changed);
                return true;
            }
            jumpTo(descending ? range.from() : range.to());
            skipped = true;
        }
        return skipped;
    }

    /** Reads the key that is adjacent to the position through the cache, which costs less than a seek. */
    private boolean lookUp() {
        if (descending && position[position.length - 1] != 0) {
            return step(); // There is no greatest key before such a position.
        }
        key = descending ? Arrays.copyOf(position, position.length - 1) : position;
        KeyVersion newest = mvcc.newest(key);
        byte[] row = newest != null && newest.modRevision() <= revision ? newest.row() : reader.get(Family.LATEST, key);
        if (row == null) {
            position = descending ? key : after(key);
            return false;
        }
        lookedUp = row;
        rowBytes = row.length;
        head.read(row);
        return true;
    }

    private boolean step() {
        if (rows == null) {
            rows = reader.cursor(Family.LATEST, interval.from(), interval.to());
        }
        if (descending) {
            stepping = stepping ? rows.previous() : rows.seekBefore(position);
        } else {
            stepping = stepping ? rows.next() : rows.seek(position);
        }
        if (!stepping) {
            position = end;
            return false;
        }
        key = rows.key();
        rowBytes = rows.rowPrefix(prefix);
        head.read(prefix);
        return true;
    }

    /** Moves the position beyond the row, which either extends or ends the run. */
    private void pass() {
        byte[] beyond = descending ? key : after(key);
        if (head.isTombstone() && head.mod() <= revision) {
            position = beyond;
            runSince = Math.max(runSince, head.mod());
            addSurplus(1);
            // In parts, so that a scan which pauses for long still saves the next one that part.
            if (++runRows == EmptyRanges.ROWS_MAX / 4) {
                endRun();
            }
            return;
        }
        position = descending ? after(key) : key;
        endRun();
        position = beyond;
        runStart = beyond;
        addSurplus(-LOOKUP_STEPS);
    }

    private void endRun() {
        byte[] from = descending ? position : runStart;
        byte[] to = descending ? runStart : position;
        if (surplus >= SURPLUS_MIN && isBefore(from, to)) {
            // Keys that were deleted up to the compact revision may have left no tombstone.
            long since = Math.max(runSince, mvcc.compactRevision());
            mvcc.empty().found(new EmptyRange(from, to, since, runRows), turnover);
        }
        runStart = position;
        runSince = 0;
        runRows = 0;
    }

    private void addSurplus(int steps) {
        surplus = Math.max(-1, Math.min(SURPLUS_MAX, surplus + steps));
    }
}
