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
    void accepting_pauses_while_handshakes_from_many_hosts_are_pending() {
        assertThat(acceptsAfterOneMore()).isFalse();
        assertThat(acceptsLater()).isFalse();

        handshakes--;

        assertThat(acceptsLater()).isTrue();
    }

    @Test
    void accepting_pauses_while_many_new_connections_are_slow_to_log_in() {
        handshakes = 0;
        recent = AcceptPause.RECENT_MIN;
        assertThat(acceptsAfterOneMore()).isFalse();
        assertThat(acceptsLater()).isFalse();

        recent--;

        assertThat(acceptsLater()).isTrue();
    }

    @Test
    void handshakes_from_a_few_hosts_do_not_delay_other_clients() {
        handshakes = 1_000;
        recent = 1_000;
        addresses--;

        assertThat(acceptsAfterOneMore()).isTrue();
    }

    @Test
    void silent_connections_from_many_hosts_do_not_delay_other_clients() {
        handshakes = 0;
        addresses = 1_000;

        assertThat(acceptsAfterOneMore()).isTrue();
    }
}
