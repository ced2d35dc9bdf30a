package io.ratiskv.server.read;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * Shares the time of a pool's threads equally between flows (fair queuing). A flow is the tasks of one kind that one
 * connection has asked for, so a task queues only behind its like. The next flow is the one that will have used the
 * least time if its task costs as much as its last one, so a light flow goes first until it has had its share. The flow
 * of another member counts as much as all others together.
 *
 * <p>Thread-safe.
 */
public final class FairReads {
    /** The most that a flow can be ahead or behind, so that a pause of a thread costs it no more than one round. */
    private static final long QUANTUM_NANOS = 10_000_000;

    /** After this time, the flow that has waited longest gets a quantum, however many new ones arrive. */
    private static final long OLDEST_EVERY_NANOS = 4 * QUANTUM_NANOS;

    private static final class Flow {
        final Deque<Runnable> tasks = new ArrayDeque<>(1);
        boolean isMember;
        /** The virtual time of its next turn. */
        long due;

        long lastCharged;
        long arrival;
    }

    private final Executor threads;
    private final int queueMax;
    private final LongSupplier nanoTime;
    private final Map<Object, Map<Object, Flow>> flows = new WeakHashMap<>();
    // Both have the flows with waiting tasks. Of equals the newest is first, so that a burst does not delay all others.
    private final NavigableSet<Flow> byDue =
            new TreeSet<>(Comparator.<Flow>comparingLong(flow -> flow.due + flow.lastCharged)
                    .thenComparingLong(flow -> -flow.arrival));
    private final Set<Flow> byWait = new LinkedHashSet<>();
    private long virtualTime;
    private long arrivals;
    private long sinceOldestNanos;
    private int queued;

    /**
     * @param threads runs tasks on other threads
     * @param queueMax the waiting tasks from which a flow may not exceed an equal share of this number
     */
    public FairReads(Executor threads, int queueMax, LongSupplier nanoTime) {
        this.threads = threads;
        this.queueMax = queueMax;
        this.nanoTime = nanoTime;
    }

    /** Returns an executor for the tasks of one flow. */
    public Executor of(ReadOwner owner) {
        return task -> execute(owner, task);
    }

    /** @throws RejectedExecutionException if too many tasks wait, or the threads have been stopped */
    public synchronized void execute(ReadOwner owner, Runnable task) {
        Flow flow = flows.computeIfAbsent(owner.connection(), any -> new HashMap<>(2))
                .computeIfAbsent(owner.kind(), any -> new Flow());
        if (queued >= queueMax && (long) flow.tasks.size() * byWait.size() >= queueMax) {
            throw new RejectedExecutionException("too many reads wait");
        }
        threads.execute(this::runNext);
        queued++;
        flow.tasks.add(task);
        if (byWait.add(flow)) {
            flow.isMember = owner.isMember();
            flow.due = Math.max(flow.due, virtualTime);
            flow.arrival = arrivals++;
            byDue.add(flow);
        }
    }

    /** Returns the number of tasks that wait for a thread. */
    public synchronized int queued() {
        return queued;
    }

    private void runNext() {
        Flow flow;
        Runnable task;
        synchronized (this) {
            boolean oldestIsNext = sinceOldestNanos >= OLDEST_EVERY_NANOS;
            flow = oldestIsNext ? byWait.iterator().next() : byDue.first();
            task = flow.tasks.remove();
            queued--;
            byWait.remove(flow);
            byDue.remove(flow);
            if (oldestIsNext) {
                sinceOldestNanos = 0;
                flow.due = virtualTime - QUANTUM_NANOS;
            }
            virtualTime = Math.max(virtualTime, flow.due);
            flow.due++; // Other threads then prefer the flows that are not running.
            if (!flow.tasks.isEmpty()) {
                byWait.add(flow);
                byDue.add(flow);
            }
        }
        long begun = nanoTime.getAsLong();
        task.run();
        charge(flow, Math.min(nanoTime.getAsLong() - begun, QUANTUM_NANOS));
    }

    private synchronized void charge(Flow flow, long nanos) {
        sinceOldestNanos += nanos;
        boolean waits = byDue.remove(flow);
        flow.lastCharged = flow.isMember ? nanos / Math.max(1, byDue.size()) : nanos;
        flow.due = Math.min(flow.due + flow.lastCharged, virtualTime + QUANTUM_NANOS);
        if (waits) {
            byDue.add(flow);
        }
    }
}
