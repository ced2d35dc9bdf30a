package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.cache.NearCache;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real cluster is founded again under its name, or returns from an old disk, while its client keeps running. */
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

    @Test
    void running_clients_refuse_a_member_that_was_started_from_an_old_copy_of_its_disk(@TempDir Path directory)
            throws Exception {
        Path disk = directory.resolve("disk");
        try (EmbeddedMember member = EmbeddedMember.startAlone(disk).awaitReady();
                KvClient reader = clientOf(member);
                KvClient writer = clientOf(member)) {
            AsyncKvClient once = writer.async().withIdempotencyKey("once");
            Txn txn = Txn.of(Put.of("number", "first"));
            long first = once.txn(txn).join().revision();
            member.stop();
            Directories.copy(disk, directory.resolve("copy"));
            member.start().awaitReady();
            for (int i = 0; i < 5; i++) {
                writer.put("number", "lost");
            }
            assertThat(once.txn(txn).join().revision()).isEqualTo(first);
            assertThat(writer.range(Range.key("number").atRevision(first)).entries())
                    .hasSize(1);
            assertThat(reader.get("number").map(KeyValue::valueText)).contains("lost");

            member.stop();
            Directories.move(disk, directory.resolve("newest"));
            Directories.move(directory.resolve("copy"), disk);
            member.start().awaitReady();

            assertThatThrownBy(() -> reader.get("number"))
                    .isInstanceOf(ServerFaultException.class)
                    .hasMessageContaining("old copies");
            assertThatThrownBy(() -> writer.put("number", "repeated"))
                    .isInstanceOfSatisfying(
                            ServerFaultException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.APPLIED));
            try (KvClient restarted = clientOf(member)) {
                assertThat(restarted.get("number").map(KeyValue::valueText)).contains("repeated");
            }
        }
    }

    private static KvClient clientOf(EmbeddedMember member) {
        return KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT).build();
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
