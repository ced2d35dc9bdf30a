package io.ratiskv.cli.plan;

/**
 * Models writes: they are batched into log entries, of which only a few are in flight. Times are in milliseconds and
 * rates are per millisecond.
 */
final class Writes {
    /** The entries in flight while processors or disks are the bottleneck, and {@code proposer.batches-in-flight}. */
    static final int IN_FLIGHT = 4;

    private static final int IN_FLIGHT_MAX = 16;
    private static final double IN_FLIGHT_BYTES = 8 << 20;

    /** {@code proposer.max-batch-commands} and {@code proposer.max-batch-bytes}. */
    private static final double BATCH = 4_096;

    private static final double BATCH_BYTES = 1 << 20;

    /** While an entry is in flight, the next one is sent at this many writes or bytes, or after this delay. */
    private static final double BATCH_MIN = 512;

    private static final double BATCH_BYTES_MIN = 256 << 10;
    private static final double BATCH_DELAY = 20;

    /**
     * The next entry waits this long for the callers of the previous one, and at most this fraction of the previous
     * entry's latency.
     */
    private static final double GROUP_DELAY = 5;

    private static final double GROUP_DELAY_SHARE = 0.25;

    private static final int HALVINGS = 60;

    private final Cluster cluster;
    private final Load load;
    private final Costs costs;
    private final Processors processors;
    private final CommitTime commit;
    private final ColdReads cold;
    private final double path;

    Writes(Cluster cluster, Load load, Costs costs, CommitTime commit) {
        this.cluster = cluster;
        this.load = load;
        this.costs = costs;
        this.processors = new Processors(cluster, load, costs);
        this.commit = commit;
        this.cold = ColdReads.of(cluster, load.data());
        this.path = processors.pathOfEntry() + cold.meanMillis();
    }

    /**
     * Entries at a steady rate.
     *
     * @param writes writes per entry
     * @param interval time between the starts of two entries
     * @param work latency of an entry without disks and network
     */
    private record Flow(double writes, double interval, double work) {}

    /** Returns the maximum number of writes per entry. */
    private double batchMax() {
        return Math.max(1, Math.min(BATCH, BATCH_BYTES / load.data().bytes()));
    }

    /** Returns how long an entry occupies the shared resource: the CPUs, the disk reads or the apply thread. */
    private double occupied(double writes) {
        return Math.max(
                Math.max(processors.entry(writes), cold.occupied(writes)),
                writes * costs.operations() * Costs.WRITE_APPLIED);
    }

    /** Returns the maximum throughput for any number of callers. */
    double perMilliMax() {
        double writes = batchMax();
        return writes / Math.max(occupied(writes), intervalMin(writes));
    }

    /** Returns the bottleneck of this load. */
    Bound bound() {
        double readers = cold.occupied(load.readsPerSecond() / 1_000);
        if (Math.max(readers, processors.connectionThreads())
                > Math.max(1 - processors.free(), load.writesPerSecond() / 1_000 / perMilliMax())) {
            return readers > processors.connectionThreads() ? Bound.DISK_READS : Bound.CONNECTIONS;
        }
        double writes = batchMax();
        double occupied = occupied(writes);
        if (occupied >= intervalMin(writes)) {
            if (load.writesPerSecond() > 0 && cold.occupied(writes) >= occupied) {
                return Bound.DISK_READS;
            }
            return processors.entry(writes) >= occupied ? Bound.PROCESSORS : Bound.APPLYING;
        }
        return cluster.majorityRoundTripMillis() > commit.mean() / 2 ? Bound.NETWORK : Bound.DISKS;
    }

    private double work(double writes) {
        return path + writes * processors.write() / cluster.machines().cores();
    }

