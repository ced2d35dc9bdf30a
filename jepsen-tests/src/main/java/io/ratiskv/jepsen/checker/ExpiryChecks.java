package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.ExpiryRequest;
import io.ratiskv.jepsen.history.Recorded;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks keys with a time to live against the recorder's clock. Each key is judged by its last write, if that was
 * acknowledged and no earlier one has an unknown outcome.
 *
 * <ul>
 *   <li>{@code never-early}: every read finds the key until its time to live, less one millisecond, has passed since
 *       the start of the write, and forever if it has none.
 *   <li>{@code expires}: no read finds the key long after that.
 * </ul>
 */
public final class ExpiryChecks {
    /** What a slow leader's clock has lost since its last poll of the members counts as part of the next outage. */
    private static final long CLOCK_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_100);

    private ExpiryChecks() {}

    /**
     * Returns both verdicts.
     *
     * @param lateMax a key that still exists this long after its expiry counts as never expiring; only
     *     {@link AvailableTime} counts
     * @param clockRateMax the maximum speed of a leader's clock
     */
    public static List<Verdict> verdicts(
            List<Call<ExpiryRequest, List<String>>> calls, Duration lateMax, double clockRateMax) {
        AvailableTime available =
                new AvailableTime(calls.stream().filter(Recorded::ok).mapToLong(Call::endedNanos));
        NavigableMap<String, Call<ExpiryRequest, List<String>>> writes = new TreeMap<>();
        for (Call<ExpiryRequest, List<String>> call : calls) {
            if (call.input() instanceof ExpiryRequest.Write write && call.completion() != Completion.FAIL) {
                writes.merge(write.key(), call, (earlier, later) -> earlier.ok() ? later : earlier);
            }
        }
        Map<String, Violation> early = new TreeMap<>();
        Map<String, Violation> late = new TreeMap<>();
        Set<String> expired = new HashSet<>();
        for (Call<ExpiryRequest, List<String>> read : calls) {
            if (!read.ok() || !(read.input() instanceof ExpiryRequest.Read asked)) {
                continue;
            }
            Set<String> found = new HashSet<>(Responses.of(read));
            writes.subMap(asked.prefix(), asked.prefix() + Character.MAX_VALUE).forEach((key, write) -> {
                if (!write.ok() || write.endedAt() > read.invokedAt()) {
                    return;
                }
                long ttlNanos = TimeUnit.MILLISECONDS.toNanos(((ExpiryRequest.Write) write.input()).ttlMillis());
                if (!found.contains(key)) {
                    expired.add(key);
                    double ageMaxNanos = (read.endedNanos() - write.invokedNanos()) * clockRateMax
                            + (clockRateMax - 1) * CLOCK_POLL_NANOS;
                    if (ttlNanos == 0 || ageMaxNanos < ttlNanos - TimeUnit.MILLISECONDS.toNanos(1)) {
                        early.putIfAbsent(key, new Violation(key + " has expired early", List.of(write, read)));
                    }
                } else if (ttlNanos > 0
                        && available.between(write.endedNanos(), read.invokedNanos()) > ttlNanos + lateMax.toNanos()) {
                    late.putIfAbsent(key, new Violation(key + " has not expired", List.of(write, read)));
                }
            });
        }
        String summary = writes.size() + " keys, " + expired.size() + " expiries seen";
        return List.of(verdict("never-early", expired, summary, early), verdict("expires", expired, summary, late));
    }

    private static Verdict verdict(String name, Set<String> expired, String summary, Map<String, Violation> found) {
        List<Violation> some =
                found.values().stream().limit(Findings.MOST_REPORTED).toList();
        return some.isEmpty() && expired.isEmpty()
                ? Verdict.unknown(name, 0, summary)
                : Verdict.of(name, expired.size(), summary, some);
    }
}
