package io.ratiskv.release.memory;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.ratiskv.release.memory.Container.MIB;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.release.ImageFiles;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fills everything that a member and a gateway hold in memory, within the limits of their containers. The extended tier
 * uses only the default limit. {@code -Dmemory.mib} selects another.
 */
@Tag("shortened")
class MemoryLimitIT {
    private static final int CALLERS = 1_000;
    private static final int CACHED_VALUE_BYTES = 16 * 1024;
    private static final int LARGE_KEYS = 64;
    private static final long STORED_BYTES = 256 * MIB;

    @TempDir
    static Path files;

    private static ImageFiles image;

    @TempDir
    Path directory;

    private final Random random = new Random(TestSeed.get());
    private final byte[] large = randomBytes(1_000_000);
    private final List<Container> containers = new ArrayList<>();

    @BeforeAll
    static void lay_out() throws Exception {
        image = ImageFiles.layOut(files);
    }

    static LongStream limits() {
        long usual = MemoryPlan.USUAL.memoryBytes() / MIB;
        return System.getProperty("tests.tier", "all").equals("extended") || Long.getLong("memory.mib") != null
                ? LongStream.of(Long.getLong("memory.mib", usual))
                : LongStream.of(MemoryPlan.SMALLEST_BYTES / MIB, usual);
    }

    @ParameterizedTest(name = "{0} MiB")
    @MethodSource("limits")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void nothing_is_killed_and_no_full_collection_runs(long mebibytes) throws Exception {
        MemoryPlan plan = MemoryPlan.ofContainer(mebibytes * MIB);
        try (Pod leader = new Pod(image, directory, mebibytes * MIB, null, Map.of());
                Pod joiner = new Pod(image, directory, mebibytes * MIB, leader, Map.of());
                KvClient client = leader.client()) {
            leader.start("");
            containers.add(leader.member);
            leader.awaitReady();
            assertThat(leader.metric("ratiskv_storage_key_cache_limit_bytes")).isEqualTo(plan.keyCacheBytes());

            step("a full cache", () -> fillCache(leader, client, plan));
            step("large values beside it", () -> writeAndReadLargeValues(client));
            step("stored responses", () -> storeResponses(leader, client));
            assertThat(leader.metric("ratiskv_storage_key_cache_bytes"))
                    .isLessThanOrEqualTo(
                            Math.max(plan.keyCacheBytesMin(), plan.keyCacheBytes() - STORED_BYTES) + 32 * MIB);
            step("large values beside them", () -> writeAndReadLargeValues(client));
            step("a thousand callers", () -> floodMember(leader, client));
            step("a thousand callers of a gateway", () -> floodGateway(leader));
            step(
                    "a backup",
                    () -> leader.kvctl(
                            "snapshot", "save", directory.resolve("backup").toString()));
            step("a snapshot transfer", () -> {
                client.admin().snapshot("127.0.0.1:" + leader.port);
                joiner.start("");
                containers.add(joiner.member);
                leader.add(joiner);
                assertThat(joiner.metric("ratis_server_installed_snapshots_total"))
                        .isPositive();
            });
            step("replication and a replay", () -> {
                writeAndReadLargeValues(client);
                assertThat(leader.metric("ratiskv_raft_unsnapshotted_entries")).isPositive();
                leader.kill();
                leader.start("");
                leader.awaitReady();
                client.put("after", "the replay");
                assertThat(leader.metric("ratiskv_apply_kept_answer_bytes")).isGreaterThan(STORED_BYTES * 3 / 4);
            });
        }
    }

