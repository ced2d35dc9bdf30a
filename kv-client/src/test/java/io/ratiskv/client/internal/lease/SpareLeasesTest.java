package io.ratiskv.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.TestClients;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.client.internal.local.RecipeSupport;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leases that a client grants in advance give way to the application. Time is stopped, so no backoff ends. */
class SpareLeasesTest {
    private static final Duration TTL = Duration.ofHours(1);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final int BATCH = 4;

    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final SteppedTime time = SteppedTime.stopped();
    private final KvClient db =
            TestClients.stepped(TestClients.untimed(member).identity("job").inFlightMax(2), time);
    private final RecipeSupport spares = RecipeSupport.of(db.leases());

    @BeforeEach
    void acquireOnce() {
        spares.replenish(TTL);
        settle();
    }

    @AfterEach
    void close() {
        db.close(Duration.ZERO);
        member.close();
    }

    static Stream<Action> refusals() {
        return Stream.of(
                Action.error(Error.newBuilder()
                        .setCode(ErrorCode.OVERLOADED)
                        .setField("quota.rate")
                        .setRetryAfterMs(1)),
                Action.error(ErrorCode.OVERLOADED),
                Action.error(ErrorCode.OUT_OF_SPACE),
                Action.error(ErrorCode.TOO_MANY_LEASES),
                Action.error(ErrorCode.OUTCOME_UNKNOWN));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void a_failed_grant_is_not_retried_leaves_no_unresolved_write_and_starts_a_pause(Action failure) {
        member.script(request -> request.hasLeaseGrant() ? failure : Action.SERVE);
        spares.replenish(TTL);
        settle();
        member.script(request -> Action.SERVE);

        time.advance(PAUSE.dividedBy(2));
        acquireTwice();
        assertThat(member.seen(BodyCase.LEASE_GRANT)).hasSize(BATCH);
        assertThat(db.unresolved()).isEmpty();

        time.advance(PAUSE.dividedBy(2).plusMillis(1));
        acquireTwice();
        assertThat(store.leases().ids()).hasSize(BATCH);
    }

    @Test
    void no_lease_is_granted_in_advance_after_a_call_of_the_application_was_refused() {
        member.next(BodyCase.PUT, Action.errorUntilAfterTheDeadline(ErrorCode.OVERLOADED));
        assertThatThrownBy(this::settle).isInstanceOf(UnavailableException.class);

        spares.replenish(TTL);
        settle();

        assertThat(member.seen(BodyCase.LEASE_GRANT)).isEmpty();
    }

    @Test
    void grants_in_advance_do_not_count_against_the_limit_on_calls_in_flight() {
        member.script(request -> request.hasLeaseGrant() ? Action.LOSE_REQUEST : Action.SERVE);
        spares.replenish(TTL);

        assertThat(db.async().put("a", "1").join().revision()).isPositive();
        assertThat(member.seen(BodyCase.LEASE_GRANT)).hasSize(BATCH);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void spare_leases_are_revoked_when_the_application_reaches_a_limit_on_leases(boolean async) {
        member.script(request -> request.hasLeaseGrant() && store.leases().ids().size() >= BATCH
                ? Action.error(ErrorCode.TOO_MANY_LEASES)
                : Action.SERVE);
        spares.replenish(TTL);
        settle();

        for (int i = 0; i < BATCH; i++) {
            long id = async
                    ? db.async().leases().grantOnce(TTL).join()
                    : db.leases().grant(TTL).id();
            assertThat(store.leases().ids()).contains(id).hasSize(i + 1);
        }
        assertThatThrownBy(() -> db.leases().grant(TTL)).isInstanceOf(LimitReachedException.class);
    }

    @Test
    void a_batch_that_reaches_a_limit_on_leases_is_revoked_for_the_sake_of_other_clients() {
        member.next(BodyCase.LEASE_GRANT, Action.SERVE, Action.SERVE, Action.error(ErrorCode.TOO_MANY_LEASES));

        spares.replenish(TTL);
        settle();
        settle();

        assertThat(member.seen(BodyCase.LEASE_REVOKE)).hasSize(BATCH - 1);
        assertThat(store.leases().ids()).isEmpty();
    }

    @Test
    void the_lease_of_an_acquisition_that_a_rate_quota_has_refused_serves_the_next_one() {
        Error.Builder refusal = Error.newBuilder().setCode(ErrorCode.OVERLOADED).setField("quota.rate");
        member.script(request -> request.hasTxn() ? Action.error(refusal.setRetryAfterMs(7_200_000)) : Action.SERVE);

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(FencedLock.of(db, "a", TTL)::lockAndGetFence).isInstanceOf(RateLimitedException.class);
        }

        assertThat(member.seen(BodyCase.LEASE_GRANT)).hasSize(1);
    }

    @Test
    void an_interrupted_acquisition_leaves_neither_a_lease_nor_an_unresolved_write() {
        member.script(request -> request.hasTxn() ? Action.LOSE_REQUEST : Action.SERVE);
        FutureTask<Long> acquisition = new FutureTask<>(FencedLock.of(db, "a", TTL)::lockAndGetFence);
        Thread job = new Thread(acquisition);
        job.start();
        await().until(() -> !member.seen(BodyCase.TXN).isEmpty());

        job.interrupt();

        assertThatThrownBy(acquisition::get).hasCauseInstanceOf(InterruptedException.class);
        assertThat(db.unresolved()).isEmpty();
        assertThat(store.leases().ids()).isEmpty();
    }

    @Test
    void an_interrupted_close_finishes_the_releases_that_have_begun_and_revokes_the_spare_leases() throws Exception {
        spares.replenish(TTL);
        var held = db.leases().grant(TTL);
        member.pause();
        Thread job = new Thread(() -> {
            Thread.currentThread().interrupt();
            held.close();
            db.close();
        });
        job.start();
        await().until(() -> job.getState() == Thread.State.TIMED_WAITING);

        member.resume();
        job.join();

        assertThat(store.leases().ids()).isEmpty();
    }

    private void acquireTwice() {
        acquireOnce();
        acquireOnce();
    }

    /** The member responds in order, so the earlier requests have ended when this returns. */
    private void settle() {
        db.put("a", "1");
    }
}
