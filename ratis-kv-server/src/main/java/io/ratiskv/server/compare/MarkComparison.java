package io.ratiskv.server.compare;

import io.ratiskv.protocol.AppliedMark;
import io.ratiskv.protocol.KnownDifference;
import io.ratiskv.protocol.KnownDifference.Subject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Collects the marks of one round, and compares the terms and state hashes at each index. Thread: one. */
final class MarkComparison {
    private final NavigableMap<Long, Map<String, Long>> terms = new TreeMap<>();
    private final NavigableMap<Long, Map<String, Long>> hashes = new TreeMap<>();

    void add(String member, AppliedMark mark) {
        // A restored state is at index 0 without having applied that entry.
        if (mark.getIndex() <= 0) {
            return;
        }
        if (mark.getTerm() != 0) {
            terms.computeIfAbsent(mark.getIndex(), index -> new HashMap<>()).put(member, mark.getTerm());
        }
        if (mark.hasHash()) {
            hashes.computeIfAbsent(mark.getIndex(), index -> new HashMap<>()).put(member, mark.getHash());
        }
    }

    void recordIn(Findings findings) {
        record(Subject.LOG_ENTRY, terms, findings);
        record(Subject.STATE_HASH, hashes, findings);
        hashes.values().stream()
                .filter(values -> values.size() > 1)
                .forEach(values -> findings.hashCompared(values.keySet()));
    }

    private static void record(Subject subject, NavigableMap<Long, Map<String, Long>> byIndex, Findings findings) {
        byIndex.forEach((index, values) -> {
            if (values.size() < 2) {
                return;
            }
            Difference seen = Difference.of(
                    KnownDifference.newBuilder()
                            .setSubject(subject)
                            .setIndex(index)
                            .build(),
                    values);
            List<Difference> known = findings.differences(subject);
            if (known.isEmpty()) {
                findings.add(seen);
            } else if (index >= known.get(0).where().getIndex()) {
                // Agreement at an earlier index says nothing about this difference.
                findings.replace(known.get(0), known.get(0).updatedBy(seen));
            }
        });
    }
}
