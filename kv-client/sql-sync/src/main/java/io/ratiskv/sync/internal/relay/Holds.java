package io.ratiskv.sync.internal.relay;

import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sets aside the rows that wait behind a rejected one, so that all others are still relayed. A held <em>lane</em> is
 * left out of the relay's query and gets rounds of its own, until it is empty. A lane consists of whole message groups,
 * so their order is kept. Each process finds its holds itself. Thread-safe.
 */
public final class Holds {
    /** Each lane adds a condition to the relay's query. */
    private static final int LANES_MAX = 1_000;

    /** With more held groups than this, their whole destination is held. */
    private static final int CHILDREN_MAX = 100;

    /** Bounds the length of a job's status. */
    private static final int REASONS_MAX = 10;

    private static final long RETRY_MIN_MILLIS = 100;
    private static final long RETRY_MAX_MILLIS = 5_000;

    /** A condition on rows, with its parameters. */
    public record Filter(String condition, List<Object> parameters) {
        public static final Filter ALL = new Filter("TRUE", List.of());

        /** Returns this filter without the rows below an id. */
        public Filter from(long id) {
            return id == Long.MIN_VALUE ? this : new Filter("id >= " + id + " AND (" + condition + ")", parameters);
        }
    }

    /** @param parent the lane that includes this one, if there is any */
    public record Lane(Filter rows, @Nullable Lane parent) {}

    /** @param reason empty while the lane's rows are accepted again */
    private record Hold(String reason, long retryMillis, long dueNanos) {}

    /** In the order of their turns. */
    private final Map<Lane, Hold> holds = new LinkedHashMap<>();

    /** Returns the state of a relay that has these holds. */
    public Worker.Condition condition() {
        return reason().map(reason -> new Worker.Condition(JobStatus.State.HOLDING, reason))
                .orElse(Worker.Condition.RUNNING);
    }

    /** Selects the rows of a lane, or of the whole table if it is null, without the lanes held within it. */
    synchronized Filter filter(@Nullable Lane lane) {
        Filter own = lane == null ? Filter.ALL : lane.rows();
        Filter excluded = anyOf(holds.keySet().stream()
                .filter(other -> lane == null || lane.equals(other.parent()))
                .toList());
        List<Object> parameters = new ArrayList<>(own.parameters());
        parameters.addAll(excluded.parameters());
        return new Filter("(" + own.condition() + ") AND (" + excluded.condition() + ") IS NOT TRUE", parameters);
    }

    /** Selects the rows that wait behind a rejected one; empty if there is none. */
    synchronized Optional<Filter> rejected() {
        List<Lane> lanes = holds.entrySet().stream()
                .filter(hold -> !hold.getValue().reason().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        return lanes.isEmpty() ? Optional.empty() : Optional.of(anyOf(lanes));
    }

    private static Filter anyOf(List<Lane> lanes) {
        List<String> conditions = new ArrayList<>(List.of("FALSE"));
        List<Object> parameters = new ArrayList<>();
        for (Lane lane : lanes) {
            conditions.add("(" + lane.rows().condition() + ")");
            parameters.addAll(lane.rows().parameters());
        }
        return new Filter(String.join(" OR ", conditions), parameters);
    }

    /**
     * Returns the reasons of the holds, in an order that does not change with the turns. Whole destinations come first,
     * so that many malformed rows do not hide a missing queue.
     */
    synchronized Optional<String> reason() {
        List<String> reasons = holds.entrySet().stream()
                .filter(hold -> !hold.getValue().reason().isEmpty())
                .sorted(Comparator.comparing(
                                (Map.Entry<Lane, Hold> hold) -> hold.getKey().parent() != null)
                        .thenComparing(hold -> hold.getValue().reason()))
                .map(hold -> hold.getValue().reason())
                .distinct()
                .toList();
        if (reasons.isEmpty()) {
            return Optional.empty();
        }
        int named = Math.min(reasons.size(), REASONS_MAX);
        return Optional.of(String.join(". Also, ", reasons.subList(0, named))
                + (named < reasons.size() ? " (and " + (reasons.size() - named) + " more)" : ""));
    }

    /** Returns the rejected or the accepted lane whose turn it is, if any is due. */
    synchronized Optional<Lane> nextDue(boolean rejected) {
        long now = System.nanoTime();
        return holds.entrySet().stream()
                .filter(hold -> hold.getValue().reason().isEmpty() != rejected
                        && now - hold.getValue().dueNanos() >= 0)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    synchronized boolean isEmpty() {
        return holds.isEmpty();
    }

    synchronized boolean isRejected(Lane lane) {
        Hold hold = holds.get(lane);
        return hold != null && !hold.reason().isEmpty();
    }

    /**
     * Holds a lane whose first row was rejected.
     *
     * @param current the lane whose round it was; null for the whole table
     * @throws JobBlockedException if too many lanes are held
     */
    synchronized void reject(@Nullable Lane current, Lane lane, String reason) {
        Lane parent = lane.parent();
        Lane held = lane;
        if (parent != null && !holds.containsKey(lane) && children(parent) >= CHILDREN_MAX) {
            held = parent;
        }
        if (!holds.containsKey(held) && holds.size() >= LANES_MAX) {
            throw new JobBlockedException(reason + "; " + LANES_MAX + " other rows or destinations are already held");
        }
        postpone(held, reason);
        if (current != null && !current.equals(held)) {
            if (current.equals(held.parent())) {
                accept(current);
            } else {
                postpone(current, reason);
            }
        }
    }

    private long children(Lane parent) {
        return holds.keySet().stream()
                .filter(lane -> parent.equals(lane.parent()))
                .count();
    }

    private void postpone(Lane lane, String reason) {
        Hold before = holds.remove(lane);
        long millis =
                Math.min(RETRY_MAX_MILLIS, Math.max(RETRY_MIN_MILLIS, before == null ? 0 : 2 * before.retryMillis()));
        holds.put(lane, new Hold(reason, millis, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    /** Records that rows of the lane were accepted, and moves it to the end of the turns. */
    synchronized void accept(Lane lane) {
        holds.remove(lane);
        holds.put(lane, new Hold("", 0, System.nanoTime()));
    }

    /** Ends the hold of an empty lane. */
    synchronized void release(Lane lane) {
        holds.remove(lane);
    }
}
