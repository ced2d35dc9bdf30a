package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Despite network faults, a write is applied once and its caller learns the outcome in time. */
class RetryTest extends LeaderAndFollower {

    /** Ways for the first copy of a write to go wrong. */
    @SuppressWarnings("ImmutableEnumChecker") // the actions are functions without state
    enum Mishap {
        LOSE_ANSWER(Action.LOSE_ANSWER),
        LOSE_REQUEST(Action.LOSE_REQUEST),
        TWICE(Action.TWICE),
        BREAK(Action.BREAK),
        SERVE_AND_BREAK(Action.SERVE_AND_BREAK),
        TEAR(Action.TEAR),
        GARBAGE(Action.GARBAGE),
        OUTCOME_UNKNOWN(Action.error(ErrorCode.OUTCOME_UNKNOWN)),
        INTERNAL(Action.error(ErrorCode.INTERNAL)),
        NO_LEADER(Action.error(ErrorCode.NO_LEADER)),
        NOT_LEADER(Action.error(ErrorCode.NOT_LEADER)),
        OVERLOADED(Action.error(ErrorCode.OVERLOADED)),
        DEADLINE_EXCEEDED(Action.error(ErrorCode.DEADLINE_EXCEEDED)),
        SHUTTING_DOWN(Action.error(ErrorCode.SHUTTING_DOWN)),
        WINDOW_FULL(Action.error(ErrorCode.SESSION_WINDOW_FULL));

        private final Action action;

