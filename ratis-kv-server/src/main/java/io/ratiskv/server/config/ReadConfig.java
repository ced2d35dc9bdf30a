package io.ratiskv.server.config;

import java.time.Duration;
import java.util.List;

/**
 * Settings for serving reads.
 *
 * @param threads the number of threads that read from the store
 * @param keysApart whether single keys are read by additional threads
 * @param queue the maximum number of reads that wait for a thread; further reads are rejected
 * @param confirmTimeout the timeout of one round in which the leader asks the members for their term
 */
public record ReadConfig(int threads, boolean keysApart, int queue, Duration confirmTimeout) {
    static final Setting<Integer> THREADS = Setting.count(
            "read.threads",
            2,
            1,
            256,
            "Number of threads for reads from the store, which may access the disk. Unless this is set,"
                    + " single keys have threads of their own: 2, or 32 while their reads wait for the disk.");

    static final Setting<Integer> QUEUE = Setting.count(
            "read.queue",
            10_000,
            16,
            1_000_000,
            "Maximum number of reads that wait for a thread. Further reads are rejected.");

    static final Setting<Duration> CONFIRM_TIMEOUT = Setting.duration(
            "read.confirm-timeout",
            Duration.ofSeconds(1),
            Duration.ofMillis(10),
            Duration.ofSeconds(60),
            "How long a leader waits for a majority to confirm its leadership before it rejects"
                    + " linearizable reads.");

    static final List<Setting<?>> SETTINGS = List.of(THREADS, QUEUE, CONFIRM_TIMEOUT);

    static ReadConfig from(Settings settings) {
        return new ReadConfig(
                settings.get(THREADS), settings.isDefault(THREADS), settings.get(QUEUE), settings.get(CONFIRM_TIMEOUT));
    }
}
