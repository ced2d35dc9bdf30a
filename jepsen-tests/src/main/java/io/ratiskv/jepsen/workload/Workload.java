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

    /** Starts the workload and returns immediately. */
    void start();

    /**
     * Waits for the calls in flight, makes the final reads, writes the history and checks it. By then every member
     * serves and no fault is active.
     */
    WorkloadResult finish();

    /** Ends the threads that outlast the meter, for a run that failed before {@link #finish}. Harmless after it. */
    default void abandon() {}
}
