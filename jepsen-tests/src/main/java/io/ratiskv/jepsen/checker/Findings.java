package io.ratiskv.jepsen.checker;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Collects violations. Keeps only a few of each anomaly, because one is sufficient and a broken store produces
 * thousands.
 */
final class Findings {
    /** The limit for each anomaly. */
    static final int MOST_REPORTED = 8;

    private final TxnHistory history;
    private final List<Violation> violations = new ArrayList<>();
    private final Map<Anomaly, Integer> counts = new EnumMap<>(Anomaly.class);

    Findings(TxnHistory history) {
        this.history = history;
    }

    void add(Anomaly anomaly, String words, int... txns) {
        if (counts.merge(anomaly, 1, Integer::sum) <= MOST_REPORTED) {
            violations.add(history.violation(anomaly, words, txns));
        }
    }

    void add(Anomaly anomaly, Violation violation) {
        if (counts.merge(anomaly, 1, Integer::sum) <= MOST_REPORTED) {
            violations.add(violation);
        }
    }

    List<Violation> violations() {
        return violations;
    }
}
