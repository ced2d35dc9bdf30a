package io.ratiskv.jepsen.proxy;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.ratiskv.jepsen.proxy.ProxyFaults.Duplicates;
import io.ratiskv.jepsen.wire.Frames;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WatchResponse;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FrameProxyTest {
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final long SEED = 42;

    private EchoMember member;
    private FrameProxy proxy;

    @BeforeEach
    void start() throws IOException {
        member = new EchoMember();
        proxy = new FrameProxy(0, member.port(), SEED);
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        member.close();
    }

    @Test
    void a_proxy_without_faults_passes_everything_in_order() throws IOException {
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            for (int i = 1; i <= 100; i++) {
                assertThat(connection.put("k", "v").getPut().getRevision()).isEqualTo(i);
            }
        }
        assertThat(proxy.counts()).isEqualTo(new ProxyCounts(1, 100, 101, 0, 0, 0));
    }

    /** As clusters do that are restored under the addresses of one that has just ended. */
    @Test
    void once_a_proxy_is_closed_another_one_can_take_its_port() {
        int port = proxy.port();
        for (int i = 0; i < 1_000; i++) {
            proxy.close();
            proxy = new FrameProxy(port, member.port(), SEED);
        }
        assertThat(proxy.port()).isEqualTo(port);
    }

    /** Losing frames in the middle of a stream is what no connection does, and no client could notice. */
    @Test
    void responses_of_an_established_watch_stream_are_never_dropped() throws IOException {
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            connection.sendRaw(Frames.frame(Request.newBuilder()
                    .setRequestId(7)
                    .setWatch(WatchRequest.getDefaultInstance())
                    .build()));
            assertThat(connection.receive().getWatch().getKind()).isEqualTo(WatchResponse.Kind.CREATED);
            proxy.setFaults(ProxyFaults.lossy(1, 0));

            connection.sendRaw(Frames.frame(Request.newBuilder()
                    .setRequestId(8)
                    .setWatchControl(WatchControlRequest.newBuilder().setWatch(7))
                    .build()));
            assertThat(connection.receive().getWatch().getRevision()).isEqualTo(8);
        }
    }

    @Test
    void a_dropped_response_never_arrives_although_the_member_received_the_request() throws IOException {
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            proxy.setFaults(ProxyFaults.lossy(1, 0));
            connection.sendRaw(Frames.frame(putRequest(7)));
            await().until(() -> proxy.counts().droppedAnswers() == 1);

            proxy.setFaults(ProxyFaults.NONE);
            connection.sendRaw(Frames.frame(putRequest(8)));
            assertThat(connection.receive().getRequestId()).isEqualTo(8);
        }
        assertThat(member.requests()).isEqualTo(2);
        assertThat(proxy.counts().droppedAnswers()).isEqualTo(1);
    }

    @Test
    void the_welcome_frame_is_never_dropped() throws IOException {
        proxy.setFaults(ProxyFaults.lossy(1, 1));
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            assertThat(connection.welcome().getMemberId()).isEqualTo("echo");
        }
        assertThat(member.requests()).isZero();
    }

    @Test
    void the_same_seed_drops_the_same_responses_at_about_the_configured_rate() throws IOException {
        List<Integer> first = answered(proxy);
        try (FrameProxy again = new FrameProxy(0, member.port(), SEED);
                FrameProxy other = new FrameProxy(0, member.port(), SEED + 1)) {
            assertThat(answered(again)).isEqualTo(first);
            assertThat(answered(other)).isNotEqualTo(first);
        }
        assertThat(first.size()).isCloseTo(700, within(60));
    }

    /** Returns which of 1,000 pipelined requests get a response when 30 % of the responses are dropped. */
    private static List<Integer> answered(FrameProxy proxy) throws IOException {
        proxy.setFaults(ProxyFaults.lossy(0.3, 0));
        int count = 1_000;
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            for (int id = 1; id <= count; id++) {
                connection.sendRaw(Frames.frame(putRequest(id)));
            }
            List<Integer> ids = new ArrayList<>();
            await().until(() -> {
                ProxyCounts counts = proxy.counts();
                return counts.answers() + counts.droppedAnswers() == count + 1;
            });
            // The welcome counts as a response, and was read when the connection was opened.
            for (long i = proxy.counts().answers() - 1; i > 0; i--) {
                ids.add((int) connection.receive().getRequestId());
            }
            return ids;
        }
    }

    @Test
    void frames_between_members_are_neither_dropped_nor_duplicated() throws IOException {
        proxy.setFaults(ProxyFaults.lossy(1, 1));
        try (WireConnection connection =
                WireConnection.open(proxy.port(), TIMEOUT, WireConnection.hello("member/n2"))) {
            assertThat(connection.put("k", "v").hasPut()).isTrue();
        }
        assertThat(member.requests()).isEqualTo(1);
    }

    @Test
    void a_duplicate_request_on_a_separate_connection_reaches_the_member_and_its_response_is_discarded()
            throws IOException {
        proxy.setFaults(ProxyFaults.lossy(0, 1));
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            connection.put("k", "v");
            await().until(() -> member.requests() == 2);
            assertThat(connection.put("k", "v").hasPut()).isTrue();
            await().until(() -> member.requests() == 4);
        }
        assertThat(proxy.counts().answers()).isEqualTo(3);
        assertThat(proxy.counts().duplicatedRequests()).isEqualTo(2);
    }

    @Test
    void a_duplicate_request_on_the_same_connection_gets_one_or_two_responses_as_configured() throws IOException {
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            proxy.setFaults(ProxyFaults.lossy(0, 1).with(Duplicates.SAME_CONNECTION_ONE_ANSWER, Duration.ZERO));
            connection.sendRaw(Frames.frame(putRequest(7)));
            assertThat(connection.receive().getPut().getRevision()).isEqualTo(1);
            await().until(() -> proxy.counts().droppedAnswers() == 1);

            proxy.setFaults(ProxyFaults.lossy(0, 1).with(Duplicates.SAME_CONNECTION_BOTH_ANSWERS, Duration.ZERO));
            connection.sendRaw(Frames.frame(putRequest(8)));
            assertThat(connection.receive().getPut().getRevision()).isEqualTo(3);
            assertThat(connection.receive().getPut().getRevision()).isEqualTo(4);
        }
    }

    @Test
    void a_delayed_duplicate_request_reaches_the_member_and_its_response_is_dropped() throws IOException {
        proxy.setFaults(ProxyFaults.lossy(0, 1).with(Duplicates.SAME_CONNECTION_ONE_ANSWER, Duration.ofMillis(300)));
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            connection.put("k", "v");
            await().until(() -> proxy.counts().droppedAnswers() == 1);
        }
        assertThat(member.requests()).isEqualTo(2);
    }

    @Test
    void delayed_frames_keep_their_order() throws IOException {
        proxy.setFaults(ProxyFaults.NONE.delayedUpTo(Duration.ofMillis(20)));
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            for (int id = 1; id <= 50; id++) {
                connection.sendRaw(Frames.frame(putRequest(id)));
            }
            for (int id = 1; id <= 50; id++) {
                assertThat(connection.receive().getRequestId()).isEqualTo(id);
            }
        }
    }

    @Test
    void a_cut_closes_existing_connections_and_allows_new_connections() throws IOException {
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            proxy.cutAll();
            assertThatThrownBy(connection::receive).isInstanceOfAny(EOFException.class, IOException.class);
        }
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            assertThat(connection.put("k", "v").hasPut()).isTrue();
        }
        assertThat(proxy.counts().cutConnections()).isEqualTo(1);
    }

    @Test
    void a_one_way_partition_holds_frames_until_it_is_healed() throws IOException {
        try (WireConnection connection = WireConnection.open(proxy.port(), TIMEOUT)) {
            proxy.silenceTowardsClient();
            CompletableFuture<Long> revision = CompletableFuture.supplyAsync(() -> put(connection));
            await().until(() -> member.requests() == 1);
            assertThat(revision).isNotDone();
            proxy.heal();
            assertThat(revision).succeedsWithin(TIMEOUT).isEqualTo(1L);

            proxy.silenceTowardsMember();
            CompletableFuture<Long> next = CompletableFuture.supplyAsync(() -> put(connection));
            assertThat(member.requests()).isEqualTo(1);
            proxy.heal();
            assertThat(next).succeedsWithin(TIMEOUT).isEqualTo(2L);
        }
    }

    @Test
    void a_request_through_the_proxy_fails_if_the_member_is_down() throws IOException {
        member.close();
        // The port is now free, and may even be taken by this connection itself; in that case, retry.
        await().untilAsserted(() -> assertThatThrownBy(() -> {
                    try (WireConnection open = WireConnection.open(proxy.port(), SHORT)) {
                        open.put("k", "v");
                    }
                })
                .isInstanceOf(IOException.class));
    }

    private static long put(WireConnection connection) {
        try {
            return connection.put("k", "v").getPut().getRevision();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static Request putRequest(long id) {
        return Request.newBuilder()
                .setRequestId(id)
                .setPut(PutRequest.getDefaultInstance())
                .build();
    }
}
