package io.ratiskv.client.internal.connection;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Put;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SilentHost;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has the address of a follower, and cannot connect to the address that the leader advertises. */
class DetourTest {
    /** A call that succeeds has not waited for this timeout. */
    private static final Duration NEVER = Duration.ofHours(1);

    private static final CallOptions OPTIONS =
            new CallOptions(TIMEOUT, Consistency.LINEARIZABLE, 0, true, List.of(), () -> null);

    private final FakeStore store = new FakeStore();
    private final FakeMember leader = FakeMember.start(store);
    private final FakeMember follower = FakeMember.start(store);
    private final String internal = "leader.internal:" + leader.port();
    private final List<Cluster> clients = new ArrayList<>();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private volatile boolean resolves;
    private volatile boolean hangs;

    @AfterEach
    void close() {
        testEnded.complete(true);
        clients.forEach(client -> client.close(Duration.ZERO));
        leader.close();
        follower.close();
    }

    @Test
    void a_write_reaches_a_leader_whose_name_does_not_resolve() {
        leaderAdvertises(internal);
        Cluster client = client(NEVER, follower.address());

        put(client);
        put(client);

        assertThat(leader.seen(BodyCase.PUT)).isNotEmpty();
        assertThat(tunnels()).hasSize(1);
    }

    @Test
    void a_write_does_not_wait_for_a_connection_that_is_never_established() {
        hangs = true;
        leaderAdvertises(internal);

        put(client(NEVER, follower.address()));

        assertThat(tunnels()).hasSize(1);
    }

    @Tag("extended")
    @Test
    void a_write_reaches_a_leader_at_whose_address_another_program_listens() {
        try (SilentHost silent = SilentHost.start();
                FakeMember otherCluster = FakeMember.start(new FakeStore())) {
            otherCluster.welcome(Welcome.newBuilder().setVersion(1).setClusterId("other"));
            follower.welcome(Welcome.newBuilder().setVersion(1).setClusterId("own"));

            for (String address : List.of(silent.address(), otherCluster.address())) {
                leaderAdvertises(address);
                put(client(Duration.ofSeconds(2), follower.address()));
            }

            assertThat(otherCluster.seen()).isEmpty();
        }
    }

    @Test
    void a_first_call_for_one_member_connects_to_a_relay_and_waits_for_the_tunnel() {
        leaderAdvertises(internal);

        assertThat(client(NEVER, follower.address())
                        .call(AdminRpcs.status(internal), OPTIONS)
                        .join()
                        .memberId())
                .isEqualTo(leader.address());
        assertThat(client(NEVER, internal, follower.address())
                        .call(AdminRpcs.status(internal), OPTIONS)
                        .join()
                        .memberId())
                .isEqualTo(leader.address());
    }

    @Test
    void a_member_that_is_down_causes_no_tunnel_and_both_failures_are_reported() {
        leaderAdvertises(internal);
        leader.close();

        assertThatThrownBy(client(NEVER, follower.address()).call(AdminRpcs.status(internal), OPTIONS)::join)
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("no such host: leader.internal, and the relay cannot reach it either");
        assertThat(tunnels()).isEmpty();
    }

    @Test
    void a_member_that_offers_no_tunnel_is_not_asked_for_one() {
        assertThatThrownBy(client(NEVER, follower.address()).call(AdminRpcs.status(internal), OPTIONS)::join)
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("no such host: leader.internal");
        assertThat(follower.seen()).isEmpty();
    }

    @Test
    void a_relay_that_fails_is_replaced_within_the_call() {
        AtomicBoolean failed = new AtomicBoolean();
        follower.relaysTo(internal, leader).script(request -> failed.getAndSet(true) ? Action.SERVE : Action.BREAK);

        client(NEVER, follower.address())
                .call(AdminRpcs.status(internal), OPTIONS)
                .join();

        assertThat(tunnels()).hasSize(2);
    }

    @Test
    void a_write_whose_tunnel_breaks_is_applied_once() {
        leaderAdvertises(internal);
        Cluster client = client(NEVER, follower.address());
        long before = put(client);
        leader.next(BodyCase.PUT, Action.SERVE_AND_BREAK);

        assertThat(put(client)).isEqualTo(before + 1).isEqualTo(store.revision());
        assertThat(tunnels()).hasSize(2);
    }

