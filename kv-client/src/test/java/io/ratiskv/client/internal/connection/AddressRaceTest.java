package io.ratiskv.client.internal.connection;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SilentHost;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.protocol.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A host name with several addresses, of which only some respond. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "others have one loopback address, not a range of them")
class AddressRaceTest {
    /** Waiting for an unresponsive address would exceed the deadline of the call. */
    private static final Duration CONNECT_TIMEOUT = BEYOND_TIMEOUT;

    private final FakeStore store = new FakeStore();

    @Tag("extended")
    @Test
    void a_call_finds_the_only_responsive_address_of_a_host() throws IOException {
        try (FakeMember member = FakeMember.start(store, loopback(4), 0);
                SilentHost hangs = SilentHost.start(loopback(2), member.port());
                SilentHost gone = SilentHost.dropping(loopback(3), member.port())) {
            // The order is random each time.
            for (int i = 0; i < 5; i++) {
                assertThat(ask(member.port(), TIMEOUT, loopback(2), loopback(3), loopback(4))
                                .entries())
                        .isEmpty();
            }
        }
    }

    @Test
    void the_failure_of_each_address_is_reported_when_none_responds() throws IOException {
        FakeMember gone = FakeMember.start(store, loopback(2), 0);
        gone.close();
        // A process that has just begun needs longer than that for its first call.
        await().untilAsserted(() -> assertThatThrownBy(
                        () -> ask(gone.port(), Duration.ofMillis(300), loopback(2), loopback(3)))
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("127.0.0.2: cannot connect: Connection refused")
                .hasMessageContaining("127.0.0.3: cannot connect: Connection refused"));
    }

    @Tag("extended")
    @Test
    void a_call_fails_over_to_the_next_address_when_a_member_stops_responding() {
        // A client that waited the three seconds of a single-address host would fail every time; a busy machine fails
        // only occasionally.
        await().pollInSameThread()
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof UnavailableException)
                .untilAsserted(() -> assertThat(
                                askAfterOneFellSilent(Duration.ofMillis(2_900)).entries())
                        .isEmpty());
    }

    private RangeResult askAfterOneFellSilent(Duration deadline) throws IOException {
        try (FakeMember one = FakeMember.start(store, loopback(2), 0);
                FakeMember two = FakeMember.start(store, loopback(3), one.port())) {
            ConnectedCluster cluster = cluster(one.port(), loopback(2), loopback(3));
            try {
                range(cluster, TIMEOUT);
                // Both may have been dialled.
                FakeMember asked = one.seen(Request.BodyCase.RANGE).isEmpty() ? two : one;
                asked.pause();
                return range(cluster, deadline);
            } finally {
                cluster.close(Duration.ZERO);
            }
        }
    }

    private static RangeResult ask(int port, Duration deadline, InetAddress... addresses) {
        ConnectedCluster cluster = cluster(port, addresses);
        try {
            return range(cluster, deadline);
        } finally {
            cluster.close(Duration.ZERO);
        }
    }

    private static RangeResult range(Cluster cluster, Duration deadline) {
        return cluster.range(Range.all(), new CallOptions(deadline, Consistency.LOCAL, 0, true, List.of(), () -> null))
                .join();
    }

    private static ConnectedCluster cluster(int port, InetAddress... addresses) {
        ClientSettings settings = new ClientSettings(
                List.of("members.example:" + port),
                "test",
                Optional.empty(),
                Optional.empty(),
                TIMEOUT,
                Consistency.LOCAL,
                100,
                CONNECT_TIMEOUT,
                Duration.ofMillis(200),
                Duration.ZERO,
                1 << 20,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new ConnectedCluster(
                settings, host -> addresses.clone(), Duration.ofHours(1), name -> SteppedTime.running());
    }

    private static InetAddress loopback(int last) throws IOException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }
}
