package io.ratiskv.server.backup;

/** The clocks and timers that backups use. Implemented by the composition root. */
public interface BackupTime {
    /** The time of a monotonic clock. */
    long nanos();

    /** Seconds since 1970, for display. */
    long wallSeconds();

    /** Runs a task that does not block, later. Never blocks. */
    void after(long delayNanos, Runnable task);

    /** Blocks the caller for so long, or until it is interrupted. */
    void pause(long nanos);
}
