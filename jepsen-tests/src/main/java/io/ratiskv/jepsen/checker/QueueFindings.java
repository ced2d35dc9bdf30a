package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Collects a few violations of each queue predicate, and counts the items checked. */
final class QueueFindings {
    private final Map<QueuePredicate, List<Violation>> violations = new EnumMap<>(QueuePredicate.class);
    private final Map<QueuePredicate, Long> checked = new EnumMap<>(QueuePredicate.class);

    void add(QueuePredicate predicate, String reason, List<? extends Recorded> calls) {
        List<Violation> of = violations.computeIfAbsent(predicate, p -> new ArrayList<>());
        if (of.size() < Findings.MOST_REPORTED) {
            of.add(new Violation(
                    predicate.checker() + ": " + reason,
                    calls.stream().distinct().toList()));
        }
    }

    void add(QueuePredicate predicate, String reason, Recorded... calls) {
        add(predicate, reason, Arrays.asList(calls));
    }

    /** Counts one more item as checked. */
    void checked(QueuePredicate predicate) {
        checked.merge(predicate, 1L, Long::sum);
    }

    /** @param summary of the whole history */
    Verdict verdict(QueuePredicate predicate, String summary) {
        long looked = checked.getOrDefault(predicate, 0L);
        List<Violation> of = violations.getOrDefault(predicate, List.of());
        return looked == 0 && of.isEmpty()
                ? Verdict.unknown(predicate.checker(), 0, "nothing happened that could be checked")
                : Verdict.of(predicate.checker(), looked, looked + " checked; " + summary, of);
    }
}
