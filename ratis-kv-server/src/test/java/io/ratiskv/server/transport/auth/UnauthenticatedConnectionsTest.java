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
    void strangers_are_recent_until_they_are_known_or_have_been_there_for_a_while() {
        UnauthenticatedConnections strangers = new UnauthenticatedConnections(1_000, clock);
        Stranger known = new Stranger("10.0.0.7");
        strangers.enter(new Stranger("10.0.0.8"));
        clock.advance(UnauthenticatedConnections.RECENT.dividedBy(2));
        strangers.enter(known);
        strangers.enter(new Stranger("10.0.0.9"));
        assertThat(strangers.recent()).isEqualTo(3);

        strangers.leave(known);
        assertThat(strangers.recent()).isEqualTo(2);
        clock.advance(UnauthenticatedConnections.RECENT.dividedBy(2));
        assertThat(strangers.recent()).isEqualTo(1);
        assertThat(strangers.addresses()).isEqualTo(2);
    }

    @Test
    void strangers_have_a_tenth_of_the_places() {
        UnauthenticatedConnections strangers = new UnauthenticatedConnections(1_000, clock);
        Stranger first = new Stranger("10.0.0.7");
        assertThat(strangers.enter(first)).isTrue();
        for (int i = 1; i < 100; i++) {
            assertThat(strangers.enter(new Stranger("10.0.0.7"))).isTrue();
        }
        assertThat(strangers.enter(new Stranger("10.0.0.7"))).isFalse();
        strangers.leave(first);
        assertThat(strangers.enter(new Stranger("10.0.0.7"))).isTrue();
        assertThat(strangers.enter(new Stranger("10.0.0.7"))).isFalse();
        assertThat(first.closed).isFalse();
    }

    @Test
    void whoever_takes_all_places_of_strangers_makes_place_for_others() {
        UnauthenticatedConnections strangers = new UnauthenticatedConnections(1_000, clock);
        List<Stranger> many = Stream.generate(() -> new Stranger("10.0.0.7"))
                .limit(100)
                .peek(strangers::enter)
                .toList();
        Stranger client = new Stranger("10.0.0.8");
        assertThat(strangers.enter(client)).isTrue();
        assertThat(strangers.enter(new Stranger("10.0.0.7")))
                .as("one more of the many")
                .isFalse();
        assertThat(strangers.enter(new Stranger("10.0.0.9"))).isTrue();
        assertThat(many.stream().filter(one -> one.closed)).containsExactly(many.get(0), many.get(1));
        many.forEach(strangers::leave);
        assertThat(client.closed).isFalse();
        for (int i = 0; i < 98; i++) {
            assertThat(strangers.enter(new Stranger("10.0.0.7"))).isTrue();
        }
        assertThat(strangers.enter(new Stranger("10.0.0.7"))).isFalse();
    }

    @Test
    void where_each_has_one_place_nobody_who_is_logging_in_has_to_make_place() {
        UnauthenticatedConnections strangers = new UnauthenticatedConnections(1_000, clock);
        List<Stranger> clients = IntStream.range(0, 200)
                .mapToObj(i -> new Stranger("10.0.0." + i))
                .toList();
        assertThat(clients.stream().filter(strangers::enter)).hasSize(100);
        assertThat(clients).noneMatch(one -> one.closed);
    }

    @Test
    void one_address_gets_few_of_many_free_places() {
        UnauthenticatedConnections strangers = new UnauthenticatedConnections(10_000, clock);

        assertThat(Stream.generate(() -> new Stranger("10.0.0.7")).limit(500).filter(strangers::enter))
                .hasSize(UnauthenticatedConnections.OF_ADDRESS_MAX);
        assertThat(strangers.enter(new Stranger("10.0.0.8"))).isTrue();
        assertThat(strangers.addresses()).isEqualTo(2);
    }

    private static final class Stranger implements UnauthenticatedConnections.Stranger {
        private final String address;
        private boolean closed;

        Stranger(String address) {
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
