package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests and responses of leases and fences. */
class LeasesTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final SteppedTime time = SteppedTime.running();
    private final KvClient db = stepped(untimed(member), time);

    @AfterEach
    void close() {
        db.close(Duration.ZERO);
        member.close();
    }

    @Test
    void an_interrupted_caller_still_revokes_the_lease_on_close() {
        Lease lease = db.leases().grant(LONG);
        // The request has to be sent again.
        member.next(BodyCase.LEASE_REVOKE, Action.BREAK);
        Thread.currentThread().interrupt();
        lease.close();
        assertThat(Thread.interrupted()).isTrue();
        await().until(() -> store.leases().ids().isEmpty());
    }

    @Test
    void a_lease_that_was_granted_after_the_caller_had_cancelled_is_revoked() {
        CountDownLatch cancelled = new CountDownLatch(1);
        member.next(BodyCase.LEASE_GRANT, (serving, request, out) -> {
            try {
                cancelled.await();
            } catch (InterruptedException e) {
                throw new InterruptedIOException(e.getMessage());
            }
            Action.SERVE.run(serving, request, out);
        });
        CompletableFuture<Lease> granting = db.async().leases().grant(LONG);
        granting.cancel(true);
        cancelled.countDown();
        await().until(() -> !member.seen(BodyCase.LEASE_REVOKE).isEmpty());
        await().until(() -> store.leases().ids().isEmpty());
    }

    @Test
    void the_caller_can_choose_the_lease_id() {
        assertThat(db.leases().grant(LONG, 7).id()).isEqualTo(7);
        assertThat(db.leases().grantOnce(LONG, 8)).isEqualTo(8);
        assertThat(db.leases().grantOnce(LONG)).isGreaterThan(8);
        assertThatThrownBy(() -> db.leases().grant(LONG, 7)).isInstanceOf(LeaseExistsException.class);
        assertThatThrownBy(() -> db.leases().grant(LONG, 0)).hasMessageContaining("must be above 0");
    }

    @Test
    void a_ttl_out_of_range_is_rejected_with_the_field_name() {
        for (Duration ttl : List.of(Duration.ofMillis(99), Duration.ofHours(24).plusMillis(1))) {
            assertThatThrownBy(() -> db.leases().grant(ttl))
                    .isInstanceOfSatisfying(
                            InvalidArgumentException.class,
                            e -> assertThat(e).hasMessageContaining("lease_grant.ttl_ms"));
        }
        assertThat(member.seen()).isEmpty();
    }

    @Test
    void a_grant_whose_response_is_lost_creates_only_one_lease() {
        db.put("a", "1");
        member.next(BodyCase.LEASE_GRANT, Action.SERVE_AND_BREAK);
        long id = db.leases().grantOnce(LONG);
        assertThat(store.leases().ids()).containsExactly(id);
    }

    @Test
    void calls_for_a_missing_lease_throw_lease_not_found() {
        Leases leases = db.leases();
        assertThatThrownBy(() -> leases.keepAlive(5)).isInstanceOf(LeaseNotFoundException.class);
        assertThatThrownBy(() -> leases.revoke(5)).isInstanceOf(LeaseNotFoundException.class);
        assertThatThrownBy(() -> leases.timeToLive(5, true)).isInstanceOf(LeaseNotFoundException.class);
        assertThatThrownBy(() -> db.async().leases().keepAlive(5).join())
                .hasCauseInstanceOf(LeaseNotFoundException.class);
    }

    @Test
    void too_many_leases_throws_limit_reached_with_the_limit() {
        member.next(
                BodyCase.LEASE_GRANT,
                Action.error(
                        Error.newBuilder().setCode(ErrorCode.TOO_MANY_LEASES).setLimit(10_000)));
        assertThatThrownBy(() -> db.leases().grant(LONG))
                .isInstanceOfSatisfying(
                        LimitReachedException.class, e -> assertThat(e.limit()).isEqualTo(10_000));
    }

    @Test
    void list_returns_the_leases_of_all_pages() {
        for (long id = 1; id <= 5; id++) {
            db.leases().grantOnce(LONG, id);
        }
        assertThat(db.leases().list()).extracting(LeaseInfo::id).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(db.async().leases().list().join()).hasSize(5);
        assertThat(member.seen(BodyCase.LEASE_LIST)).hasSize(6);
        assertThat(db.leases().timeToLive(3, false)).isEqualTo(new LeaseInfo(3, LONG, LONG.dividedBy(2), 3, List.of()));
    }

    @Test
    void keep_alives_overtake_requests_that_wait_for_capacity_on_the_connection() {
        // The member takes one request at a time.
        member.welcome(Welcome.newBuilder().setVersion(1).setInFlightMax(1));
        long id = db.leases().grantOnce(LONG);
        long other = db.leases().grantOnce(LONG);
        member.pause();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            calls.add(db.async().put("a", "1"));
        }
        List.of(id, other, other).forEach(lease -> calls.add(db.async().leases().keepAlive(lease)));
        // The network thread takes calls in order, so all of them are queued once a later one has failed.
        assertThatThrownBy(() -> db.withDeadline(Duration.ofMillis(1)).get("a"))
                .isInstanceOf(UnavailableException.class);
        member.resume();
        calls.forEach(CompletableFuture::join);
        // One put may have been sent already.
        assertThat(member.seen().stream()
                        .filter(request -> request.hasPut() || request.hasLeaseKeepAlive())
                        .limit(2))
                .anyMatch(Request::hasLeaseKeepAlive);
        assertThat(member.seen(BodyCase.LEASE_KEEP_ALIVE)
                        .get(0)
                        .getLeaseKeepAlive()
                        .getIds(0))
                .isEqualTo(id);
    }

    @Test
    void a_keep_alive_is_sent_while_unanswered_requests_fill_the_connection() {
        member.welcome(Welcome.newBuilder().setVersion(1).setInFlightMax(128));
        member.script(request -> request.hasRange() ? FakeMember.Action.LOSE_REQUEST : FakeMember.Action.SERVE);
        KvClient client = untimed(member).build();
        try {
            long id = client.leases().grantOnce(LONG);
            for (int i = 0; i < 128; i++) {
                client.async().get("a");
            }
            assertThat(client.async().leases().keepAlive(id)).succeedsWithin(TIMEOUT);
        } finally {
            client.close(Duration.ZERO);
        }
    }

    @Test
    void a_lease_listener_can_make_blocking_client_calls() {
        Lease lease = db.leases().grant(LONG);
        CompletableFuture<Long> written = new CompletableFuture<>();
        lease.onState(state -> written.complete(db.put("state", state.name()).revision()));
        assertThat(written.join()).isGreaterThan(1);
    }

    @Test
    void closing_the_client_revokes_managed_leases_but_not_abandoned_or_unmanaged_leases() {
        Lease kept = db.leases().grant(LONG);
        Lease later = db.async().leases().grant(LONG).join();
        Lease abandoned = db.leases().grant(LONG);
        abandoned.abandon();
        long once = db.leases().grantOnce(LONG);
        // Closing waits for the revocations only briefly.
        time.stop();
        db.close();
        assertThat(store.leases().ids()).containsExactly(abandoned.id(), once);
        assertThat(kept.state()).isEqualTo(Lease.State.CLOSED);
        assertThat(later.state()).isEqualTo(Lease.State.CLOSED);
        assertThatThrownBy(() -> db.leases().grant(LONG)).isInstanceOf(ClientClosedException.class);
    }

    @Test
    void closing_does_not_wait_for_the_deadline_of_a_revocation_that_gets_no_response() {
        Lease lease = db.leases().grant(LONG);
        member.script(request -> Action.LOSE_REQUEST);
        db.close(Duration.ofMillis(100));
        assertThat(lease.state()).isEqualTo(Lease.State.CLOSED);
        assertThat(store.leases().ids()).containsExactly(lease.id());
    }

    @Test
    void closing_an_expired_lease_succeeds() {
        Lease lease = db.leases().grant(LONG);
        store.leases().end(lease.id());
        lease.close();
        assertThat(lease.state()).isEqualTo(Lease.State.CLOSED);
    }

    @Test
    void ranges_can_be_protected_listed_and_unprotected() {
        Admin admin = db.admin();
        assertThat(admin.protect(KeyRange.prefix("jobs/"))).isTrue();
        assertThat(admin.protect(KeyRange.prefix("jobs/"))).isFalse();
        assertThat(admin.protectedRanges()).containsExactly(new ProtectedRange(KeyRange.prefix("jobs/"), 0));
        assertThat(db.async().admin().unprotect(KeyRange.prefix("jobs/")).join())
                .isTrue();
        assertThat(db.async().admin().protectedRanges().join()).isEmpty();
    }

    @Test
    void fences_are_sent_only_with_the_writes_of_the_fenced_view() {
        Kv fenced = db.withFences(Fence.of("jobs/", 7), Fence.of(9));
        fenced.put("jobs/1", "x");
        fenced.transact(tx -> {
            tx.put("jobs/2", "y");
            return 0;
        });
        fenced.get("jobs/1");
        db.put("other", "z");
        List<Request> puts = member.seen(BodyCase.PUT);
        assertThat(puts.get(0).getFencesList())
                .extracting(fence -> fence.getKey().toStringUtf8() + fence.getToken())
                .containsExactly("jobs/7", "9");
        assertThat(member.seen(BodyCase.COMMIT).get(0).getFencesCount()).isEqualTo(2);
        assertThat(member.seen(BodyCase.RANGE).get(0).getFencesCount()).isZero();
        assertThat(puts.get(1).getFencesCount()).isZero();
    }

    @Test
    void a_stale_fence_names_the_key_and_the_newest_token() {
        member.next(
                BodyCase.PUT,
                Action.error(Error.newBuilder()
                        .setCode(ErrorCode.FENCE_STALE)
                        .setKey(com.google.protobuf.ByteString.copyFromUtf8("jobs/1"))
                        .setActual(12)));
        assertThatThrownBy(() -> db.withFences(Fence.of(7)).put("jobs/1", "x"))
                .isInstanceOfSatisfying(FenceException.class, e -> {
                    assertThat(e.key()).isEqualTo(Bytes.of("jobs/1"));
                    assertThat(e.newestToken()).isEqualTo(12);
                    assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                });
    }
}