    /**
     * Finds the steady state. Entries grow with the rate, larger entries take longer, and that makes them grow further.
     * The fixed point is unique, because below {@link #perMilliMax} an additional write adds less time than the
     * interval between two writes.
     */
    private Flow flow(double perMilli) {
        double low = 1;
        double high = batchMax();
        for (int i = 0; i < HALVINGS && perMilli * interval(perMilli, low) > low; i++) {
            double middle = (low + high) / 2;
            if (perMilli * interval(perMilli, middle) > middle) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return new Flow(low, interval(perMilli, low), work(low));
    }

    private double interval(double perMilli, double writes) {
        double latency = work(writes) + commit.mean();
        double batchMin =
                Math.min(BATCH_MIN, Math.max(1, BATCH_BYTES_MIN / load.data().bytes())) / perMilli;
        return Math.max(
                Math.max(occupied(writes), intervalMin(writes)),
                Math.min(paced(latency), Math.min(batchMin, BATCH_DELAY)));
    }

    /** Returns the interval between small entries, which overlap as far as their latency is that of the network. */
    private double paced(double latency) {
        double network = cluster.majorityRoundTripMillis();
        return Math.min(latency, Math.pow(latency - network, 2) / network);
    }

    private double intervalMin(double writes) {
        double latency = work(writes) + commit.mean();
        double entries =
                Math.min(IN_FLIGHT_MAX, IN_FLIGHT_BYTES / (writes * load.data().bytes()));
        return latency / (paced(latency) < latency ? entries : IN_FLIGHT);
    }

    /** Returns whether this write rate can be sustained together with the reads. */
    boolean fits(double perMilli) {
        return perMilli < perMilliMax()
                && processors.free() > 0
                && processors.connectionThreads() < 1
                && cold.occupied(load.readsPerSecond() / 1_000) < 1;
    }

    /** Returns the CPU utilization. */
    double busy(double perMilli) {
        return perMilli == 0 ? 1 - processors.free() : busy(perMilli, flow(perMilli).writes);
    }

    /** Returns the CPU utilization with full entries; the rest is available for reads. */
    double busyAtLeast(double perMilli) {
        return busy(perMilli, batchMax());
    }

    private double busy(double perMilli, double writes) {
        return 1 - processors.free() + processors.free() * perMilli / writes * processors.entry(writes);
    }

    /** Predicts open-loop writes. */
    Expected open(double perMilli) {
        if (!fits(perMilli)) {
            return Expected.OVERLOAD;
        }
        if (perMilli == 0) {
            return closed(1);
        }
        Flow flow = flow(perMilli);
        double latency = flow.work + commit.mean();
        double entries = perMilli / flow.writes;
        // On average, a write waits for half of the interval and half of the fsync in progress.
        double syncing = flow.interval < latency ? cluster.syncs().get(0).mean() : 0;
        double wait = Math.min(1, entries * flow.interval) * flow.interval + Math.min(1, entries * syncing) * syncing;
        return expected(perMilli, flow.writes, flow.work + wait / 2);
    }

    /** Predicts closed-loop writes: each caller writes again as soon as it has its response. */
    Expected closed(int callers) {
        double low = 0;
        double high = perMilliMax();
        for (int i = 0; i < HALVINGS; i++) {
            double middle = (low + high) / 2;
            if (middle * (away(callers, flow(middle)) + flow(middle).work + commit.mean()) < callers) {
                low = middle;
            } else {
                high = middle;
            }
        }
        Flow flow = flow(low);
        // By Little's law: what a call takes beyond disks and network, also where more callers only wait longer.
        return expected(low, flow.writes, callers / low - commit.mean() - load.clientRoundTripMillis());
    }

    /**
     * Returns the time from a response until the same caller's next write is in an entry. The leader briefly waits for
     * the callers of the previous entry; the longer they take, the more often the next entry has left without them.
     */
    private double away(int callers, Flow flow) {
        double network = load.clientRoundTripMillis();
        if (callers == 1) {
            return network;
        }
        double comeBack = network
                + costs.rounds() * Costs.CALL
                + (callers - 1)
                        * costs.operations()
                        * (Costs.WRITE_NETWORK + Costs.CLIENT_WRITE)
                        / Costs.CONNECTION_THREADS;
        double timeout = Math.min(GROUP_DELAY, paced(flow.work + commit.mean()) * GROUP_DELAY_SHARE);
        return Math.max(network, Math.min(1, comeBack / timeout) * flow.interval);
    }

    private Expected expected(double perMilli, double writes, double work) {
        LogNormal busy = LogNormal.ofMean(work, Costs.WRITE_SPREAD);
        double network = load.clientRoundTripMillis();
        return new Expected(
                perMilli * 1_000,
                network + commit.quantileWith(busy, 0.5),
                network + commit.quantileWith(busy, 0.99),
                writes,
                processors.membersForWrite(writes));
    }
}
