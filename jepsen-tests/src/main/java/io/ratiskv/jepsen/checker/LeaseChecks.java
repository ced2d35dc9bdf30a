package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.LeaseRequest;
import io.ratiskv.jepsen.history.LeaseResponse;
import io.ratiskv.jepsen.history.Recorded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks leases against the recorder's clock.
 *
 * <ul>
 *   <li>{@code never-early}: unless a lease was revoked, no client finds it expired, or one of its keys deleted, until
 *       its TTL less one millisecond has passed since the start of every acknowledged keep-alive.
 *   <li>{@code ends}: every lease expires together with all its keys, in one revision. Keys without a lease remain, and
 *       no put succeeds with an expired lease.
 * </ul>
 *
 * <p>Only calls in this history may write the keys. A key with a call of unknown outcome is not checked.
 */
public final class LeaseChecks {
    private final List<Call<LeaseRequest, LeaseResponse>> calls;
    private final Duration lateMax;
    private final double clockRateMax;
    private final AvailableTime answered;
    private final Map<Long, Known> leases = new TreeMap<>();
    private final Map<String, TreeMap<Long, Call<LeaseRequest, LeaseResponse>>> puts = new TreeMap<>();
    private final Map<String, Set<Long>> deletedByHand = new HashMap<>();
    private final Set<String> unsure = new TreeSet<>();
    /** The store counts in whole milliseconds. */
    private static final long GRAIN_NANOS = 1_000_000;

    private final List<Violation> early = new ArrayList<>();
    private final List<Violation> wrong = new ArrayList<>();
    private long ends;

    /** What is known of one lease. */
    private static final class Known {
        private final List<Call<LeaseRequest, LeaseResponse>> renewals = new ArrayList<>();
        private final TreeMap<Long, Call<LeaseRequest, LeaseResponse>> goneAt = new TreeMap<>();
        private long ttlNanos;
        private long revokedNanos = Long.MAX_VALUE;
        private boolean renewalUnknown;
        // The latest time at which any call may have renewed it.
        private long lastRenewalNanos;
    }

    private LeaseChecks(List<Call<LeaseRequest, LeaseResponse>> calls, Duration lateMax, double clockRateMax) {
        this.clockRateMax = clockRateMax;
        this.calls = calls;
        this.lateMax = lateMax;
        // Followers also serve the watch of deleted keys and the TTL queries.
        this.answered = new AvailableTime(calls.stream()
                .filter(call -> call.ok()
                        && !(call.input() instanceof LeaseRequest.Observed)
                        && !(call.input() instanceof LeaseRequest.TimeToLive))
                .mapToLong(Call::endedNanos));
    }

    /**
     * Returns both verdicts.
     *
     * @param lateMax a lease that still exists this long after its expiry counts as never expiring; only
     *     {@link AvailableTime} counts
     * @param clockRateMax the maximum speed of a leader's clock, which determines when leases expire
     */
    public static List<Verdict> verdicts(
            List<Call<LeaseRequest, LeaseResponse>> calls, Duration lateMax, double clockRateMax) {
        LeaseChecks checks = new LeaseChecks(calls, lateMax, clockRateMax);
        checks.collect();
        checks.observe();
        checks.together();
        long[] late = checks.late();
        String summary = checks.leases.size() + " leases, " + checks.ends + " expiries seen, " + lateness(late);
        return List.of(
                checks.ends == 0
                        ? Verdict.unknown("never-early", 0, "no lease ended")
                        : Verdict.of("never-early", checks.ends, summary, checks.early),
                checks.ends == 0
                        ? Verdict.unknown("ends", 0, "no lease ended")
                        : Verdict.of("ends", checks.leases.size(), summary, checks.wrong));
    }

    /**
     * Returns how long after its TTL each lease was found expired, in nanoseconds and ascending. The TTL counts from
     * the start of the last acknowledged keep-alive, so the duration of that call is included.
     */
    public static long[] lateness(List<Call<LeaseRequest, LeaseResponse>> calls) {
        LeaseChecks checks = new LeaseChecks(calls, Duration.ZERO, 1);
        checks.collect();
        checks.observe();
        return checks.late();
    }

