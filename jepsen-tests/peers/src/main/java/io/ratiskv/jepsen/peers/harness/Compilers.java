package io.ratiskv.jepsen.peers.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Warms up this JVM and those that it has started. Until their compilers are idle, a benchmark measures those. */
public final class Compilers {
    private static final Duration WINDOW = Duration.ofSeconds(10);

    /** The CPU time of all compiler threads, as a fraction of the time that has passed. */
    private static final double IDLE_SHARE = 0.05;

    /** After this time, the benchmark continues with a warning. */
    public static final Duration WARM_UP_MAX = Duration.ofMinutes(10);

    /** The load that is to be compiled. */
    @FunctionalInterface
    public interface Load {
        void run(Duration duration) throws Exception;
    }

    private Compilers() {}

    /** Runs the load for the given time, and then until the compilers are idle. */
    public static void warmUp(Duration least, Load load) throws Exception {
        load.run(least);
        continueUntilIdle(least, load);
    }

    /** Continues a warm-up that has taken this long until the compilers are idle. A few seconds are not extended. */
    public static void continueUntilIdle(Duration soFar, Load load) throws Exception {
        long began = System.nanoTime() - soFar.toNanos();
        while (soFar.compareTo(WINDOW) >= 0) {
            Map<Long, Double> before = secondsByThread();
            long windowBegan = System.nanoTime();
            load.run(WINDOW);
            if (shareSince(before, windowBegan) < IDLE_SHARE) {
                return;
            }
            if (System.nanoTime() - began > WARM_UP_MAX.toNanos()) {
                System.err.println(
                        "warning: the compilers are still busy after " + WARM_UP_MAX.toMinutes() + " minutes");
                return;
            }
        }
    }

    /** Returns the CPU time of all compiler threads since a reading, as a fraction of the time that has passed. */
    static double shareSince(Map<Long, Double> before, long beforeNanos) throws IOException {
        double seconds = secondsByThread().entrySet().stream()
                .mapToDouble(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0.0))
                .sum();
        return seconds / ((System.nanoTime() - beforeNanos) / 1e9);
    }

    static Map<Long, Double> secondsByThread() throws IOException {
        ProcessHandle self = ProcessHandle.current();
        Map<Long, Double> seconds = new HashMap<>();
        for (ProcessHandle process : Stream.concat(Stream.of(self), self.descendants())
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .toList()) {
            seconds.putAll(ProcessorTime.compilerSeconds(process.pid()));
        }
        return seconds;
    }
}
