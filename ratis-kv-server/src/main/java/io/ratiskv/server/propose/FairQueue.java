package io.ratiskv.server.propose;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Orders writes so that all waiting clients are served the same cost, each in its own order (self-clocked fair
 * queuing). Nothing overtakes a write in the log, so the writes of heavy clients stay here while enough of them are in
 * flight.
 *
 * <p>Not thread-safe.
 */
final class FairQueue {
    /** A client is light while its pending writes cost no more than this. */
    static final long LIGHT_COST_MAX = 32 * PendingWrite.OPERATION_COST;

    /** The writes in flight that {@link PendingWrite#returnsUnstored}. Each may return 8 MiB, on every member. */
    private static final int UNSTORED_MAX = 4;

    /** A client with pending writes. */
    private static final class Flow {
        final ArrayDeque<PendingWrite> waiting = new ArrayDeque<>(2);
        long waitingCost;
        long pendingCost;
        /** The virtual time at which its first waiting write is due. */
        long due;
        /** Orders flows that are due at the same time. */
        long ticket;

        long rangeDeletes;
        /** The cost of a range delete is unknown, so more of them may be in flight only after quick ones. */
        long rangeDeletesMax = 1;
    }

    private final Map<Object, Flow> flows = new HashMap<>();
    private final PriorityQueue<Flow> turns =
            new PriorityQueue<>(Comparator.<Flow>comparingLong(f -> f.due).thenComparingLong(f -> f.ticket));
    private long virtualTime;
    private long tickets;
    private long waitingCost;
    private long pendingCost;
    private long heavyCostInFlight;
    private int unstoredInFlight;
    private int suspectsInFlight;

    /** Grows like a slow start, so that deferred writes are neither proposed again and again, nor one at a time. */
    private int suspectsMax = 1;

    void add(PendingWrite write) {
        Flow flow = flows.computeIfAbsent(write.client, client -> new Flow());
        flow.waiting.add(write);
        count(flow, write.cost, write.cost);
        if (flow.waiting.size() == 1) {
            schedule(flow, virtualTime);
        }
    }

    /**
     * Returns writes in flight that an entry has deferred to their places among the waiting writes of their clients.
     *
     * @param executed the other writes of that entry
     */
    void defer(List<PendingWrite> writes, List<PendingWrite> executed) {
        Object last = executed.isEmpty() ? null : executed.getLast().client;
        writes.forEach(this::release);
        suspectsMax = 1;
        Map<Flow, List<PendingWrite>> byFlow = new LinkedHashMap<>();
        for (PendingWrite write : writes) {
            write.deferrals++;
            write.isSuspect |= write.hasUnknownWork() || (write.client.equals(last) && !write.renews);
            Flow flow = flows.computeIfAbsent(write.client, client -> new Flow());
            byFlow.computeIfAbsent(flow, any -> new ArrayList<>(flow.waiting)).add(write);
            count(flow, write.cost, write.cost);
        }
        turns.removeIf(byFlow::containsKey);
        byFlow.forEach((flow, all) -> {
            all.sort(Comparator.comparingLong(write -> write.sequence));
            flow.waiting.clear();
            flow.waiting.addAll(all);
            schedule(flow, virtualTime);
        });
    }

    private void schedule(Flow flow, long after) {
        PendingWrite first = flow.waiting.element();
        // A deferred write has had its turn, and precedes all others: the further, the more often it was deferred.
        flow.due = first.deferrals == 0 ? after + first.cost : -first.deferrals - (first.isSuspect ? 0L : 1L);
        flow.ticket = tickets++;
        turns.add(flow);
    }

    /**
     * Offers writes to a batch until it declines one. Those that it takes are in flight until they are released.
     *
     * @param budget the cost in flight from which heavy clients are passed over
     * @return whether it has declined one
     */
    boolean drainTo(Predicate<PendingWrite> batch, long budget) {
        // Two entries share a large budget, so that one is replicated while the other is applied.
        long limit = Math.min(budget, heavyCostInFlight + Math.max(DrainRate.BUDGET_MIN, budget / 2));
        List<Flow> passedOver = new ArrayList<>();
        while (!turns.isEmpty()) {
            Flow flow = turns.element();
            PendingWrite write = flow.waiting.element();
            boolean heavy = flow.pendingCost > LIGHT_COST_MAX;
            if ((heavy && heavyCostInFlight >= limit)
                    || (write.isSuspect && suspectsInFlight >= suspectsMax)
                    || (write.returnsUnstored && unstoredInFlight >= UNSTORED_MAX)
                    || (write.deletesRange && flow.rangeDeletes >= flow.rangeDeletesMax)) {
                passedOver.add(turns.remove());
                continue;
            }
            if (!batch.test(write)) {
                break;
            }
            turns.remove();
            flow.waiting.remove();
            count(flow, -write.cost, 0);
            write.heavy = heavy;
            suspectsInFlight += write.isSuspect ? 1 : 0;
            unstoredInFlight += write.returnsUnstored ? 1 : 0;
            heavyCostInFlight += heavy ? write.cost : 0;
            flow.rangeDeletes += write.deletesRange ? 1 : 0;
            virtualTime = Math.max(virtualTime, flow.due);
            if (!flow.waiting.isEmpty()) {
                schedule(flow, virtualTime); // A flow that was passed over keeps its turn, but earns no further ones.
            }
        }
        boolean declined = !turns.isEmpty();
        turns.addAll(passedOver);
        return declined;
    }

    void release(PendingWrite write) {
        Flow flow = Objects.requireNonNull(flows.get(write.client));
        count(flow, 0, -write.cost);
        if (write.isSuspect) {
            suspectsInFlight--;
            suspectsMax++;
        }
        unstoredInFlight -= write.returnsUnstored ? 1 : 0;
        heavyCostInFlight -= write.heavy ? write.cost : 0;
        if (write.deletesRange) {
            flow.rangeDeletes--;
            boolean needsMore = !flow.waiting.isEmpty() && flow.waiting.element().deletesRange;
            flow.rangeDeletesMax = write.slow ? 1 : flow.rangeDeletesMax + (needsMore ? 2 : 0);
        }
        if (flow.pendingCost == 0) {
            flows.remove(write.client);
        }
    }

    /** Moves the waiting writes that match to {@code removed}. They need no release. */
    void removeIf(Predicate<PendingWrite> condition, List<PendingWrite> removed) {
        for (Flow flow : turns) {
            int from = removed.size();
            flow.waiting.removeIf(write -> condition.test(write) && removed.add(write));
            removed.listIterator(from).forEachRemaining(write -> count(flow, -write.cost, -write.cost));
        }
        turns.removeIf(flow -> flow.waiting.isEmpty());
        flows.values().removeIf(flow -> flow.pendingCost == 0);
    }

    private void count(Flow flow, long waiting, long pending) {
        flow.waitingCost += waiting;
        waitingCost += waiting;
        flow.pendingCost += pending;
        pendingCost += pending;
    }

    Stream<PendingWrite> waiting() {
        return turns.stream().flatMap(flow -> flow.waiting.stream());
    }

    int clients() {
        return flows.size();
    }

    long pendingCost(Object client) {
        Flow flow = flows.get(client);
        return flow == null ? 0 : flow.pendingCost;
    }

    /** Estimates the cost that settles until the client's backlog has; 0 if it has none, or is light. */
    long backlog(Object client) {
        Flow flow = flows.get(client);
        return flow == null || flow.waitingCost == 0 || flow.pendingCost <= LIGHT_COST_MAX
                ? 0
                : pendingCost - waitingCost + Math.min(waitingCost, flow.waitingCost * turns.size());
    }
}
