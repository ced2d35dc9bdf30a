package io.ratiskv.jepsen.liveness;

/** The ways in which all members, or those of a zone, become slow together. They can still carry the load. */
public enum SharedFault {
    /** Every sync takes 0.8 s, and one of the leader 4 s. */
    SLOW_DISKS,
    /** Each member sends 4 Mbit/s, and one entry takes almost 4 s to replicate. */
    LITTLE_BANDWIDTH,
    /** Each member gets 15 % of a core. */
    LITTLE_CPU,
    /** The processes stop once for 4 s, as during the migration of their host. */
    PAUSE
}
