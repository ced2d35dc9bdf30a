package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.gateway.wire.KvWire.DeleteRangeRequest;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.RangeRequest;
import io.ratiskv.gateway.wire.KvWire.RequestOp;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchProgressRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchResponse;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bad requests and clients that stall. After each test, the gateway must have released everything and still serve. */
class PressureIT {
    private static final long BUDGET = 32 << 20;
    private static final ByteString MEGABYTE = ByteString.copyFrom(new byte[1 << 20]);
    private static final String USED = "ratiskv_gateway_memory_used_bytes";

    /** The least time for which the gateway keeps a stalled transfer if it has enough memory. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(1);

    /** The number of watches that are read. */
    private static final int READERS = Integer.getInteger("pressure.watches", 1000);

    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static GatewayProcess gateway;
    private static Stubs stubs;

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(directory.resolve("n1")).awaitReady();
        gateway = GatewayProcess.start(
                member.endpoint(),
                directory,
                "--gateway.response-bytes=" + BUDGET,
                "--gateway.max-watches=" + (READERS + 1000));
        stubs = new Stubs(gateway.port());
    }

    @AfterAll
    static void stop() throws Exception {
        stubs.close();
        gateway.close();
        member.close();
    }

    @AfterEach
    void the_gateway_releases_all_memory_and_watches_and_logs_no_error() {
        await().untilAsserted(() -> {
            assertThat(Metrics.value(gateway, USED)).isZero();
            assertThat(Metrics.value(gateway, "ratiskv_gateway_watches")).isZero();
        });
        assertThat(stubs.put("alive", ByteString.EMPTY)).isPositive();
        assertThat(gateway.process().log()).doesNotContain("ERROR");
    }

    @Test
    void oversized_malformed_and_deeply_nested_grpc_requests_are_refused() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(Stubs.bytes("large"));
        assertThat(stubs.outcome(
                        Rpcs.PUT,
                        put.setValue(ByteString.copyFrom(new byte[1_700_000])).build()))
                .isEqualTo("INVALID_ARGUMENT: etcdserver: request is too large");
        assertThat(stubs.outcome(
                        Rpcs.PUT,
                        put.setValue(ByteString.copyFrom(new byte[20 << 20])).build()))
                .asString()
                .startsWith("RESOURCE_EXHAUSTED: grpc: received message larger than max");
        assertThat(stubs.outcome(Rpcs.PUT, put.setKey(MEGABYTE).clearValue().build()))
                .isEqualTo("INVALID_ARGUMENT: etcdserver: request is too large");
        assertThat(stubs.outcome(Rpcs.TXN, nested(20))).asString().startsWith("INVALID_ARGUMENT");
        assertThat(stubs.outcome(Rpcs.TXN, nested(300))).asString().startsWith("INTERNAL: grpc: error unmarshalling");

        // The bytes of a key are not a comparison.
        var mistyped =
                Rpcs.PUT.toBuilder().setFullMethodName("etcdserverpb.KV/Txn").build();
        assertThat(stubs.outcome(mistyped, put.setKey(Stubs.bytes("~~~")).build()))
                .asString()
                .startsWith("INTERNAL: grpc: error unmarshalling");
        var unknown =
                Rpcs.PUT.toBuilder().setFullMethodName("etcdserverpb.KV/Other").build();
        assertThat(stubs.outcome(unknown, put.build())).asString().startsWith("UNIMPLEMENTED");

        var compressed = stubs.channel.newCall(Rpcs.PUT, Stubs.options().withCompression("gzip"));
        assertThat(ClientCalls.futureUnaryCall(
                        compressed, put.setValue(MEGABYTE).build()))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("compressed messages are not supported");
    }

    private static TxnRequest nested(int depth) {
        TxnRequest txn = TxnRequest.getDefaultInstance();
        for (int i = 0; i < depth; i++) {
            txn = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                    .build();
        }
        return txn;
    }

    @Test
    void oversized_malformed_and_deeply_nested_json_requests_are_refused() throws IOException {
        assertThat(post("kv/put", "{\"key\":")).startsWith("HTTP/1.1 400").contains("invalid JSON request");
        assertThat(post("kv/put", "[]")).contains("must be a JSON object");
        assertThat(post("kv/put", "{\"key\":\"*\"}")).startsWith("HTTP/1.1 400");
        assertThat(post("kv/put", "{\"other\":" + "[".repeat(100_000))).contains("nesting depth");
        assertThat(post("kv/txn", "{\"compare\":[" + "{},".repeat(500_000) + "{}]}"))
                .contains("Token count");
        assertThat(post("kv/txn", "{\"compare\":[{\"key\":\"YQ==\",\"target\":\"MODD\"}]}"))
                .contains("target must be one of");
        assertThat(post("kv/put", " ".repeat(6 << 20))).contains("request is too large");
        assertThat(post("kv/other", "{}")).startsWith("HTTP/1.1 404");
        assertThat(exchange("GET /v3/kv/range HTTP/1.1\r\nHost: localhost\r\n", ""))
                .startsWith("HTTP/1.1 405");
    }

    @Test
    void a_web_page_can_neither_write_nor_read() throws IOException {
        String put = "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nOrigin: http://page.example\r\n";
        assertThat(exchange(put, "{\"key\":\"cGFnZQ==\"}")).startsWith("HTTP/1.1 403");
        assertThat(exchange("GET /v1/keys/alive HTTP/1.1\r\nHost: page.example:2379\r\n", ""))
                .startsWith("HTTP/1.1 403");
        assertThat(exchange("GET /version HTTP/1.1\r\nHost: [::1]:2379\r\n", ""))
                .contains("\"etcdserver\":\"3.5.16\"");
    }

    @Test
    void requests_that_never_finish_are_dropped_while_small_ones_are_served() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                Socket socket = connect();
                stalled.add(socket);
                socket.getOutputStream()
                        .write("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3000000\r\n\r\n"
                                .getBytes(UTF_8));
                socket.getOutputStream().write(new byte[2 << 20]);
                assertThat(Metrics.value(gateway, USED)).isLessThanOrEqualTo(BUDGET);
            }
            assertThat(stubs.put("small", ByteString.EMPTY)).isPositive();

            await().atMost(TRANSFER_TIMEOUT).until(() -> Metrics.value(gateway, USED) <= BUDGET / 2);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void large_ranges_are_served_or_refused_within_the_budget_and_unread_ones_are_dropped() throws IOException {
        for (int i = 0; i < 40; i++) {
            stubs.put("range/" + i, MEGABYTE);
        }
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(Stubs.bytes("range/"))
                .setRangeEnd(Stubs.bytes("range0"))
                .build();
        assertThat(stubs.outcome(Rpcs.RANGE, all)).isEqualTo("INVALID_ARGUMENT: etcdserver: request is too large");

        RangeRequest ten = all.toBuilder().setLimit(10).build();
        int logStart = gateway.process().log().length();
        try (Stubs stalled = new Stubs(gateway.port())) {
            for (int i = 0; i < 60; i++) {
                Stubs.Stream<RangeRequest, ?> call = stalled.open(Rpcs.RANGE, new Metadata());
                call.send(ten);
                call.call.halfClose();
            }
            await().atMost(TRANSFER_TIMEOUT)
                    .until(() -> gateway.process().log().substring(logStart).contains("or read its responses"));
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(() -> stubs.call(Rpcs.RANGE, ten).getKvsCount() == 10);
        }
    }

    @Test
    void unread_watches_stay_within_the_memory_budget_block_no_other_watch_and_miss_no_event() {
        int stuck = 1000;
        int writes = 20;
        ByteString value = ByteString.copyFrom(new byte[4096]);
        try (Stubs slow = new Stubs(gateway.port());
                var stalled = slow.open(Rpcs.WATCH, new Metadata());
                var reading = stubs.open(Rpcs.WATCH)) {
            stalled.call.request(stuck);
            create(stalled, "stalled", stuck);
            create(reading, "read", READERS);
            reading.send(watch("one too many"));
            assertThat(reading.next().getCancelReason()).contains("gateway.max-watches");

            List<Long> revisions = new ArrayList<>();
            List<Long> delays = new ArrayList<>();
            for (int i = 0; i < writes; i++) {
                revisions.add(stubs.put("stalled", value));
                long sent = System.nanoTime();
                long revision = stubs.put("read", ByteString.EMPTY);
                for (int watcher = 0; watcher < READERS; watcher++) {
                    assertThat(reading.next().getEvents(0).getKv().getModRevision())
                            .isEqualTo(revision);
                    delays.add(System.nanoTime() - sent);
                }
                assertThat(Metrics.value(gateway, USED)).isLessThan(BUDGET / 2);
            }
            delays.sort(null);
            System.out.printf(
                    "%d watches: p50 %d ms, p99 %d ms from a write to its event; the gateway has %d MiB%n",
                    READERS,
                    delays.get(delays.size() / 2) / 1_000_000,
                    delays.get(delays.size() / 100 * 99) / 1_000_000,
                    gateway.process().residentBytes().orElse(0) >> 20);

            stalled.call.request(Integer.MAX_VALUE);
            Map<Long, List<Long>> received = new HashMap<>();
            for (int i = 0; i < stuck * writes; i++) {
                WatchResponse response = stalled.next();
                received.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>())
                        .add(response.getEvents(0).getKv().getModRevision());
            }
            assertThat(received.values()).hasSize(stuck).containsOnly(revisions);
        }
    }

    @Test
    void buffered_events_are_dropped_for_a_range_and_read_again_in_order() {
        IntStream.range(0, 20).forEach(i -> stubs.put("needed/" + i, MEGABYTE));
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(Stubs.bytes("needed/"))
                .setRangeEnd(Stubs.bytes("needed0"))
                .build();
        int logStart = gateway.process().log().length();
        try (Stubs slow = new Stubs(gateway.port())) {
            var streams = IntStream.range(0, 3)
                    .mapToObj(i -> slow.open(Rpcs.WATCH, new Metadata()))
                    .toList();
            streams.forEach(stream -> stream.call.request(10));
            streams.forEach(stream -> create(stream, "dropped", 10));
            List<Long> revisions = IntStream.range(0, 16)
                    .mapToObj(i -> stubs.put("dropped", MEGABYTE.substring(0, 50_000)))
                    .toList();
            await().until(() -> Metrics.value(gateway, USED) > 10 << 20);

            assertThat(stubs.call(Rpcs.RANGE, range).getKvsCount()).isEqualTo(20);

            assertThat(gateway.process().log().substring(logStart)).doesNotContain("Closing the connection");
            streams.forEach(stream -> stream.call.request(Integer.MAX_VALUE));
            for (var stream : streams) {
                assertThat(Stream.generate(stream::next)
                                .limit(10L * revisions.size())
                                .collect(groupingBy(
                                        WatchResponse::getWatchId,
                                        mapping(response -> response.getHeader().getRevision(), toList())))
                                .values())
                        .containsOnly(revisions);
            }
        }
    }

    @Test
    void a_burst_of_large_ranges_on_many_connections_is_served_within_the_budget() {
        IntStream.range(0, 300).forEach(i -> stubs.put("burst/" + i, MEGABYTE.substring(0, 10_000)));
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(Stubs.bytes("burst/"))
                .setRangeEnd(Stubs.bytes("burst0"))
                .build();
        List<Stubs> callers =
                Stream.generate(() -> new Stubs(gateway.port())).limit(10).toList();
        try {
            var responses = IntStream.range(0, 40)
                    .mapToObj(i -> ClientCalls.futureUnaryCall(
                            callers.get(i % 10).channel.newCall(Rpcs.RANGE, Stubs.options()), range))
                    .toList();

            for (var response : responses) {
                assertThat(Metrics.value(gateway, USED)).isLessThanOrEqualTo(BUDGET);
                assertThat(response).succeedsWithin(TIMEOUT).matches(all -> all.getKvsCount() == 300);
            }
        } finally {
            callers.forEach(Stubs::close);
        }
    }

    @Test
    void a_burst_of_writes_that_the_gateway_cannot_forward_as_fast_reaches_every_watch_in_order() {
        int writes = 300;
        try (var stream = stubs.open(Rpcs.WATCH, new Metadata());
                KvClient db = KvClient.builder()
                        .endpoints(member.endpoint())
                        .deadline(TIMEOUT)
                        .build()) {
            stream.call.request(READERS + 1000);
            create(stream, "burst", READERS);
            IntStream.range(0, writes)
                    .mapToObj(i -> db.async().put(Put.of("burst", "")))
                    .toList()
                    .forEach(CompletableFuture::join);

            long[] versions = new long[READERS];
            for (int i = 0; i < READERS * writes; i++) {
                WatchResponse response = stream.next();
                stream.call.request(1);
                assertThat(response.getEvents(0).getKv().getVersion())
                        .isEqualTo(++versions[(int) response.getWatchId()]);
            }
        }
    }

    @Test
    void a_progress_response_follows_all_events_up_to_its_revision_and_precedes_all_later_ones() {
        try (var stream = stubs.open(Rpcs.WATCH)) {
            create(stream, "busy", 20);
            // Its progress has to be asked for, while the others go on.
            stream.send(watch("idle"));
            assertThat(stream.next().getCreated()).isTrue();
            CompletableFuture<Void> writer = CompletableFuture.runAsync(
                    () -> IntStream.range(0, 300).forEach(i -> stubs.put("busy", ByteString.EMPTY)));
            WatchRequest ask = WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build();
            long told = 0;
            long newestEvent = 0;
            while (!writer.isDone()) {
                stream.send(ask);
                // A request is not answered while a watch is behind.
                WatchResponse response = stream.next(() -> stream.send(ask));
                for (; response.getWatchId() != -1; response = stream.next(() -> stream.send(ask))) {
                    long revision = response.getEvents(0).getKv().getModRevision();
                    assertThat(revision).isGreaterThan(told);
                    newestEvent = Math.max(newestEvent, revision);
                }
                told = response.getHeader().getRevision();
                assertThat(told).isGreaterThanOrEqualTo(newestEvent);
            }
            writer.join();
            assertThat(newestEvent).isPositive();
        }
    }

    @Test
    void a_large_revision_is_split_only_for_a_watch_that_asks_for_fragments() {
        long start = stubs.put("parts/1", MEGABYTE) + 3;
        stubs.put("parts/2", MEGABYTE);
        stubs.put("parts/3", MEGABYTE);
        stubs.call(
                Rpcs.DELETE_RANGE,
                DeleteRangeRequest.newBuilder()
                        .setKey(Stubs.bytes("parts/"))
                        .setRangeEnd(Stubs.bytes("parts0"))
                        .build());
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(Stubs.bytes("parts/"))
                .setRangeEnd(Stubs.bytes("parts0"))
                .setPrevKv(true)
                .setStartRevision(start);
        try (var stream = stubs.open(Rpcs.WATCH)) {
            stream.send(WatchRequest.newBuilder().setCreateRequest(watch).build());
            assertThat(stream.next().getHeader().getRevision())
                    .as("where a client would resume")
                    .isEqualTo(start - 1);
            assertThat(stream.next().getEventsCount()).isEqualTo(3);

            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(watch.setFragment(true))
                    .build());
            assertThat(stream.next().getCreated()).isTrue();
            assertThat(List.of(stream.next(), stream.next(), stream.next()))
                    .map(WatchResponse::getFragment)
                    .containsExactly(true, true, false);
        }
    }

    @Test
    void a_watch_is_cancelled_at_a_revision_that_can_never_fit_in_memory() {
        for (int i = 0; i < 30; i++) {
            stubs.put("huge/" + i, MEGABYTE);
        }
        ByteString start = Stubs.bytes("huge/");
        ByteString end = Stubs.bytes("huge0");
        try (var stream = stubs.open(Rpcs.WATCH)) {
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(start)
                            .setRangeEnd(end)
                            .setPrevKv(true))
                    .build());
            assertThat(stream.next().getCreated()).isTrue();

            stubs.call(
                    Rpcs.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder()
                            .setKey(start)
                            .setRangeEnd(end)
                            .build());

            assertThat(stream.next().getCancelReason()).contains("gateway.response-bytes");
        }
    }

    @Test
    void an_address_cannot_keep_more_than_4096_calls_open_without_sending_their_requests() {
        // The headers of a streaming call are sent at once.
        var put = Rpcs.PUT.toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        try (Stubs flood = new Stubs(gateway.port())) {
            // Calls that begin before the channel has connected reach the gateway in any order.
            flood.put("connected", ByteString.EMPTY);
            var admitted =
                    IntStream.range(0, 4096).mapToObj(i -> flood.open(put)).toList();

            assertThat(flood.open(put).status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            var last = admitted.get(4095);
            last.send(PutRequest.newBuilder().setKey(Stubs.bytes("late")).build());
            assertThat(last.next().hasHeader()).isTrue();
            assertThat(flood.put("next", ByteString.EMPTY)).isPositive();
        }
    }

    private static void create(Stubs.Stream<WatchRequest, WatchResponse> stream, String key, int count) {
        for (int i = 0; i < count; i++) {
            stream.send(watch(key));
        }
        for (int i = 0; i < count; i++) {
            WatchResponse created = stream.next();
            assertThat(created.getWatchId()).as(created.getCancelReason()).isEqualTo(i);
        }
    }

    private static WatchRequest watch(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Stubs.bytes(key)))
                .build();
    }

    private static String post(String path, String body) throws IOException {
        return exchange("POST /v3/" + path + " HTTP/1.1\r\nHost: localhost\r\n", body);
    }

    private static String exchange(String head, String body) throws IOException {
        try (Socket socket = connect()) {
            String request = head + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }
}
