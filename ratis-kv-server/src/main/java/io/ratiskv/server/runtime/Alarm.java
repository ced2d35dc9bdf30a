package io.ratiskv.server.runtime;

/**
 * Schedules a component's tick for the time at which something in it is due. The code that starts a wait sets the
 * alarm, so that the tick does not run while nothing is due.
 */
@FunctionalInterface
public interface Alarm {
    /** An alarm that does nothing, for a tick that runs periodically anyway. */
    Alarm NONE = dueNanos -> {};

    /**
     * Requests that the tick run at the given time or a few milliseconds later, or soon if that time has passed. Call
     * this after the waiting item has become visible to the tick. Thread-safe and non-blocking; very cheap if the tick
     * is already scheduled earlier.
     *
     * @param dueNanos the time on the component's clock
     */
    void by(long dueNanos);
}
