package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two PostgreSQL servers under Patroni, with the gateways as its etcd. One Patroni knows a single gateway, so that
 * killing that gateway cuts it off while its server is running. The other finds all gateways in the member list.
 */
class PatroniIT {
    private static final Duration POLL = Duration.ofMillis(200);

    @TempDir
    Path directory;

    private final ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
    private final List<AutoCloseable> started = new ArrayList<>();
    private Future<?> neverTwoPrimaries;
    private LocalCluster cluster;
    private KvClient store;
    private List<GatewayProcess> gateways;
    private PatroniNode pinned;
    private PatroniNode roaming;
    private int rows;

    @BeforeEach
    void start() throws IOException, SQLException {
        PatroniNode.requireInstalled();
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        startCluster(ClusterSpec.named("gateway-patroni"));
        gateways = GatewayProcess.startAll(cluster);
        started.addAll(gateways);
        gateways.forEach(PatroniIT::warmUp);
        pinned = node("pinned", false);
        roaming = node("roaming", true);
        neverTwoPrimaries = observer.scheduleWithFixedDelay(
                // The first is asked again, because a fail-over may happen between two questions.
                () -> assertThat(pinned.isPrimary() && roaming.isPrimary() && pinned.isPrimary())
                        .as("two primaries")
                        .isFalse(),
                0,
                POLL.toMillis(),
                TimeUnit.MILLISECONDS);
        pinned.start();
        await().pollInterval(POLL).until(pinned::isPrimary);
        pinned.execute("create table orders (id int)");
        roaming.start();
        awaitReplication(pinned, roaming);
    }

    /** If its first transaction is applied but takes over a second, Patroni waits for its own bootstrap forever. */
    private static void warmUp(GatewayProcess gateway) {
        String txn =
                "{'compare': [{'key': 'YQ==', 'target': 'CREATE'}], 'success': [{'request_put': {'key': 'YQ=='}}]}";
        assertThat(new JsonCaller(gateway.url())
                        .post("kv/txn", txn.replace('\'', '"'))
                        .status())
                .isEqualTo(200);
    }

    @AfterEach
    void stop() throws Exception {
        observer.shutdown();
        Collections.reverse(started);
        for (AutoCloseable resource : started) {
            resource.close();
        }
    }

    @Test
    @Tag("soak")
    void patroni_never_has_two_primaries_over_many_failovers_and_crashes_and_continues_after_a_restore()
            throws Exception {
        for (int round = 0; round < Integer.getInteger("patroni.rounds", 2); round++) {
            cutOffThePinnedPrimary();
            crashTheRoamingPrimary(gateways.get(1 + round % 2));
        }
        restoreUnderTheOldName(pinned, roaming);
    }

    private void cutOffThePinnedPrimary() throws Exception {
        failOver(roaming, gateways.get(0), () -> {});
        awaitReplication(roaming, pinned);
    }

    private void crashTheRoamingPrimary(GatewayProcess alsoKilled) throws Exception {
        failOver(pinned, alsoKilled, roaming::kill);
        roaming.start();
        awaitReplication(pinned, roaming);
    }

    /** Injects the fault, kills a gateway and the Raft leader, and restarts those two after the fail-over. */
    private void failOver(PatroniNode successor, GatewayProcess gateway, Runnable fault) throws Exception {
        Member leader = cluster.awaitLeader(TIMEOUT);
        fault.run();
        gateway.process().kill();
        leader.kill();
        // Leases do not age without a leader, so the time of the election does not count.
        cluster.awaitServing(cluster.awaitLeaderOtherThan(leader, TIMEOUT), TIMEOUT);
        long begin = System.nanoTime();

        await().pollInterval(POLL).until(() -> leads(successor));
        Duration taken = Duration.ofNanos(System.nanoTime() - begin);
        System.out.println(
                successor.name() + " has the leader key after " + taken.toMillis() + " ms with a Raft leader");
        assertThat(taken).isLessThanOrEqualTo(PatroniNode.TTL.plus(PatroniNode.LOOP_WAIT));
        await().pollInterval(POLL).until(successor::isPrimary);

        leader.start();
        cluster.awaitServing(leader, TIMEOUT);
        gateway.launch();
        gateway.awaitListening();
    }

    /** The gateways and Patroni keep running. The restored cluster has a lower term than Patroni has seen. */
    private void restoreUnderTheOldName(PatroniNode primary, PatroniNode replica) throws Exception {
        Path backup = directory.resolve("patroni.backup");
        store.admin().backup(backup, progress -> {});
        LocalCluster lost = cluster;
        lost.members().forEach(Member::kill);
        startCluster(ClusterSpec.named("gateway-patroni-restored")
                .clusterId(lost.clusterId())
                .inPlaceOf(lost)
                .restoredFrom(backup));

        // The primary has demoted itself during the outage, so either server may be the next one.
        await().pollInterval(POLL)
                .until(() -> Stream.of(primary, replica).anyMatch(node -> node.isPrimary() && leads(node)));
        PatroniNode next = leads(primary) ? primary : replica;
        PatroniNode other = next == primary ? replica : primary;
        awaitReplication(next, other);

        next.terminate();
        await().pollInterval(POLL).until(() -> leads(other) && other.isPrimary());
        assertThat(other.holds("select count(*) = " + rows + " from orders")).isTrue();
        requireNeverTwoPrimaries();
    }

    private void awaitReplication(PatroniNode primary, PatroniNode replica) throws SQLException {
        // A replica that does not stream yet can have the row from its base backup, but is too far behind to take over.
        String streams = "select count(*) = 1 from pg_stat_wal_receiver where status = 'streaming'";
        await().pollInterval(POLL).until(() -> replica.holds(streams));
        primary.execute("insert into orders values (" + ++rows + ")");
        String caughtUp = "select pg_is_in_recovery() and count(*) = " + rows + " from orders";
        await().pollInterval(POLL).until(() -> replica.holds(caughtUp));
        requireNeverTwoPrimaries();
    }

    /** A periodic task ends only by failing. */
    private void requireNeverTwoPrimaries() {
        if (neverTwoPrimaries.isDone()) {
            assertThat(neverTwoPrimaries).succeedsWithin(Duration.ZERO);
        }
    }

    private boolean leads(PatroniNode node) {
        return store.get(PatroniNode.LEADER_KEY)
                .filter(key -> key.value().utf8().equals(node.name()))
                .isPresent();
    }

    private void startCluster(ClusterSpec spec) {
        cluster = LocalCluster.start(spec);
        started.add(cluster);
        store = KvClient.builder()
                .endpoints(cluster.endpoints().split(","))
                .deadline(TIMEOUT)
                .build();
        started.add(store);
    }

    private PatroniNode node(String name, boolean discovers) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        PatroniNode node = new PatroniNode(name, home, cluster.directory(), gateways.get(0), discovers);
        started.add(node);
        return node;
    }
}
