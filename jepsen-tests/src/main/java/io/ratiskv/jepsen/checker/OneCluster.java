package io.ratiskv.jepsen.checker;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that the members' status reports are consistent with a single cluster. No term may have two leaders, and all
 * members must report the same state hash at the same index, so that each log is a prefix of the longest.
 *
 * <p>Thread-safe.
 */
public final class OneCluster {
    /** Newest indexes whose hash is remembered. */
    private static final int HASHES_MAX = 10_000;

    private static final int VIOLATIONS_MAX = 20;

    private final Map<Long, String> leaders = new LinkedHashMap<>();
    private final Map<Long, Report> hashes = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Report> eldest) {
            return size() > HASHES_MAX;
        }
    };
    private final List<Violation> violations = new ArrayList<>();
    private long reports;
    private long compared;

    private record Report(String member, long hash) {}

    /** This member led this term: it was leader before and after it reported the term. */
    public synchronized void led(String member, long term) {
        reports++;
        String known = leaders.putIfAbsent(term, member);
        if (known != null && !known.equals(member)) {
            violation("two leaders of term " + term + ": " + known + " and " + member);
        }
    }

    /** This member reported the hash of all effects up to this index. */
    public synchronized void applied(String member, long index, long hash) {
        reports++;
        Report known = hashes.putIfAbsent(index, new Report(member, hash));
        if (known != null) {
            compared += known.member.equals(member) ? 0 : 1;
            if (known.hash != hash) {
                violation("different states at index " + index + ": of " + known.member + " and of " + member);
            }
        }
    }

    /** This member reported a difference between members that their own comparison has found. */
    public synchronized void differed(String member, String description) {
        reports++;
        violation(member + " reports that members differ: " + description);
    }

    private void violation(String reason) {
        if (violations.size() < VIOLATIONS_MAX
                && violations.stream().noneMatch(v -> v.reason().equals(reason))) {
            violations.add(new Violation(reason, List.of()));
        }
    }

    /** Returns the verdict on the reports so far. */
    public synchronized Verdict verdict() {
        return Verdict.of(
                "one-cluster",
                reports,
                leaders.size() + " terms with one leader each, " + compared + " states compared",
                violations);
    }
}
