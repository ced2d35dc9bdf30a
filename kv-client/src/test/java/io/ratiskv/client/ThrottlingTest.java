package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client throttles calls that overloaded members would reject. */
class ThrottlingTest {
    private static final int CALLS = 1_000;
    private static final Duration LONG = Duration.ofSeconds(30);

    private final FakeMember leader = FakeMember.start(new FakeStore());

    @AfterEach
    void close() {
        leader.close();
    }

    /** Counts over so long that a slow machine is not taken for one whose members have recovered. */
    private KvClientBuilder builder() {
        return untimed(leader).throttling(new Throttling(1.2, LONG));
    }

    private void refuse(BodyCase what) {
        leader.script(request ->
                request.getBodyCase() == what ? Action.errorUntilAfterTheDeadline(ErrorCode.OVERLOADED) : Action.SERVE);
    }

    @Test
    void the_client_throttles_most_writes_while_members_reject_them_as_overloaded() {
        refuse(BodyCase.PUT);
        try (KvClient db = builder().build()) {
            for (int i = 0; i < CALLS; i++) {
                assertThatThrownBy(() -> db.put("a", "1")).isInstanceOfSatisfying(OverloadedException.class, e -> {
                    assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                    assertThat(e.retryAfter()).isEqualTo(Duration.ofHours(2));
                    assertThat(e.getStackTrace()).as("of the caller").isNotEmpty();
                });
            }
            // One in twenty, and the first few.
            assertThat(leader.seen(BodyCase.PUT)).hasSizeBetween(20, 200);
        }
    }

    @Tag("extended")
    @Test
    void reads_succeed_while_writes_are_throttled() {
        refuse(BodyCase.PUT);
        try (KvClient db = builder().build()) {
            for (int i = 0; i < CALLS; i++) {
                assertThatThrownBy(() -> db.put("a", "1")).isInstanceOf(OverloadedException.class);
                assertThat(db.get("a")).isEmpty();
            }
        }
    }

    @Test
    void the_client_throttles_most_reads_while_members_reject_them_as_overloaded() {
        refuse(BodyCase.RANGE);
        try (KvClient db = builder().build()) {
            for (int i = 0; i < CALLS; i++) {
                assertThatThrownBy(() -> db.get("a")).isInstanceOf(OverloadedException.class);
            }
            assertThat(leader.seen(BodyCase.RANGE)).hasSizeBetween(20, 200);
            db.put("a", "1");
        }
    }

    @Tag("extended")
    @Test
    void rejections_that_a_retry_overcomes_do_not_throttle_later_calls() {
        int calls = 90;
        AtomicInteger puts = new AtomicInteger();
        leader.script(request -> request.hasPut() && puts.getAndIncrement() % 2 == 0
                ? Action.error(Error.newBuilder().setCode(ErrorCode.OVERLOADED).setRetryAfterMs(1))
                : Action.SERVE);
        try (KvClient db = builder().build()) {
            for (int i = 0; i < calls; i++) {
                assertThatCode(() -> db.put("a", "1")).as("call %d", i).doesNotThrowAnyException();
            }
            assertThat(leader.seen(BodyCase.PUT))
                    .as("one rejection and one retry each")
                    .hasSize(2 * calls);
            assertThat(db.get("a").orElseThrow().version()).isEqualTo(calls);
        }
    }

    @Test
    void without_throttling_every_call_is_sent() {
        refuse(BodyCase.PUT);
        try (KvClient db = builder().withoutThrottling().build()) {
            for (int i = 0; i < 200; i++) {
                assertThatThrownBy(() -> db.put("a", "1")).isInstanceOf(OverloadedException.class);
            }
            assertThat(leader.seen(BodyCase.PUT)).hasSizeGreaterThanOrEqualTo(200);
        }
    }

    @Test
    void settings_out_of_range_are_rejected_with_the_field_name() {
        assertThatThrownBy(() -> new Throttling(1, LONG))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("throttling.multiplier");
        assertThatThrownBy(() -> new Throttling(1.2, Duration.ofMillis(99)))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("throttling.window");
    }
}
