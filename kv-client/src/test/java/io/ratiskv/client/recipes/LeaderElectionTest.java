package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Lease;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class LeaderElectionTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final MemoryStore db = new MemoryStore();
    private final MemoryKv alice = db.client("alice");
    private final LeaderElection alices = LeaderElection.of(alice, "elections/a", TTL);
    private final LeaderElection bobs = LeaderElection.of(db.client("bob"), "elections/a", TTL);

    @Test
    void the_next_candidate_leads_with_a_greater_token_after_the_leader_resigns() throws Exception {
        assertThat(alices.leader()).isEmpty();
        Leadership first = alices.campaign("alice:1");
        assertThat(bobs.leader()).contains(new Leader(Bytes.of("alice:1"), first.token()));
        CompletableFuture<Leadership> next = Elsewhere.run(() -> bobs.campaign("bob:1"));
        await().until(() -> db.openWatches().size() == 1);
        assertThat(bobs.leader().orElseThrow().proposalText()).isEqualTo("alice:1");
        first.resign();
        assertThat(first.isLeader()).isFalse();
        assertThat(next.join().token()).isGreaterThan(first.token());
        assertThat(alices.leader().orElseThrow().proposalText()).isEqualTo("bob:1");
    }

    @Test
    void a_paused_leader_is_replaced_and_detects_the_loss() throws Exception {
        Leadership first = alices.campaign("alice");
        List<Lease.State> states = new CopyOnWriteArrayList<>();
        first.onState(states::add);
        CompletableFuture<Leadership> next = Elsewhere.run(() -> bobs.campaign("bob"));
        await().until(() -> db.openWatches().size() == 1);
        alice.pause();
        db.pass(TTL);
        assertThat(next.join().isLeader()).isTrue();
        assertThat(first.isLeader()).isFalse();
        assertThat(first.remaining()).isZero();
        alice.resume();
        assertThat(states).containsExactly(Lease.State.ALIVE, Lease.State.LOST);
    }

    @Test
    void a_leader_task_gets_the_fence_and_is_interrupted_when_the_lease_is_at_risk() throws Exception {
        Leadership leadership = alices.campaign("alice");
        assertThat(leadership.<Long>whileLeading(fence -> fence.token())).isEqualTo(leadership.token());
        assertThat(leadership.isLeader()).isTrue();
        alice.cut(true);
        assertThatThrownBy(() -> leadership.whileLeading(fence -> {
                    db.pass(TTL.multipliedBy(9).dividedBy(10));
                    Thread.sleep(BEYOND_TIMEOUT.toMillis());
                    return true;
                }))
                .isInstanceOf(LockLostException.class);
    }

    @Test
    void a_campaign_that_times_out_is_withdrawn() throws Exception {
        try (Leadership first = alices.campaign("alice")) {
            assertThat(bobs.campaign(Bytes.of("bob"), Duration.ofMillis(30))).isEmpty();
            assertThat(db.leases()).hasSize(1);
            assertThat(first.fence().token()).isEqualTo(first.token());
        }
    }

    @Test
    void an_observer_is_notified_of_each_leader_change_and_of_the_end_of_the_watch() throws Exception {
        List<String> leaders = new CopyOnWriteArrayList<>();
        Observer<Optional<Leader>> observer = new Observer<>() {
            @Override
            public void told(Optional<Leader> leader) {
                leaders.add(leader.map(Leader::proposalText).orElse("nobody"));
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                leaders.add("end " + reason.isPresent());
            }
        };
        try (WatchHandle watching = bobs.observe(observer)) {
            await().until(() -> leaders.size() == 1);
            Leadership first = alices.campaign("alice");
            await().until(() -> leaders.size() == 2);
            CompletableFuture<Leadership> next = Elsewhere.run(() -> bobs.campaign("bob"));
            await().until(() -> db.openWatches().size() == 2);
            first.resign();
            next.join();
            await().until(() -> leaders.size() == 3);
            db.compact();
            next.join().resign();
            await().until(() -> leaders.size() == 4);
            assertThat(watching.revision()).isPositive();
        }
        await().until(() -> leaders.size() == 5);
        assertThat(leaders).containsExactly("nobody", "alice", "bob", "nobody", "end false");
    }
}
