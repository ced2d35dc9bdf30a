package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a delivery is extended. Times are seconds since it was handed out, and the handler time is 60. */
class HeldMessageTest {
    private final HeldMessage held = new HeldMessage(
            new ReceivedMessage(Message.to("jobs"), 1, 1, 1, 0, "", 1, Optional.empty(), Optional.empty()),
            0,
            nanos(60));

    private static long nanos(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    private void start(long second) {
        held.state = HeldMessage.State.ACTIVE;
        held.start(nanos(second));
    }

    /** Performs the extension that is due, and returns until when it lasts; 0 if none is due. */
    private long extend(long second, long limit) {
        long more = held.beginExtension(nanos(limit), nanos(second));
        if (more == 0) {
            return 0;
        }
        held.extended(nanos(second) + more);
        return second + Duration.ofNanos(more).toSeconds();
    }

    @Test
    void a_waiting_message_is_extended_whenever_half_of_its_time_is_used() {
        assertThat(extend(29, 0)).isZero();
        assertThat(extend(30, 0)).isEqualTo(90);
        assertThat(extend(59, 0)).isZero();
        assertThat(extend(60, 0)).isEqualTo(120);
    }

    @Test
    void a_handler_gets_the_handler_time_from_its_start_and_no_more() {
        start(20);
        assertThat(extend(30, 0)).isEqualTo(80);
        assertThat(extend(70, 0)).isZero();
        assertThat(extend(90, 0)).isZero();
    }

    @Test
    void automatic_extension_ends_at_its_limit() {
        start(0);
        assertThat(extend(30, 600)).isEqualTo(600);
        assertThat(extend(590, 600)).isZero();
    }

    @Test
    void an_explicit_extension_sets_the_time_but_not_below_the_automatic_limit() {
        start(0);
        assertThat(held.requested(nanos(5), 0, nanos(10))).isEqualTo(nanos(5));
        assertThat(extend(11, 0)).isZero();
        assertThat(held.requested(nanos(5), nanos(600), nanos(12))).isEqualTo(nanos(588));
    }

    @Test
    void a_failed_extension_is_repeated_but_never_overlaps_another() {
        assertThat(held.beginExtension(0, nanos(30))).isPositive();
        assertThat(held.beginExtension(0, nanos(31))).isZero();
        held.extensionFailed();
        assertThat(extend(32, 0)).isEqualTo(92);
    }
}
