package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.LockRequest;
import io.ratiskv.jepsen.history.LockResponse;
import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks locks whose holders write to the keys that the lock protects.
 *
 * <ul>
 *   <li>{@code fenced-effects}: in revision order, no write with an older fencing token follows one with a newer token.
 *       A rejected write has no effect, and the final read returns the newest write.
 *   <li>{@code fences-rise}: a later holder has a greater token, and no token is issued twice.
 *   <li>{@code exclusion}: no client acquires the lock while another client reports that it holds it.
 * </ul>
 *
 * <p>Effects are taken from the holders' responses and from a watch, so a write of unknown outcome counts once it is
 * observed.
 */
public final class LockChecks {
    /** A write that took effect. */
    private record Effect(long fence, String value, long revision, Call<LockRequest, LockResponse> call) {}

    /** One acquisition of the lock. */
    private record Hold(
            long fence,
            Call<LockRequest, LockResponse> acquired,
            @Nullable Call<LockRequest, LockResponse> released) {}

    private final List<Call<LockRequest, LockResponse>> calls;
    private final Map<String, TreeMap<Long, Effect>> effects = new TreeMap<>();
    private final Map<String, List<Hold>> holds = new TreeMap<>();
    private final List<Violation> overlaps = new ArrayList<>();
    private final List<Violation> order = new ArrayList<>();
    private final List<Violation> exclusion = new ArrayList<>();
    private final List<Call<LockRequest, LockResponse>> reads = new ArrayList<>();
    private long overlapping;
    private long refused;

    private LockChecks(List<Call<LockRequest, LockResponse>> calls) {
        this.calls = calls;
    }

    /** The three verdicts. */
    public static List<Verdict> verdicts(List<Call<LockRequest, LockResponse>> calls) {
        LockChecks checks = checked(calls);
        long written = checks.effects.values().stream().mapToLong(Map::size).sum();
        long held = checks.holds.values().stream().mapToLong(List::size).sum();
        long sure = checks.holds.values().stream()
                .flatMap(List::stream)
                .filter(LockChecks::sure)
                .count();
        return List.of(
                verdict(
                        "fenced-effects",
                        written,
                        written + " effects, " + checks.refused + " refused, " + checks.overlapping + " overlapping",
                        checks.overlaps),
                verdict("fences-rise", held, held + " acquisitions", checks.order),
                verdict(
                        "exclusion",
                        sure,
                        sure + " acquisitions that their clients reported as held",
                        checks.exclusion));
    }

    /** Counts the writes with an older fencing token that took effect after one with a newer token. */
    public static long overlapping(List<Call<LockRequest, LockResponse>> calls) {
        return checked(calls).overlapping;
    }

    private static LockChecks checked(List<Call<LockRequest, LockResponse>> calls) {
        LockChecks checks = new LockChecks(calls);
        checks.collect();
        checks.effects.forEach(checks::checkEffects);
        checks.reads.forEach(checks::checkRead);
        checks.holds.forEach(checks::checkHolds);
        return checks;
    }

    private static Verdict verdict(String name, long checked, String summary, List<Violation> violations) {
        return checked == 0 && violations.isEmpty()
                ? Verdict.unknown(name, 0, "nothing happened that could be checked")
                : Verdict.of(name, checked, summary, violations);
    }

    private void collect() {
        Map<String, Call<LockRequest, LockResponse>> writes = new HashMap<>();
        Map<String, Map<Long, Call<LockRequest, LockResponse>>> releases = new HashMap<>();
        for (Call<LockRequest, LockResponse> call : calls) {
            if (call.input() instanceof LockRequest.Write write) {
                writes.put(write.value(), call);
                refused += call.completion() == Completion.FAIL ? 1 : 0;
                if (call.output() instanceof LockResponse.At at) {
                    effect(write.lock(), new Effect(write.fence(), write.value(), at.revision(), call));
                }
            } else if (call.input() instanceof LockRequest.Release release) {
                releases.computeIfAbsent(release.lock(), l -> new HashMap<>()).put(release.fence(), call);
            }
        }
        for (Call<LockRequest, LockResponse> call : calls) {
            String lock = call.input().lock();
            if (call.input() instanceof LockRequest.Read && call.ok()) {
                reads.add(call);
            }
            if (call.output() instanceof LockResponse.Effect effect) {
                effect(lock, new Effect(effect.fence(), effect.value(), effect.revision(), call));
                Call<LockRequest, LockResponse> write = writes.get(effect.value());
                if (write == null || write.completion() == Completion.FAIL) {
                    report(overlaps, "refused: an effect of a write that was rejected or never sent", write, call);
                }
            } else if (call.output() instanceof LockResponse.Acquired acquired) {
                holds.computeIfAbsent(lock, l -> new ArrayList<>())
                        .add(new Hold(
                                acquired.fence(),
                                call,
                                releases.getOrDefault(lock, Map.of()).get(acquired.fence())));
            }
        }
    }

