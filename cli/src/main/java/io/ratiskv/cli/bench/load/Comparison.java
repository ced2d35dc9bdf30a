package io.ratiskv.cli.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SplittableRandom;

/**
 * One workload on two targets, in many short turns. A machine's speed changes by more than a tenth from minute to minute,
 * and a new load generator is slow: smaller differences show only if both targets meet the same of it.
 *
 * @param first its results, round by round
 * @param second as many
 */
public record Comparison(List<Result> first, List<Result> second) {
    /** Before each later turn: queues fill, and what the other target's turn has left to do ends. */
    private static final Duration SETTLE_MAX = Duration.ofMillis(500);

    public Comparison {
        first = List.copyOf(first);
        second = List.copyOf(second);
    }

    /** A target, and how it is measured. */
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

    /** Warms both up, then gives each a turn in every round; who begins changes. */
    public static Comparison run(Workload workload, Side one, Side other, int rounds, Progress progress)
            throws InterruptedException {
        one.turn(workload, one.settings().seed(), false, progress);
        other.turn(workload, one.settings().seed(), false, progress);
        // Other keys in each round, the same for both: those of the turn before would still be cached.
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

    /** Throughput of the second target to that of the first; empty if the first has done nothing. */
    public OptionalDouble ratio() {
        return perSecond(first) == 0 ? OptionalDouble.empty() : OptionalDouble.of(perSecond(second) / perSecond(first));
    }

    /** Of {@link #ratio}, as a ratio of the means of paired samples has it; empty with a single round. */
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
