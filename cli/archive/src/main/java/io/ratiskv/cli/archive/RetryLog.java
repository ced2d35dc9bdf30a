package io.ratiskv.cli.archive;

import io.ratiskv.protocol.platform.FileErrors;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Counts the failures of an activity that is retried, and reports the first, one a minute, and the recovery. */
final class RetryLog {
    private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

    private final String activity;
    private final AtomicLong failures;
    private final InstantSource clock;
    private final Consumer<String> notes;
    private long reportedAt;

    RetryLog(String activity, AtomicLong failures, InstantSource clock, Consumer<String> notes) {
        this.activity = activity;
        this.failures = failures;
        this.clock = clock;
        this.notes = notes;
    }

    /** @throws InterruptedException if the failure was caused by the request to stop */
    void failed(Exception cause) throws InterruptedException {
        failed(FileErrors.describe(cause));
    }

    void failed(String cause) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        failures.incrementAndGet();
        if (reportedAt == 0 || Math.abs(clock.millis() - reportedAt) >= REPEAT_AFTER.toMillis()) {
            reportedAt = clock.millis();
            notes.accept("warning: " + activity + " failed and is retried: " + cause);
        }
    }

    void succeeded() {
        if (reportedAt != 0) {
            reportedAt = 0;
            notes.accept(activity + " works again");
        }
    }
}
