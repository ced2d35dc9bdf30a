package io.ratiskv.server.propose;

import io.ratiskv.server.runtime.Earliest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Queues submitted writes in order until they are proposed, and enforces the limit on all pending writes, including
 * proposed ones.
 *
 * <p>Thread: any. The lock is held only briefly, so deadlines expire on time even while a proposal blocks.
 */
final class WaitingWrites {
    private final long bytesMax;
    private final int commandsMax;
    private final ArrayDeque<PendingWrite> queue = new ArrayDeque<>();
    private long pendingBytes;
    private int pendingCommands;
    private long waitingBytes;

    WaitingWrites(long bytesMax, int commandsMax) {
        this.bytesMax = bytesMax;
        this.commandsMax = commandsMax;
    }

    /** Queues the write, or returns false if that would exceed a limit. */
    synchronized boolean offer(PendingWrite write) {
        if (pendingCommands >= commandsMax || pendingBytes + write.bytes > bytesMax) {
            return false;
        }
        pendingCommands++;
        pendingBytes += write.bytes;
        waitingBytes += write.bytes;
        queue.add(write);
        return true;
    }

    /**
     * Returns the next batch in submission order: as many writes as fit, and at least one if any is waiting. They
     * remain pending.
     */
    synchronized List<PendingWrite> poll(int batchBytesMax, int batchCommandsMax) {
        List<PendingWrite> batch = new ArrayList<>(Math.min(queue.size(), batchCommandsMax));
        long bytes = 0;
        while (batch.size() < batchCommandsMax) {
            PendingWrite next = queue.peek();
            if (next == null || (!batch.isEmpty() && bytes + next.bytes > batchBytesMax)) {
                break;
            }
            bytes += next.bytes;
            batch.add(queue.remove());
        }
        waitingBytes -= bytes;
        return batch;
    }

    /** Removes the writes whose deadline has expired, and releases them from the pending limits. */
    synchronized List<PendingWrite> removeExpired(long nowNanos) {
        if (queue.isEmpty()) {
            return List.of();
        }
        List<PendingWrite> expired = new ArrayList<>();
        queue.removeIf(w -> w.expired(nowNanos) && expired.add(w));
        expired.forEach(w -> waitingBytes -= w.bytes);
        release(expired);
        return expired;
    }

    /** Adds the deadlines of those that wait. */
    synchronized void addDeadlines(Earliest due) {
        queue.forEach(w -> due.add(w.deadlineNanos));
    }

    /** Removes all waiting writes, and releases them from the pending limits. */
    synchronized List<PendingWrite> removeAll() {
        List<PendingWrite> all = new ArrayList<>(queue);
        queue.clear();
        waitingBytes = 0;
        release(all);
        return all;
    }

    /** Releases previously polled writes from the pending limits. */
    synchronized void release(List<PendingWrite> writes) {
        pendingCommands -= writes.size();
        for (PendingWrite w : writes) {
            pendingBytes -= w.bytes;
        }
    }

    /** Whether at least this much is waiting to be proposed. */
    synchronized boolean holds(int commands, long bytes) {
        return queue.size() >= commands || waitingBytes >= bytes;
    }

    synchronized int size() {
        return queue.size();
    }

    synchronized boolean isEmpty() {
        return queue.isEmpty();
    }

    synchronized long pendingBytes() {
        return pendingBytes;
    }

    synchronized int pendingCommands() {
        return pendingCommands;
    }
}
