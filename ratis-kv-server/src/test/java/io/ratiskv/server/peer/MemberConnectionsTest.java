package io.ratiskv.server.peer;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.transport.NetLoops;
import io.ratiskv.server.transport.TestMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemberConnectionsTest {

    private final NetLoops loops = new NetLoops(1);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final LogTimeBound logTime = new LogTimeBound(OptionalLong::empty, System::nanoTime);
    private final MemberConnections connections = connections(BEYOND_TIMEOUT, System::nanoTime);

    MemberConnectionsTest() {
        timer.scheduleAtFixedRate(connections::tick, 10, 10, TimeUnit.MILLISECONDS);
    }

    @AfterEach
    void close() {
        connections.close();
        timer.shutdownNow();
        loops.close();
    }

    @Test
    void term_and_read_index_requests_return_the_values_of_the_member() throws Exception {
        try (TestMember member = member("n1", 0)) {
            member.term = OptionalLong.of(7);

            assertThat(term(peer("n1", member))).isEqualTo(7);
            assertThat(connections
                            .readIndexFrom(peer("n1", member), "n2", 1)
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(10);
        }
    }

    @Test
    void a_comparison_with_many_of_the_longest_keys_does_not_close_the_connection() throws Exception {
        ByteString position = ByteString.copyFrom(new byte[2 * 16_384]);
        HashResponse.Builder large = HashResponse.newBuilder();
        for (int i = 0; i < 20; i++) {
            large.getComparisonBuilder()
                    .getFindingsBuilder()
                    .addDifferencesBuilder()
                    .setFrom(position)
                    .setTo(position);
        }
        ComparisonRequest.Builder request = ComparisonRequest.newBuilder();
        request.getRowsBuilder().setFrom(position);
        try (TestMember member = member("n1", 0)) {
            member.hash = large.build();

            assertThat(connections
                            .compare(peer("n1", member), request.build())
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(member.hash);
        }
    }

    @Test
    void all_requests_to_a_member_share_one_connection() throws Exception {
        try (TestMember member = member("n1", 0)) {
            for (int i = 0; i < 100; i++) {
                term(peer("n1", member));
            }

            assertThat(member.frontEnd.connections()).isEqualTo(1);
        }
    }

    @Test
    void a_lost_connection_is_reported_without_a_request_and_a_failed_attempt_is_not() throws Exception {
        AtomicInteger losses = new AtomicInteger();
        connections.whenLost(losses::incrementAndGet);
        Peer peer;
        try (TestMember member = member("n1", 0)) {
            peer = peer("n1", member);
            term(peer);
            assertThat(losses).hasValue(0);
        }
        await().until(() -> losses.get() == 1);
        assertThat(connections.connected(peer)).isFalse();

        assertThatThrownBy(() -> term(peer)).hasMessageContaining("n1");
        assertThat(losses).hasValue(1);
    }

    @Test
    void a_member_that_is_gone_fails_fast_and_is_found_again_when_it_is_back() throws Exception {
        int port;
        try (TestMember member = member("n1", 0)) {
            port = member.frontEnd.address().getPort();
            term(peer("n1", member));
        }
        Peer peer = new Peer("n1", "127.0.0.1:" + port);
        assertThatThrownBy(() -> term(peer)).hasMessageContaining("n1");

        try (TestMember back = member("n1", port)) {
            back.term = OptionalLong.of(9);
            await().ignoreExceptions().until(() -> term(peer) == 9);
        }
    }

    @Test
    void a_request_fails_if_the_member_responds_under_another_name() throws Exception {
        try (TestMember member = member("n3", 0)) {
            Peer wrong = new Peer("n1", "127.0.0.1:" + member.frontEnd.address().getPort());

            assertThatThrownBy(() -> term(wrong)).hasMessageContaining("calls itself n3");
        }
    }

    @Test
    void a_request_fails_if_the_member_belongs_to_another_cluster() throws Exception {
        MemberConnections others = new MemberConnections(
                loops,
                "shop",
                "n2",
                new MemberConnections.Limits(BEYOND_TIMEOUT, Duration.ZERO, 8),
                Runnable::run,
                System::nanoTime,
                logTime,
                null);
        try (TestMember member = member("n1", 0)) {
            assertThatThrownBy(() -> others.termOf(peer("n1", member)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("WRONG_CLUSTER")
                    .hasRootCauseInstanceOf(AddressProbe.WrongCluster.class);
        } finally {
            others.close();
        }
    }

    @Test
    void a_term_request_fails_if_the_member_has_no_term_to_report() throws Exception {
        try (TestMember member = member("n1", 0)) {
            member.term = OptionalLong.empty();

            assertThatThrownBy(() -> term(peer("n1", member))).hasMessageContaining("UNAVAILABLE");
        }
    }

    @Test
    void a_read_index_request_to_a_follower_fails() throws Exception {
        try (TestMember member = member("n1", 0)) {
            member.group.become(FakeLog.follower(3));

            assertThatThrownBy(() -> connections
                            .readIndexFrom(peer("n1", member), "n2", 1)
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("n1");
        }
    }

    @Test
    void a_leader_that_is_not_ready_gives_no_index() throws Exception {
        try (TestMember member = member("n1", 0)) {
            member.group.become(new LogStatus(LogStatus.Role.LEADER, 3, false, "n1", "h:1", 5, 5));

            assertThatThrownBy(() -> connections
                            .readIndexFrom(peer("n1", member), "n2", 1)
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("UNAVAILABLE");
        }
    }

    @Test
    void an_unresolvable_host_fails_the_request_with_an_error_that_names_the_host() {
        assertThatThrownBy(() -> term(new Peer("n9", "no-such-host.invalid:7100")))
                .hasMessageContaining("no such host")
                .hasMessageContaining("no-such-host.invalid");
    }

    @Test
    void requests_to_an_unresponsive_member_time_out_and_their_number_is_bounded() throws Exception {
        AtomicLong nanos = new AtomicLong();
        MemberConnections hasty = connections(BEYOND_TIMEOUT, nanos::get);
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Peer peer = new Peer("n1", "127.0.0.1:" + silent.getLocalPort());
            CompletableFuture<Long> first = hasty.termOf(peer);
            for (int i = 0; i < 7; i++) {
                hasty.termOf(peer);
            }
            assertThat(hasty.termOf(peer)).isCompletedExceptionally();

            // On the event loop, which has then noted the time of each request.
            loops.group()
                    .submit(() -> nanos.addAndGet(BEYOND_TIMEOUT.toNanos()))
                    .get();
            hasty.tick();

            assertThatThrownBy(() -> first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("does not respond");
            await().until(() -> !hasty.termOf(peer).isCompletedExceptionally());
        } finally {
            hasty.close();
        }
    }

    @Test
    void a_request_without_a_response_times_out_when_its_timer_fires_and_is_not_checked_earlier() throws Exception {
        Duration timeout = Duration.ofMillis(500);
        MemberConnections alarmed = connections(timeout, System::nanoTime);
        AlarmClock alarm = new AlarmClock(AlarmClock.Scheduler.of(timer), System::nanoTime);
        AtomicInteger checks = new AtomicInteger();
        alarm.runs("look", () -> {
            checks.incrementAndGet();
            alarmed.tick();
        });
        alarmed.tickedBy(alarm);
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Long> question = alarmed.termOf(new Peer("n1", "127.0.0.1:" + silent.getLocalPort()));
            assertThatThrownBy(() -> question.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("does not respond");
            assertThat(checks).hasValueLessThan(10);
        } finally {
            alarmed.close();
        }
    }

    @Test
    void no_member_is_asked_after_closing() {
        connections.close();

        assertThat(connections.termOf(new Peer("n1", "127.0.0.1:1"))).isCompletedExceptionally();
    }

    private MemberConnections connections(Duration timeout, LongSupplier nanoTime) {
        return new MemberConnections(
                loops,
                "test",
                "n2",
                new MemberConnections.Limits(timeout, Duration.ofMillis(20), 8),
                Runnable::run,
                nanoTime,
                logTime,
                null);
    }

    private long term(Peer peer) throws Exception {
        return connections.termOf(peer).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static Peer peer(String id, TestMember member) {
        InetSocketAddress address = member.frontEnd.address();
        return new Peer(id, "127.0.0.1:" + address.getPort());
    }

    private static TestMember member(String id, int port) throws IOException {
        return new TestMember(id, port, TestMember.longTimeouts(), TestMember.quietly());
    }
}
