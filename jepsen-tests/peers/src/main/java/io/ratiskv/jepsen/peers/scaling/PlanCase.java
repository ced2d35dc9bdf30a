package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.cli.plan.Cluster;
import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.Load;
import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.cli.plan.Situation;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.Links;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A cluster configuration that {@link PlanCommand} measures and predicts.
 *
 * @param syncDelay the delay added to every fsync
 * @param packetDelay the delay added to every packet between members, and between members and clients
 */
record PlanCase(String name, int members, Duration syncDelay, Duration packetDelay) {
    private static final Duration NONE = Duration.ZERO;

    static final List<PlanCase> ALL = List.of(
            new PlanCase("1", 1, NONE, NONE),
            new PlanCase("3", 3, NONE, NONE),
            new PlanCase("5", 5, NONE, NONE),
            new PlanCase("3 with slow disks", 3, Duration.ofMillis(10), NONE),
            new PlanCase("3 with a slow network", 3, NONE, Duration.ofMillis(5)));

    /** Returns the reason why this machine cannot measure the case, if there is one. */
    Optional<String> unavailable() {
        if (!syncDelay.isZero()) {
            return NativeCode.unavailable();
        }
        return packetDelay.isZero() ? Optional.empty() : Hosts.unavailable().or(Links::unavailable);
    }

    /** Enables the fault injection that {@link #slowDown} needs. */
    ClusterSpec prepare(ClusterSpec spec) {
        if (!syncDelay.isZero()) {
            spec.diskFaults();
        }
        return packetDelay.isZero() ? spec : spec.hosts();
    }

    /** Slows down the disks and the network until the cluster is closed. */
    void slowDown(LocalCluster cluster) {
        if (!syncDelay.isZero()) {
            cluster.members().forEach(member -> member.disk().orElseThrow().slowSyncs(syncDelay));
        }
        if (!packetDelay.isZero()) {
            cluster.hosts().orElseThrow().links().want("plan", Map.of("delay", (double) packetDelay.toMillis()));
        }
    }

    /**
     * Returns the model of this case, with all members and the load generator on this machine.
     *
     * @param sync the disk's fsync latency without the added delay
     */
    Plan plan(LogNormal sync, int keys, int valueSize, Costs costs) {
        double roundTrip = 2.0 * packetDelay.toMillis();
        // The delay is constant, so it shifts the distribution without widening it.
        LogNormal delayed = LogNormal.of(sync.medianMillis() + syncDelay.toMillis(), sync.p99() + syncDelay.toMillis());
        Cluster.Machines here = new Cluster.Machines(Runtime.getRuntime().availableProcessors(), members, true);
        Load load = new Load(0, 0, 0, roundTrip, new Load.Data(keys, ClusterSize.KEY_SIZE, valueSize));
        return new Plan(new Situation(Cluster.of(members, delayed, roundTrip, here), load, costs));
    }
}
