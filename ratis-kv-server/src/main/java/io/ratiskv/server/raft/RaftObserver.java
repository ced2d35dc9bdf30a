package io.ratiskv.server.raft;

/** Observes the events of this package, for metrics. Must not block. */
public interface RaftObserver {
    RaftObserver NONE = new RaftObserver() {};

    /**
     * An entry was applied that the store did not hold yet. Thread: apply.
     *
     * @param commands how many it held
     * @param nanos how long that took
     */
    default void applied(long index, int commands, long nanos) {}

    /** This member has learned of a new leader. Thread: Ratis'. */
    default void leaderChanged(String leaderId) {}

    /** The store was opened as it was, or rebuilt from a snapshot. The log continues after {@code index}. */
    default void loaded(long index) {}

    /**
     * Thread: snapshot.
     *
     * @param pauseMicros for how long nothing was applied
     */
    default void snapshotTaken(long index, long micros, long pauseMicros) {}

    default void snapshotFailed() {}

    /** A file of the latest snapshot does not match its checksum. Thread: verify. */
    default void snapshotDamaged() {}
}
