package io.ratiskv.jepsen.peers.transfer;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result at one concurrency. {@link TransferProcess} passes it to the benchmark as a line of its log.
 *
 * @param failed the number of transfers that were rolled back or have an unknown outcome
 * @param firstError why the first of them failed, on one line; empty if none failed
 */
record TransferResult(
        int outstanding, double perSecond, double p50Millis, double p99Millis, long failed, String firstError) {
    private static final String PREFIX = "row";
    private static final int FIELDS = 7;
    private static final double NANOS_PER_MILLI = 1e6;

    /** Computes the result from latencies in nanoseconds, sorted in ascending order. */
    static TransferResult of(int outstanding, long[] sorted, long lastedNanos, long failed, String firstError) {
        return new TransferResult(
                outstanding,
                sorted.length * 1e9 / lastedNanos,
                quantile(sorted, 0.5),
                quantile(sorted, 0.99),
                failed,
                firstError.replaceAll("\\R", " "));
    }

    /** Describes the failures for the report. */
    Optional<String> error() {
        return failed == 0 ? Optional.empty() : Optional.of(failed + " transfers failed; first error: " + firstError);
    }

    private static double quantile(long[] sorted, double share) {
        return sorted.length == 0
                ? Double.NaN
                : sorted[Math.min(sorted.length - 1, (int) (sorted.length * share))] / NANOS_PER_MILLI;
    }

    /** Parses a line written by {@link #toString}. Returns an empty result for any other line. */
    static Optional<TransferResult> parse(String line) {
        List<String> words = List.of(line.split(" ", FIELDS));
        return words.size() == FIELDS && words.get(0).equals(PREFIX)
                ? Optional.of(new TransferResult(
                        Integer.parseInt(words.get(1)),
                        Double.parseDouble(words.get(2)),
                        Double.parseDouble(words.get(3)),
                        Double.parseDouble(words.get(4)),
                        Long.parseLong(words.get(5)),
                        words.get(6)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s %d %.1f %.3f %.3f %d %s",
                PREFIX,
                outstanding,
                perSecond,
                p50Millis,
                p99Millis,
                failed,
                firstError);
    }
}
