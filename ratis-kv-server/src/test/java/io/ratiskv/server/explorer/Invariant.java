package io.ratiskv.server.explorer;

/** What the explorer checks. */
enum Invariant {
    /** At most one member leads in a term. */
    ONE_LEADER_PER_TERM,
    /** A member leads only with that term and its own vote on disk. */
    LEADER_HAS_STORED_ITS_VOTE,
    /** The term on a member's disk never decreases. */
    STORED_TERM_NEVER_DECREASES,
    /** A vote on disk stays until the term increases. */
    ONE_VOTE_PER_TERM,
    /** Equal entries have equal predecessors, and all members have the same entry at a committed index. */
    MATCHING_LOGS,
    /** Members agree on committed configurations, and none uses a configuration older than its commit index. */
    EQUAL_CONFIGURATIONS,
    /** All members have the same state hash at an applied index. */
    EQUAL_STATES,
    /** Every state at or after an acknowledged write contains it. */
    NO_ACKNOWLEDGED_WRITE_LOST,
    /** A member halts only after its disk has failed, and can always be stopped and started. */
    MEMBERS_KEEP_RUNNING,
    /** After the last fault, writes succeed and all voters reach the same position, state and configuration. */
    CONVERGENCE,
    /** While the faults of the others last, a healthy majority commits a write, and all its voters apply it. */
    MAJORITY_SERVES
}
