package io.ratiskv.cli.bench.load;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one workload.
 *
 * @param target name of the store
 * @param seconds actual length of the window
 * @param latency in nanoseconds: for a closed loop, of the operations that completed in the window; for an open loop,
 *     of those that were due in it; for a watch, from put to event, of the events received in the window
 * @param timeline the window divided into slices
 */
public record Result(
        String target,
        Workload workload,
        double seconds,
        Counts counts,
        Histogram latency,
        Usage usage,
        List<Slice> timeline) {
    public Result {
        timeline = List.copyOf(timeline);
    }

    /** Returns the operations, or watch events, completed per second in the window. */
    public double perSecond() {
        return counts.operations() / seconds;
    }

    /** Returns the latency at this percentile in microseconds, or 0 if nothing was measured. */
    public double micros(double percentile) {
        return latency.getTotalCount() == 0 ? 0 : latency.getValueAtPercentile(percentile) / 1e3;
    }

    /** Returns whether no operation succeeded, in which case the measurements are meaningless. */
    public boolean everythingFailed() {
        return counts.operations() == 0;
    }

    /**
     * The counters of a window.
     *
     * @param operations successful operations, or received watch events
     * @param notFound gets that found no key, and ranges that found fewer keys than requested
     * @param refused compare-and-sets that lost to another write; they also count as operations
     * @param unsent in an open loop, operations that were due but never sent because too many were in flight
     * @param writes for a watch, the acknowledged puts
     * @param missing for a watch, the events not received by the end of the drain
     * @param errors error counts by type
     * @param firstError message of the first error
     */
    public record Counts(
            long operations,
            long notFound,
            long refused,
            long unsent,
            OptionalLong writes,
            OptionalLong missing,
            Map<String, Long> errors,
            Optional<String> firstError) {
        public Counts {
            errors = Map.copyOf(errors);
        }

        public long failed() {
            return errors.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /**
     * Resource usage on this machine during the window. Unknown values are empty.
     *
     * @param serverCpuSeconds user and system time of all members
     * @param serverWrittenBytes bytes written by all members, as the kernel accounts them: in whole page cache units,
     *     which can be many times what reaches the disk
     * @param diskWrittenBytes bytes written to all disks by any process; known only if the members run here
     * @param serverResidentBytes resident memory of all members at the end of the window
     * @param generatorCpuSeconds CPU time of this process
     * @param otherBusy fraction of all CPU time used by neither the members nor the generator
     */
    public record Usage(
            OptionalDouble serverCpuSeconds,
            OptionalLong serverWrittenBytes,
            OptionalLong diskWrittenBytes,
            OptionalLong serverResidentBytes,
            OptionalDouble generatorCpuSeconds,
            OptionalDouble otherBusy) {
        public static final Usage UNKNOWN = new Usage(
                OptionalDouble.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalDouble.empty(),
                OptionalDouble.empty());
    }

    /**
     * A slice of the window.
     *
     * @param atSeconds its end, relative to the start of the window
     */
    public record Slice(double atSeconds, double perSecond, double p50Micros, double p99Micros, long errors) {}
}
