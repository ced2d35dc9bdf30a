package io.ratiskv.cli.plan;

/** The resource that saturates first as the load grows. */
public enum Bound {
    /** The CPUs of the leader's machine. */
    PROCESSORS,
    /** A member has two threads that serve connections. */
    CONNECTIONS,
    /** Each member has one thread that applies entries, in their order. */
    APPLYING,
    /** The round trip to the followers, because the number of entries in flight is limited. */
    NETWORK,
    /** The fsync latency, because the number of entries in flight is limited. */
    DISKS,
    /** The disk's read latency, because the number of concurrent reads is limited. */
    DISK_READS
}
