package io.ratiskv.protocol.time;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A monotonic clock that includes the time for which the machine is suspended. On Linux and macOS,
 * {@link System#nanoTime} stops while a laptop or virtual machine is suspended, so a lease could appear valid long
 * after it has expired.
 *
 * <p>A suspension appears as a jump of the wall clock relative to {@code nanoTime}. Only then is the kernel asked for
 * its uptime, which includes suspensions. Where that is unavailable, the whole jump counts as suspension: after a step
 * of the wall clock, a lease may be considered lost too early, but never too late.
 *
 * <p>Thread-safe. A call costs two clock readings.
 */
public final class ElapsedTime implements LongSupplier {
    /** One for the whole process. */
    private static final ElapsedTime OF_PROCESS =
            new ElapsedTime(System::nanoTime, System::currentTimeMillis, ElapsedTime::upNanos);

    /** The times of day and of the uptime are read in milliseconds and in hundredths of a second. */
    private static final long TOLERANCE_NANOS = 30_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier nanoTime;
    private final LongSupplier wallMillis;
    private final Supplier<OptionalLong> upNanos;
    private final OptionalLong upAhead;
    private volatile long wallAhead;
    private volatile long slept;

    /** @param upNanos time since the machine's boot, sleep included; empty if it is not known */
    ElapsedTime(LongSupplier nanoTime, LongSupplier wallMillis, Supplier<OptionalLong> upNanos) {
        this.nanoTime = nanoTime;
        this.wallMillis = wallMillis;
        this.upNanos = upNanos;
        OptionalLong up = upNanos.get();
        this.upAhead = up.isPresent() ? OptionalLong.of(up.getAsLong() - nanoTime.getAsLong()) : up;
        this.wallAhead = wallMillis.getAsLong() * NANOS_PER_MILLI - nanoTime.getAsLong();
    }

    /**
     * Like {@link System#nanoTime}, plus the time for which the machine has been suspended since the process first used
     * this clock.
     */
    public static long nanoTime() {
        return OF_PROCESS.getAsLong();
    }

    @Override
    public long getAsLong() {
        long now = nanoTime.getAsLong();
        long ahead = wallMillis.getAsLong() * NANOS_PER_MILLI - now;
        if (Math.abs(ahead - wallAhead) > TOLERANCE_NANOS) {
            jumped();
        }
        return now + slept;
    }

    private synchronized void jumped() {
        // Read both clocks again in direct succession, because the thread may have been paused between the two
        // readings.
        long now = nanoTime.getAsLong();
        long ahead = wallMillis.getAsLong() * NANOS_PER_MILLI - now;
        OptionalLong up = upAhead.isPresent() ? upNanos.get() : OptionalLong.empty();
        long more = up.isPresent() ? up.getAsLong() - now - upAhead.getAsLong() - slept : ahead - wallAhead;
        if (more > TOLERANCE_NANOS) {
            slept += more;
        }
        wallAhead = ahead;
    }

    private static OptionalLong upNanos() {
        try {
            String uptime = Files.readString(Path.of("/proc/uptime"), StandardCharsets.US_ASCII);
            return OptionalLong.of((long) (Double.parseDouble(uptime.substring(0, uptime.indexOf(' '))) * 1e9));
        } catch (IOException | RuntimeException notLinux) {
            return OptionalLong.empty();
        }
    }
}
