package io.ratiskv.jepsen.system;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/** Polls for conditions, rarely enough for several runs to share a small machine. */
final class Await {
    /** The limit for whatever takes a few seconds on an idle machine. */
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("system.limit-seconds", 120));

    private Await() {}

    /**
     * Waits for what the manual promises.
     *
     * @param what the condition, such as "n1 to become ready"
     * @throws Finding if it does not hold within {@link #LIMIT}
     */
    static void until(String what, BooleanSupplier condition) {
        if (!within(LIMIT, condition)) {
            throw new Finding("waited " + LIMIT.toSeconds() + " s in vain for " + what);
        }
    }

    /** Lets time pass, where the time is the step: the length of an outage, or a wait that the manual prescribes. */
    static void time(Instant end) {
        while (Instant.now().isBefore(end)) {
            try {
                Thread.sleep(Math.max(1, Duration.between(Instant.now(), end).toMillis()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("the run was interrupted", e);
            }
        }
    }

    static void seconds(int seconds) {
        time(Instant.now().plusSeconds(seconds));
    }

    /** Returns whether the condition came to hold within the limit. The pauses grow from 0.2 s to 3 s. */
    static boolean within(Duration limit, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waited = System.nanoTime() - start;
            if (waited > limit.toNanos()) {
                return false;
            }
            time(Instant.now().plusNanos(Math.min(200_000_000 + waited / 8, 3_000_000_000L)));
        }
        return true;
    }
}
