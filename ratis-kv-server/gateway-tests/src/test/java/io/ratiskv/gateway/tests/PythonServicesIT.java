package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.TestSeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the two services of {@code kv-client/examples/python} while they, the gateways and the leader are killed. */
class PythonServicesIT {
    private static final Path EXAMPLE =
            Path.of("../../kv-client/examples/python").toAbsolutePath();
    private static final String QUEUE = "data_sync_queue";
    private static final int USERS = 20;
    private static final int CHANGES_MAX = 200_000;

    private final long seed = Long.getLong("seed", TestSeed.get());
    private final Random random = new Random(seed);
    private final List<Service> services = new ArrayList<>();

    /** A Python program that must not end by itself. */
    private record Service(ServerProcess process, List<String> command) {
        void restart() {
            requireAlive();
            process.kill();
            process.start(command);
        }

        void requireAlive() {
            assertThat(process.isAlive()).as(process::log).isTrue();
        }
    }

    @Test
    @Tag("soak")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void each_change_is_mirrored_once_and_in_order_through_many_crashes() throws Exception {
        run(Integer.getInteger("rounds", 6));
    }

    private void run(int rounds) throws Exception {
        Programs.require(Programs.PYTHON, "--version");
        try (LocalCluster cluster = LocalCluster.start(ClusterSpec.named("python-services")
                        .longElectionTimeouts()
                        .members(3));
                KvClient db = KvClient.builder()
                        .endpoints(cluster.endpoints().split(","))
                        .deadline(TIMEOUT)
                        .build()) {
            List<GatewayProcess> gateways = GatewayProcess.startAll(cluster);
            try {
                // Short, so that the messages of a killed service return soon.
                db.queues()
                        .define(QueueSpec.of(QUEUE)
                                .failuresMax(1_000)
                                .backoff(Duration.ofMillis(10), Duration.ofMillis(10), 1));
                Path changes = Files.write(
                        cluster.directory().resolve("changes.txt"),
                        IntStream.range(0, CHANGES_MAX)
                                .mapToObj(line -> line % USERS + " " + line)
                                .toList());
                start(
                        cluster,
                        gateways,
                        "user_service.py",
                        changes.toAbsolutePath().toString(),
                        "--pause=0.003");
                start(cluster, gateways, "mirror_service.py", "--timeout=1");
                start(cluster, gateways, "mirror_service.py", "--timeout=1");
                for (int round = 0; round < rounds; round++) {
                    crashEverything(cluster, gateways, db, round == rounds - 1);
                }
                services.remove(0).process().kill();
                // A commit of the killed service that is still in flight now fails its comparison.
                int changed = db.transact(tx -> {
                    String position =
                            tx.get("user_service/position").orElseThrow().valueText();
                    tx.put("user_service/position", position);
                    return Integer.parseInt(position);
                });
                await(
                        "the queue to be empty",
                        () -> db.queues().details(QUEUE).info().messages() == 0);

                assertMirrored(db, "users/", changed);
                assertMirrored(db, "mirror/users/", changed);
            } finally {
                services.forEach(service -> service.process().close());
                gateways.forEach(GatewayProcess::close);
            }
        }
    }

    private void start(LocalCluster cluster, List<GatewayProcess> gateways, String program, String... arguments) {
        // Without site packages, and without compiled files in the source tree.
        List<String> command = new ArrayList<>(
                List.of(Programs.PYTHON, "-S", "-B", EXAMPLE.resolve(program).toString()));
        command.addAll(List.of(arguments));
        gateways.forEach(gateway -> command.add(gateway.url()));
        String name = "service-" + services.size();
        ServerProcess process = new ServerProcess(name, cluster.directory().resolve(name));
        process.start(command);
        services.add(new Service(process, command));
    }

    /** Kills each kind of process while changes flow. The last round saves the time of restarting the JVMs. */
    private void crashEverything(LocalCluster cluster, List<GatewayProcess> gateways, KvClient db, boolean isLast) {
        for (int i = 0; i < 12; i++) {
            awaitProgress(db);
            services.get(i % services.size()).restart();
        }
        awaitProgress(db);
        Member leader = cluster.awaitLeader(TIMEOUT);
        leader.kill();
        List<GatewayProcess> killed = new ArrayList<>(gateways);
        killed.remove(random.nextInt(killed.size()));
        for (GatewayProcess gateway : killed) {
            awaitProgress(db);
            gateway.process().kill();
        }
        awaitProgress(db);
        if (!isLast) {
            leader.start();
            killed.forEach(GatewayProcess::launch);
            killed.forEach(GatewayProcess::awaitListening);
            cluster.awaitServing(TIMEOUT);
        }
    }

    private void awaitProgress(KvClient db) {
        long target = writesOf(db, "mirror/users/") + 3 + random.nextInt(10);
        await("changes to be mirrored", () -> writesOf(db, "mirror/users/") >= target);
    }

    private static long writesOf(KvClient db, String prefix) {
        return db.range(Range.prefix(prefix)).entries().stream()
                .mapToLong(KeyValue::version)
                .sum();
    }

    /** Checks that the history of each key under the prefix has exactly the changes of its user, in order. */
    private void assertMirrored(KvClient db, String prefix, int changes) throws InterruptedException {
        assertThat(writesOf(db, prefix))
                .as("writes of %s with seed %d", prefix, seed)
                .isEqualTo(changes);
        int[] next = IntStream.range(0, USERS).toArray();
        try (WatchStream history = db.watch(Watch.prefix(prefix).from(1))) {
            for (int seen = 0; seen < changes; ) {
                WatchItem item = history.poll(TIMEOUT).orElseThrow();
                for (Event event : item instanceof WatchItem.Changes changed ? changed.events() : List.<Event>of()) {
                    int user = Integer.parseInt(event.keyValue().keyText().substring(prefix.length()));
                    assertThat(event.keyValue().valueText())
                            .as("%s with seed %d", event, seed)
                            .isEqualTo(Integer.toString(next[user]));
                    next[user] += USERS;
                    seen++;
                }
            }
        }
    }

    private void await(String what, BooleanSupplier condition) {
        Poll.until(what, TIMEOUT, () -> {
            services.forEach(Service::requireAlive);
            return Optional.of(true).filter(any -> condition.getAsBoolean());
        });
    }
}
