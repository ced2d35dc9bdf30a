package io.ratiskv.jepsen.checker;

/** The transaction anomalies that are detected, in the terms of Adya, "Weak consistency" (1999), and of Elle (2020). */
public enum Anomaly {
    /** A transaction does not see its own writes, or gets different results for the same read. */
    INTERNAL("internal"),
    /** A read found a write of a transaction that was reported as aborted. */
    G1A("G1a"),
    /** A read found an intermediate value that its writer later overwrote. */
    G1B("G1b"),
    /** A read found a value that was never written. */
    PHANTOM("phantom"),
    /** A list holds an element twice. */
    DUPLICATE_ELEMENTS("duplicate-elements"),
    /** Two reads of a list, neither of which is a prefix of the other. */
    INCOMPATIBLE_ORDER("incompatible-order"),
    /** Two transactions read the same version, and both overwrote it. */
    LOST_UPDATE("lost-update"),
    /** A committed transaction overwrote a write of an aborted one. */
    DIRTY_UPDATE("dirty-update"),
    /** A cycle of write-write dependencies. */
    G0("G0"),
    /** A cycle of write-write and write-read dependencies. */
    G1C("G1c"),
    /** A cycle with one anti-dependency (read-write). */
    G_SINGLE("G-single"),
    /** A cycle with several anti-dependencies. */
    G2_ITEM("G2-item");

    private final String label;

    Anomaly(String label) {
        this.label = label;
    }

    /**
     * Returns the standard name. For a cycle that depends on process or real-time order, reports append
     * {@code -process} or {@code -realtime}.
     */
    public String label() {
        return label;
    }
}
