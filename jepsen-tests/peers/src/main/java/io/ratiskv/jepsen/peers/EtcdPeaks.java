package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Workload;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Derives the rate of a scenario such as {@code txn:half} from etcd's fastest closed loop of that kind. The rate is
 * fixed at its first use, so that all stores and rounds receive the same load. Not thread-safe.
 */
final class EtcdPeaks {
    private final Map<Kind, Double> peaks = new EnumMap<>(Kind.class);
    private final Map<Kind, Workload> halves = new EnumMap<>(Kind.class);

    /** Throws an {@link IllegalArgumentException} unless every peak is measured before it is needed. */
    static void validate(List<String> stores, List<Scenario> scenarios) {
        Set<Kind> measured = EnumSet.noneOf(Kind.class);
        for (Scenario scenario : scenarios) {
            scenario.workload().ifPresent(workload -> {
                if (workload.offer() instanceof Workload.Closed && !scenario.first() && !scenario.hasSlowReads()) {
                    measured.add(workload.kind());
                }
                if (scenario.isAtHalfPeak()
                        && !(stores.indexOf(StoreOptions.ETCD) == 0 && measured.contains(workload.kind()))) {
                    throw new IllegalArgumentException("workload '" + scenario.name()
                            + "' needs etcd's peak: name etcd first in --stores, and precede the workload with a"
                            + " closed loop such as " + workload.kind().typed() + "@256");
                }
            });
        }
    }

    void record(String store, Workload workload, double perSecond) {
        if (store.equals(StoreOptions.ETCD) && workload.offer() instanceof Workload.Closed && perSecond > 0) {
            peaks.merge(workload.kind(), perSecond, Math::max);
        }
    }

    /** Returns the workload of a scenario; empty if it depends on a peak that has not been measured. */
    Optional<Workload> workloadOf(Scenario scenario) {
        if (!scenario.isAtHalfPeak()) {
            return scenario.workload();
        }
        return Optional.ofNullable(peaks.get(scenario.workload().orElseThrow().kind()))
                .map(peak -> new Workload.Open((int) Math.ceil(peak / 2), 1, true))
                .map(rate -> halves.computeIfAbsent(
                        scenario.workload().orElseThrow().kind(), kind -> new Workload(kind, rate)));
    }
}
