package io.ratiskv.jepsen.nemesis;

import java.util.Optional;
import java.util.Random;

/**
 * One kind of fault. The schedule starts it and ends it some seconds later. Several kinds may be active together, but a
 * kind never overlaps with itself.
 *
 * <p>Called only by the schedule's thread.
 */
public interface Nemesis {
    /** A short name with dashes, as in {@code kill-leader}: for {@code --faults=}, tables and the timeline. */
    String name();

    /** Returns the reason why this fault is unavailable on this machine or cluster, or empty. */
    Optional<String> unavailable();

    /**
     * Starts the fault.
     *
     * @param random the only source of random choices
     * @return a description of the action and the affected members
     */
    String begin(Random random);

    /**
     * Ends the fault and repairs its effects, so that the cluster can recover. Does nothing if the fault is not active.
     */
    void end();

    /**
     * Returns evidence that the last fault had an effect, such as "412 packets dropped", or empty if there is none.
     * Called after {@link #end}.
     */
    Optional<String> evidence();

    /**
     * Returns whether no other fault may be active at the same time. This applies to faults that make a member lose
     * acknowledged data, because Raft guarantees nothing if a second member lags or is unreachable then.
     */
    default boolean alone() {
        return false;
    }
}
