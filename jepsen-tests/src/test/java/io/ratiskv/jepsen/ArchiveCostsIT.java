package io.ratiskv.jepsen;

import static io.ratiskv.jepsen.Scenario.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.KvctlProcess.Jit;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.load.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what the archive costs. It asserts no figure. */
@Tag("soak")
class ArchiveCostsIT {
    private static final int KEYS = 100_000;
    private static final String PREFIX = "archive/";
    private static final int KEY_BYTES = Load.key(PREFIX, 0).length();
    private static final int VALUE_BYTES = 256;
    private static final int IN_FLIGHT = 256;

    /** Less than 64 MiB of log, at which a second base would shorten the replay. */
    private static final int REPLAYED_PUTS = 150_000;

    private static final int ROUNDS = Integer.getInteger("archive.rounds", 6);
    private static final Duration ROUND_TIME = Duration.ofSeconds(3);
    private static final Duration LAG_TIME = Duration.ofSeconds(Long.getLong("archive.lag-seconds", 20));
    private static final int STORE_MIB = Integer.getInteger("archive.store-mib", 512);
    private static final int LARGE_VALUE_BYTES = 64 << 10;

    @Test
    void measures_log_size_replay_time_throughput_and_archiver_lag() throws IOException {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("archive-costs").productionJvm("512m"));
                KvClient client = open(cluster)) {
            ClusterArchive archive = new ClusterArchive(cluster, Jit.PRODUCTION);
            try (KvctlProcess archiver = archive.startArchiver()) {
                archiver.awaitMetric("ratiskv_archive_restorable", 1);
                measureReplay(cluster, client, archive, archiver);
                double peak = measureThroughput(cluster, client, archiver);
                measureLag(client, archiver, peak / 2);
            }
        }
    }

    private static void measureReplay(
            LocalCluster cluster, KvClient client, ClusterArchive archive, KvctlProcess archiver) throws IOException {
        Load.concurrent(IN_FLIGHT, REPLAYED_PUTS, n -> put(client, n)).await().requireNoFailure();
        long revision = client.put("last", "").revision();
        // Both sides include the start of their JVMs.
        List<Double> members = cluster.members().stream()
                .map(member -> cpuSeconds(member.process()))
                .sorted()
                .toList();
        ClusterArchive.awaitComplete(archiver);
        ratio(
                "archived log to keys and values, bytes",
                size(archive.target().resolve("log")),
                (long) REPLAYED_PUTS * (KEY_BYTES + VALUE_BYTES));
        try (LocalCluster restored = archive.prepareSuccessor("restored")) {
            double replay = archive.restore(restored, revision).cpu().toMillis() / 1e3;
            ratio("CPU of a restore to the least busy member, s", replay, members.get(0));
            ratio("CPU of a restore to the busiest member, s", replay, members.get(members.size() - 1));
        }
    }

    /** Pauses the archiver instead of stopping it, so that its code stays compiled. Returns the peak without it. */
    private static double measureThroughput(LocalCluster cluster, KvClient client, KvctlProcess archiver) {
        List<Double> ratios = new ArrayList<>();
        List<Double> peaks = new ArrayList<>();
        double archiverCpu = 0;
        double otherCpu = 0;
        for (int round = 0; round < ROUNDS; round++) {
            double with = 0;
            double without = 0;
            // The order alternates, because the members are still becoming faster.
            for (boolean isArchived : List.of(round % 2 == 0, round % 2 != 0)) {
                if (isArchived) {
                    archiverCpu -= cpuSeconds(archiver.process());
                    otherCpu -= cpuOfMembersAndLoad(cluster);
                    with = putsPerSecond(client);
                    catchUp(client, archiver);
                    archiverCpu += cpuSeconds(archiver.process());
                    otherCpu += cpuOfMembersAndLoad(cluster);
                } else {
                    archiver.process().pause();
                    without = putsPerSecond(client);
                    archiver.process().resume();
                    catchUp(client, archiver);
                }
            }
            ratio("round " + round + ", puts per second with an archiver to without", with, without);
            ratios.add(with / without);
            peaks.add(without);
        }
        System.out.printf(
                Locale.ROOT,
                "throughput: median %.2f, lowest %.2f, highest %.2f%n",
                median(ratios),
                Collections.min(ratios),
                Collections.max(ratios));
        ratio("CPU of members and load to that with the archiver's, s", otherCpu, otherCpu + archiverCpu);
        return median(peaks);
    }

    /** An idle cluster gets a piece only every 30 s, so this writes once more. */
    private static void catchUp(KvClient client, KvctlProcess archiver) {
        double now = System.currentTimeMillis() / 1e3;
        client.put("last", "");
        archiver.awaitMetric(ClusterArchive.COMPLETE, now);
    }

    private static double putsPerSecond(KvClient client) {
        long start = System.nanoTime();
        try (Load load = Load.concurrent(IN_FLIGHT, Load.UNLIMITED, n -> put(client, n))) {
            await().pollDelay(ROUND_TIME).atMost(TIMEOUT).until(() -> true);
            return load.stop().requireNoFailure().succeeded() * 1e9 / (System.nanoTime() - start);
        }
    }

    /** The lag is the age of the time up to which the archive is complete, sampled ten times a second. */
    private static void measureLag(KvClient client, KvctlProcess archiver, double rate) {
        Histogram lag = new Histogram(3);
        Instant end = Instant.now().plus(LAG_TIME);
        try (Load load = Load.atRate(rate, Load.UNLIMITED, n -> put(client, n))) {
            await().pollInterval(Duration.ofMillis(100))
                    .atMost(LAG_TIME.plus(TIMEOUT))
                    .until(() -> {
                        double complete =
                                archiver.metric(ClusterArchive.COMPLETE).orElseThrow();
                        lag.recordValue(Math.max(0, (long) ((System.currentTimeMillis() - complete * 1e3) * 1e6)));
                        return Instant.now().isAfter(end);
                    });
            System.out.printf(
                    Locale.ROOT,
                    "lag with pieces of 1 s at %.0f puts per second: %s; puts: %s%n",
                    rate,
                    Load.describe(lag),
                    load.stop());
        }
    }

    @Test
    void a_repeated_base_and_a_promotion_are_measured() throws IOException {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("archive-sizes").members(1));
                KvClient client = open(cluster)) {
            int values = (int) (((long) STORE_MIB << 20) / LARGE_VALUE_BYTES);
            Load.concurrent(
                            16,
                            values,
                            n -> client.async().put(Put.of(Load.key(PREFIX, n), Load.value(n, LARGE_VALUE_BYTES))))
                    .await()
                    .requireNoFailure();
            ClusterArchive archive = new ClusterArchive(cluster, Jit.PRODUCTION);
            archive.addBase();
            Path store = cluster.member("n1").dataDirectory().resolve("store");
            // The first repetition may include tables that RocksDB has rewritten since the load.
            for (int base = 2; base <= 3; base++) {
                long before = size(archive.target());
                archive.addBase();
                ratio("base " + base + " to the unchanged store, bytes", size(archive.target()) - before, size(store));
            }
            System.out.println("bases: "
                    + Directories.files(archive.target().resolve("bases")).size());

            try (LocalCluster promoted = archive.prepareSuccessor("promoted");
                    KvctlProcess archiver = archive.startArchiver();
                    KvctlProcess standby = archive.startStandby(promoted);
                    Load load = Load.atRate(100, Load.UNLIMITED, n -> put(client, values + n))) {
                standby.awaitMetric("ratiskv_standby_complete_timestamp_seconds", System.currentTimeMillis() / 1e3);
                long bytes = size(store);
                load.stop();
                archiver.process().kill();
                cluster.close();
                long promotion = archive.promote(promoted).bytesRead();
                ClusterArchive.start(promoted);
                ratio("read by the promotion, with its JVMs' classes, to the store, bytes", promotion, bytes);
                ratio(
                        "read by the member until it serves, with its classes, to the store, bytes",
                        bytesRead(promoted.member("n1")),
                        bytes);
            }
        }
    }

    private static KvClient open(LocalCluster cluster) {
        return KvClient.builder()
                .endpoints(List.of(cluster.endpoints().split(",")))
                .deadline(TIMEOUT)
                .build();
    }

    private static CompletableFuture<?> put(KvClient client, long number) {
        return client.async().put(Put.of(Load.key(PREFIX, number % KEYS), Load.value(number, VALUE_BYTES)));
    }

    private static double cpuOfMembersAndLoad(LocalCluster cluster) {
        return cpuSeconds(ProcessHandle.current())
                + cluster.members().stream()
                        .mapToDouble(member -> cpuSeconds(member.process()))
                        .sum();
    }

    private static double cpuSeconds(ServerProcess process) {
        return cpuSeconds(ProcessHandle.of(process.pid().orElseThrow()).orElseThrow());
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private static long bytesRead(Member member) throws IOException {
        Path counters = Path.of("/proc/" + member.process().pid().orElseThrow() + "/io");
        return new KvctlProcess.Result(Files.readString(counters)).bytesRead();
    }

    private static long size(Path directory) {
        return Directories.files(directory).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    private static void ratio(String what, Number part, Number whole) {
        System.out.printf(
                Locale.ROOT,
                "%s: %,.1f / %,.1f = %.5f%n",
                what,
                part.doubleValue(),
                whole.doubleValue(),
                part.doubleValue() / whole.doubleValue());
    }
}
