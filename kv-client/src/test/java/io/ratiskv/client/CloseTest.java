package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Closing a client ends its calls, connections and threads. */
class CloseTest {
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** Netty's own thread, which ends a second after its last work: one that others left does not count. */
    private final List<Thread> before = threads("globalEventExecutor");

    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final String name = "close-test-" + COUNT.incrementAndGet();
    private final SteppedTime time = SteppedTime.stopped(name);
    private final KvClient db = stepped(retrying(member).name(name), time);

    @AfterEach
    void close() {
        db.close(Duration.ZERO);
        member.close();
    }

    private static List<Thread> threads(String prefix) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(prefix))
                .toList();
    }

    private void assertNoThreadIsLeft() {
        // A thread of a pool that has ended is still there for the moment it takes to run out.
        await().untilAsserted(() -> assertThat(threads(name)).isEmpty());
        assertThat(threads("globalEventExecutor")).isSubsetOf(before);
    }

    @Test
    void close_leaves_no_thread_and_no_connection() {
        db.put("a", "1");
        db.async().get("a").thenApply(found -> db.get("a")).join();
        assertThat(threads(name)).hasSizeGreaterThan(1);

        db.close();

        assertNoThreadIsLeft();
        await().untilAsserted(() -> assertThat(member.connections()).isZero());
    }

    @Test
    void closing_an_unused_client_leaves_no_thread() {
        db.close();
        assertNoThreadIsLeft();
    }

    @Test
    void close_is_idempotent_and_later_calls_throw_client_closed() {
        db.put("a", "1");
        db.close();
        db.close();
        assertThatThrownBy(() -> db.get("a"))
                .isInstanceOfSatisfying(
                        ClientClosedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        assertThatThrownBy(() -> db.put("a", "1")).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> db.async().put("a", "1").join()).hasCauseInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> db.transact(tx -> tx.get("a"))).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> db.unresolved()).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> db.admin().members()).isInstanceOf(ClientClosedException.class);
        db.abandon(new RequestId("i", 1, 1, 1));
    }

    @Test
    void close_waits_for_calls_in_flight() {
        db.put("a", "1");
        member.pause();
        CompletableFuture<PutResult> put = db.async().put("a", "2");
        CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> db.close(BEYOND_TIMEOUT));
        await().until(this::takesNoCalls);
        member.resume();
        assertThat(put.join().revision()).isGreaterThan(0);
        closing.join();
        assertNoThreadIsLeft();
    }

    @Test
    void close_revokes_leases_after_the_writes_in_flight_complete() {
        db.leases().grant(BEYOND_TIMEOUT);
        member.next(BodyCase.PUT, Action.LOSE_REQUEST);
        CompletableFuture<PutResult> put = db.async().put("guarded", "mine");
        await().until(() -> member.seen(BodyCase.PUT).size() == 1);
        CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> db.close(BEYOND_TIMEOUT));
        await().until(this::takesNoCalls);
        time.start();

        assertThat(closing).succeedsWithin(TIMEOUT);
        assertThat(put).succeedsWithin(TIMEOUT);
        await().until(() -> !member.seen(BodyCase.LEASE_REVOKE).isEmpty());
        List<BodyCase> order =
                member.seen().stream().map(request -> request.getBodyCase()).toList();
        assertThat(order.indexOf(BodyCase.LEASE_REVOKE)).isGreaterThan(order.lastIndexOf(BodyCase.PUT));
    }

    /** A call that is still accepted may get no response. */
    private boolean takesNoCalls() {
        return db.async()
                .get("a")
                .handle((value, closed) -> closed != null)
                .completeOnTimeout(false, 50, TimeUnit.MILLISECONDS)
                .join();
    }

    @Test
    void a_lease_can_be_revoked_immediately_while_close_waits_for_other_calls() {
        Lease lease = db.leases().grant(BEYOND_TIMEOUT);
        member.script(request -> request.hasPut() ? Action.LOSE_REQUEST : Action.SERVE);
        CompletableFuture<PutResult> open = db.async().put("a", "1");
        await().until(() -> !member.seen(BodyCase.PUT).isEmpty());
        CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> db.close(BEYOND_TIMEOUT));
        await().until(this::takesNoCalls);
        lease.close();
        assertThat(member.seen(BodyCase.LEASE_REVOKE)).hasSize(1);
        assertThat(closing).isNotDone();
        member.script(request -> Action.SERVE);
        time.start();
        open.join();
        closing.join();
    }

    @Test
    void calls_in_flight_at_the_close_timeout_fail_with_their_outcome() {
        db.put("a", "1");
        member.script(request -> Action.LOSE_ANSWER);
        CompletableFuture<PutResult> put =
                db.async().withDeadline(BEYOND_TIMEOUT).put("a", "2");
        CompletableFuture<?> get = db.async().withDeadline(BEYOND_TIMEOUT).get("a");
        await().until(() -> store.applied() == 2);

        time.start();
        db.close(Duration.ofMillis(50));

        assertThatThrownBy(put::join).cause().isInstanceOfSatisfying(ClientClosedException.class, e -> {
            assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(e.requestId()).isPresent();
        });
        assertThatThrownBy(get::join)
                .cause()
                .isInstanceOfSatisfying(
                        ClientClosedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        assertNoThreadIsLeft();
    }

    @Test
    void close_fails_writes_and_resolve_calls_that_wait_for_each_other() {
        try (KvClient named = untimed(member).name(name).identity("i").build()) {
            named.put("a", "1");
            RequestId id = new RequestId("i", 1, 1, 7);
            // A write without a response, a takeover that waits for it, and a write that waits for the takeover.
            member.script(request -> request.hasPut() ? Action.LOSE_REQUEST : Action.SERVE);
            List<CompletableFuture<?>> open = new ArrayList<>();
            open.add(named.async().put("a", "2"));
            open.add(named.async().resolve(id));
            await().until(() -> !member.seen(BodyCase.RESOLVE).isEmpty());
            // This response follows the one that starts the takeover.
            named.get("a");
            open.add(named.async().put("a", "3"));
            open.add(named.async().unresolved());
            open.add(named.async().resolve(id));

            named.close(Duration.ofMillis(50));

            open.forEach(call -> assertThatThrownBy(call::join).hasCauseInstanceOf(ClientClosedException.class));
            assertNoThreadIsLeft();
        }
    }

    @Test
    void a_client_can_be_closed_from_its_own_callback() {
        db.async().put("a", "1").thenRun(db::close).join();
        assertNoThreadIsLeft();
    }
}
