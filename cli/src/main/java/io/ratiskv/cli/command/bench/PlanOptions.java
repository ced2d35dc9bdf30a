package io.ratiskv.cli.command.bench;

import io.ratiskv.cli.command.common.SizeConverter;
import io.ratiskv.cli.plan.Cluster;
import io.ratiskv.cli.plan.Load;
import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.cli.plan.Situation;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.protocol.units.InvalidQuantityException;
import io.ratiskv.protocol.units.Units;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The inputs of {@code kvctl plan}. Omitted options default to measured or typical values. */
final class PlanOptions {
    @Mixin
    private OfMembers members = new OfMembers();

    @Mixin
    private OfMachines machines = new OfMachines();

    @Mixin
    private OfLoad load = new OfLoad();

    /**
     * Applies the options.
     *
     * @param usual supplies the values of omitted options
     */
    Situation situation(Situation usual) {
        return new Situation(
                members.cluster(
                        usual.cluster(), machines.machines(usual.cluster().machines())),
                load.load(usual.load()),
                usual.costs());
    }

    double diskReadMillis() {
        return machines.diskRead;
    }

    /** Parses a time, which may be shorter than {@code 1ms}, into milliseconds. */
    static final class Millis implements ITypeConverter<Double> {
        @Override
        public Double convert(String typed) {
            try {
                return Units.parseMillis(typed);
            } catch (InvalidQuantityException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /** Options for the members, their disks and the network between them. */
    static final class OfMembers {
        @Option(names = "--members", paramLabel = "N", description = "Number of members, 1 to 9. Default: 3.")
        private @Nullable Integer count;

        @Option(
                names = "--round-trip",
                split = ",",
                paramLabel = "TIME",
                converter = Millis.class,
                description = "Round-trip time from the leader to the other members: one value for all, or one per"
                        + " member, such as 0.3ms,12ms. Default: 0.5ms.")
        private @Nullable List<Double> roundTrips;

        @Option(
                names = "--fsync",
                split = ",",
                paramLabel = "TIME",
                converter = Millis.class,
                description = "Median fsync latency: one value for all members, or one per member, starting with the"
                        + " leader. Default: 1ms.")
        private @Nullable List<Double> syncs;

        @Option(
                names = "--fsync-p99",
                split = ",",
                paramLabel = "TIME",
                converter = Millis.class,
                description = "99th percentile of the fsync latency. Default: five times --fsync.")
        private @Nullable List<Double> slowSyncs;

        private static final double P99_OF_MEDIAN = 5;

        Cluster cluster(Cluster usual, Cluster.Machines machines) {
            int n = count == null
                    ? usual.members()
                    : Math.toIntExact(inRange("--members", count, 1, Cluster.MEMBERS_MAX));
            return new Cluster(syncs(usual, n), roundTrips(usual, n - 1), machines);
        }

        private List<Double> roundTrips(Cluster usual, int n) {
            if (roundTrips == null) {
                return fitted(
                        usual.roundTripsMillis(), Situation.USUAL.cluster().roundTripsMillis(), n);
            }
            if (n == 0) {
                return List.of();
            }
            return each("--round-trip", "others", roundTrips, n);
        }

        private List<LogNormal> syncs(Cluster usual, int n) {
            if (syncs == null && slowSyncs == null) {
                return fitted(usual.syncs(), usual.syncs(), n);
            }
            List<LogNormal> before = fitted(usual.syncs(), usual.syncs(), n);
            List<Double> half = syncs == null
                    ? before.stream().map(LogNormal::medianMillis).toList()
                    : each("--fsync", "members", syncs, n);
            List<Double> most = slowSyncs == null
                    ? half.stream().map(p50 -> P99_OF_MEDIAN * p50).toList()
                    : each("--fsync-p99", "members", slowSyncs, n);
            List<LogNormal> all = new ArrayList<>();
            for (int i = 0; i < n; i++) {
                if (half.get(i) <= 0) {
                    throw new UsageException("--fsync must be greater than 0");
                }
                if (most.get(i) < half.get(i)) {
                    throw new UsageException("--fsync-p99 must not be less than --fsync: " + most.get(i) + " ms is less"
                            + " than " + half.get(i) + " ms");
                }
                all.add(LogNormal.of(half.get(i), most.get(i)));
            }
            return all;
        }

        /** Returns {@code usual} if it has {@code n} elements, or else {@code n} copies of its first element. */
        private static <T> List<T> fitted(List<T> usual, List<T> fallback, int n) {
            return usual.size() == n ? usual : Collections.nCopies(n, (usual.isEmpty() ? fallback : usual).get(0));
        }

        private static <T> List<T> each(String option, String whom, List<T> given, int n) {
            if (given.size() != 1 && given.size() != n) {
                throw new UsageException(option + " has " + given.size() + " values, but there are " + n + " " + whom
                        + ": specify one value for all, or one for each");
            }
            return given.size() == n ? given : Collections.nCopies(n, given.get(0));
        }
    }

    /** Options for the machines. */
    static final class OfMachines {
        private static final int CORES_MAX = 1_024;

        @Option(names = "--cores", paramLabel = "N", description = "CPU cores per machine. Default: 4.")
        private @Nullable Integer cores;

        @Option(
                names = "--members-on-machine",
                paramLabel = "N",
                description = "Number of members that share a machine and fail with it. Default: 1.")
        private @Nullable Integer each;

        @Option(
                names = "--clients-too",
                description = "Assume that clients run on the members' machines and share their CPUs.")
        private boolean clientsToo;

        @Option(
                names = "--disk-read",
                paramLabel = "TIME",
                converter = Millis.class,
                description = "Latency of a random read from the disk; 0ms if memory holds all keys. Default: 0.2ms.")
        private double diskRead = 0.2;

        Cluster.Machines machines(Cluster.Machines usual) {
            return new Cluster.Machines(
                    (int) inRange("--cores", cores == null ? usual.cores() : cores, 1, CORES_MAX),
                    (int) inRange(
                            "--members-on-machine",
                            each == null ? usual.membersOnEach() : each,
                            1,
                            Cluster.MEMBERS_MAX),
                    clientsToo || usual.clientsToo(),
                    diskRead);
        }
    }

    /** Options for the request rates and the data set. */
    static final class OfLoad {
        private static final double RATE_MAX = 1e9;
        private static final long KEYS_MAX = 1_000_000_000_000L;
        private static final int KEY_BYTES_MAX = 16_384;
        private static final int VALUE_BYTES_MAX = 3 << 20;

        @Option(names = "--writes", paramLabel = "N", description = "Single puts per second. Default: 1000.")
        private @Nullable Double writes;

        @Option(names = "--reads", paramLabel = "N", description = "Linearizable gets per second. Default: 5000.")
        private @Nullable Double reads;

        @Option(
                names = "--watchers",
                paramLabel = "N",
                description = "Number of watchers that receive every write. Default: 0.")
        private @Nullable Integer watchers;

        @Option(
                names = "--client-round-trip",
                paramLabel = "TIME",
                converter = Millis.class,
                description = "Round-trip time from a client to the leader. Default: 0.5ms.")
        private @Nullable Double roundTrip;

        @Option(names = "--keys", paramLabel = "N", description = "Number of stored keys. Default: 100000.")
        private @Nullable Long keys;

        @Option(
                names = "--key-size",
                paramLabel = "SIZE",
                converter = SizeConverter.ToInt.class,
                description = "Length of a key. Default: 16.")
        private @Nullable Integer keySize;

        @Option(
                names = "--value-size",
                paramLabel = "SIZE",
                converter = SizeConverter.ToInt.class,
                description = "Length of a value. Default: 256.")
        private @Nullable Integer valueSize;

        Load load(Load usual) {
            Load.Data data = usual.data();
            return new Load(
                    rate("--writes", writes, usual.writesPerSecond()),
                    rate("--reads", reads, usual.readsPerSecond()),
                    (int) inRange("--watchers", watchers == null ? usual.watchers() : watchers, 0, Integer.MAX_VALUE),
                    roundTrip == null ? usual.clientRoundTripMillis() : roundTrip,
                    new Load.Data(
                            inRange("--keys", keys == null ? data.keys() : keys, 0, KEYS_MAX),
                            (int) inRange("--key-size", keySize == null ? data.keyBytes() : keySize, 1, KEY_BYTES_MAX),
                            (int) inRange(
                                    "--value-size",
                                    valueSize == null ? data.valueBytes() : valueSize,
                                    0,
                                    VALUE_BYTES_MAX)));
        }

        private static double rate(String option, @Nullable Double given, double usual) {
            if (given != null && !(given >= 0 && given <= RATE_MAX)) {
                throw new UsageException(option + " must be 0 to 1000000000 per second, is " + given);
            }
            return given == null ? usual : given;
        }
    }

    private static long inRange(String option, long value, long least, long most) {
        if (value < least || value > most) {
            throw new UsageException(option + " must be " + least + " to " + most + ", is " + value);
        }
        return value;
    }
}
