package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.RevisionRequest;
import io.ratiskv.jepsen.history.RevisionResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that a read returns the last write to its key at or before the read's store revision. The known writes are
 * those that were acknowledged or that any read returned. This detects an old value under a new revision. Requires a
 * history without deletes, and runs in O(n log n).
 */
final class ReadAtRevisionCheck {
    private ReadAtRevisionCheck() {}

    static List<Violation> check(List<Call<RevisionRequest, RevisionResponse>> calls) {
        List<Violation> violations = new ArrayList<>();
        Map<String, TreeMap<Long, Call<RevisionRequest, RevisionResponse>>> known = new HashMap<>();
        for (Call<RevisionRequest, RevisionResponse> call : calls) {
            if (call.ok()) {
                TreeMap<Long, Call<RevisionRequest, RevisionResponse>> ofKey =
                        known.computeIfAbsent(call.input().key(), k -> new TreeMap<>());
                RevisionResponse answer = Responses.of(call);
                // The write itself rather than a read that found it.
                if (call.input() instanceof RevisionRequest.Write) {
                    Call<RevisionRequest, RevisionResponse> other = ofKey.put(answer.revision(), call);
                    if (other != null && other.input() instanceof RevisionRequest.Write) {
                        violations.add(new Violation("two writes of one key at one revision", List.of(other, call)));
                    }
                } else if (answer.modRevision() > 0) {
                    ofKey.putIfAbsent(answer.modRevision(), call);
                }
            }
        }
        for (Call<RevisionRequest, RevisionResponse> call : calls) {
            if (call.ok() && call.input() instanceof RevisionRequest.Read read) {
                RevisionResponse answer = Responses.of(call);
                Map.Entry<Long, Call<RevisionRequest, RevisionResponse>> last =
                        known.getOrDefault(read.key(), new TreeMap<>()).floorEntry(answer.revision());
                if (answer.modRevision() > answer.revision()) {
                    violations.add(new Violation("a read found a write later than its own revision", List.of(call)));
                } else if (last != null && last.getKey() != answer.modRevision()) {
                    violations.add(new Violation(
                            "a read did not find the last write at its revision", List.of(last.getValue(), call)));
                }
            }
        }
        return violations;
    }
}
