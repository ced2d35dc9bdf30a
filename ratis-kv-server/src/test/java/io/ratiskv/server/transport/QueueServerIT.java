package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.server.testing.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members over real Ratis: a consumer keeps what it has while they change their leader. */
class QueueServerIT {
    private static final int MEMBERS = 3;
    private static final int MESSAGES = 40;
    private static final int PREFETCH = 10;
    private static final long CONSUMER = 7;
    private static final long LEASE = 5;
    private static final long WAIT_MS = 1_000;

    /** A new leader is not ready immediately. */
    private static final Set<ErrorCode> NOT_YET =
            Set.of(ErrorCode.NOT_LEADER, ErrorCode.NO_LEADER, ErrorCode.UNAVAILABLE, ErrorCode.UNSUPPORTED_COMMAND);

    @TempDir
    Path root;

    private final Map<Integer, RawClient> clients = new TreeMap<>();
    private EmbeddedCluster cluster;
    private long requests = 1;

    @BeforeEach
    void start_three_members() throws Exception {
        cluster = EmbeddedCluster.numberedFrom(0, root, MEMBERS, RawClient.LONG_DEADLINE)
                .start();
        for (int i = 0; i < MEMBERS; i++) {
            clients.put(
                    i,
                    new RawClient(new InetSocketAddress(
                                    InetAddress.getLoopbackAddress(),
                                    cluster.member(i).clientPort()))
                            .greeted());
        }
    }

    @AfterEach
    void stop_them() throws Exception {
        for (int member : List.copyOf(clients.keySet())) {
            stop(member);
        }
    }

    private void stop(int member) throws Exception {
        clients.remove(member).close();
        cluster.member(member).stop();
    }

    @Test
    void a_leader_change_neither_duplicates_nor_loses_messages() throws Exception {
        int first = leader();
        openConsumer();
        commit(sends());
        Map<Long, List<Long>> tokens = new TreeMap<>();
        long last = 0;
        for (int done = 0; done < MESSAGES; ) {
            for (DeliveredMessage message : take(last).getMessagesList()) {
                last = message.getToken();
                tokens.computeIfAbsent(message.getId(), any -> new ArrayList<>())
                        .add(last);
                done++;
                if (done == MESSAGES / 2) {
                    // With messages that are handed out, and some that are not.
                    stop(first);
                }
                commit(List.of(Operation.newBuilder()
                        .setSettle(SettleRequest.newBuilder().setToken(last))
                        .build()));
            }
        }
        assertThat(leader()).isNotEqualTo(first);
        assertThat(tokens).hasSize(MESSAGES);
        assertThat(tokens.values())
                .allSatisfy(deliveries -> assertThat(deliveries)
                        .as("each was delivered once, and had not failed")
                        .hasSize(1));
        assertThat(take(last)).isEqualTo(TakeResponse.getDefaultInstance());
    }

    @Test
    void a_consumer_that_waits_for_messages_is_not_a_slow_request() throws Exception {
        leader();
        openConsumer();
        long begun = System.nanoTime();
        assertThat(take(0)).isEqualTo(TakeResponse.getDefaultInstance());
        Duration elapsed = Duration.ofNanos(System.nanoTime() - begun);
        assertThat(elapsed).isGreaterThan(Duration.ofMillis(WAIT_MS - 50));
        assertThat(metric(clients.keySet().iterator().next(), "ratiskv_transport_request_seconds_sum{kind=\"take\"}"))
                .isLessThan(elapsed.minusMillis(WAIT_MS / 2).toMillis() / 1000.0);
    }

    private double metric(int member, String series) throws IOException, InterruptedException {
        HttpResponse<String> page = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(
                                        "http://" + cluster.member(member).httpEndpoint() + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return page.body()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    private void openConsumer() throws IOException {
        write(Request.newBuilder()
                .setQueue(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setName("orders"))));
        write(Request.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(LEASE).setTtlMs(600_000)));
        write(Request.newBuilder()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(CONSUMER)
                        .setQueue("orders")
                        .setLease(LEASE)
                        .setPrefetch(PREFETCH)));
    }

    private static List<Operation> sends() {
        List<Operation> sends = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            sends.add(Operation.newBuilder()
                    .setSend(SendRequest.newBuilder().setQueue("orders").setBody(ByteString.copyFromUtf8("m" + i)))
                    .build());
        }
        return sends;
    }

    private void commit(List<Operation> writes) throws IOException {
        write(Request.newBuilder().setCommit(CommitRequest.newBuilder().addAllWrites(writes)));
    }

    private void write(Request.Builder request) throws IOException {
        Response answer = clients.get(leader()).ask(request.setRequestId(++requests));
        while (NOT_YET.contains(answer.getError().getCode())) {
            answer = clients.get(leader()).ask(request.setRequestId(++requests));
        }
        assertThat(answer.getError().getMessage()).isEmpty();
    }

    /** Asks the first member that runs, leader or not. */
    private TakeResponse take(long afterToken) throws IOException {
        return clients.values()
                .iterator()
                .next()
                .askUntilAvailable(Request.newBuilder()
                        .setRequestId(++requests)
                        .setTake(TakeRequest.newBuilder()
                                .setConsumer(CONSUMER)
                                .setAfterToken(afterToken)
                                .setWaitMs(WAIT_MS)))
                .getTake();
    }

    private int leader() {
        return await().until(this::readyLeader, found -> found >= 0);
    }

    private int readyLeader() throws IOException {
        for (Map.Entry<Integer, RawClient> client : clients.entrySet()) {
            StatusResponse status = client.getValue()
                    .ask(Request.newBuilder().setRequestId(++requests).setStatus(StatusRequest.getDefaultInstance()))
                    .getStatus();
            if (status.getRole() == StatusResponse.Role.LEADER) {
                return client.getKey();
            }
        }
        return -1;
    }
}
