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

    /** The reason why it cannot be done on this machine or with this cluster; empty: it can. */
    Optional<String> unavailable();

    /**
     * Begins the fault.
     *
     * @param random seeded; the only source of choices
     * @return what was done, for people, to whom
     */
    String begin(Random random);

    /** Ends the fault and repairs what it left, so that the cluster can become whole; does nothing if none is begun. */
    void end();

    /**
     * What shows that the fault begun last was really there ("412 packets dropped"), asked once it was ended; empty: nothing
     * shows it, so it may as well not have been.
     */
    Optional<String> evidence();

    /**
     * Whether the cluster must suffer from nothing else meanwhile. So it is with faults that make a member forget what it
     * has acknowledged: Raft promises nothing if a second member is behind or cannot be reached then.
     */
    default boolean alone() {
        return false;
    }
}
