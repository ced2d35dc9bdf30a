package io.ratiskv.cli.bench.load;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/** Adds up several windows of one workload on one target. */
public final class Totals {
    private Totals() {}

    /**
     * Merges the results into one window without a timeline. Of the usage, only the CPU time of the members and of
     * other processes is kept.
     */
    public static Result of(List<Result> turns) {
        Histogram latency = new Histogram(turns.get(0).latency().getNumberOfSignificantValueDigits());
        turns.forEach(turn -> latency.add(turn.latency()));
        return new Result(
                turns.get(0).target(),
                turns.get(0).workload(),
                turns.stream().mapToDouble(Result::seconds).sum(),
                counts(turns.stream().map(Result::counts).toList()),
                latency,
                usage(turns.stream().map(Result::usage).toList()),
                List.of());
    }

    private static Result.Counts counts(List<Result.Counts> all) {
        Map<String, Long> errors = new TreeMap<>();
        all.forEach(one -> one.errors().forEach((type, count) -> errors.merge(type, count, Long::sum)));
        return new Result.Counts(
                all.stream().mapToLong(Result.Counts::operations).sum(),
                all.stream().mapToLong(Result.Counts::notFound).sum(),
                all.stream().mapToLong(Result.Counts::refused).sum(),
                all.stream().mapToLong(Result.Counts::unsent).sum(),
                sum(all, Result.Counts::writes),
                sum(all, Result.Counts::missing),
                errors,
                all.stream().flatMap(one -> one.firstError().stream()).findFirst());
    }

    private static OptionalLong sum(List<Result.Counts> all, Function<Result.Counts, OptionalLong> count) {
        return all.stream().map(count).flatMapToLong(OptionalLong::stream).reduce(Long::sum);
    }

    private static Result.Usage usage(List<Result.Usage> all) {
        boolean cpuIsKnown = all.stream().allMatch(one -> one.serverCpuSeconds().isPresent());
        return new Result.Usage(
                cpuIsKnown
                        ? all.stream()
                                .flatMapToDouble(one -> one.serverCpuSeconds().stream())
                                .reduce(Double::sum)
                        : OptionalDouble.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalDouble.empty(),
                all.stream().flatMapToDouble(one -> one.otherBusy().stream()).average());
    }
}
