package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.io.DataOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first member fails for good, while the second can serve. */
class FailedMemberTest extends HistoryFixture {

    private final FakeStore store = new FakeStore();
    private final FakeMember failing = member(store, history("aaaa"));
    private final FakeMember healthy = member(store, history("aaaa"));
    private final SteppedTime time = SteppedTime.stopped();

    @Test
    void a_write_leaves_a_former_leader_that_holds_it_and_responds_to_other_requests() {
        KvClient db = client(retrying(failing, healthy), time);
        db.put("a", "1");
        time.start();
        failing.behind(true).script(request -> Action.LOSE_REQUEST);

        CompletableFuture<PutResult> put = db.async().put("a", "2");
        await().until(() -> {
            db.admin().status(failing.address());
            return put.isDone();
        });

        assertThat(put.join().revision()).isEqualTo(store.revision());
    }

    @Test
    void a_write_keeps_asking_the_others_for_a_new_leader_and_is_not_repeated_to_a_frozen_one() {
        KvClient db = client(retrying(failing, healthy), time);
        healthy.behind(true).script(request -> Action.notLeader(failing.address()));
        db.put("a", "1");
        failing.pause();
        // Its last response is older than the next request.
        time.advance(Duration.ofMillis(1));
        Action hint = Action.notLeader(failing.address());
        healthy.next(BodyCase.PUT, hint, hint, hint, hint);

        time.start();
        db.put("b", "2");

        failing.resume();
        db.admin().status(failing.address());
        // On a slow machine, the silent connection is replaced, and the new one gets another copy.
        assertThat(failing.seen(BodyCase.PUT))
                .filteredOn(request -> request.getPut().getKey().toStringUtf8().equals("b"))
                .hasSizeLessThanOrEqualTo(failing.callers().size());
    }

    @Test
    void reads_avoid_a_nearest_member_that_is_behind_until_it_has_caught_up() {
        KvClient db = client(retrying(healthy).nearest(failing.address()), time);
        time.start();
        failing.behind(true).script(request -> Action.error(ErrorCode.UNAVAILABLE));
        await().until(() -> !failing.seen(BodyCase.RANGE).isEmpty() || asksFailing(db));

        await().until(() -> !asksFailing(db));
        failing.behind(false).script(request -> Action.SERVE);

        await().until(() -> asksFailing(db));
    }

    private boolean asksFailing(KvClient db) {
        int before = failing.seen(BodyCase.RANGE).size();
        db.get("a");
        return failing.seen(BodyCase.RANGE).size() > before;
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_watch_and_a_long_poll_move_to_a_listed_member_without_waiting_for_their_timeouts(boolean frozen)
            throws InterruptedException {
        KvClient db = client(retrying(failing), time);
        db.queues().define(QueueSpec.of("jobs"));
        failing.script(request -> request.hasTake() ? Action.LOSE_REQUEST : Action.SERVE);
        try (WatchStream watch = db.watch(Watch.key("a").progressEvery(Duration.ofHours(1)))) {
            WatchItems.begun(watch);
            db.async().queues().awaitMessages("jobs", Duration.ofSeconds(5));
            await().until(() -> !failing.seen(BodyCase.TAKE).isEmpty());
            failing.announce(history("aaaa", failing.address(), healthy.address()));

            if (frozen) {
                failing.pause();
            } else {
                failing.behind(true);
            }

            time.start();
            await().until(() -> healthy.watches().open() == 1);
            // The long poll gets the time of one backoff, but not that of its timeout.
            time.stop();
            time.advance(Duration.ofMillis(250));
            await().until(() -> !healthy.seen(BodyCase.TAKE).isEmpty());
        }
    }

    @Tag("extended")
    @Test
    void a_watch_stays_while_no_member_can_serve() throws InterruptedException {
        KvClient db = client(retrying(failing), time);
        try (WatchStream watch = db.watch(Watch.key("a"))) {
            WatchItems.begun(watch);
            healthy.behind(true);
            failing.behind(true).announce(history("aaaa", failing.address(), healthy.address()));

            time.start();
            await().until(() -> healthy.seen(BodyCase.STATUS).size() >= 3);

            assertThat(healthy.seen(BodyCase.WATCH)).isEmpty();
        }
    }

    @Test
    void a_client_behind_a_load_balancer_connects_again_until_it_reaches_a_member_that_has_a_leader() {
        KvClient db = behindLoadBalancer("aaaa");

        assertThat(db.put("a", "2").revision()).isEqualTo(store.revision());
    }

    @Tag("extended")
    @Test
    void a_client_behind_a_load_balancer_does_not_leave_its_leaderless_cluster_for_another_history() {
        KvClient db = behindLoadBalancer("bbbb");
        long revision = store.revision();
        int connections = failing.callers().size();

        db.async().put("a", "2");

        // It connects a second time only if it has kept its first connection.
        await().until(() -> failing.callers().size() >= connections + 2);
        assertThat(store.revision()).isEqualTo(revision);
    }

    /** Returns a client whose member has lost its leader. Further connections lead to a member of that history. */
    private KvClient behindLoadBalancer(String nextHistory) {
        FakeMember other = member(store, history("aaaa"));
        // The client cannot reach the addresses that the members advertise.
        other.close();
        healthy.close();
        Welcome.Builder welcome =
                Welcome.newBuilder().setVersion(1).setTopology(history("aaaa", healthy.address(), other.address()));
        KvClient db = client(retrying(failing.welcome(welcome.setMemberId("n1"))), time);
        db.put("a", "1");
        welcome.setTopology(history(nextHistory, healthy.address(), other.address()));
        AtomicReference<DataOutputStream> first = new AtomicReference<>();
        failing.behind(true).welcome(welcome.setMemberId("n2")).script(any -> (member, request, out) -> {
            first.compareAndSet(null, out);
            (out.equals(first.get()) ? Action.error(ErrorCode.NO_LEADER) : Action.SERVE).run(member, request, out);
        });
        time.start();
        return db;
    }
}
