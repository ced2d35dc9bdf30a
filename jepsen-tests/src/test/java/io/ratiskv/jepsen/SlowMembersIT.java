package io.ratiskv.jepsen;

import static org.awaitility.Awaitility.await;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.CpuLimit;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts members with TLS and the default timeouts on {@code -Dslow.percent} of a core each. */
@Tag("soak")
class SlowMembersIT {
    private static final int PERCENT = Integer.getInteger("slow.percent", 5);
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final List<CpuLimit> limits = new ArrayList<>();

    @AfterEach
    void removeLimits() {
        limits.forEach(CpuLimit::close);
    }

    @Test
    @Timeout(3_600)
    void members_with_tls_and_a_small_part_of_a_core_form_a_cluster() throws IOException {
        RequiredTools.require(CpuLimit.unavailable());
        ClusterSpec spec = ClusterSpec.named("slow-members-" + PERCENT)
                .secured()
                .jvm("-Dlogback.configurationFile=logback.xml")
                .setting("storage.min-free-bytes", "0");
        try (LocalCluster cluster = LocalCluster.prepare(spec)) {
            Instant start = Instant.now();
            for (Member member : cluster.members()) {
                member.start();
                limits.add(CpuLimit.of(member.process().pid().orElseThrow(), PERCENT));
            }

            // Polling over new connections would take the members' CPU for its own handshakes.
            await("every member to know a leader")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(cluster::requireAlive)
                    .until(() -> cluster.members().stream()
                            .allMatch(member -> member.process().log().contains(" leads term ")));
            for (Member member : cluster.members()) {
                try (WireConnection connection = member.connect(Timeouts.TIMEOUT)) {
                    await(member.id() + " to serve")
                            .atMost(TIMEOUT)
                            .pollInterval(Duration.ofSeconds(1))
                            .until(() -> connection
                                    .get("key", Consistency.LINEARIZABLE)
                                    .hasRange());
                }
            }
            System.out.println("With " + PERCENT + " % of a core each, all members served after "
                    + Duration.between(start, Instant.now()).toSeconds() + " s.");
        }
    }
}
