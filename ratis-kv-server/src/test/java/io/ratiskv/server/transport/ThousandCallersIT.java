package io.ratiskv.server.transport;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ArchiveRead;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.KvServerMain;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A thousand connections send expensive requests to a member with the documented memory, and read nothing. The member
 * must survive and serve a neighbor. {@code -Dmember.classpath} selects another build of the member.
 */
@Tag("soak")
class ThousandCallersIT {
    private static final int CALLERS = 1_000;
    private static final int VALUE_BYTES = 1_400_000;

    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.free());
    private final List<RawClient> clients = new ArrayList<>();
    private Process member;
    private RawClient neighbor;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        member = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:MaxDirectMemorySize=256m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("member.classpath", System.getProperty("java.class.path")),
                        KvServerMain.class.getName(),
                        "--member.id=n1",
                        "--cluster.id=test",
                        "--cluster.founder-wait=0s",
                        "--member.data-directory=" + directory.resolve("n1"),
                        "--cluster.peers=n1=127.0.0.1:" + (address.getPort() + 100) + "/127.0.0.1:" + address.getPort())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await().ignoreExceptions().untilAsserted(() -> {
            neighbor = connect();
            call(RawClient.put(2, "small/1", 100));
        });

        for (int i = 0; i < 10; i++) {
            call(RawClient.put(2, "large/" + i, VALUE_BYTES));
        }
    }

    @AfterEach
    void stop() throws Exception {
        member.destroyForcibly().waitFor();
        for (RawClient client : clients) {
            client.close();
        }
        assertThat(Files.readAllLines(directory.resolve("log")))
                .filteredOn(line -> line.contains("MemoryError"))
                .isEmpty();
    }

    @Test
    void gets() throws IOException {
        flood(caller -> request().setRange(key("large/1")));
    }

    @Test
    void scans() throws IOException {
        flood(caller -> request().setRange(prefix("large")));
    }

    @Test
    void sorts() throws IOException {
        flood(caller -> request().setRange(prefix("large").setSortTarget(SortTarget.MOD)));
    }

    @Test
    void batch_reads_that_wait_for_a_revision() throws IOException {
        RangeRequest.Builder batch = key("large/1").setMinRevision(Long.MAX_VALUE);
        for (int i = 0; i < 4_000; i++) {
            batch.addFurther(key("k".repeat(200) + i));
        }
        flood(caller -> request().setRange(batch));
    }

    @Test
    void log_reads() throws IOException {
        flood(caller -> request()
                .setBackup(BackupRequest.newBuilder()
                        .setReadLog(ArchiveRead.newBuilder().setFromIndex(1))));
    }

    @Test
    void peeks() throws IOException {
        fillQueue();
        flood(caller -> request().setPeek(PeekRequest.newBuilder().setQueue("q")));
    }

    @Test
    void deliveries() throws IOException {
        fillQueue();
        long lease = call(request().setLeaseGrant(LeaseGrantRequest.newBuilder().setTtlMs(600_000)))
                .getLeaseGrant()
                .getId();
        call(request()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(1)
                        .setQueue("q")
                        .setLease(lease)
                        .setPrefetch(2)
                        .setWorkers(2)));
        for (int i = 0; i < CALLERS; i++) {
            connect().send(request().setTake(TakeRequest.newBuilder().setConsumer(1)));
            // Otherwise the next request would replace this one before it is served.
            call(request().setTake(TakeRequest.newBuilder().setQueue("q")));
        }
        serveNeighbor();
    }

    @Test
    void watches_that_catch_up() throws IOException {
        flood(caller -> request()
                .setWatch(WatchRequest.newBuilder()
                        .setKey(copyFromUtf8("large/"))
                        .setRangeEnd(copyFromUtf8("large0" + caller))
                        .setSnapshot(true)));
    }

    @Test
    void commits_of_many_keys() throws IOException {
        CommitRequest.Builder commit = CommitRequest.newBuilder().setReadRevision(1);
        for (int i = 0; i < 4_000; i++) {
            commit.addWritesBuilder().setPut(PutRequest.newBuilder().setKey(copyFromUtf8("k" + i)));
        }
        flood(caller -> request().setCommit(commit));
    }

    /** These fill the stored responses, a replicated limit that then rejects the writes of other sessions too. */
    @Test
    void transactions_with_large_results() throws IOException {
        List<OpenSessionResponse> sessions = new ArrayList<>();
        while (sessions.size() < CALLERS) {
            sessions.add(openSession());
        }
        flood(caller -> largeResult().setWriteId(writeId(sessions.get(caller))));
    }

    @Test
    void transactions_without_a_write_id() throws IOException {
        flood(caller -> largeResult());
    }

    private static Request.Builder largeResult() {
        return request()
                .setTxn(TxnRequest.newBuilder()
                        .addSuccess(
                                Operation.newBuilder().setRange(prefix("large").setLimit(5))));
    }

    private void flood(IntFunction<Request.Builder> requests) throws IOException {
        List<RawClient> callers = new ArrayList<>();
        while (callers.size() < CALLERS) {
            callers.add(connect());
        }
        for (int i = 0; i < CALLERS; i++) {
            callers.get(i).send(requests.apply(i));
        }
        serveNeighbor();
    }

    /** Each round passes through the member's queues, so the callers' requests advance with it. */
    private void serveNeighbor() throws IOException {
        for (int round = 0; round < 100; round++) {
            call(request().setRange(key("small/1")));
            call(request().setRange(prefix("small").setSortTarget(SortTarget.MOD)));
            call(request().setLeaseList(LeaseListRequest.getDefaultInstance()));
            call(RawClient.put(2, "small/1", 100));
        }
        call(request()
                .setWatch(WatchRequest.newBuilder()
                        .setKey(copyFromUtf8("small/1"))
                        .setSnapshot(true)));
        assertThat(neighbor.receive().getWatch().getKvsCount()).isOne();
    }

    private void fillQueue() throws IOException {
        // A new member refuses a queue as unavailable until it has determined its log format.
        Response defined = neighbor.askUntilAvailable(request()
                .setDeadlineMs(15_000)
                .setQueue(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setName("q"))));
        assertThat(defined.hasError()).as(defined.getError().getMessage()).isFalse();
        SendRequest.Builder send =
                SendRequest.newBuilder().setQueue("q").setBody(ByteString.copyFrom(new byte[1_000_000]));
        for (int i = 0; i < 2; i++) {
            call(request()
                    .setTxn(TxnRequest.newBuilder()
                            .addSuccess(Operation.newBuilder().setSend(send))));
        }
    }

    private OpenSessionResponse openSession() throws IOException {
        return call(request()
                        .setOpenSession(OpenSessionRequest.newBuilder()
                                .setInstance(1)
                                .setIdentity(UUID.randomUUID().toString())))
                .getOpenSession();
    }

    private static WriteId.Builder writeId(OpenSessionResponse session) {
        return WriteId.newBuilder()
                .setSessionId(session.getSessionId())
                .setIncarnation(session.getIncarnation())
                .setSequence(1)
                .setOldestUnanswered(1);
    }

    private Response call(Request.Builder request) throws IOException {
        Response response = neighbor.ask(request.setDeadlineMs(15_000));
        assertThat(response.hasError())
                .as("%s: %s", request.getBodyCase(), response.getError().getMessage())
                .isFalse();
        return response;
    }

    private RawClient connect() throws IOException {
        RawClient client = new RawClient(address, 16 * 1024);
        clients.add(client);
        return client.greeted();
    }

    private static Request.Builder request() {
        return Request.newBuilder().setRequestId(2).setDeadlineMs(60_000);
    }

    private static RangeRequest.Builder key(String key) {
        return RangeRequest.newBuilder().setKey(copyFromUtf8(key));
    }

    private static RangeRequest.Builder prefix(String name) {
        return key(name + "/").setRangeEnd(copyFromUtf8(name + "0"));
    }
}
