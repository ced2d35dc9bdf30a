package io.ratiskv.server.propose;

import io.ratiskv.server.runtime.Earliest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Queues submitted writes until they are proposed, renewals ahead of the others and both fairly between clients. It
 * enforces the limit on all pending writes, including proposed ones.
 *
 * <p>Thread: any. The lock is held only briefly, so deadlines expire on time even while a proposal blocks.
 */
final class WaitingWrites {
    /** Clients with few writes may exceed the limits by this part of them, and renewals by twice as much. */
    private static final int RESERVE_PART = 16;

    private final long bytesMax;
    private final int commandsMax;
    private final FairQueue renewals = new FairQueue();
    private final FairQueue others = new FairQueue();
    private long pendingBytes;
    private int pendingCommands;
    private long waitingBytes;
    private int waitingCommands;
    private long arrivals;
    private boolean heldBack;
    /** The last batch had no room for a write beside its renewals, so the next one has none of them. */
    private boolean crowdedOut;

    WaitingWrites(long bytesMax, int commandsMax) {
        this.bytesMax = bytesMax;
        this.commandsMax = commandsMax;
    }

    /** Queues the write, or returns false if that would exceed a limit. */
    synchronized boolean offer(PendingWrite write) {
        long ownCost = queueOf(write).pendingCost(write.client) + write.cost;
        boolean modest = ownCost <= bytesMax / RESERVE_PART / (others.clients() + 1);
        int reserves = write.renews ? 2 : modest ? 1 : 0;
        if (pendingCommands >= commandsMax + commandsMax / RESERVE_PART * reserves
                || pendingBytes + write.bytes > bytesMax + bytesMax / RESERVE_PART * reserves) {
            return false;
        }
        write.sequence = arrivals++;
        pendingCommands++;
        pendingBytes += write.bytes;
        waitingCommands++;
        waitingBytes += write.bytes;
        heldBack &= queueOf(write).backlog(write.client) > 0;
        queueOf(write).add(write);
        return true;
    }

    private FairQueue queueOf(PendingWrite write) {
        return write.renews ? renewals : others;
    }

    /**
     * Returns the next batch, whose writes remain pending. Renewals take up to half of it. It is empty if all waiting
     * writes are {@linkplain #isHeldBack held back}.
     *
     * @param budget see {@link FairQueue#drainTo}
     */
    synchronized List<PendingWrite> poll(int batchBytesMax, int batchCommandsMax, long budget) {
        List<PendingWrite> batch = new ArrayList<>(Math.min(waitingCommands, batchCommandsMax));
        long before = waitingBytes;
        if (!crowdedOut) {
            renewals.drainTo(w -> take(w, batch, before - batchBytesMax / 2, batchCommandsMax / 2), budget);
        }
        int first = batch.size();
        boolean full = others.drainTo(w -> take(w, batch, before - batchBytesMax, batchCommandsMax), budget);
        boolean retry = crowdedOut && batch.isEmpty();
        crowdedOut = full && batch.size() == first;
        heldBack = batch.isEmpty() && !retry;
        return batch;
    }

    /** Like {@link #poll}, but leaves all writes other than renewals waiting. */
    synchronized List<PendingWrite> pollRenewals(int batchBytesMax, int batchCommandsMax, long budget) {
        List<PendingWrite> batch = new ArrayList<>();
        long before = waitingBytes;
        renewals.drainTo(w -> take(w, batch, before - batchBytesMax, batchCommandsMax), budget);
        return batch;
    }

    private boolean take(PendingWrite write, List<PendingWrite> batch, long waitingBytesMin, int sizeMax) {
        if (!batch.isEmpty() && (batch.size() >= sizeMax || waitingBytes - write.bytes < waitingBytesMin)) {
            return false;
        }
        waitingCommands--;
        waitingBytes -= write.bytes;
        return batch.add(write);
    }

    /** Whether a poll is pointless until an entry settles or another client writes. */
    synchronized boolean isHeldBack() {
        return heldBack;
    }

    /** See {@link FairQueue#backlog}. */
    synchronized long backlog(Object client) {
        return others.backlog(client);
    }

    /** Removes the writes whose deadline has expired, and releases them from the pending limits. */
    List<PendingWrite> removeExpired(long nowNanos) {
        return withoutReservations(removeIf(w -> w.expired(nowNanos)));
    }

    /** Removes all waiting writes, and releases them from the pending limits. */
    List<PendingWrite> removeAll() {
        return withoutReservations(removeIf(w -> true));
    }

    /** Outside the lock, because admission can hold its own locks for long. */
    private static List<PendingWrite> withoutReservations(List<PendingWrite> writes) {
        writes.forEach(PendingWrite::releaseReservation);
        return writes;
    }

    private synchronized List<PendingWrite> removeIf(Predicate<PendingWrite> condition) {
        List<PendingWrite> removed = new ArrayList<>();
        renewals.removeIf(condition, removed);
        others.removeIf(condition, removed);
        for (PendingWrite w : removed) {
            waitingBytes -= w.bytes;
            pendingBytes -= w.bytes;
        }
        waitingCommands -= removed.size();
        pendingCommands -= removed.size();
        heldBack = false;
        return removed;
    }

    /** Adds the deadlines of those that wait. */
    synchronized void addDeadlines(Earliest due) {
        renewals.waiting().forEach(w -> due.add(w.deadlineNanos));
        others.waiting().forEach(w -> due.add(w.deadlineNanos));
    }

    /** Releases previously polled writes from the pending limits, and their reservations. */
    void release(List<PendingWrite> writes) {
        uncount(withoutReservations(writes));
    }

    private synchronized void uncount(List<PendingWrite> writes) {
        pendingCommands -= writes.size();
        for (PendingWrite w : writes) {
            pendingBytes -= w.bytes;
            queueOf(w).release(w);
        }
        heldBack = false;
    }

    /** See {@link FairQueue#defer}. The writes stay pending, and keep their reservations. */
    synchronized void defer(List<PendingWrite> deferred, List<PendingWrite> executed) {
        waitingCommands += deferred.size();
        deferred.forEach(w -> waitingBytes += w.bytes);
        renewals.defer(deferred.stream().filter(w -> w.renews).toList(), executed);
        others.defer(deferred.stream().filter(w -> !w.renews).toList(), executed);
        heldBack = false;
    }

    /** Whether at least this much is waiting to be proposed. */
    synchronized boolean holds(int commands, long bytes) {
        return waitingCommands >= commands || waitingBytes >= bytes;
    }

    synchronized int size() {
        return waitingCommands;
    }

    synchronized boolean isEmpty() {
        return waitingCommands == 0;
    }

    synchronized long pendingBytes() {
        return pendingBytes;
    }

    synchronized int pendingCommands() {
        return pendingCommands;
    }
}
