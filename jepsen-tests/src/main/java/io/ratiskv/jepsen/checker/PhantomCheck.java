package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.PhantomRequest;
import io.ratiskv.jepsen.history.PhantomResponse;
import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks for phantoms in ranges with a limited number of keys. A transaction counts the keys and inserts one if the
 * count is below the limit. If concurrent inserts do not invalidate the count, the range soon exceeds the limit.
 * Because keys are never deleted, three more rules hold: a call that starts after an acknowledged insert finds its key,
 * successful inserts into one range found different counts, and every key found was inserted by some call.
 */
public final class PhantomCheck {
    private final int limit;
    private final List<Violation> violations = new ArrayList<>();

    private PhantomCheck(int limit) {
        this.limit = limit;
    }

    /** Returns the verdict, which is {@code UNKNOWN} if no range was ever full. */
    public static Verdict verdict(List<Call<PhantomRequest, PhantomResponse>> calls, int limit) {
        List<Violation> violations = check(calls, limit);
        long full = calls.stream()
                .filter(c -> c.ok() && Responses.of(c).found().size() >= limit)
                .map(c -> c.input().range())
                .distinct()
                .count();
        String summary = full + " ranges filled to " + limit;
        return violations.isEmpty() && full == 0
                ? Verdict.unknown("phantom", calls.size(), "no range was seen full")
                : Verdict.of("phantom", calls.size(), summary, violations);
    }

    /**
     * Returns all violations.
     *
     * @param limit the maximum number of keys in a range
     */
    public static List<Violation> check(List<Call<PhantomRequest, PhantomResponse>> calls, int limit) {
        PhantomCheck check = new PhantomCheck(limit);
        Map<String, List<Call<PhantomRequest, PhantomResponse>>> ranges = new HashMap<>();
        calls.forEach(c -> ranges.computeIfAbsent(c.input().range(), r -> new ArrayList<>())
                .add(c));
        ranges.values().forEach(check::checkRange);
        return check.violations;
    }

    private void checkRange(List<Call<PhantomRequest, PhantomResponse>> calls) {
        Map<String, Call<PhantomRequest, PhantomResponse>> claims = new HashMap<>();
        Map<Integer, Call<PhantomRequest, PhantomResponse>> byCount = new HashMap<>();
        for (Call<PhantomRequest, PhantomResponse> call : calls) {
            if (call.input() instanceof PhantomRequest.Claim claim) {
                claims.put(claim.key(), call);
            }
            if (!call.ok()) {
                continue;
            }
            PhantomResponse answer = Responses.of(call);
            int size = answer.found().size();
            if (size > limit || (answer.placed() && size >= limit)) {
                report("more than " + limit + " keys", call);
            }
            if (answer.placed()) {
                Call<PhantomRequest, PhantomResponse> other = byCount.put(size, call);
                if (other != null) {
                    report("two successful inserts both counted " + size, other, call);
                }
            } else if (call.input() instanceof PhantomRequest.Claim && size < limit) {
                report("an insert was not made although there was room", call);
            }
        }
        calls.stream().filter(Recorded::ok).forEach(call -> checkFound(call, claims));
    }

    private void checkFound(
            Call<PhantomRequest, PhantomResponse> call, Map<String, Call<PhantomRequest, PhantomResponse>> claims) {
        Set<String> found = new HashSet<>(Responses.of(call).found());
        if (found.size() < Responses.of(call).found().size()) {
            report("a key was found twice", call);
        }
        for (String key : found) {
            Call<PhantomRequest, PhantomResponse> claim = claims.get(key);
            if (claim == null) {
                report("a key was found that was never inserted: " + key, call);
            } else if (claim.completion() == Completion.FAIL
                    || (claim.ok() && !Responses.of(claim).placed())) {
                report("a key was found although its insert was rejected", claim, call);
            } else if (claim.invokedAt() > call.endedAt()) {
                report("a key was found before its insert started", call, claim);
            }
        }
        claims.forEach((key, claim) -> {
            boolean mustBeThere = claim.ok() && Responses.of(claim).placed() && claim.endedAt() < call.invokedAt();
            if (mustBeThere && !found.contains(key)) {
                report("an acknowledged key was not found", claim, call);
            }
        });
    }

    private void report(String reason, Recorded... calls) {
        violations.add(new Violation(reason, List.of(calls)));
    }
}
