package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.Throttling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls of one kind locally when members would reject them. This is the client-side throttling from the chapter
 * "Handling Overload" of Google's Site Reliability Engineering book. It admits {@code multiplier} times as many calls
 * as members accepted in the last window, plus a few, and rejects the rest at random.
 *
 * <p>A call counts as accepted unless it was throttled or ended with {@code OVERLOADED}. A timeout is therefore not a
 * rejection, so a stalled disk throttles nothing, and neither is a rejection that a retry overcame. Unlike in the book,
 * throttling stops as soon as members have rejected nothing for a fifth of the window, because growing by the
 * multiplier in each window would take seconds.
 *
 * <p>Thread: any. It takes no lock, because asynchronous calls enter it on the event loops of applications.
 */
public final class Throttle {
    static final int SLICES = 10;

    /** Calls are throttled only if one of this many slices, including the current one, contains a rejection. */
    static final int RECENT_SLICES = 3;

    /** This many extra calls are admitted in each window, so that a client with little traffic is never throttled. */
    static final int FREE = 10;

    /** At least one call in twenty is admitted, so that the client notices when members recover. */
    static final double HELD_MAX = 0.95;

    private final @Nullable Throttling settings;
    private final long sliceNanos;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final long beganNanos;
    private final AtomicReferenceArray<Counts> slices = new AtomicReferenceArray<>(SLICES);
    private volatile long refusedSlice = -RECENT_SLICES;
    private volatile long retryAfterMs;

    /** The call counts of one time slice. */
    private record Counts(long slice, AtomicLong asked, AtomicLong held, AtomicLong refused) {
        Counts(long slice) {
            this(slice, new AtomicLong(), new AtomicLong(), new AtomicLong());
        }
    }

    /**
     * @param settings null to disable throttling
     * @param random must be thread-safe
     */
    Throttle(@Nullable Throttling settings, LongSupplier nanoTime, RandomGenerator random) {
        this.settings = settings;
        this.sliceNanos = settings == null ? 1 : settings.window().toNanos() / SLICES;
        this.nanoTime = nanoTime;
        this.random = random;
        this.beganNanos = nanoTime.getAsLong();
        for (int i = 0; i < SLICES; i++) {
            slices.set(i, new Counts(i));
        }
    }

    /**
     * Admits or rejects a call.
     *
     * @throws OverloadedException if the call is throttled
     */
    public void enter() {
        if (settings != null && isHeld(settings.multiplier())) {
            throw new OverloadedException(
                    "members are overloaded, so this client throttles its calls and did not send this one",
                    Duration.ofMillis(retryAfterMs),
                    List.of(),
                    null);
        }
    }

    private boolean isHeld(double multiplier) {
        Counts now = now();
        boolean held =
                now.slice() - refusedSlice < RECENT_SLICES && random.nextDouble() < shareHeld(now.slice(), multiplier);
        (held ? now.held() : now.asked()).incrementAndGet();
        return held;
    }

    private double shareHeld(long slice, double multiplier) {
        long wanted = 0;
        long taken = 0;
        for (int i = 0; i < SLICES; i++) {
            Counts counts = slices.get(i);
            if (slice - counts.slice() < SLICES) {
                wanted += counts.asked().get() + counts.held().get();
                taken += counts.asked().get() - counts.refused().get();
            }
        }
        return Math.min(HELD_MAX, (wanted - multiplier * Math.max(0, taken) - FREE) / Math.max(1, wanted));
    }

    /** Records that a call ended with {@code OVERLOADED}, with the member's retry delay or 0 for none. */
    void refused(long newRetryAfterMs) {
        Counts now = now();
        now.refused().incrementAndGet();
        retryAfterMs = newRetryAfterMs;
        refusedSlice = now.slice();
    }

    private Counts now() {
        long slice = (nanoTime.getAsLong() - beganNanos) / sliceNanos;
        int place = (int) (slice % SLICES);
        Counts counts = slices.get(place);
        return counts.slice() >= slice
                ? counts
                : slices.updateAndGet(place, old -> old.slice() >= slice ? old : new Counts(slice));
    }
}
