package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A retry just before the deadline must neither hide why a write was refused nor make its outcome unknown. */
class RefusalNearDeadlineTest extends TwoMembers {
    /** Less than a tenth of the deadline, and more than the jitter of a first pause. */
    private static final int LEFT_FOR_RETRY_MS = 80;

    private final Kv hasty = db.withDeadline(Duration.ofMillis(1_500));

    @BeforeEach
    void openSession() {
        db.put("first", "1");
    }

    @Tag("extended")
    @Test
    void a_write_rejected_for_lack_of_space_until_its_deadline_throws_out_of_space() {
        refuseUntilJustBeforeTheDeadline(ErrorCode.OUT_OF_SPACE);

        assertThatThrownBy(() -> hasty.put("a", "1")).isInstanceOf(OutOfSpaceException.class);
        assertThat(db.unresolved()).isEmpty();
    }

    @Tag("extended")
    @Test
    void a_write_rejected_for_overload_until_its_deadline_throws_overloaded() {
        refuseUntilJustBeforeTheDeadline(ErrorCode.OVERLOADED);

        assertThatThrownBy(() -> hasty.put("a", "1")).isExactlyInstanceOf(OverloadedException.class);
        assertThat(db.unresolved()).isEmpty();
    }

    @Tag("extended")
    @Test
    void a_write_without_a_leader_until_its_deadline_throws_unavailable_and_is_not_unresolved() {
        refuseUntilJustBeforeTheDeadline(ErrorCode.NO_LEADER);

        assertThatThrownBy(() -> hasty.put("a", "1"))
                .isExactlyInstanceOf(UnavailableException.class)
                .hasMessageContaining("NO_LEADER");
        assertThat(db.unresolved()).isEmpty();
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
        one.script(request -> request.hasPut() ? refuse : Action.SERVE);
        two.script(request -> request.hasPut() ? refuse : Action.SERVE);
    }
}
