package io.ratiskv.server.transport.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.SomePermissions;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
    private static final Caller ANN = Caller.certificate("ann");
    private static final Caller BOB = Caller.password("bob");

    private final Permissions permissions =
            SomePermissions.after("begin: true", "add_user { name: 'ann' }", "add_user { name: 'bob' }");
    private final ConnectionSlots slots = new ConnectionSlots(40, Duration.ZERO);

    @Test
    void one_user_gets_at_most_nine_tenths_of_the_slots_across_login_methods() {
        assertThat(granted(ANN, 50)).isEqualTo(36);
        assertThat(granted(Caller.password("ann"), 1)).isZero();
        assertThat(granted(BOB, 50)).isEqualTo(4);
    }

    @Test
    void administrators_and_members_connect_to_a_full_member() {
        assertThat(granted(ANN, 20) + granted(BOB, 50)).isEqualTo(40);
        assertThat(granted(Caller.password("admin"), 50)).isEqualTo(ConnectionSlots.BEYOND_LIMIT_MAX);
        assertThat(granted(Caller.member("n2"), 1)).isEqualTo(1);
    }

    @Test
    void a_connection_has_one_slot_until_it_is_released() {
        Object connection = new Object();
        assertThat(slots.take(connection, Caller.member("n1"), permissions)).isNull();
        assertThat(slots.take(connection, ANN, permissions)).isNull();
        assertThat(granted(Caller.NOBODY, 50)).isEqualTo(39);

        slots.release(connection);
        slots.release(connection);
        assertThat(granted(Caller.NOBODY, 50)).isEqualTo(1);
    }

    private long granted(Caller caller, int connections) {
        return IntStream.range(0, connections)
                .filter(i -> slots.take(new Object(), caller, permissions) == null)
                .count();
    }
}