    /**
     * Keys are copied more often than values. The batch is one array, for which the collector may have to compact the
     * pages that the cache has just freed.
     */
    @ParameterizedTest(name = "{0} MiB")
    @MethodSource("limits")
    void a_member_with_a_full_cache_survives_a_delete_of_many_long_keys_and_values(long mebibytes) throws Exception {
        // Each half nearly fills the budget of a command.
        int keys = 90_000;
        String padding = "k".repeat(620);
        try (Pod leader = new Pod(image, directory, mebibytes * MIB, null, Map.of());
                KvClient client = leader.client()) {
            leader.start("");
            leader.awaitReady();
            Callers.run(keys, 128, i -> client.async().put("long/" + i % 2 + "/" + i + padding, padding));
            fillCache(leader, client, MemoryPlan.ofContainer(mebibytes * MIB));

            assertThatThrownBy(() -> client.delete(Delete.prefix("long/"))).isInstanceOf(TooLargeException.class);
            assertThat(client.delete(Delete.prefix("long/0/")).deleted()).isEqualTo(keys / 2);
            assertThat(client.delete(Delete.prefix("long/1/")).deleted()).isEqualTo(keys / 2);

            assertThat(client.range(Range.prefix("long/")).entries()).isEmpty();
            leader.member.assertSurvived();
        }
    }

    private interface Step {
        void run() throws Exception;
    }