    private static String lateness(long[] late) {
        return late.length == 0
                ? "no lateness known"
                : String.format(
                        Locale.ROOT,
                        "late by %.0f ms (median), %.0f ms (p99), %.0f ms (worst)",
                        late[late.length / 2] / 1e6,
                        late[(int) Math.min(late.length - 1, late.length * 99L / 100)] / 1e6,
                        late[late.length - 1] / 1e6);
    }

    private void collect() {
        for (Call<LeaseRequest, LeaseResponse> call : calls) {
            LeaseRequest asked = call.input();
            if (asked instanceof LeaseRequest.Grant grant && call.output() instanceof LeaseResponse.Granted granted) {
                Known known = known(granted.id());
                known.ttlNanos = grant.ttlMillis() * 1_000_000;
                renewed(known, call);
            } else if (asked instanceof LeaseRequest.KeepAlive keep && call.completion() != Completion.FAIL) {
                Known known = known(keep.id());
                if (!(call.output() instanceof LeaseResponse.Remaining remaining) || remaining.millis() > 0) {
                    renewed(known, call);
                }
            } else if (asked instanceof LeaseRequest.TimeToLive ttl
                    && call.output() instanceof LeaseResponse.Remaining remaining
                    && remaining.millis() > 0) {
                known(ttl.id()).renewals.add(call);
            } else if (asked instanceof LeaseRequest.Revoke revoke && call.completion() != Completion.FAIL) {
                Known known = known(revoke.id());
                known.revokedNanos = Math.min(known.revokedNanos, call.invokedNanos());
            } else if (asked instanceof LeaseRequest.Put put) {
                keyed(put.key(), call);
            } else if (asked instanceof LeaseRequest.Delete delete) {
                keyed(delete.key(), call);
            }
        }
    }

    private Known known(long id) {
        return leases.computeIfAbsent(id, i -> new Known());
    }

    private static void renewed(Known known, Call<LeaseRequest, LeaseResponse> call) {
        long upTo = call.endedAt() == Call.NEVER ? call.invokedNanos() : call.endedNanos();
        known.lastRenewalNanos = Math.max(known.lastRenewalNanos, upTo);
        if (call.ok()) {
            known.renewals.add(call);
        } else {
            known.renewalUnknown = true;
        }
    }

    private void keyed(String key, Call<LeaseRequest, LeaseResponse> call) {
        if (call.completion() == Completion.INFO) {
            unsure.add(key);
        } else if (call.output() instanceof LeaseResponse.At at) {
            if (call.input() instanceof LeaseRequest.Put) {
                puts.computeIfAbsent(key, k -> new TreeMap<>()).put(at.revision(), call);
            } else {
                deletedByHand.computeIfAbsent(key, k -> new TreeSet<>()).add(at.revision());
            }
        }
    }

    private void observe() {
        for (Call<LeaseRequest, LeaseResponse> call : calls) {
            if (call.output() instanceof LeaseResponse.Gone gone) {
                gone(call, gone);
            } else if (call.output() instanceof LeaseResponse.Remaining remaining && remaining.millis() == 0) {
                long id = call.input() instanceof LeaseRequest.KeepAlive keep
                        ? keep.id()
                        : ((LeaseRequest.TimeToLive) call.input()).id();
                ended(known(id), call, "lease " + Long.toHexString(id) + " was reported as ended");
            } else if (call.output() instanceof LeaseResponse.Keys keys) {
                read(call, keys);
            }
        }
    }

    private void gone(Call<LeaseRequest, LeaseResponse> call, LeaseResponse.Gone gone) {
        Call<LeaseRequest, LeaseResponse> put = putBefore(gone.key(), gone.revision());
        if (put == null
                || unsure.contains(gone.key())
                || deletedByHand.getOrDefault(gone.key(), Set.of()).contains(gone.revision())) {
            return;
        }
        long lease = ((LeaseRequest.Put) put.input()).lease();
        if (lease == 0) {
            report(wrong, "went: key " + gone.key() + " was deleted, although it has no lease", put, call);
            return;
        }
        Known known = known(lease);
        known.goneAt.putIfAbsent(gone.revision(), call);
        ends++;
        ended(known, call, "key " + gone.key() + " of lease " + Long.toHexString(lease) + " was gone");
    }

    private @Nullable Call<LeaseRequest, LeaseResponse> putBefore(String key, long revision) {
        var found = puts.getOrDefault(key, new TreeMap<>()).lowerEntry(revision);
        return found == null ? null : found.getValue();
    }

