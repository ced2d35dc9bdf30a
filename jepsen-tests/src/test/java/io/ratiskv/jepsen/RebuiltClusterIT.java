package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.cache.NearCache;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A real cluster is wiped and founded again under its name, while its client keeps running. */
class RebuiltClusterIT {
    private final List<WatchItem> items = new CopyOnWriteArrayList<>();

    @Test
    void a_near_cache_a_watch_and_a_lock_keep_nothing_of_the_old_cluster() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(Scenario.spec("rebuilt").members(1));
                Scenario scenario = new Scenario()) {
            KvClient db = scenario.client(cluster);
            long written = db.put("app/mode", "old").revision();
            db.put("app/gone", "1");
            String oldHistory = db.admin().history().id();
            FencedLock lock = FencedLock.of(db, "locks/billing", Duration.ofMinutes(10));
            lock.lockAndGetFence();
            NearCache cache = NearCache.of(db, KeyRange.prefix("app/"))
                    .maxAge(Duration.ofHours(1))
                    .build();
            db.watch(Watch.prefix("app/").fromSnapshot(), new Recorder());
            await().until(() ->
                    cache.get("app/mode").exists() && cache.statistics().entries() == 1 && !items.isEmpty());

            Member member = cluster.members().get(0);
            member.killAndWipe();
            member.start();
            cluster.awaitLeader(TIMEOUT);
            KvClient other = scenario.client(cluster);
            assertThat(other.put("app/mode", "new").revision()).isEqualTo(written);

            await().untilAsserted(() -> {
                assertThat(cache.get("app/mode").entry().map(KeyValue::valueText))
                        .contains("new");
                assertThat(items)
                        .anyMatch(item -> item instanceof WatchItem.Reset reset
                                && reset.removed().contains(Bytes.of("app/gone")));
            });
            assertThat(lock.isHeld()).isFalse();
            assertThat(db.admin().history().contains(oldHistory, written)).isEqualTo(History.Containment.LOST);
        }
    }

    private final class Recorder implements WatchListener {
        @Override
        public void told(WatchItem item) {
            items.add(item);
        }

        @Override
        public void ended(Optional<Throwable> reason) {
            // The client is closed at the end of the test.
        }
    }
}
