package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Makes a follower take entries no faster than it applies them. Ratis 3.3.1 keeps every entry that it has received on
 * the heap until it is applied, and accepts them without limit. A follower that catches up, or whose store is slower
 * than its log, would run out of memory.
 *
 * <p>Entries wait only while committed ones remain to be applied, because the next request may be what commits the
 * others. The leader bounds those. Heartbeats never wait.
 *
 * <p>Test: {@code ApplyBacklogIT}. Can go when Ratis limits the entries that wait to be applied.
 *
 * <p>Thread: those that deliver entries, before they take their turn.
 */
final class ApplyBacklog {
    private static final long BYTES_MAX = 32 << 20;

    /** The approximate size of Ratis' objects for an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 1_000;

    /** If no entry is applied for this long, the request fails, and the leader sends it again. */
    private static final Duration STALL_MAX = Duration.ofSeconds(4);

    /** Ratis does not signal the progress of applying. */
    private static final long POLL_MILLIS = 2;

    private record Admitted(long lastIndex, long bytes) {}

    private final RaftServer.Division division;
    private final Deque<Admitted> admitted = new ArrayDeque<>();
    private long bytes;

    ApplyBacklog(RaftServer.Division division) {
        this.division = division;
    }

    /** Waits until there is room for the request's entries, and counts them. */
    synchronized void admit(AppendEntriesRequestProto request) throws IOException {
        long deadline = 0;
        long applied = Long.MIN_VALUE;
        while (isFull()) {
            if (division.getInfo().getLastAppliedIndex() != applied) {
                applied = division.getInfo().getLastAppliedIndex();
                deadline = System.nanoTime() + STALL_MAX.toNanos();
            } else if (System.nanoTime() - deadline >= 0) {
                throw new IOException("entries were not appended: " + (bytes >> 20)
                        + " MiB of earlier ones wait to be applied; this member's store is slow");
            }
            try {
                TimeUnit.MILLISECONDS.timedWait(this, POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("entries were not appended: interrupted");
            }
        }
        long last = request.getEntries(request.getEntriesCount() - 1).getIndex();
        if (admitted.isEmpty() || admitted.getLast().lastIndex() < last) {
            long size = request.getSerializedSize() + (long) request.getEntriesCount() * ENTRY_OVERHEAD_BYTES;
            admitted.addLast(new Admitted(last, size));
            bytes += size;
        }
    }

    private boolean isFull() {
        long applied = division.getInfo().getLastAppliedIndex();
        while (!admitted.isEmpty() && admitted.getFirst().lastIndex() <= applied) {
            bytes -= admitted.removeFirst().bytes();
        }
        // These were rejected or truncated.
        long end = division.getRaftLog().getNextIndex();
        while (!admitted.isEmpty() && admitted.getLast().lastIndex() >= end) {
            bytes -= admitted.removeLast().bytes();
        }
        return bytes >= BYTES_MAX && applied < division.getRaftLog().getLastCommittedIndex();
    }
}
