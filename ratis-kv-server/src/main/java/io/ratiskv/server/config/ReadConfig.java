package io.ratiskv.server.config;

import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.ValueType;
import java.time.Duration;
import java.util.List;

/** Settings for serving reads. */
public final class ReadConfig {
    public static final Setting<Integer> THREADS = Setting.of(
            "read.threads",
            ValueType.count(1, 256),
            "2",
            "Number of threads for reads from the store, which may access the disk. Unless this is set,"
                    + " single keys have threads of their own: 2, or 32 while their reads wait for the disk.");

    public static final Setting<Integer> QUEUE = Setting.of(
            "read.queue",
            ValueType.count(16, 1_000_000),
            "10000",
            "Maximum number of reads that wait for a thread. Further reads are rejected, unless their connection"
                    + " has less than an equal share of this number.");

    public static final Setting<Duration> CONFIRM_TIMEOUT = Setting.of(
            "read.confirm-timeout",
            ValueType.duration("10ms", "1m"),
            "1s",
            "How long a leader waits for a majority to confirm its leadership before it rejects"
                    + " linearizable reads.");

    static final List<Setting<?>> SETTINGS = List.of(THREADS, QUEUE, CONFIRM_TIMEOUT);

    private ReadConfig() {}
}
