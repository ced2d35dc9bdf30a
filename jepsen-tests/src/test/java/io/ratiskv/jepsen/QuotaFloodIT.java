package io.ratiskv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Quota;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.load.Load;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures one team's put latency alone and while another team sends ten times its rate quota. Prints the latencies.
 */
@Tag("soak")
class QuotaFloodIT {
    private static final int SECONDS = Integer.getInteger("flood.seconds", 20);
    private static final int STEADY_RATE = Integer.getInteger("flood.steady-rate", 500);
    private static final int QUOTA = Integer.getInteger("flood.quota", 500);
    private static final int FLOOD_RATE = 10 * QUOTA;
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final String VALUE = "v".repeat(100);
    private static final int KEYS = 1_000;

    /** Keeps the flood and the warm-up below the limits of a client and its connection, which also reject requests. */
    private static final int IN_FLIGHT = 1_000;

    @Test
    void a_flood_is_limited_to_its_quota_and_causes_no_error_for_another_team() {
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterSpec.named("quota-flood").secured().productionJvm("512m"));
                Teams teams = new Teams(cluster)) {
            teams.add("steady");
            teams.add("flood");
            teams.admin().accessControl().setQuota(new Quota(Quota.Holder.role("flood"), Quota.Resource.RATE, QUOTA));
            try (KvClient steady = teams.clientOf("steady").build();
                    KvClient flood = teams.clientOf("flood").withoutThrottling().build()) {
                // Logs in and opens the sessions.
                steady.put("steady", VALUE);
                flood.put("flood", VALUE);
                measure(steady, flood);
            }
        }
    }

    private static void measure(KvClient steady, KvClient flood) {
        try (Load warmUp = puts(flood, "flood", FLOOD_RATE)) {
            puts(steady, "steady", STEADY_RATE).await().requireNoFailure();
            warmUp.await();
        }
        System.out.println("alone:            " + measuredPuts(steady));

        long start = System.nanoTime();
        try (Load flooding = puts(flood, "flood", FLOOD_RATE)) {
            System.out.println("during the flood: " + measuredPuts(steady));
            Load.Result flooded = flooding.await();
            // The token bucket starts full, which allows one second's worth more.
            long allowed = (long) (QUOTA * ((System.nanoTime() - start) / 1e9 + 1));
            System.out.println("the flood:        " + flooded);

            assertThat(flooded.failures()).containsOnlyKeys(RateLimitedException.class);
            assertThat(flooded.succeeded()).isLessThanOrEqualTo(allowed);
        }
    }

    private static Load.Result measuredPuts(KvClient steady) {
        Load load = Load.atRate(STEADY_RATE, (long) STEADY_RATE * SECONDS, put(steady, "steady"));
        return load.await().requireNoFailure();
    }

    private static Load puts(KvClient client, String team, int perSecond) {
        return Load.atRate(perSecond, IN_FLIGHT, (long) perSecond * SECONDS, put(client, team));
    }

    private static LongFunction<CompletableFuture<?>> put(KvClient client, String team) {
        AsyncKv kv = client.async().withDeadline(DEADLINE);
        return n -> kv.put(team + "/" + n % KEYS, VALUE);
    }
}
