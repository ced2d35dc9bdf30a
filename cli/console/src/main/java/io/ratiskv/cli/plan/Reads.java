package io.ratiskv.cli.plan;

/** Models linearizable reads of one key. Each round confirms the leadership for all waiting reads. */
final class Reads {
    private final Cluster cluster;
    private final Load load;
    private final Processors processors;
    private final ColdReads cold;
    private final double path;
    /** The rounds in flight under a steady load: one per millisecond of their latency, and at most 16. */
    private final double rounds;

    /**
     * Creates the model.
     *
     * @param load the concurrent load
     */
    Reads(Cluster cluster, Load load, Costs costs) {
        this.cluster = cluster;
        this.load = load;
        this.processors = new Processors(cluster, load, costs);
        this.cold = ColdReads.of(cluster, load.data());
        this.path = processors.pathOfRead();
        this.rounds = Math.max(1, Math.min(16, cluster.majorityRoundTripMillis()));
    }

    /**
     * Predicts open-loop reads.
     *
     * @param busy CPU utilization, less than 1
     */
    Expected open(double perMilli, double busy) {
        double inRound = Math.max(1, perMilli * path / rounds);
        // A read waits for half of the interval between two rounds, on average.
        double wait = Math.min(1, perMilli * path / rounds) / rounds / 2;
        double network = cluster.majorityRoundTripMillis();
        double work = path - network;
        return expected(perMilli, work / (1 - busy) + wait * work, (1 + wait) * network, inRound);
    }

    /** Predicts closed-loop reads: each caller reads again as soon as it has its response. */
    Expected closed(int callers) {
        double inRound = 1 + Costs.READS_IN_ROUND * (callers - 1);
        double each = Math.max(
                processors.read(inRound) / cluster.machines().cores(),
                (Costs.READ + Costs.READ_KIB * load.data().kibibytes()) / Costs.CONNECTION_THREADS);
        double network = cluster.majorityRoundTripMillis();
        double wait = callers <= rounds ? 0 : untilNextRound();
        double work = (1 + (1 - 1.0 / callers) / 2) * (path - network) + Math.max(0, (callers - 1) * each - wait);
        double alone = load.clientRoundTripMillis() + work + network + wait + cold.meanMillis();
        double queued = Math.max(0, cold.occupied(callers) - alone);
        return expected(callers / (alone + queued), work, network + wait + queued, inRound);
    }

    /**
     * Returns how long a caller's next read waits for a round to start. The next round started when the caller's last
     * one ended, unless rounds overlap.
     */
    private double untilNextRound() {
        double round = cluster.majorityRoundTripMillis();
        if (rounds > 1) {
            return round / rounds / 2;
        }
        return round == 0 ? 0 : round - (load.clientRoundTripMillis() + Costs.CALL) % round;
    }

    private Expected expected(double perMilli, double work, double network, double inRound) {
        LogNormal busy = LogNormal.ofMean(work, Costs.READ_SPREAD);
        double away = load.clientRoundTripMillis() + network + cold.meanMillis();
        return new Expected(
                perMilli * 1_000,
                away + busy.medianMillis(),
                away + busy.p99(),
                inRound,
                processors.membersForRead(inRound));
    }
}
