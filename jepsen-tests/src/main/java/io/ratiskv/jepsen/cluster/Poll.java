package io.ratiskv.jepsen.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Polls for a condition. Tests use it instead of sleeping to wait for other processes. */
public final class Poll {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private Poll() {}

    /**
     * Polls until the result is present.
     *
     * @param what the condition, for the failure message: "… to serve"
     * @throws PollTimeoutException after the timeout
     */
    public static <T> T until(String what, Duration timeout, Supplier<Optional<T>> question) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Optional<T> answer = question.get();
            if (answer.isPresent()) {
                return answer.get();
            }
            if (System.nanoTime() - deadline > 0) {
                throw new PollTimeoutException(what, timeout);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