    /** The holder's own call rather than the watch's, whichever comes first. */
    private void effect(String lock, Effect effect) {
        Effect other = effects.computeIfAbsent(lock, l -> new TreeMap<>()).putIfAbsent(effect.revision(), effect);
        if (other != null && !other.value().equals(effect.value())) {
            report(overlaps, "refused: two effects at revision " + effect.revision(), other.call(), effect.call());
        }
    }

    private void checkEffects(String lock, NavigableMap<Long, Effect> all) {
        Effect newest = null;
        for (Effect effect : all.values()) {
            if (newest != null && effect.fence() < newest.fence()) {
                overlapping++;
                report(
                        overlaps,
                        "overlap: " + lock + ": fence " + effect.fence() + " took effect at " + effect.revision()
                                + ", after fence " + newest.fence() + " at " + newest.revision(),
                        newest.call(),
                        effect.call());
            } else {
                newest = effect;
            }
        }
    }

    /**
     * A read must find every write that was acknowledged or delivered by the watch before it started, or a newer one.
     */
    private void checkRead(Call<LockRequest, LockResponse> read) {
        long found = read.output() instanceof LockResponse.Effect effect ? effect.revision() : 0;
        for (Effect newer : effects.getOrDefault(read.input().lock(), new TreeMap<>())
                .tailMap(found, false)
                .values()) {
            if (newer.call().endedAt() < read.invokedAt()) {
                report(overlaps, "lost: the effect at " + newer.revision() + " was not found", newer.call(), read);
                return;
            }
        }
    }

    private void checkHolds(String lock, List<Hold> all) {
        all.sort(Comparator.comparingInt(hold -> hold.acquired().endedAt()));
        Map<Long, Hold> byFence = new HashMap<>();
        Hold newest = null;
        for (Hold hold : all) {
            Hold same = byFence.put(hold.fence(), hold);
            if (same != null) {
                report(order, "twice: fence " + hold.fence() + " of " + lock, same.acquired(), hold.acquired());
            }
            // Only acquisitions that did not overlap are in a known order.
            if (newest != null
                    && newest.acquired().endedAt() < hold.acquired().invokedAt()
                    && newest.fence() > hold.fence()) {
                report(order, "falls: fence of " + lock, newest.acquired(), hold.acquired());
            }
            newest = newest == null || hold.fence() > newest.fence() ? hold : newest;
        }
        for (Hold hold : all) {
            if (sure(hold)) {
                checkExclusion(lock, hold, all);
            }
        }
    }

    private static boolean sure(Hold hold) {
        Call<LockRequest, LockResponse> released = hold.released();
        return released != null && released.input() instanceof LockRequest.Release release && release.held();
    }

    private void checkExclusion(String lock, Hold hold, List<Hold> all) {
        Call<LockRequest, LockResponse> released = java.util.Objects.requireNonNull(hold.released());
        for (Hold other : all) {
            if (!other.equals(hold)
                    && other.acquired().endedAt() > hold.acquired().endedAt()
                    && other.acquired().endedAt() < released.invokedAt()) {
                report(
                        exclusion,
                        "together: " + lock + " was given to fence " + other.fence() + " while fence " + hold.fence()
                                + " reported holding it",
                        hold.acquired(),
                        other.acquired(),
                        released);
            }
        }
    }

    private static void report(List<Violation> to, String reason, @Nullable Recorded... shown) {
        if (to.size() < Findings.MOST_REPORTED) {
            List<Recorded> there = new ArrayList<>();
            for (Recorded call : shown) {
                if (call != null) {
                    there.add(call);
                }
            }
            to.add(new Violation(reason, there));
        }
    }
}
