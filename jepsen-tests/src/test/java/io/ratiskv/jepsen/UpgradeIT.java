package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades three members under load, with a rollback in between. Each build leads the other and sends it a snapshot.
 *
 * <p>The old build is {@code -Dold.build=DIRECTORY}, which must have another version. The new members run as
 * {@link ServerCommand#NEXT_MAIN}, for which {@code protect} is a command of a new log format. The cluster must reject
 * it while an old member remains and accept it afterwards. From then on, the old build must refuse to start.
 */
@Tag("soak")
class UpgradeIT {
    /** Together more than two log segments, so that a wiped member needs a snapshot. */
    private static final int KEYS = 14_000;

    /** The client's default. On two cores, moving the leadership to a JVM that has just started can take over 2 s. */
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private static final int VALUE_BYTES = 1_500;
    private static final int CALLS_PER_SECOND = 200;
    private static final int PUTS_BETWEEN_STEPS = 300;

    /** Builds before 0.2 exit with the code of SIGTERM. */
    private static final Set<Integer> EXIT_CODES = Set.of(0, 128 + 15);

    private final Map<Member, ServerCommand> oldCommands = new HashMap<>();
    private final Map<Member, ServerCommand> newCommands = new HashMap<>();

    @Test
    void an_upgrade_and_its_rollback_fail_no_request() throws Exception {
        upgrade(ClusterSpec.named("upgrade"), List.of());
    }

    /** The first new member has a setting that no longer has an effect. */
    @Test
    void a_secured_upgrade_and_its_rollback_fail_no_request() throws Exception {
        upgrade(ClusterSpec.named("upgrade-secured").secured(), List.of("--security.tls-provider=jdk"));
    }

    private void upgrade(ClusterSpec spec, List<String> argumentsOfFirst) throws IOException, InterruptedException {
        Distribution old = Scenario.oldBuild()
                .orElseThrow(() ->
                        new AssertionError("-Dold.build must name the previous release; ./check faults builds it"));
        spec.productionJvm("512m").setting("raft.log-segment-bytes", "8MiB").setting("raft.log-preserved-entries", "0");
        // No process lives long enough to repay the work of the optimizing compiler.
        spec.jvm("-XX:TieredStopAtLevel=1");
        try (LocalCluster cluster = LocalCluster.prepare(spec)) {
            for (Member member : cluster.members()) {
                ServerCommand own = member.command();
                oldCommands.put(member, old.command(own));
                newCommands.put(member, own.running(ServerCommand.NEXT_MAIN));
                member.startNextAs(oldBuild(member)).start();
            }
            cluster.awaitServing(TIMEOUT);
            try (KvClient operator = Clients.open(cluster.endpoints(), "operator");
                    ApplicationTraffic traffic =
                            new ApplicationTraffic(cluster, CALLS_PER_SECOND, Scenario.clientDeadline(DEADLINE))) {
                Load.concurrent(
                                64,
                                KEYS,
                                n -> operator.async().put(Put.of(Load.key("key/", n), Load.value(n, VALUE_BYTES))))
                        .await()
                        .requireNoFailure();

                Member first = cluster.follower();
                newCommands.put(first, newBuild(first).with(argumentsOfFirst.toArray(String[]::new)));
                String oldVersion = status(first).getVersion();
                Scenario.restartAs(cluster, first, newBuild(first), EXIT_CODES);
                assertThat(status(first).getVersion())
                        .as("the version after the upgrade from old.build")
                        .isNotEqualTo(oldVersion);
                traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                wipeAndAwaitSnapshot(cluster, first);

                operator.admin().change(MembershipChange.moveLeader(first.id()));
                cluster.awaitServing(TIMEOUT);
                traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                assertThatThrownBy(() -> operator.admin().protect(KeyRange.prefix("rejected/")))
                        .isInstanceOf(ProtocolMismatchException.class)
                        .hasMessageContaining("upgrade the others first");
                wipeAndAwaitSnapshot(cluster, cluster.follower());

                Scenario.restartAs(cluster, first, oldBuild(first), EXIT_CODES);
                for (Member member : cluster.members()) {
                    Scenario.restartAs(cluster, member, newBuild(member), EXIT_CODES);
                    traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                }
                await("the leader to learn that all members read the new format")
                        .ignoreException(ProtocolMismatchException.class)
                        .until(() -> operator.admin().protect(KeyRange.prefix("accepted/")));
                traffic.awaitPuts(PUTS_BETWEEN_STEPS);
                assertOldBuildRefusesToStart(cluster, cluster.follower());

                traffic.stopAndVerify();
                cluster.awaitSameState(TIMEOUT);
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

    private void assertOldBuildRefusesToStart(LocalCluster cluster, Member member) {
        member.process().terminate();
        member.process().awaitExit(TIMEOUT);
        int logStart = member.process().log().length();
        member.startNextAs(oldBuild(member)).start();

        assertThat(member.process().awaitExit(TIMEOUT).orElse(0))
                .as("the old build's exit code")
                .isNotZero();
        assertThat(member.process().log().substring(logStart)).containsPattern("has format.*but this build reads");

        member.startNextAs(newBuild(member)).start();
        cluster.awaitServing(member, TIMEOUT);
    }

    private ServerCommand oldBuild(Member member) {
        return requireNonNull(oldCommands.get(member));
    }

    private ServerCommand newBuild(Member member) {
        return requireNonNull(newCommands.get(member));
    }
}
