package io.ratiskv.sync.internal.outbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Limits the rows and bytes of a {@link RelayedTable}, so that a busy outbox does not fill the database's disk. It is
 * told of each entry once, in the order of the ids, and excludes the oldest ones that exceed a limit together with all
 * newer ones. That depends only on the newer entries, so it does not matter which process has deleted older ones.
 *
 * <p>Entries are counted in spans of a thousandth of a limit, which bounds the memory. One thread uses an instance,
 * apart from {@link #notes}.
 */
public final class RetentionCap {
    /** A day at 115 messages per second. On PostgreSQL, the rows take about 2 GB in addition to their messages. */
    private static final long ROWS_PER_DAY = 10_000_000;

    private static final long BYTES_PER_DAY = 4L << 30;
    private static final int SPANS = 1_000;

    private record Span(long lastId, long rows, long bytes) {}

    private final long rowsMax;
    private final long bytesMax;
    private final Deque<Span> spans = new ArrayDeque<>();
    private long rows;
    private long bytes;
    private long countedId;
    private long excludedId;
    private long rewinds;
    private volatile boolean isReached;

    public RetentionCap(long rowsMax, long bytesMax) {
        this.rowsMax = rowsMax;
        this.bytesMax = bytesMax;
    }

    /** The limits grow with the period, which is how an operator grants more space. */
    static RetentionCap of(Duration period) {
        long days =
                Math.max(1, Math.ceilDiv(period.toMillis(), Duration.ofDays(1).toMillis()));
        return new RetentionCap(days * ROWS_PER_DAY, days * BYTES_PER_DAY);
    }

    /** A restored table can assign the counted ids again. Returns whether the count starts from the beginning. */
    boolean restartIfReplaced(long currentRewinds, long latestId) {
        if (currentRewinds == rewinds && latestId >= countedId) {
            return false;
        }
        rewinds = currentRewinds;
        spans.clear();
        rows = 0;
        bytes = 0;
        countedId = 0;
        excludedId = 0;
        return true;
    }

    long countedId() {
        return countedId;
    }

    void count(RelayedTable.Size entry) {
        Span last = spans.peekLast();
        if (last != null && last.rows() < rowsMax / SPANS && last.bytes() < bytesMax / SPANS) {
            spans.removeLast();
            spans.addLast(new Span(entry.id(), last.rows() + 1, last.bytes() + entry.bytes()));
        } else {
            spans.addLast(new Span(entry.id(), 1, entry.bytes()));
        }
        countedId = entry.id();
        rows++;
        bytes += entry.bytes();
        while (rows > rowsMax || bytes > bytesMax) {
            Span oldest = spans.removeFirst();
            rows -= oldest.rows();
            bytes -= oldest.bytes();
            excludedId = oldest.lastId();
        }
    }

    boolean excludes(RelayedTable.Entry entry) {
        return entry.id() <= excludedId;
    }

    /** Records whether the latest deletion has included a row whose period had not ended. */
    void setReached(boolean reached) {
        isReached = reached;
    }

    List<String> notes() {
        return isReached
                ? List.of("the outbox deletes relayed rows before their period ends, because it keeps at most "
                        + rowsMax
                        + " rows and " + (bytesMax >> 20) + " MiB of messages. A restore of the store to an earlier"
                        + " point loses messages; a longer keep-relayed raises these limits")
                : List.of();
    }
}
