package io.ratiskv.client.internal.connection.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.simulation.SimulatedThread;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.LeaderHint;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MembersTest {
    private static final Endpoint ONE = Endpoint.parse("one.example:7101");
    private static final Endpoint TWO = Endpoint.parse("two.example:7101");
    private static final Endpoint THREE = Endpoint.parse("three.example:7101");

    private final SimulatedThread time = new SimulatedThread(1);
    private final List<Runnable> lookUps = new ArrayList<>();
    // Lookups never finish, so a dialed endpoint stays silent until the test closes the connection.
    private final Dialer dialer = new Dialer(
            time, lookUps::add, InetAddress::getAllByName, Hello.getDefaultInstance(), Duration.ofMinutes(1), null);
    private final Members members =
            new Members(List.of(ONE, TWO, THREE), null, List::of, dialer, Duration.ofMinutes(1));

    @Test
    void an_unresponsive_member_is_reconnected_in_the_background_while_others_are_chosen() {
        members.connection(ONE).close("no greeting within 2000 ms", null);
        lookUps.clear();

        Set<Endpoint> asked = new HashSet<>();
        time.run(Duration.ofSeconds(1).toNanos());
        asked.add(members.draw(Set.of()));
        for (int i = 0; i < 30; i++) {
            asked.add(members.choose(Route.ANY, Set.of()));
        }

        assertThat(asked).containsExactlyInAnyOrder(TWO, THREE);
        assertThat(lookUps).as("connections that are made, with nobody waiting").hasSize(1);
    }

    @Test
    void an_unresponsive_member_is_chosen_when_no_other_is_left() {
        members.connection(ONE);
        members.connection(ONE).overdue(time.nanoTime());

        assertThat(members.draw(Set.of(TWO, THREE))).isNull();
        assertThat(members.choose(Route.ANY, Set.of(TWO, THREE))).isEqualTo(ONE);
    }

    @Test
    void a_member_whose_connection_is_overdue_is_avoided() {
        members.connection(ONE).overdue(time.nanoTime() - Duration.ofSeconds(1).toNanos());

        assertThat(members.choose(Route.ANY, Set.of(TWO))).isEqualTo(THREE);
    }

    @Test
    void an_address_that_has_never_worked_does_not_hide_that_the_only_relay_rejects_the_client() {
        Members outside = new Members(List.of(ONE), null, List::of, dialer, Duration.ofMinutes(1));
        KvException denied = new PermissionDeniedException("wrong password", null);
        outside.notLeader(
                ONE, LeaderHint.newBuilder().setClientAddress(TWO.toString()).build());
        outside.connection(ONE).close("wrong password", denied);
        assertThat(outside.failures().permanentError(Route.LEADER)).isNull();

        outside.connection(TWO).close("no such host: two.example", null);

        assertThat(outside.failures().permanentError(Route.LEADER)).isSameAs(denied);
    }

    @Test
    void a_watch_starts_at_the_nearest_member_unless_that_is_unresponsive() {
        Members near = new Members(List.of(ONE, TWO), THREE, List::of, dialer, Duration.ofMinutes(1));
        for (int i = 0; i < 30; i++) {
            assertThat(near.draw(Set.of())).isEqualTo(THREE);
        }

        near.connection(THREE).close("no greeting within 2000 ms", null);

        assertThat(near.draw(Set.of())).isIn(ONE, TWO);
    }
}
