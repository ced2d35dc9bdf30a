package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.client.internal.support.Durations;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Sessions: their window of open writes, their end, and other clients with the same identity. */
class SessionTest extends SessionFixture {
    @Test
    void an_out_of_space_write_blocks_no_other_request_and_succeeds_when_space_is_freed() {
        store.sessions().window(8);
        Error.Builder noSpace = Error.newBuilder()
                .setCode(ErrorCode.OUT_OF_SPACE)
                .setMessage("full")
                .setRetryAfterMs(20);
        try (KvClient db = open("i")) {
            db.put("a", "1");
            member.script(request -> request.hasPut() ? Action.error(noSpace) : Action.SERVE);
            CompletableFuture<PutResult> longDeadline =
                    db.async().withDeadline(BEYOND_TIMEOUT).put("large", "x");
            for (int i = 0; i < 100; i++) {
                db.delete("a" + i);
            }
            await().until(() -> member.seen(BodyCase.PUT).size() > 3);
            assertThat(longDeadline).isNotDone();
            member.script(request -> Action.SERVE);
            assertThat(longDeadline.join().revision()).isPositive();
            assertThat(db.get("large")).isPresent();
        }
    }

    @Test
    void writes_beyond_the_session_window_wait_and_are_all_applied() {
        store.sessions().window(4);
        try (KvClient db = open("i")) {
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                puts.add(db.async().put("k" + i, "v"));
            }
            puts.forEach(CompletableFuture::join);
            assertThat(store.applied()).isEqualTo(100);
        }
    }

    /** One failure lets the next write go, which fails as well: that must not need a stack of all of them. */
    @Test
    void thousands_of_queued_writes_all_fail_after_a_permanent_error() {
        store.sessions().window(1);
        member.welcome(Welcome.newBuilder().setVersion(1).setClusterId("ours"));
        try (KvClient db = untimed(member).inFlightMax(20_000).build()) {
            db.put("session", "open");
            CountDownLatch gone = new CountDownLatch(1);
            member.script(request -> (serving, refused, out) -> {
                Action.error(ErrorCode.NO_LEADER).run(serving, refused, out);
                if (gone.getCount() == 0) {
                    throw new IOException("told to break");
                }
            });
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                puts.add(db.async().put("k" + i, "v"));
            }
            // No member can serve the client any longer.
            member.welcome(Welcome.newBuilder().setVersion(1).setClusterId("theirs"));
            gone.countDown();
            await().until(() -> puts.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        }
    }

    @Test
    void a_session_that_has_expired_is_reopened_for_a_write_that_was_never_sent() {
        try (KvClient db = untimed(member).identity("i").build()) {
            db.put("a", "1");
            store.sessions().expireAll();
            db.put("a", "2");
            assertThat(db.get("a").orElseThrow().valueText()).isEqualTo("2");
            assertThat(store.applied()).isEqualTo(2);
        }
    }

    @Test
    void a_write_sent_before_its_session_expired_has_an_unknown_outcome() {
        try (KvClient db = open("i")) {
            db.put("a", "1");
            member.script(request -> {
                if (!writes(request, "2")) {
                    return Action.SERVE;
                }
                return (m, r, out) -> {
                    store.serve(r);
                    store.sessions().expireAll();
                    member.script(later -> Action.SERVE);
                };
            });
            SessionExpiredException expired =
                    catchThrowableOfType(SessionExpiredException.class, () -> db.put("a", "2"));
            assertThat(expired.outcome()).isEqualTo(Outcome.UNKNOWN);
            RequestId id = expired.requestId().orElseThrow();
            assertThat(db.resolve(id).outcome()).isEqualTo(Outcome.UNKNOWN);
            db.put("a", "3");
            assertThat(store.applied()).isEqualTo(3);
        }
    }

    @Test
    void a_second_client_with_the_same_identity_fences_the_first_which_can_still_read() {
        try (KvClient first = untimed(member).identity("i").build();
                KvClient second = untimed(member).identity("i").build()) {
            first.put("a", "1");
            second.put("a", "2");

            assertThatThrownBy(() -> first.put("a", "3"))
                    .isInstanceOfSatisfying(
                            SessionFencedException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThatThrownBy(() -> first.put("a", "4")).isInstanceOf(SessionFencedException.class);
            assertThat(first.get("a").orElseThrow().valueText()).isEqualTo("2");
            second.put("a", "5");
            assertThat(store.applied()).isEqualTo(3);
        }
    }

    @Test
    void a_write_whose_retry_is_fenced_is_reported_as_not_applied() {
        try (KvClient first = open("i");
                KvClient second = open("i")) {
            first.put("a", "1");
            member.script(request -> {
                if (!writes(request, "3")) {
                    return Action.SERVE;
                }
                member.script(later -> Action.SERVE);
                second.async().put("a", "2").join();
                return Action.LOSE_REQUEST;
            });
            assertThatThrownBy(() -> first.put("a", "3"))
                    .isInstanceOfSatisfying(
                            SessionFencedException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(first.unresolved()).isEmpty();
            assertThat(second.get("a").orElseThrow().valueText()).isEqualTo("2");
        }
    }

    @Test
    void a_write_applied_before_a_session_takeover_returns_its_original_result() {
        try (KvClient first = open("i");
                KvClient second = open("i")) {
            first.put("a", "1");
            member.script(request -> !writes(request, "3")
                    ? Action.SERVE
                    : (m, r, out) -> {
                        member.script(later -> Action.SERVE);
                        store.serve(r);
                        second.async().put("b", "2").join();
                    });
            assertThat(first.put("a", "3").revision())
                    .isEqualTo(second.get("a").orElseThrow().modRevision());
            assertThat(store.applied()).isEqualTo(3);
        }
    }

    @Test
    void an_anonymous_session_ends_with_its_client_and_a_named_one_does_not() {
        try (KvClient anonymous = stepped(untimed(member), SteppedTime.stopped());
                KvClient named = open("i")) {
            anonymous.put("a", "1");
            named.put("a", "2");
            assertThat(store.sessions().open()).isEqualTo(2);
        }
        assertThat(store.sessions().open()).isEqualTo(1);
    }

    @Test
    void an_anonymous_session_requests_a_retention_longer_than_the_maximum_deadline() {
        KvClientBuilder builder = untimed(member);
        try (KvClient anonymous = builder.build();
                KvClient chosen = builder.sessionRetention(Duration.ofDays(2)).build();
                KvClient named = open("i")) {
            anonymous.put("a", "1");
            chosen.put("a", "1");
            named.put("a", "1");
        }
        assertThat(member.seen(BodyCase.OPEN_SESSION))
                .extracting(
                        request -> Duration.ofMillis(request.getOpenSession().getRetentionMs()))
                .as("in each copy of the question")
                .containsOnly(KvClientBuilder.RANDOM_IDENTITY_RETENTION, Duration.ofDays(2), Duration.ZERO);
        assertThat(KvClientBuilder.RANDOM_IDENTITY_RETENTION).isGreaterThan(Durations.DEADLINE_MAX);
    }

    @Test
    void a_write_whose_session_an_operator_closes_before_its_retry_is_unknown_and_applied_once() {
        try (KvClient db = untimed(member).build();
                KvClient operator = untimed(member).build()) {
            member.next(BodyCase.PUT, (serving, request, out) -> {
                store.serve(request);
                operator.admin().closeSession(request.getWriteId().getSessionId());
                Action.BREAK.run(serving, request, out);
            });

            assertThatThrownBy(() -> db.put("a", "1"))
                    .isInstanceOfSatisfying(
                            SessionExpiredException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            db.put("b", "1");
            assertThat(db.get("a").orElseThrow().version()).isEqualTo(1);
        }
    }

    /** A copy of an earlier request can still arrive after its call has returned. */
    private static boolean writes(Request request, String value) {
        return request.getPut().getValue().toStringUtf8().equals(value);
    }
}
