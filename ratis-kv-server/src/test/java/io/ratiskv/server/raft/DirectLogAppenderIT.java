package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members over real Ratis, and what carries entries from one to the others. */
class DirectLogAppenderIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path root;

    private ReceivedEntries received;
    private LocalGroup group;

    @BeforeEach
    void begin() throws Exception {
        received = new ReceivedEntries();
        group = new LocalGroup(root, IDS.size());
    }

    @AfterEach
    void end() throws Exception {
        received.close();
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @Test
    void entries_up_to_the_maximum_size_use_direct_connections_instead_of_grpc() throws Exception {
        group.electOnlyN1();
        startAll();
        received.awaitDirect(group, IDS.size() - 1);
        received.overGrpc.set(0);

        for (int i = 0; i < 20; i++) {
            group.put("key " + i, i % 2 == 0 ? 1 : LocalGroup.ENTRY_BYTES_MAX * 15 / 16);
        }

        assertThat(received.overGrpc).hasValue(0);
    }

    @Test
    void reconnecting_under_load_causes_no_failed_write_no_election_and_no_snapshot_transfer() throws Exception {
        group.toleratePauses();
        AtomicInteger snapshots = new AtomicInteger();
        IDS.forEach(id -> group.give(id, new RaftParts() {
            @Override
            public void restored(Path store) {
                snapshots.incrementAndGet();
            }
        }));
        startAll();
        group.put("before", 1);
        RatisMember leader = group.member(group.leader());
        // A leader that began with the first entry again would have to send this one.
        leader.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        received.awaitDirect(group, IDS.size() - 1);
        long term = leader.log().status().term();
        snapshots.set(0);

        List<CompletableFuture<?>> writes = new ArrayList<>();
        String follower = IDS.stream()
                .filter(id -> group.member(id) != leader)
                .findFirst()
                .orElseThrow();
        CompletableFuture<Void> renewal = CompletableFuture.runAsync(() -> leader.reconnect(follower));
        while (!renewal.isDone()) {
            writes.add(group.propose("key " + writes.size(), 1000));
        }
        for (CompletableFuture<?> write : writes) {
            write.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        received.awaitDirect(group, IDS.size() - 1);

        assertThat(snapshots).hasValue(0);
        assertThat(leader.log().status().term()).isEqualTo(term);
        group.awaitAllApplied();
    }

    @Test
    void the_leader_keeps_its_leadership_while_the_disks_of_all_followers_hang() throws Exception {
        Map<String, HangingDisk> disks = new HashMap<>();
        for (String id : IDS) {
            disks.put(id, new HangingDisk());
            group.give(id, disks.get(id));
        }
        startAll();
        received.awaitDirect(group, IDS.size() - 1);
        String leader = group.leader();
        long term = group.member(leader).log().status().term();
        List<HangingDisk> followers =
                IDS.stream().filter(id -> !id.equals(leader)).map(disks::get).toList();

        followers.forEach(HangingDisk::hang);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            writes.add(group.propose("key " + i, LocalGroup.ENTRY_BYTES_MAX * 3 / 4));
        }
        // A leader without responses from a majority steps down after the maximum election timeout, which is twice
        // this.
        await("the same leader, and no acknowledged write")
                .during(LocalGroup.ELECTION_TIMEOUT.multipliedBy(3))
                .until(() -> group.member(leader).log().status().leaderReady()
                        && group.member(leader).log().status().term() == term
                        && writes.stream().noneMatch(CompletableFuture::isDone));
        followers.forEach(HangingDisk::goOn);

        for (CompletableFuture<?> write : writes) {
            write.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void the_leader_resends_entries_from_the_index_that_an_inconsistent_follower_reports() throws Exception {
        try (ForgetfulFollower n3 = new ForgetfulFollower(group.raftPort("n3"))) {
            group.start("n1");
            group.start("n2");
            await("entries").until(() -> {
                group.put("again", 1);
                return n3.next() > 3;
            });

            n3.forgetFrom(1);
            group.put("after that", 1);

            long last = group.member(group.leader()).log().status().commitIndex();
            await("all of them again").until(() -> n3.next() > last);
            assertThat(n3.refusals).hasPositiveValue();
        }
    }

    @Test
    void a_leader_with_direct_connections_disabled_sends_entries_over_grpc() throws Exception {
        group.electOnlyN1();
        group.useGrpcAlone();
        startAll();
        await("no entry over connections of our own")
                .during(LocalGroup.ELECTION_TIMEOUT)
                .until(() -> {
                    group.put("again", 1);
                    return received.direct.get() == 0;
                });
        assertThat(received.overGrpc).hasPositiveValue();
    }

    @Test
    @Tag("soak")
    void a_rolling_upgrade_from_grpc_only_members_and_a_rolling_downgrade_keep_replicating() throws Exception {
        IDS.forEach(id -> group.give(id, GrpcAlone.parts()));
        startAll();
        group.put("before", 1);
        for (String id : IDS) {
            restart(id, RaftParts.STANDARD);
        }
        received.awaitDirect(group, IDS.size() - 1);
        for (String id : IDS) {
            restart(id, GrpcAlone.parts());
        }
        received.direct.set(0);
        group.put("after", 1);
        assertThat(received.direct).hasValue(0);
        group.awaitAllApplied();
    }

    private void restart(String id, RaftParts parts) throws Exception {
        group.stop(id);
        group.give(id, parts);
        group.put("without " + id, 100);
        group.start(id);
        group.put("with " + id, 100);
        group.awaitAllApplied();
    }

    private void startAll() throws Exception {
        for (String id : IDS) {
            group.start(id);
        }
    }
}