        Mishap(Action action) {
            this.action = action;
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_write_is_applied_once_when_its_first_attempts_fail(Mishap mishap) {
        try (KvClient db = retrying(leader).build()) {
            leader.next(BodyCase.PUT, mishap.action, mishap.action);

            PutResult result = db.put("a", "1");

            assertThat(store.applied()).isEqualTo(1);
            assertThat(db.get("a").orElseThrow().modRevision()).isEqualTo(result.revision());
            assertThat(leader.seen(BodyCase.PUT).stream()
                            .map(r -> r.getWriteId().getSequence())
                            .distinct())
                    .hasSize(1);
            assertThat(db.unresolved()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void only_one_session_is_opened_when_the_first_attempt_fails(Mishap mishap) {
        try (KvClient db = retrying(leader).build()) {
            leader.next(BodyCase.OPEN_SESSION, mishap.action);

            db.put("a", "1");

            assertThat(store.sessions().open()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_read_succeeds_when_its_first_attempt_fails(Mishap mishap) {
        try (KvClient db = retrying(leader, follower).build()) {
            leader.next(BodyCase.RANGE, mishap.action);

            assertThat(db.get("a")).isEmpty();
        }
    }

    @Test
    void the_client_follows_a_leader_hint_to_a_member_that_was_not_configured() {
        follower.script(request -> Action.notLeader(leader.address()));
        try (KvClient db = untimed(follower).build()) {
            db.put("a", "1");
            db.put("b", "2");

            assertThat(leader.seen(BodyCase.PUT)).hasSize(2);
            // Asked once, for the session; then the leader is known.
            assertThat(follower.seen()).hasSize(1);
        }
    }

    @Test
    void the_client_follows_the_leader_hint_in_the_welcome_message() {
        follower.welcome(Welcome.newBuilder()
                .setVersion(1)
                .setLeader(io.ratiskv.protocol.LeaderHint.newBuilder().setClientAddress(leader.address())));
        try (KvClient db = untimed(follower).build()) {
            db.get("a");
            db.put("a", "1");

            assertThat(leader.seen(BodyCase.PUT)).hasSize(1);
        }
    }

    @Test
    void only_the_leader_is_retried_if_it_loses_a_response_but_still_serves_others() {
        follower.script(request -> Action.notLeader(leader.address()));
        SteppedTime time = SteppedTime.stopped();
        try (KvClient db = stepped(retrying(leader, follower), time)) {
            db.put("a", "1");
            int asked = follower.seen(BodyCase.PUT).size();
            leader.next(BodyCase.PUT, Action.LOSE_ANSWER, Action.LOSE_ANSWER);

            CompletableFuture<PutResult> put = db.async().put("b", "2");
            while (!put.isDone()) {
                db.get("a");
                time.advance(TestClients.ATTEMPT.dividedBy(4));
            }

            assertThat(put.join().revision()).isPositive();
            assertThat(leader.seen(BodyCase.PUT)).hasSize(4);
            assertThat(follower.seen(BodyCase.PUT)).hasSize(asked);
        }
    }

    @Tag("extended")
    @Test
    void circular_leader_hints_do_not_cause_a_busy_loop() {
        leader.script(request -> Action.notLeader(follower.address()));
        follower.script(request -> Action.notLeader(leader.address()));
        try (KvClient db = stepped(untimed(leader, follower).deadline(Duration.ofMillis(1_500)))) {
            assertThatThrownBy(() -> db.put("a", "1")).isInstanceOfSatisfying(UnavailableException.class, e -> {
                assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                assertThat(e.tried())
                        .extracting(UnavailableException.Tried::endpoint)
                        .containsExactlyInAnyOrder(leader.address(), follower.address());
            });
            assertThat(leader.seen().size() + follower.seen().size()).isLessThan(60);
        }
    }

    @Test
    void retry_after_is_honoured() {
        leader.next(
                BodyCase.PUT,
                Action.error(Error.newBuilder().setCode(ErrorCode.OVERLOADED).setRetryAfterMs(300)));
        try (KvClient db = untimed(leader).build()) {
            long start = System.nanoTime();
            db.put("a", "1");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(300));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SHUTTING_DOWN", "UNAVAILABLE", "NO_LEADER"})
    void retry_after_of_an_unavailable_or_stopping_member_is_ignored_while_another_member_serves(ErrorCode code) {
        try (KvClient db = untimed(leader, follower).build()) {
            db.put("a", "1");
            assertThat(leader.seen(BodyCase.PUT)).as("it leads").hasSize(1);
            leader.script(request -> Action.errorUntilAfterTheDeadline(code));

            db.put("a", "2");

            assertThat(follower.seen(BodyCase.PUT)).hasSize(1);
        }
    }

    @Test
    void retry_after_is_honoured_when_no_other_member_is_available() {
        leader.next(
                BodyCase.RANGE,
                Action.error(Error.newBuilder().setCode(ErrorCode.SHUTTING_DOWN).setRetryAfterMs(300)));
        try (KvClient db = untimed(leader).build()) {
            long start = System.nanoTime();
            db.get("a");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
        }
    }

    @Test
    void retry_after_beyond_the_deadline_is_reported_immediately() {
        leader.script(request -> request.hasOpenSession()
                ? Action.SERVE
                : Action.error(Error.newBuilder().setCode(ErrorCode.OVERLOADED).setRetryAfterMs(7_200_000)));
        try (KvClient db = untimed(leader).build()) {
            assertThatThrownBy(() -> db.put("a", "1")).isInstanceOfSatisfying(OverloadedException.class, e -> {
                assertThat(e.retryAfter()).isEqualTo(Duration.ofHours(2));
                assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                assertThat(e.retryable()).isTrue();
            });
        }
    }

    @Test
    void overload_retries_are_limited_by_the_retry_budget() {
        try (KvClient db = untimed(leader).withoutThrottling().build()) {
            db.put("a", "1");
            leader.script(request -> request.hasPut() ? Action.error(ErrorCode.OVERLOADED) : Action.SERVE);

            List<CompletableFuture<PutResult>> puts = putMany(db, 400);

            assertThat(puts)
                    .allSatisfy(put -> assertThat(put)
                            .failsWithin(TIMEOUT)
                            .withThrowableOfType(ExecutionException.class)
                            .withCauseInstanceOf(OverloadedException.class));
            // The first, 400, a hundred that were saved up, and one in ten.
            assertThat(leader.seen(BodyCase.PUT)).hasSizeBetween(500, 545);
            leader.script(request -> Action.SERVE);
            db.put("a", "2");
            assertThat(db.unresolved()).isEmpty();
        }
    }

    @Test
    void an_out_of_space_write_is_retried_and_then_reports_the_exceeded_quota() {
        Error noSpace = Error.newBuilder()
                .setCode(ErrorCode.OUT_OF_SPACE)
                .setField("storage.quota-bytes")
                .setLimit(800)
                .setActual(900)
                .build();
        Action soon = Action.error(noSpace.toBuilder().setRetryAfterMs(100));
        Action afterTheDeadline = Action.error(noSpace.toBuilder().setRetryAfterMs(7_200_000));
        leader.next(BodyCase.PUT, soon, soon, afterTheDeadline);
        try (KvClient db = untimed(leader).build()) {
            assertThatThrownBy(() -> db.put("a", "1")).isInstanceOfSatisfying(OutOfSpaceException.class, e -> {
                assertThat(e.setting()).isEqualTo("storage.quota-bytes");
                assertThat(e.limitBytes()).isEqualTo(800);
                assertThat(e.actualBytes()).isEqualTo(900);
                assertThat(e.retryAfter()).isEqualTo(Duration.ofHours(2));
                assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            });
            assertThat(leader.seen(BodyCase.PUT)).hasSize(3);
        }
    }

    private static List<CompletableFuture<PutResult>> putMany(KvClient db, int count) {
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            puts.add(db.async().put("b" + i, "1"));
        }
        return puts;
    }

    @Tag("extended")
    @Test
    void a_bounded_read_retries_until_a_member_is_fresh_enough() {
        follower.script(request ->
                Action.error(Error.newBuilder().setCode(ErrorCode.STALE_READ).setActual(700)));
        try (KvClient db = stepped(untimed(follower, leader))) {
            Kv bounded = db.withConsistency(Consistency.bounded(Duration.ofMillis(100)));
            for (int i = 0; i < 4; i++) {
                assertThat(bounded.get("a")).isEmpty();
            }
            leader.script(request -> Action.error(
                    Error.newBuilder().setCode(ErrorCode.STALE_READ).setActual(700)));
            assertThatThrownBy(() -> bounded.withDeadline(Duration.ofSeconds(1)).get("a"))
                    .isInstanceOfSatisfying(
                            StaleReadException.class, e -> assertThat(e.age()).isEqualTo(Duration.ofMillis(700)));
        }
    }

    @Test
    void local_reads_are_load_balanced_and_linearizable_reads_go_to_one_member() {
        try (KvClient db = untimed(leader, follower).build()) {
            db.put("a", "1");
            for (int i = 0; i < 6; i++) {
                db.get("a");
            }
            long atLeader = leader.seen(BodyCase.RANGE).size();
            long atFollower = follower.seen(BodyCase.RANGE).size();
            assertThat(List.of(atLeader, atFollower)).containsExactlyInAnyOrder(6L, 0L);
            for (int i = 0; i < 6; i++) {
                db.withConsistency(Consistency.LOCAL).get("a");
            }
            assertThat(leader.seen(BodyCase.RANGE).size() - atLeader).isEqualTo(3);
        }
    }

    @Test
    void a_read_carries_the_minimum_revision_and_the_deadline_of_its_view() {
        try (KvClient db = untimed(leader).build()) {
            db.withMinRevision(1).withDeadline(TIMEOUT).get("a");
            Request request = leader.seen(BodyCase.RANGE).get(0);
            assertThat(request.getRange().getMinRevision()).isEqualTo(1);
            assertThat(request.getDeadlineMs()).isBetween(1, (int) TIMEOUT.toMillis());
        }
    }

    @Test
    void a_request_beyond_the_member_limits_is_rejected_with_the_field_name_before_it_is_sent() {
        leader.welcome(Welcome.newBuilder()
                .setVersion(1)
                .setKeyBytesMax(8)
                .setFrameBytesMax(1_000)
                .setTxnOperationsMax(2));
        try (KvClient db = untimed(leader).build()) {
            assertThatThrownBy(() -> db.put("123456789", "1")).isInstanceOfSatisfying(TooLargeException.class, e -> {
                assertThat(e.field()).isEqualTo("put.key");
                assertThat(e.limit()).isEqualTo(8);
                assertThat(e.actual()).isEqualTo(9);
                assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            });
            assertThatThrownBy(() -> db.put("a", "x".repeat(2_000)))
                    .isInstanceOfSatisfying(
                            TooLargeException.class, e -> assertThat(e.field()).isEqualTo("request"));
            assertThatThrownBy(() -> db.txn(Txn.of(Put.of("a", "1"), Put.of("b", "1"), Put.of("c", "1"))))
                    .isInstanceOfSatisfying(
                            TooLargeException.class, e -> assertThat(e.field()).isEqualTo("txn.success"));
            assertThat(leader.seen(BodyCase.PUT)).isEmpty();
            // And nothing is left behind that a later write would stumble over.
            db.put("a", "1");
            assertThat(db.unresolved()).isEmpty();
        }
    }
}
