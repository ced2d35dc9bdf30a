package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.RevisionResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks reads at past revisions. A read that succeeds must be at exactly the requested revision and return the state
 * at that revision.
 */
public final class PastReads {
    private PastReads() {}

    /**
     * Returns the verdict, which is {@code UNKNOWN} if nothing was read. A read's minimum revision is the one that it
     * requested.
     */
    public static Verdict verdict(List<Call<RevisionRequest, RevisionResponse>> calls) {
        List<Violation> violations = new ArrayList<>();
        long reads = 0;
        for (Call<RevisionRequest, RevisionResponse> call : calls) {
            if (call.ok() && call.input() instanceof RevisionRequest.Read read) {
                reads++;
                if (Responses.of(call).revision() != read.minRevision()) {
                    violations.add(new Violation("a read is not at the revision that it asked for", List.of(call)));
                }
            }
        }
        violations.addAll(ReadAtRevisionCheck.check(calls));
        String summary = reads + " reads of the past";
        return reads == 0
                ? Verdict.unknown("past", calls.size(), "nothing was read")
                : Verdict.of("past", calls.size(), summary, violations);
    }
}
