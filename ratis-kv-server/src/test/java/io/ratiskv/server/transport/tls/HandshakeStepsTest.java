package io.ratiskv.server.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Steps that come while the thread works on an earlier one. */
class HandshakeStepsTest {
    private final HandshakeSteps steps = new HandshakeSteps();
    private final CompletableFuture<Void> earlier = new CompletableFuture<>();
    private final Queue<Integer> done = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        earlier.complete(null);
        steps.close();
    }

    /** Connections that have a step to do each. */
    private List<Channel> connections(int count) {
        steps.of(new EmbeddedChannel()).execute(earlier::join);
        List<Channel> connections = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            connections.add(new EmbeddedChannel());
            steps.of(connections.get(i)).execute(() -> done.add(number));
        }
        return connections;
    }

    @Test
    void the_newest_connection_is_served_first_and_closed_ones_are_skipped() {
        List<Channel> connections = connections(4);
        connections.get(2).close();

        earlier.complete(null);

        await().until(() -> done.contains(0));
        assertThat(done).containsExactly(3, 1, 0);
    }

    @Test
    void handshakes_that_have_begun_go_before_all_new_ones() {
        Executor begun = steps.of(new EmbeddedChannel());
        begun.execute(earlier::join);
        begun.execute(() -> done.add(-1));
        connections(2);

        earlier.complete(null);

        await().until(() -> done.contains(0));
        assertThat(done).containsExactly(-1, 1, 0);
    }
}
