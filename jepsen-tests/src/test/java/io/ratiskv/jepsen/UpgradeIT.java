package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.load.WriterProcess;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades three members from {@code -Dold.build=DIRECTORY}, rolls them back, replaces one, and upgrades them again.
 * The new log format is activated last. Each build leads the other and sends it a snapshot. Clients of both builds run throughout, and no request may fail.
 */
@Tag("soak")
class UpgradeIT {
    /** Together more than two log segments, so that a wiped member needs a snapshot. */
    private static final int KEYS = 14_000;

    /** The client's default. On two cores, moving the leadership to a JVM that has just started can take over 2 s. */
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private static final int LOG_FORMAT = 8;
    private static final int OWN_LOG_FORMAT = 9;
    private static final int VALUE_BYTES = 1_500;
    private static final int CALLS_PER_SECOND = 200;
    private static final int PUTS_BETWEEN_STEPS = 300;

    private final Map<Member, ServerCommand> oldCommands = new HashMap<>();
    private final Map<Member, ServerCommand> newCommands = new HashMap<>();

    @Test
    void an_upgrade_and_its_rollback_fail_no_request() throws Exception {
        upgrade(ClusterSpec.named("upgrade"), LOG_FORMAT);
    }

    @Test
    void a_secured_upgrade_and_its_rollback_fail_no_request() throws Exception {
        upgrade(ClusterSpec.named("upgrade-secured").secured(), LOG_FORMAT);
    }

    @Test
    void a_cluster_on_log_format_4_is_raised_by_its_first_new_leader_and_still_rolls_back() throws Exception {
        try (var _ = RecordedDisks.awaitTurn()) {
            upgrade(RecordedDisks.onFormat4(ClusterSpec.named(RecordedDisks.CLUSTER)), 4);
        }
    }

    private void upgrade(ClusterSpec spec, int oldFormat) throws IOException, InterruptedException {
        Distribution old = Scenario.requireOldBuild();
        spec.productionJvm("512m").setting("raft.log-segment-bytes", "8MiB").setting("raft.log-preserved-entries", "0");
        // No process lives long enough to repay the work of the optimizing compiler.
        spec.jvm("-XX:TieredStopAtLevel=1");
        Duration deadline = Scenario.clientDeadline(DEADLINE);
        try (LocalCluster cluster = LocalCluster.prepare(spec)) {
            for (Member member : cluster.members()) {
                ServerCommand own = member.command();
                oldCommands.put(member, old.command(own));
                newCommands.put(member, own);
                member.startNextAs(oldBuild(member)).start();
            }
            cluster.awaitServing(TIMEOUT);
            try (KvClient operator = Clients.open(cluster.endpoints(), "operator");
                    ApplicationTraffic traffic = new ApplicationTraffic(cluster, CALLS_PER_SECOND, deadline);
                    WriterProcess oldClient = WriterProcess.startApplication(
                            "old-client", cluster, old.classPath(), deadline, Identity.user())) {
                Load.concurrent(
                                64,
                                KEYS,
                                n -> operator.async().put(Put.of(Load.key("key/", n), Load.value(n, VALUE_BYTES))))
                        .await()
                        .requireNoFailure();

                Member first = cluster.follower();
                String oldVersion = status(first).getVersion();
                Scenario.restartAs(cluster, first, newBuild(first));
                assertThat(status(first).getVersion())
                        .as("the version after the upgrade from old.build")
                        .isNotEqualTo(oldVersion);
                traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                wipeAndAwaitSnapshot(cluster, first);

                RecordedDisks.awaitLogFormat(cluster, oldFormat);
                operator.admin().change(MembershipChange.moveLeader(first.id()));
                cluster.awaitServing(TIMEOUT);
                RecordedDisks.awaitLogFormat(cluster, LOG_FORMAT);
                traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                wipeAndAwaitSnapshot(cluster, cluster.follower());
                restartAll(cluster, newCommands, traffic);

                restartAll(cluster, oldCommands, traffic);
                // The new build must start on disks whose members the old one has changed.
                wipeAndAwaitSnapshot(cluster, cluster.follower());
                restartAll(cluster, newCommands, traffic);

                for (Member member : cluster.members()) {
                    member.set("raft.log-format", Integer.toString(OWN_LOG_FORMAT));
                    Scenario.restartAs(cluster, member, member.command());
                    traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                }
                RecordedDisks.awaitLogFormat(cluster, OWN_LOG_FORMAT);
                oldClient.stopAndVerify();
                traffic.stopAndVerify();
                cluster.awaitSameState(TIMEOUT);
            }
        }
    }

    /** Restarts the members that run another build, one at a time. */
    private static void restartAll(
            LocalCluster cluster, Map<Member, ServerCommand> commands, ApplicationTraffic traffic) {
        for (Member member : cluster.members()) {
            ServerCommand next = requireNonNull(commands.get(member));
            if (!member.command().classPath().equals(next.classPath())) {
                Scenario.restartAs(cluster, member, next);
                traffic.awaitPuts(PUTS_BETWEEN_STEPS);
            }
        }
    }

    private static void wipeAndAwaitSnapshot(LocalCluster cluster, Member member) throws IOException {
        cluster.awaitLeader(TIMEOUT).takeSnapshot(TIMEOUT);
        member.killAndWipe();
        member.start();
        cluster.awaitServing(member, TIMEOUT);
        assertThat(status(member).getSnapshotIndex())
                .as("the snapshot index of %s", member.id())
                .isPositive();
    }

    private static StatusResponse status(Member member) {
        return Poll.until(member.id() + " to report its status", TIMEOUT, member::status);
    }

    private ServerCommand oldBuild(Member member) {
        return requireNonNull(oldCommands.get(member));
    }

    private ServerCommand newBuild(Member member) {
        return requireNonNull(newCommands.get(member));
    }
}
