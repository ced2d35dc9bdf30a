package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.RevisionResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks one session per process. No response may have an older store revision than an earlier response in the session,
 * including those to its writes, or than the requested minimum revision. Each read must return the state at its
 * revision.
 */
public final class MonotonicSession {
    private MonotonicSession() {}

    /** Returns the verdict, which is {@code UNKNOWN} if nothing was read. */
    public static Verdict verdict(List<Call<RevisionRequest, RevisionResponse>> calls) {
        long reads = calls.stream()
                .filter(c -> c.ok() && c.input() instanceof RevisionRequest.Read)
                .count();
        long sessions = calls.stream().map(Call::process).distinct().count();
        String summary = reads + " reads of " + sessions + " sessions";
        return reads == 0
                ? Verdict.unknown("monotonic-session", calls.size(), "nothing was read: " + summary)
                : Verdict.of("monotonic-session", calls.size(), summary, check(calls));
    }

    /** Returns all violations. The calls must be in invocation order. */
    public static List<Violation> check(List<Call<RevisionRequest, RevisionResponse>> calls) {
        List<Violation> violations = new ArrayList<>();
        Map<Integer, Call<RevisionRequest, RevisionResponse>> newest = new HashMap<>();
        for (Call<RevisionRequest, RevisionResponse> call : calls) {
            if (!call.ok()) {
                continue;
            }
            RevisionResponse answer = Responses.of(call);
            Call<RevisionRequest, RevisionResponse> before = newest.get(call.process());
            if (before != null && before.endedAt() > call.invokedAt()) {
                throw new IllegalArgumentException("two calls of one process at a time: " + call.describe());
            }
            if (before != null && answer.revision() < Responses.of(before).revision()) {
                violations.add(new Violation("a session went back in time", List.of(before, call)));
            } else {
                newest.put(call.process(), call);
            }
            if (call.input() instanceof RevisionRequest.Read read && answer.revision() < read.minRevision()) {
                violations.add(new Violation(
                        "a response at revision " + answer.revision() + " is older than the requested minimum, "
                                + read.minRevision(),
                        List.of(call)));
            }
        }
        violations.addAll(ReadAtRevisionCheck.check(calls));
        return violations;
    }
}