    /** A violated limit explains a step's failure, so it takes precedence. */
    private void step(String name, Step step) throws Exception {
        long begun = System.nanoTime();
        try {
            step.run();
        } finally {
            StringBuilder line =
                    new StringBuilder(name + ": " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun) + " s");
            for (Container container : containers) {
                line.append(", " + container.directory.getFileName() + " "
                        + container.takeSamples().getMax() / MIB + " of " + container.limitBytes / MIB + " MiB");
            }
            System.out.println(line);
            for (Container container : containers) {
                container.assertWithinLimit();
            }
        }
    }

    /** A key enters the main part of the cache when it is read. */
    private void fillCache(Pod leader, KvClient client, MemoryPlan plan) throws Exception {
        int keys = (int) (plan.keyCacheBytes() / CACHED_VALUE_BYTES);
        Callers.run(keys, 128, i -> client.async().put(key("key/", i), randomBytes(CACHED_VALUE_BYTES)));
        Callers.run(keys, 128, i -> client.async().get(key("key/", i)));
        assertThat(leader.metric("ratiskv_storage_key_cache_bytes"))
                .isBetween(plan.keyCacheBytes() * 7 / 8, plan.keyCacheBytes());
    }

    private void writeAndReadLargeValues(KvClient client) throws InterruptedException {
        Callers.run(2 * LARGE_KEYS, LARGE_KEYS, i -> client.async().put(key("large/", i % LARGE_KEYS), large));
        Callers.run(4 * LARGE_KEYS, LARGE_KEYS, i -> client.async().get(key("large/", i % LARGE_KEYS)));
    }

    /** The transactions are sent together, so that few entries contain all of them. */
    private void storeResponses(Pod leader, KvClient client) throws Exception {
        try (Callers callers = new Callers()) {
            List<Socket> sockets = new ArrayList<>();
            List<OpenSessionResponse> sessions = new ArrayList<>();
            while (sessions.size() * 3L * large.length < STORED_BYTES) {
                Socket socket = callers.greet(leader.port);
                OpenSessionRequest.Builder open =
                        OpenSessionRequest.newBuilder().setInstance(1).setIdentity("caller " + sessions.size());
                sessions.add(Callers.ask(socket, Request.newBuilder().setOpenSession(open))
                        .getOpenSession());
                sockets.add(socket);
            }
            for (int i = 0; i < sockets.size(); i++) {
                sockets.get(i)
                        .getOutputStream()
                        .write(Callers.frame(Request.newBuilder()
                                .setTxn(TxnRequest.newBuilder()
                                        .addSuccess(Operation.newBuilder()
                                                .setRange(largeValues().setLimit(3))))
                                .setWriteId(WriteId.newBuilder()
                                        .setSessionId(sessions.get(i).getSessionId())
                                        .setIncarnation(1)
                                        .setSequence(1)
                                        .setOldestUnanswered(1))));
            }
            await().until(() -> leader.metric("ratiskv_apply_kept_answer_bytes") >= STORED_BYTES);
            // At the limit, no other client could write.
            assertThat(client.admin().closeSession(sessions.get(0).getSessionId()))
                    .isTrue();
        }
    }

    /** Half of them ask for large responses and do not read them; the others leave a large request unfinished. */
    private void floodMember(Pod leader, KvClient neighbor) throws Exception {
        byte[] range = Callers.frame(Request.newBuilder().setRange(largeValues()));
        byte[] put = Callers.frame(Request.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(copyFromUtf8("flood")).setValue(ByteString.copyFrom(large))));
        try (Callers callers = new Callers()) {
            List<Socket> writers = new ArrayList<>();
            for (int i = 0; i < CALLERS / 2; i++) {
                callers.greet(leader.port).getOutputStream().write(range);
                writers.add(callers.greet(leader.port));
                writers.get(i).getOutputStream().write(put, 0, put.length - 1);
            }
            List<IOException> disconnects = new ArrayList<>();
            int applied = 0;
            for (Socket writer : writers) {
                try {
                    writer.getOutputStream().write(put, put.length - 1, 1);
                    applied += Callers.receive(writer).hasPut() ? 1 : 0;
                } catch (IOException e) {
                    disconnects.add(e); // On a slow machine, a request stays unfinished for too long.
                }
            }
            assertThat(applied)
                    .as("applied writes; disconnects: %s", disconnects)
                    .isPositive();
            neighbor.put("neighbor", "is served");
            leader.kvctl("status");
        }
    }

    private void floodGateway(Pod leader) throws Exception {
        containers.add(leader.startGateway(""));
        byte[] range = Callers.post("/v3/kv/range", Callers.etcdBody("large/1", new byte[0]));
        byte[] small = Callers.post("/v3/kv/range", Callers.etcdBody("neighbor", new byte[0]));
        try (Callers callers = new Callers()) {
            // Half of the connections have had a small response, so the gateway expects another.
            List<Socket> sockets = new ArrayList<>();
            for (int i = 0; i < CALLERS / 2; i++) {
                sockets.add(callers.connect(leader.gatewayPort));
                sockets.get(i).getOutputStream().write(small);
                assertThat(sockets.get(i).getInputStream().read()).isEqualTo('H');
            }
            for (Socket socket : sockets) {
                socket.getOutputStream().write(range);
            }
            for (int i = 0; i < CALLERS / 2; i++) {
                callers.connect(leader.gatewayPort).getOutputStream().write(range);
            }
            awaitSuccess(
                    throughGateway(leader, "range", "neighbor", new byte[0]).build());
        }
        HttpRequest put = throughGateway(leader, "put", "flood", large).build();
        HttpRequest get = throughGateway(leader, "range", "flood", new byte[0]).build();
        Callers.run(8 * LARGE_KEYS, 2 * LARGE_KEYS, i -> succeeds(i % 4 == 0 ? put : get));
        awaitSuccess(put);
        awaitSuccess(get);
    }

    /** While its memory is short, a gateway rejects calls and disconnects peers that are slow, as a busy test is. */
    private static CompletableFuture<Boolean> succeeds(HttpRequest request) {
        return Pod.HTTP
                .sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> failure == null && response.statusCode() == 200);
    }

    private static void awaitSuccess(HttpRequest request) {
        await().until(() -> succeeds(request).get());
    }

    static HttpRequest.Builder throughGateway(Pod pod, String method, String key, byte[] value) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pod.gatewayPort + "/v3/kv/" + method))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(
                        Callers.etcdBody(key, value).getBytes(UTF_8)));
    }

    private static RangeRequest.Builder largeValues() {
        return RangeRequest.newBuilder().setKey(copyFromUtf8("large/")).setRangeEnd(copyFromUtf8("large0"));
    }

    static byte[] key(String prefix, int number) {
        return (prefix + number).getBytes(UTF_8);
    }

    private byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
