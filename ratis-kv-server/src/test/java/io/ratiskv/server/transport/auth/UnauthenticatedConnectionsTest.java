package io.ratiskv.server.transport.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.ManualClock;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnauthenticatedConnectionsTest {
    private final ManualClock clock = new ManualClock();

    @Test
    void unauthenticated_connections_count_as_recent_until_they_authenticate_or_age() {
        UnauthenticatedConnections connections = new UnauthenticatedConnections(1_000, clock);
        Client known = new Client("10.0.0.7");
        connections.enter(new Client("10.0.0.8"));
        clock.advance(UnauthenticatedConnections.RECENT.dividedBy(2));
        connections.enter(known);
        connections.enter(new Client("10.0.0.9"));
        assertThat(connections.recent()).isEqualTo(3);

        connections.leave(known);
        assertThat(connections.recent()).isEqualTo(2);
        clock.advance(UnauthenticatedConnections.RECENT.dividedBy(2));
        assertThat(connections.recent()).isEqualTo(1);
        assertThat(connections.addresses()).isEqualTo(2);
    }

    @Test
    void unauthenticated_connections_get_a_tenth_of_the_slots() {
        UnauthenticatedConnections connections = new UnauthenticatedConnections(1_000, clock);
        Client first = new Client("10.0.0.7");
        assertThat(connections.enter(first)).isTrue();
        for (int i = 1; i < 100; i++) {
            assertThat(connections.enter(new Client("10.0.0.7"))).isTrue();
        }
        assertThat(connections.enter(new Client("10.0.0.7"))).isFalse();
        connections.leave(first);
        assertThat(connections.enter(new Client("10.0.0.7"))).isTrue();
        assertThat(connections.enter(new Client("10.0.0.7"))).isFalse();
        assertThat(first.closed).isFalse();
    }

    @Test
    void a_host_that_takes_all_unauthenticated_slots_is_evicted_for_others() {
        UnauthenticatedConnections connections = new UnauthenticatedConnections(1_000, clock);
        List<Client> many = Stream.generate(() -> new Client("10.0.0.7"))
                .limit(100)
                .peek(connections::enter)
                .toList();
        Client client = new Client("10.0.0.8");
        assertThat(connections.enter(client)).isTrue();
        assertThat(connections.enter(new Client("10.0.0.7")))
                .as("one more of the many")
                .isFalse();
        assertThat(connections.enter(new Client("10.0.0.9"))).isTrue();
        assertThat(many.stream().filter(one -> one.closed)).containsExactly(many.get(0), many.get(1));
        many.forEach(connections::leave);
        assertThat(client.closed).isFalse();
        for (int i = 0; i < 98; i++) {
            assertThat(connections.enter(new Client("10.0.0.7"))).isTrue();
        }
        assertThat(connections.enter(new Client("10.0.0.7"))).isFalse();
    }

    @Test
    void with_one_slot_each_no_connection_is_evicted_while_it_logs_in() {
        UnauthenticatedConnections connections = new UnauthenticatedConnections(1_000, clock);
        List<Client> clients =
                IntStream.range(0, 200).mapToObj(i -> new Client("10.0.0." + i)).toList();
        assertThat(clients.stream().filter(connections::enter)).hasSize(100);
        assertThat(clients).noneMatch(one -> one.closed);
    }

    @Test
    void unauthenticated_connections_are_limited_per_address_even_if_slots_are_free() {
        UnauthenticatedConnections connections = new UnauthenticatedConnections(10_000, clock);

        assertThat(Stream.generate(() -> new Client("10.0.0.7")).limit(500).filter(connections::enter))
                .hasSize(UnauthenticatedConnections.OF_ADDRESS_MAX);
        assertThat(connections.enter(new Client("10.0.0.8"))).isTrue();
        assertThat(connections.addresses()).isEqualTo(2);
    }

    private static final class Client implements UnauthenticatedConnections.Client {
        private final String address;
        private boolean closed;

        Client(String address) {
            this.address = address;
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
