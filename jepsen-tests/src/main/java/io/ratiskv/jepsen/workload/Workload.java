package io.ratiskv.jepsen.workload;

/**
 * A usage pattern of the store. Several threads repeat it through the client library while faults are injected; the
 * calls are recorded and checked at the end.
 *
 * <p>Only one thread may call these methods.
 */
public interface Workload {
    /** One word for tables and file names. */
    String name();

    /** Begins; returns at once. */
    void start();

    /**
     * Ends: waits for open calls, makes the final reads (every member serves and no fault is left by then), writes its
     * history and checks it.
     */
    WorkloadResult finish();
}