    /** No call may find the lease expired before the TTL of every acknowledged renewal has passed. */
    private void ended(Known known, Call<LeaseRequest, LeaseResponse> seen, String what) {
        if (seen.endedNanos() >= known.revokedNanos) {
            return;
        }
        for (Call<LeaseRequest, LeaseResponse> renewal : known.renewals) {
            long valid = renewal.input() instanceof LeaseRequest.TimeToLive
                            && renewal.output() instanceof LeaseResponse.Remaining remaining
                    ? remaining.millis() * 1_000_000
                    : known.ttlNanos;
            long missing = renewal.invokedNanos() + (long) (valid / clockRateMax) - GRAIN_NANOS - seen.endedNanos();
            if (missing > 0) {
                report(
                        early,
                        String.format(Locale.ROOT, "early: %s %.1f ms too early", what, missing / 1e6),
                        renewal,
                        seen);
                return;
            }
        }
    }

    private void read(Call<LeaseRequest, LeaseResponse> call, LeaseResponse.Keys keys) {
        Set<String> there = new TreeSet<>(keys.keys());
        puts.forEach((key, all) -> {
            Call<LeaseRequest, LeaseResponse> put = putBefore(key, keys.revision() + 1);
            if (put == null || unsure.contains(key)) {
                return;
            }
            long putAt = ((LeaseResponse.At) java.util.Objects.requireNonNull(put.output())).revision();
            boolean byHand = deletedByHand.getOrDefault(key, Set.of()).stream()
                    .anyMatch(revision -> revision > putAt && revision <= keys.revision());
            long lease = ((LeaseRequest.Put) put.input()).lease();
            if (lease == 0) {
                if (!there.contains(key) && !byHand) {
                    report(wrong, "went: key " + key + " is missing, although it has no lease", put, call);
                }
                return;
            }
            Known known = known(lease);
            long end = known.lastRenewalNanos + known.ttlNanos;
            if (there.contains(key)
                    && known.ttlNanos > 0
                    && !lateMax.isZero()
                    && answered.between(end, call.invokedNanos()) > lateMax.toNanos()) {
                report(
                        wrong,
                        "stays: key " + key + " of lease " + Long.toHexString(lease) + " is there "
                                + (call.invokedNanos() - end) / 1_000_000 + " ms after the lease ended",
                        put,
                        call);
            }
        });
    }

    /** All keys of a lease must be deleted in one revision, and none may be attached afterwards. */
    private void together() {
        leases.forEach((id, known) -> {
            if (known.goneAt.size() > 1) {
                report(
                        wrong,
                        "in-parts: keys of lease " + Long.toHexString(id) + " were deleted at revisions "
                                + known.goneAt.keySet(),
                        known.goneAt.firstEntry().getValue(),
                        known.goneAt.lastEntry().getValue());
            }
        });
        puts.forEach((key, all) -> all.forEach((revision, put) -> {
            Known known = leases.get(((LeaseRequest.Put) put.input()).lease());
            if (known != null && !known.goneAt.isEmpty() && revision > known.goneAt.firstKey()) {
                report(
                        wrong,
                        "attached: key " + key + " was put with a lease that had ended at " + known.goneAt.firstKey(),
                        known.goneAt.firstEntry().getValue(),
                        put);
            }
        }));
    }

    private long[] late() {
        return leases.values().stream()
                .filter(known -> !known.goneAt.isEmpty() && !known.renewalUnknown)
                .filter(known -> known.goneAt.firstEntry().getValue().endedNanos() < known.revokedNanos)
                .mapToLong(known -> {
                    long last = known.renewals.stream()
                            .filter(call -> !(call.input() instanceof LeaseRequest.TimeToLive))
                            .mapToLong(Call::invokedNanos)
                            .max()
                            .orElse(Long.MAX_VALUE / 2);
                    return known.goneAt.firstEntry().getValue().endedNanos() - last - known.ttlNanos;
                })
                .sorted()
                .toArray();
    }

    private static void report(List<Violation> to, String reason, Recorded... shown) {
        if (to.size() < Findings.MOST_REPORTED) {
            to.add(new Violation(reason, Arrays.asList(shown)));
        }
    }
}
