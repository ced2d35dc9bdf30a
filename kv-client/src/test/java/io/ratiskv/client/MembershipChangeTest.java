package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class MembershipChangeTest {
    private static final Action DONE = (member, request, out) -> member.answer(
            out,
            request,
            Response.newBuilder()
                    .setMembership(MembershipResponse.newBuilder().setDone(true).setWhat("member n4 is in the cluster"))
                    .build());

    /** The change is made, and its response is lost. */
    private static final Action DO_AND_LOSE_ANSWER =
            (member, request, out) -> member.members(request.getMembership().getAdd());

    private static final Action STARTED = (member, request, out) -> member.answer(
            out,
            request,
            Response.newBuilder()
                    .setMembership(MembershipResponse.newBuilder().setWhat("removing member n4"))
                    .build());

    @Test
    void a_change_has_an_unknown_outcome_if_the_cluster_becomes_unavailable() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            member.next(BodyCase.MEMBERSHIP, STARTED, Action.errorUntilAfterTheDeadline(ErrorCode.UNAVAILABLE));

            assertThatExceptionOfType(UnavailableException.class)
                    .isThrownBy(() -> db.admin().change(MembershipChange.remove("n4")))
                    .withMessageContaining("may still complete")
                    .returns(Outcome.UNKNOWN, KvException::outcome)
                    .returns(true, KvException::retryable);
        }
    }

    @Test
    void an_overload_after_the_start_of_a_change_keeps_its_type_and_has_an_unknown_outcome() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            member.next(BodyCase.MEMBERSHIP, STARTED, Action.errorUntilAfterTheDeadline(ErrorCode.OVERLOADED));

            assertThatExceptionOfType(OverloadedException.class)
                    .isThrownBy(() -> db.admin().change(MembershipChange.remove("n4")))
                    .withMessageContaining("may still complete")
                    .returns(Outcome.UNKNOWN, KvException::outcome)
                    .returns(Duration.ofHours(2), OverloadedException::retryAfter);
        }
    }

    @Test
    void an_overload_after_a_lost_response_has_an_unknown_outcome() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = stepped(retrying(member).deadline(Duration.ofSeconds(3)))) {
            member.next(
                    BodyCase.MEMBERSHIP, DO_AND_LOSE_ANSWER, Action.errorUntilAfterTheDeadline(ErrorCode.OVERLOADED));

            assertThatExceptionOfType(UnavailableException.class)
                    .isThrownBy(() -> db.admin().change(MembershipChange.add("n4", "h4:7200", "h4:7100")))
                    .returns(Outcome.UNKNOWN, KvException::outcome);
        }
    }

    @Test
    void a_denial_has_an_unknown_outcome_only_after_the_start_of_a_change() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            Action denied = Action.error(ErrorCode.PERMISSION_DENIED);
            member.next(BodyCase.MEMBERSHIP, denied, STARTED, denied);

            assertThatExceptionOfType(PermissionDeniedException.class)
                    .isThrownBy(() -> db.admin().change(MembershipChange.remove("n4")))
                    .returns(Outcome.NOT_APPLIED, KvException::outcome);
            assertThatExceptionOfType(PermissionDeniedException.class)
                    .isThrownBy(() -> db.admin().change(MembershipChange.remove("n4")))
                    .withMessageContaining("may still complete")
                    .returns(Outcome.UNKNOWN, KvException::outcome);
        }
    }

    @Test
    void a_refusal_after_the_start_of_a_change_keeps_its_reason_and_has_an_unknown_outcome() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            Error.Builder ofAnotherOperator = Error.newBuilder()
                    .setCode(ErrorCode.MEMBERSHIP_REFUSED)
                    .setField("in-progress")
                    .setMessage("adding member n5 is in progress");
            member.next(BodyCase.MEMBERSHIP, STARTED, Action.error(ofAnotherOperator));

            assertThatExceptionOfType(MembershipException.class)
                    .isThrownBy(() -> db.admin().change(MembershipChange.remove("n4")))
                    .withMessageEndingWith("adding member n5 is in progress")
                    .returns(MembershipException.Reason.IN_PROGRESS, MembershipException::reason)
                    .returns(Outcome.UNKNOWN, KvException::outcome);
        }
    }

    @Test
    void a_change_has_an_unknown_outcome_if_the_caller_is_interrupted() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            member.script(request -> request.hasMembership() ? STARTED : Action.SERVE);
            Thread caller = Thread.currentThread();
            AtomicBoolean interrupted = new AtomicBoolean();

            Throwable thrown = catchThrowable(() -> db.admin().change(MembershipChange.remove("n4"), step -> {
                if (!interrupted.getAndSet(true)) {
                    caller.interrupt();
                }
            }));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOfSatisfying(UnavailableException.class, failure -> {
                assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
            });
        }
    }

    @Test
    void a_change_ends_with_an_unknown_outcome_if_the_client_is_closed() {
        try (FakeMember member = FakeMember.start(new FakeStore())) {
            member.script(request -> request.hasMembership() ? STARTED : Action.SERVE);
            CompletableFuture<MembershipProgress> started = new CompletableFuture<>();
            CompletableFuture<Boolean> change;
            try (KvClient db = untimed(member).build()) {
                change = db.async().admin().change(MembershipChange.remove("n4"), started::complete);
                assertThat(started).succeedsWithin(TIMEOUT);
            }

            assertThat(change)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(ClientClosedException.class, failure -> {
                        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
                    });
        }
    }

    @Test
    void a_change_that_cannot_be_encoded_fails_instead_of_hanging() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            MembershipChange nowhere = new MembershipChange(MembershipChange.Kind.ADD, new Member("n4", null, null));
            assertThat(db.async().admin().change(nowhere, step -> {}))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(NullPointerException.class);
        }
    }

    @Test
    void a_change_whose_first_response_was_lost_still_returns_true() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = retrying(member).build()) {
            AtomicBoolean asked = new AtomicBoolean();
            member.script(request ->
                    !request.hasMembership() ? Action.SERVE : asked.getAndSet(true) ? DONE : DO_AND_LOSE_ANSWER);
            MembershipChange add = MembershipChange.add("n4", "h4:7200", "h4:7100");
            assertThat(db.admin().change(add)).isTrue();
            assertThat(db.admin().change(add)).isFalse();
        }
    }
}
