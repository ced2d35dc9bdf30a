package io.ratiskv.client.internal.connection.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Connection.Progress;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.internal.connection.transport.PendingConnections;
import io.ratiskv.client.simulation.SimulatedThread;
import io.ratiskv.protocol.Hello;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReachabilityTest {
    private static final Endpoint ENDPOINT = Endpoint.parse("one.example:7101");
    private static final Duration NEVER = Duration.ofHours(1);

    private final Reachability foreign = new Reachability(false, NEVER);
    private final Reachability configured = new Reachability(true, NEVER);
    private final ConnectionPool observer = new ConnectionPool(
            List.of(ENDPOINT),
            null,
            List::of,
            new Dialer(
                    new SimulatedThread(1),
                    lookUp -> {},
                    InetAddress::getAllByName,
                    Hello.getDefaultInstance(),
                    NEVER,
                    null));

    @Test
    void a_pending_connection_is_blocked_only_at_a_foreign_address_that_never_accepted_or_worked() {
        assertThat(foreign.isBlocked(connection(Progress.NONE))).isTrue();
        assertThat(foreign.isBlocked(connection(Progress.ACCEPTED))).isFalse();
        assertThat(configured.isBlocked(connection(Progress.NONE))).isFalse();

        foreign.worked();

        assertThat(foreign.isBlocked(connection(Progress.NONE))).isFalse();
    }

    @Test
    void a_configured_member_that_accepts_connections_and_is_silent_is_never_blocked() {
        assertThat(configured.isBlocked(connection(Progress.ACCEPTED))).isFalse();
        assertThat(failuresUntilBlocked(configured, Progress.ACCEPTED)).isZero();
    }

    @Test
    void a_member_that_responds_is_never_blocked() {
        assertThat(failuresUntilBlocked(foreign, Progress.ANSWERED)).isZero();
    }

    @Test
    void one_refusal_blocks_a_configured_address_but_one_timeout_does_not() {
        Reachability timingOut = new Reachability(true, Duration.ZERO);

        assertThat(failuresUntilBlocked(configured, Progress.NONE)).isOne();
        assertThat(failuresUntilBlocked(timingOut, Progress.NONE)).isEqualTo(Reachability.FAILURES_MIN);
    }

    @Test
    void an_address_that_has_worked_is_blocked_only_by_consecutive_failures() {
        foreign.worked();
        fail(foreign, Progress.NONE, false);
        fail(foreign, Progress.ACCEPTED, false);

        assertThat(failuresUntilBlocked(foreign, Progress.NONE)).isEqualTo(Reachability.FAILURES_MIN);
        assertThat(foreign.isBlockedAtOnce(fail(foreign, Progress.NONE, false))).isFalse();
        assertThat(foreign.isBlocked(connection(Progress.NONE))).isFalse();
    }

    @Test
    void a_foreign_address_that_accepts_is_blocked_by_a_permanent_error_or_by_consecutive_failures() {
        assertThat(foreign.isBlocked(fail(foreign, Progress.ACCEPTED, true))).isTrue();

        foreign.forgetFailures();

        assertThat(failuresUntilBlocked(foreign, Progress.ACCEPTED)).isEqualTo(Reachability.FAILURES_MIN);
    }

    /** Returns 0 if many failures do not block the address. */
    private int failuresUntilBlocked(Reachability address, Progress progress) {
        for (int failures = 1; failures <= 10 * Reachability.FAILURES_MIN; failures++) {
            if (address.isBlocked(fail(address, progress, false))) {
                return failures;
            }
        }
        return 0;
    }

    private Connection fail(Reachability address, Progress progress, boolean permanent) {
        Connection direct = connection(progress);
        direct.close("failed on purpose", null);
        address.closed(direct, permanent);
        return direct;
    }

    private Connection connection(Progress progress) {
        return PendingConnections.direct(ENDPOINT, progress, observer);
    }
}
