package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Quota;
import io.ratiskv.client.Quota.Holder;
import io.ratiskv.client.Quota.Resource;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.QuotaUsage;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests quotas and the watch reserve through the client on a secured member. Each test uses its own teams. */
class QuotasIT {
    private static final int WATCHES_MAX = 20;

    private static LocalCluster cluster;
    private static Teams teams;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start(ClusterSpec.named("quotas")
                .members(1)
                .secured()
                .setting("watch.max-open", Integer.toString(WATCHES_MAX)));
        teams = new Teams(cluster);
    }

    @AfterAll
    static void stop() {
        try {
            teams.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void a_quota_of_bytes_counts_existing_keys_and_refuses_growth_until_some_are_deleted() {
        try (KvClient db = team("bytes")) {
            db.put("bytes/1", "v".repeat(53));
            Quota quota = set("bytes", Resource.BYTES, 100);
            await().untilAsserted(() -> assertThat(db.accessControl().quotas())
                    .containsExactly(new QuotaUsage(quota, OptionalLong.of(60), false)));

            assertThatThrownBy(() -> db.put("bytes/2", "v".repeat(53)))
                    .isInstanceOfSatisfying(QuotaExceededException.class, refused -> {
                        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        assertThat(refused.resource()).isEqualTo(Resource.BYTES);
                        assertThat(refused.used()).isEqualTo(60);
                    });
            assertThat(db.get("bytes/2")).isEmpty();
            assertThat(metrics())
                    .contains("ratiskv_quota_used_ratio{holder=\"role bytes\",resource=\"bytes\"} 0.6")
                    .contains("ratiskv_quota_refused_requests_total{holder=\"role bytes\",resource=\"bytes\"} 1");
            assertThatThrownBy(() -> db.accessControl().removeQuota(quota.holder(), Resource.BYTES))
                    .isInstanceOf(PermissionDeniedException.class);

            db.delete("bytes/1");
            db.put("bytes/2", "v".repeat(53));
            teams.admin().accessControl().removeQuota(quota.holder(), Resource.BYTES);
            db.put("bytes/3", "v".repeat(53));
        }
    }

    @Test
    void a_team_beyond_its_quotas_of_rate_and_messages_still_deletes_acknowledges_and_keeps_leases_alive()
            throws InterruptedException {
        try (KvClient db = team("flood")) {
            db.queues().define(QueueSpec.of("flood.q"));
            set("flood", Resource.MESSAGES, 1);
            db.queues().send(Message.to("flood.q").body("first"));
            assertThatThrownBy(() -> db.queues().send(Message.to("flood.q").body("second")))
                    .isInstanceOfSatisfying(
                            QuotaExceededException.class,
                            refused -> assertThat(refused.resource()).isEqualTo(Resource.MESSAGES));
            long lease = db.leases().grantOnce(Duration.ofMinutes(10));

            try (Deliveries deliveries = db.queues().take(Consume.from("flood.q"))) {
                var delivery = deliveries.poll(TIMEOUT).orElseThrow();
                set("flood", Resource.RATE, 1);
                List<? extends CompletableFuture<?>> flood = IntStream.range(0, 500)
                        .mapToObj(i -> db.async().put("flood/" + i, "v"))
                        .toList();

                for (int i = 0; i < 100; i++) {
                    db.delete("flood/" + i);
                    db.leases().keepAlive(lease);
                }
                delivery.done();

                teams.admin().accessControl().removeQuota(Holder.role("flood"), Resource.RATE);
                assertThat(flood.stream().map(put -> catchThrowable(put::join)).filter(failure -> failure != null))
                        .isNotEmpty()
                        .allSatisfy(failure -> assertThat(failure.getCause())
                                .isInstanceOfSatisfying(
                                        RateLimitedException.class,
                                        refused ->
                                                assertThat(refused.retryAfter()).isPositive()));
            }
            db.queues().send(Message.to("flood.q").body("second"));
            assertThat(metrics()).doesNotContain("code=\"OVERLOADED\"");
        }
    }

    @Test
    void one_user_gets_nine_tenths_of_the_watches_and_another_is_still_served() throws InterruptedException {
        List<WatchStream> open = new ArrayList<>();
        try (KvClient greedy = team("greedy");
                KvClient other = team("other")) {
            for (int i = 0; i < WATCHES_MAX * 9 / 10; i++) {
                open.add(watch(greedy, "greedy/" + i));
            }
            assertThatThrownBy(() -> watch(greedy, "greedy/more"))
                    .isInstanceOf(KvException.class)
                    .hasMessageContaining("reserved for other users");
            open.add(watch(other, "other/1"));

            open.remove(0).close();
            open.remove(0).close();
            await().ignoreExceptionsInstanceOf(KvException.class).until(() -> open.add(watch(greedy, "greedy/more")));
        } finally {
            open.forEach(WatchStream::close);
        }
    }

    private static WatchStream watch(KvClient db, String key) throws InterruptedException {
        WatchStream watch = db.watch(Watch.key(key));
        assertThat(watch.poll(TIMEOUT)).isPresent();
        return watch;
    }

    private static KvClient team(String name) {
        teams.add(name);
        // The tests count refusals, so a slow request must not be sent again.
        return teams.clientOf(name).attemptTimeout(TIMEOUT).build();
    }

    private static Quota set(String role, Resource resource, long limit) {
        Quota quota = new Quota(Holder.role(role), resource, limit);
        teams.admin().accessControl().setQuota(quota);
        return quota;
    }

    private static String metrics() {
        return teams.admin().admin().figures(cluster.endpoints()).metrics();
    }
}
