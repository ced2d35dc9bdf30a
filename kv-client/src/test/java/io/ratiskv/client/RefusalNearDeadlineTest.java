package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A retry just before the deadline must neither hide why a write was refused nor make its outcome unknown. */
class RefusalNearDeadlineTest extends LeaderAndFollower {
    /** Less than a tenth of the deadline, and more than the jitter of a first pause. */
    private static final int LEFT_FOR_RETRY_MS = 80;

    private static final Duration DEADLINE = Duration.ofMillis(1_500);

    private final SteppedTime time = SteppedTime.stopped();
    private final KvClient db = stepped(untimed(leader, follower), time);

    @BeforeEach
    void openSession() {
        db.put("first", "1");
    }

    @AfterEach
    void closeClient() {
        db.close(Duration.ZERO);
    }

    @Test
    void a_write_rejected_for_lack_of_space_until_its_deadline_throws_out_of_space() {
        refuseUntilJustBeforeTheDeadline(ErrorCode.OUT_OF_SPACE);

        assertThat(failureOfPut()).isInstanceOf(OutOfSpaceException.class);
        assertThat(db.unresolved()).isEmpty();
    }

    @Test
    void a_write_rejected_for_overload_until_its_deadline_throws_overloaded() {
        refuseUntilJustBeforeTheDeadline(ErrorCode.OVERLOADED);

        assertThat(failureOfPut()).isExactlyInstanceOf(OverloadedException.class);
        assertThat(db.unresolved()).isEmpty();
    }

    @Test
    void a_write_without_a_leader_until_its_deadline_throws_unavailable_and_is_not_unresolved() {
        refuseUntilJustBeforeTheDeadline(ErrorCode.NO_LEADER);

        assertThat(failureOfPut())
                .isExactlyInstanceOf(UnavailableException.class)
                .hasMessageContaining("NO_LEADER");
        assertThat(db.unresolved()).isEmpty();
    }

    private Throwable failureOfPut() {
        CompletableFuture<PutResult> put = db.async().withDeadline(DEADLINE).put("a", "1");
        await().until(() ->
                leader.seen(BodyCase.PUT).size() + follower.seen(BodyCase.PUT).size() > 1);
        // These responses follow the refusals, of which one may lead to the other member.
        List.of(leader, follower, leader).forEach(member -> db.admin().status(member.address()));

        time.advance(DEADLINE.minusMillis(LEFT_FOR_RETRY_MS - 20));
        time.start();
        return requireNonNull(catchThrowable(put::join).getCause());
    }

    /** Both members reject puts, and have no time to respond to the retry that they ask for. */
    private void refuseUntilJustBeforeTheDeadline(ErrorCode code) {
        Action refuse = (member, request, out) -> {
            int retryAfterMs = request.getDeadlineMs() - LEFT_FOR_RETRY_MS;
            if (retryAfterMs > 0) {
                Action.error(Error.newBuilder().setCode(code).setRetryAfterMs(retryAfterMs))
                        .run(member, request, out);
            }
        };
        leader.script(request -> request.hasPut() ? refuse : Action.SERVE);
        follower.script(request -> request.hasPut() ? refuse : Action.SERVE);
    }
}