    @Tag("extended")
    @Test
    void the_client_returns_to_a_direct_connection_and_closes_the_tunnel() {
        leaderAdvertises(internal);
        Cluster client = client(NEVER, follower.address());
        put(client);
        assertThat(leader.connections()).isZero();

        resolves = true;

        await().until(() -> leader.connections() == 1 && follower.connections() == 1);
        put(client);
        assertThat(tunnels()).hasSize(1);
    }

    @Test
    void an_address_that_has_worked_gets_a_tunnel_only_after_repeated_failures() {
        follower.relaysTo(internal, leader);
        resolves = true;
        SteppedTime time = SteppedTime.stopped();
        Cluster client = client(time, NEVER, follower.address());
        client.call(AdminRpcs.status(follower.address()), OPTIONS).join();
        client.call(AdminRpcs.status(internal), OPTIONS).join();
        resolves = false;
        leader.breakConnections();

        assertThatThrownBy(client.call(AdminRpcs.status(internal), OPTIONS)::join)
                .hasCauseInstanceOf(UnavailableException.class);
        client.call(AdminRpcs.status(follower.address()), OPTIONS).join();
        assertThat(follower.seen(BodyCase.TUNNEL)).isEmpty();

        time.start();

        await().pollInSameThread()
                .ignoreExceptions()
                .until(() -> client.call(AdminRpcs.status(internal), OPTIONS)
                        .join()
                        .memberId()
                        .equals(leader.address()));
        assertThat(tunnels()).hasSize(1);
    }

    @Test
    void a_tunnel_that_is_rejected_for_overload_is_not_retried_within_the_attempt() {
        follower.relaysTo(internal, leader).overloadTunnels();

        assertThatThrownBy(client(NEVER, internal, follower.address()).call(AdminRpcs.status(internal), OPTIONS)::join)
                .hasCauseInstanceOf(UnavailableException.class);

        assertThat(tunnels()).hasSize(1);
    }

    @Tag("extended")
    @Test
    void a_tunnel_whose_relay_freezes_is_replaced_by_one_through_another_member() {
        leaderAdvertises(internal);
        try (FakeMember third = FakeMember.start(store)) {
            third.relaysTo(internal, leader).script(request -> Action.notLeader(internal));
            Cluster client = client(NEVER, follower.address(), third.address());
            long before = put(client);

            (tunnels().isEmpty() ? third : follower).pause();

            assertThat(put(client)).isEqualTo(before + 1);
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_reaches_a_leader_that_drops_the_packets_of_this_client_before_any_connect_timeout(
            boolean wasConnected) {
        leaderAdvertises(internal);
        resolves = true;
        Cluster client = client(NEVER, internal, follower.address());
        if (wasConnected) {
            put(client);
        }

        hangs = true;
        leader.moveAway();
        put(client);

        assertThat(tunnels()).hasSize(1);
    }

    private void leaderAdvertises(String address) {
        follower.relaysTo(address, leader).script(request -> Action.notLeader(address));
    }

    private List<Request> tunnels() {
        return follower.seen(BodyCase.TUNNEL).stream()
                .filter(request -> !request.getTunnel().getProbe())
                .toList();
    }

    private static long put(Cluster client) {
        return client.call(KeyRpcs.put(Put.of("key", "value")), OPTIONS).join().revision();
    }

    private InetAddress[] addresses(String host) throws UnknownHostException {
        if (hangs) {
            testEnded.join();
        }
        if (!resolves) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }

    private Cluster client(Duration connectTimeout, String... endpoints) {
        return client(SteppedTime.running(), connectTimeout, endpoints);
    }

    private Cluster client(SteppedTime time, Duration connectTimeout, String... endpoints) {
        ClientSettings settings = new ClientSettings(
                List.of(endpoints),
                "test",
                Optional.empty(),
                Optional.empty(),
                TIMEOUT,
                Consistency.LINEARIZABLE,
                100,
                connectTimeout,
                Duration.ofMillis(500),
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
        Cluster client = new ConnectedCluster(settings, this::addresses, NEVER, name -> time);
        clients.add(client);
        return client;
    }
}
