package io.ratiskv.cli.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SplittableRandom;

/**
 * Compares two targets by running one workload on them in many short, alternating rounds. A machine's speed varies by
 * more than 10 % from minute to minute, and a new load generator is slow, so smaller differences show only if both
 * targets run under the same conditions.
 *
 * @param first the results of the first target, by round
 * @param second the results of the second target, by round
 */
public record Comparison(List<Result> first, List<Result> second) {
    /** Warm-up before each later round, in which queues fill and the other target finishes its background work. */
    private static final Duration SETTLE_MAX = Duration.ofMillis(500);

    public Comparison {
        first = List.copyOf(first);
        second = List.copyOf(second);
    }

    /** A target with its settings. */
    public record Side(Target target, Settings settings) {
        private Result turn(Workload workload, long seed, boolean isWarm, Progress progress)
                throws InterruptedException {
            Settings.Window whole = settings.window();
            Duration warmup = isWarm && whole.warmup().compareTo(SETTLE_MAX) > 0 ? SETTLE_MAX : whole.warmup();
            Settings.Window window = new Settings.Window(warmup, whole.measured(), whole.drain());
            return BenchRun.run(
                    target,
                    workload,
                    new Settings(settings.data(), window, settings.mix(), settings.serverPids(), seed),
                    progress);
        }
    }

    /** Warms up both targets, then measures each once per round, alternating which goes first. */
    public static Comparison run(Workload workload, Side one, Side other, int rounds, Progress progress)
            throws InterruptedException {
        one.turn(workload, one.settings().seed(), false, progress);
        other.turn(workload, one.settings().seed(), false, progress);
        // Each round uses different keys, the same for both targets, because the previous round's keys would still be
        // cached.
        SplittableRandom seeds = new SplittableRandom(one.settings().seed());
        List<Result> first = new ArrayList<>();
        List<Result> second = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            long seed = seeds.nextLong();
            if (round % 2 == 0) {
                first.add(one.turn(workload, seed, true, progress));
            }
            second.add(other.turn(workload, seed, true, progress));
            if (round % 2 == 1) {
                first.add(one.turn(workload, seed, true, progress));
            }
        }
        return new Comparison(first, second);
    }

    public static double perSecond(List<Result> turns) {
        return turns.stream().mapToDouble(Result::perSecond).average().orElseThrow();
    }

    /**
     * Returns the throughput of the second target divided by that of the first; empty if the first completed nothing.
     */
    public OptionalDouble ratio() {
        return perSecond(first) == 0 ? OptionalDouble.empty() : OptionalDouble.of(perSecond(second) / perSecond(first));
    }

    /**
     * Returns the standard error of {@link #ratio} as a ratio of the means of paired samples; empty for a single round.
     */
    public OptionalDouble standardError() {
        int rounds = first.size();
        if (rounds < 2 || ratio().isEmpty()) {
            return OptionalDouble.empty();
        }
        double ratio = ratio().getAsDouble();
        double squares = 0;
        for (int i = 0; i < rounds; i++) {
            squares += Math.pow(second.get(i).perSecond() - ratio * first.get(i).perSecond(), 2);
        }
        return OptionalDouble.of(Math.sqrt(squares / (rounds - 1) / rounds) / perSecond(first));
    }
}
