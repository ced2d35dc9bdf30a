package io.ratiskv.server.backup;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate at which backups read from the disk, to leave it to latency-sensitive work. Bytes are reserved in
 * request order, and each caller is told how long to wait.
 *
 * <p>Thread: any.
 */
final class SaveRate {
    private final long bytesPerSecond;
    /** When everything that was taken has had its time. */
    private long freeNanos;

    SaveRate(long bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.freeNanos = nowNanos;
    }

    /** Reserves the bytes, and returns the nanoseconds to wait before reading them. */
    synchronized long take(long bytes, long nowNanos) {
        long wait = waitAt(nowNanos);
        freeNanos = nowNanos + wait + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
        return wait;
    }

    /** Like {@link #take}, but reserves nothing if the wait would exceed {@code waitNanosMax}. */
    synchronized OptionalLong takeWithin(long bytes, long nowNanos, long waitNanosMax) {
        return waitAt(nowNanos) > waitNanosMax ? OptionalLong.empty() : OptionalLong.of(take(bytes, nowNanos));
    }

    private long waitAt(long nowNanos) {
        return Math.max(0, freeNanos - nowNanos);
    }
}
