package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts all members one at a time under load. Each must shut down cleanly, and no client request may fail. */
class RollingRestartIT {
    private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

    /** Uses a long deadline, so that the result does not depend on how busy the build machine is. */
    @Test
    void a_rolling_restart_under_load_fails_no_request() throws InterruptedException {
        restartUnderLoad(ClusterSpec.named("rolling-restart"), 1, 100, 25, TIMEOUT);
    }

    @Test
    @Tag("soak")
    void a_rolling_restart_fails_no_request_if_members_and_clients_have_default_settings() throws InterruptedException {
        restartUnderLoad(
                ClusterSpec.named("rolling-restart-defaults").productionJvm("512m"), 1, 400, 600, DEFAULT_DEADLINE);
    }

    /** Runs without the optimizing compilers, which would take a third of the two cores that the members share. */
    @Test
    @Tag("soak")
    void repeated_rolling_restarts_fail_no_request_with_a_short_deadline() throws InterruptedException {
        restartUnderLoad(
                ClusterSpec.named("rolling-restarts").productionJvm("512m").jvm("-XX:TieredStopAtLevel=1"),
                Integer.getInteger("rolling.rounds", 2),
                400,
                600,
                Scenario.clientDeadline(Duration.ofSeconds(2)));
    }

    private static void restartUnderLoad(
            ClusterSpec spec, int rounds, double perSecond, int putsBetween, Duration deadline)
            throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(spec);
                ApplicationTraffic traffic = new ApplicationTraffic(cluster, perSecond, deadline)) {
            traffic.awaitPuts(putsBetween);
            for (int round = 0; round < rounds; round++) {
                for (Member member : cluster.members()) {
                    Scenario.restartAs(cluster, member, member.command());
                    traffic.awaitPuts(putsBetween);
                }
            }
            traffic.stopAndVerify();
            cluster.awaitSameState(TIMEOUT);
        }
    }
}
