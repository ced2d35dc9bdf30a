package io.ratiskv.server.command;

import io.ratiskv.server.config.RaftConfig;

/**
 * Defines the formats of Raft entries. An entry's format is the lowest one whose builds apply it exactly as this build
 * does. The state machine applies every released format with its original effects, because logs and archives keep their
 * entries. A leader proposes only {@link #WRITTEN_MIN} or later.
 *
 * <p>A new kind of command, a new field, or a changed effect of an existing command requires a new format: raise
 * {@link #VERSION}, and make {@link LogFormats#OURS} return it for the commands concerned.
 * docs/reference/compatibility.md lists the formats and the other steps.
 */
public final class LogFormat {
    /** The oldest format that this build reads. */
    public static final int OLDEST = 2;

    /**
     * The oldest format that a leader proposes: the newest one of the previous release. Every member that can share a
     * cluster with this build reads it, so it needs no poll of the members, and does not prevent a rollback.
     */
    public static final int WRITTEN_MIN = RaftConfig.LOG_FORMAT_MIN;

    /** The newest format that this build reads and writes. */
    public static final int VERSION = 9;

    /**
     * The first format that bounds the work of applying one entry. It also has routing keys, patterns, and more
     * settings of queues, and keeps their backlog on disk. Replicated code compares it with the format of the store,
     * which includes the entry being applied and never decreases.
     */
    public static final int BOUNDED_APPLY = 5;

    /**
     * The first format that records which user made a topic binding or protected a range, refuses fencing tokens that
     * cannot have been issued, and lets users replace their own passwords. Compared as {@link #BOUNDED_APPLY} is.
     */
    public static final int OWNED_GRANTS = 5;

    /** The first format with what a gateway needs: etcd's comparisons, detached leases, tokens and the epoch. */
    public static final int GATEWAY = 5;

    /**
     * The first format in which a consumer that has survived suspect messages gets several of them at a time, and in
     * which the limit of queues also applies to the new dead-letter queue of an existing queue. Compared as
     * {@link #BOUNDED_APPLY} is.
     */
    public static final int GROUPED_SUSPECTS = 6;

    /**
     * The first format in which the leader's clock sets the first ids, and the first revision after a restore. Compared
     * as {@link #BOUNDED_APPLY} is.
     */
    public static final int FRESH_NUMBERS = 6;

    /** The first format that stores the leader's clock with each message. Compared as {@link #BOUNDED_APPLY} is. */
    public static final int SEND_TIMES = 6;

    /** The first format that stores the id of the cluster's history. */
    public static final int HISTORY_IDS = 7;

    /** The first format in which a restore can pause all queues, and in which an operator can accept it. */
    public static final int ACCEPTED_RESTORES = 7;

    /**
     * The first format in which no change of access deletes a topic binding, and in which a topic can refuse the
     * messages that match no binding. Compared as {@link #BOUNDED_APPLY} is.
     */
    public static final int LASTING_BINDINGS = 7;

    /** Errors have a reason and a subject, also in the stored responses and the state hash. */
    public static final int ERROR_REASONS = 8;

    /**
     * The first format in which one budget limits the work of an entry, and in which an entry can leave commands and
     * evictions to later ones. Compared as {@link #BOUNDED_APPLY} is.
     */
    public static final int WORK_BUDGET = 9;

    /** The first format that counts outages against the time to live of keys. Compared as {@link #BOUNDED_APPLY} is. */
    public static final int COUNTED_OUTAGES = 9;

    /** The first format that refuses the token of a lock that is not held. Compared as {@link #BOUNDED_APPLY} is. */
    public static final int HELD_FENCES = 9;

    private LogFormat() {}
}
