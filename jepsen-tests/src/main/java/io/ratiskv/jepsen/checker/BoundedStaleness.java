package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.RevisionResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks reads with bounded staleness. A read must reflect every response that any client received more than the bound
 * before the read started, and must return the state at its own revision. The comparison uses store revisions, so it
 * covers all keys.
 */
public final class BoundedStaleness {
    private BoundedStaleness() {}

    /** Returns the verdict, which is {@code UNKNOWN} if no read was bounded. */
    public static Verdict verdict(List<Call<RevisionRequest, RevisionResponse>> calls, Duration slack) {
        long bounded = calls.stream().filter(c -> maxAge(c) != null).count();
        String summary = bounded + " bounded reads";
        return bounded == 0
                ? Verdict.unknown("bounded-staleness", calls.size(), "no read had a bound")
                : Verdict.of("bounded-staleness", calls.size(), summary, check(calls, slack));
    }

    /**
     * Returns all violations.
     *
     * @param slack added to each bound to allow for clock drift; zero without drift
     */
    public static List<Violation> check(List<Call<RevisionRequest, RevisionResponse>> calls, Duration slack) {
        List<Violation> violations = new ArrayList<>();
        List<Call<RevisionRequest, RevisionResponse>> answered =
                new ArrayList<>(calls.stream().filter(Call::ok).toList());
        answered.sort(Comparator.comparingInt(Call::endedAt));
        // For each position, the call with the highest revision that had completed by then.
        List<Call<RevisionRequest, RevisionResponse>> newest = new ArrayList<>();
        for (Call<RevisionRequest, RevisionResponse> call : answered) {
            Call<RevisionRequest, RevisionResponse> best = newest.isEmpty() ? call : newest.get(newest.size() - 1);
            newest.add(Responses.of(call).revision() > Responses.of(best).revision() ? call : best);
        }
        for (Call<RevisionRequest, RevisionResponse> call : answered) {
            Duration maxAge = maxAge(call);
            if (maxAge != null) {
                int before = answeredBefore(answered, call, maxAge.plus(slack).toNanos());
                if (before > 0
                        && Responses.of(newest.get(before - 1)).revision()
                                > Responses.of(call).revision()) {
                    violations.add(new Violation(
                            "a read with a maximum age of " + maxAge.toMillis()
                                    + " ms missed a write that was acknowledged earlier than that",
                            List.of(newest.get(before - 1), call)));
                }
            }
        }
        violations.addAll(ReadAtRevisionCheck.check(calls));
        return violations;
    }

    private static @Nullable Duration maxAge(Call<RevisionRequest, RevisionResponse> call) {
        return call.ok() && call.input() instanceof RevisionRequest.Read read ? read.maxAge() : null;
    }

    /** Returns the number of calls that completed at least this long before this one started. */
    private static int answeredBefore(
            List<Call<RevisionRequest, RevisionResponse>> answered,
            Call<RevisionRequest, RevisionResponse> read,
            long ageNanos) {
        int low = 0;
        int high = answered.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            Call<RevisionRequest, RevisionResponse> call = answered.get(middle);
            boolean longAgo = call.endedAt() < read.invokedAt() && read.invokedNanos() - call.endedNanos() >= ageNanos;
            low = longAgo ? middle + 1 : low;
            high = longAgo ? high : middle;
        }
        return low;
    }
}
