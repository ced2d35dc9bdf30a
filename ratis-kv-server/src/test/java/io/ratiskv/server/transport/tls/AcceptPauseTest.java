package io.ratiskv.server.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AcceptPauseTest {
    private int handshakes = AcceptPause.HANDSHAKES_MIN;
    private int recent;
    private int addresses = AcceptPause.ADDRESSES_MIN;
    private final EmbeddedChannel listening =
            new EmbeddedChannel(new AcceptPause(() -> handshakes, () -> recent, () -> addresses));

    private boolean acceptsAfterOneMore() {
        listening.writeInbound("a connection");
        assertThat(listening.<String>readInbound()).isEqualTo("a connection");
        return listening.config().isAutoRead();
    }

    private boolean acceptsLater() {
        listening.advanceTimeBy(1, TimeUnit.SECONDS);
        listening.runScheduledPendingTasks();
        return listening.config().isAutoRead();
    }

    @Test
    void nobody_is_accepted_as_long_as_handshakes_of_many_machines_wait() {
        assertThat(acceptsAfterOneMore()).isFalse();
        assertThat(acceptsLater()).isFalse();

        handshakes--;

        assertThat(acceptsLater()).isTrue();
    }

    @Test
    void nobody_is_accepted_as_long_as_many_who_have_just_come_are_slow_to_log_in() {
        handshakes = 0;
        recent = AcceptPause.RECENT_MIN;
        assertThat(acceptsAfterOneMore()).isFalse();
        assertThat(acceptsLater()).isFalse();

        recent--;

        assertThat(acceptsLater()).isTrue();
    }

    @Test
    void handshakes_of_a_few_machines_hold_up_nobody_else() {
        handshakes = 1_000;
        recent = 1_000;
        addresses--;

        assertThat(acceptsAfterOneMore()).isTrue();
    }

    @Test
    void silent_connections_of_many_machines_hold_up_nobody_else() {
        handshakes = 0;
        addresses = 1_000;

        assertThat(acceptsAfterOneMore()).isTrue();
    }
}
