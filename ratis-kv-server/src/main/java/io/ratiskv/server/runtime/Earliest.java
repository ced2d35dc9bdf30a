package io.ratiskv.server.runtime;

/**
 * Tracks the earliest of several times on a nanosecond clock. The clock may wrap, so only differences are compared. Not
 * thread-safe.
 */
public final class Earliest {
    private boolean any;
    private long nanos;

    public void add(long moment) {
        if (!any || moment - nanos < 0) {
            any = true;
            nanos = moment;
        }
    }

    /** Sets the alarm for the earliest time, if there is one. */
    public void set(Alarm alarm) {
        if (any) {
            alarm.by(nanos);
        }
    }
}
