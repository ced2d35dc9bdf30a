package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.RangeRequest;
import io.ratiskv.gateway.wire.KvWire.RequestOp;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.ratiskv.gateway.wire.KvWire.TxnResponse;
import io.ratiskv.gateway.wire.LeaseWire.LeaseGrantRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchProgressRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchResponse;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the members' limits on requests, leases and history appear to etcd's clients. */
class LimitsIT {
    private static final int REQUEST_BYTES = 3 << 20;

    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static GatewayProcess gateway;

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(
                        directory.resolve("n1"), "--limits.max-request-bytes=3MiB", "--limits.max-txn-operations=1024")
                .awaitReady();
        gateway = GatewayProcess.start(member.endpoint(), directory);
    }

    @AfterAll
    static void stop() throws Exception {
        gateway.close();
        member.close();
    }

    @Test
    void the_members_request_limit_applies_to_grpc_and_json() {
        byte[] fits = new byte[REQUEST_BYTES - 1024];
        byte[] exceeds = new byte[REQUEST_BYTES + 1];
        JsonCaller json = new JsonCaller(gateway.url());
        try (Stubs stubs = new Stubs(gateway.port())) {
            assertThat(stubs.put("large", ByteString.copyFrom(fits))).isPositive();
            assertThat(stubs.outcome(
                            Rpcs.PUT,
                            put("large").setValue(ByteString.copyFrom(exceeds)).build()))
                    .isEqualTo("INVALID_ARGUMENT: etcdserver: request is too large");
        }
        assertThat(json.post("kv/put", inLines(fits)).status()).isEqualTo(200);
        assertThat(json.post("kv/put", inLines(exceeds)).body().toString()).contains("request is too large");
    }

    @Test
    void a_transaction_of_ranges_has_the_members_limit_on_operations_but_not_that_on_results() {
        RequestOp get = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(Stubs.bytes("read")))
                .build();
        TxnRequest longest = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(1024, get))
                .build();
        try (Stubs stubs = new Stubs(gateway.port())) {
            // Together, more than a write may return.
            long revision = stubs.put("read", ByteString.copyFrom(new byte[10_000]));

            TxnResponse response = stubs.call(Rpcs.TXN, longest);

            assertThat(response.getHeader().getRevision()).isEqualTo(revision);
            assertThat(response.getResponsesList())
                    .hasSize(1024)
                    .allMatch(read -> read.getResponseRange().getKvs(0).getModRevision() == revision);
            assertThat(stubs.outcome(
                            Rpcs.TXN, longest.toBuilder().addSuccess(get).build()))
                    .isEqualTo("INVALID_ARGUMENT: etcdserver: too many operations in txn request");
        }
    }

    @Test
    void a_put_to_a_full_lease_fails_with_failed_precondition() {
        try (Stubs stubs = new Stubs(gateway.port())) {
            long lease = stubs.call(
                            Rpcs.LEASE_GRANT,
                            LeaseGrantRequest.newBuilder().setTTL(3600).build())
                    .getID();
            for (int batch = 0; batch < 10; batch++) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (int i = 0; i < 1000; i++) {
                    txn.addSuccess(RequestOp.newBuilder()
                            .setRequestPut(put(batch + "/" + i).setLease(lease)));
                }
                stubs.call(Rpcs.TXN, txn.build());
            }

            assertThat(stubs.outcome(Rpcs.PUT, put("one more").setLease(lease).build()))
                    .asString()
                    .startsWith("FAILED_PRECONDITION: ratis-kv: ")
                    .contains("keys");
        }
    }

    @Test
    void a_shutdown_reports_the_position_of_a_quiet_watch_but_not_a_revision_whose_event_was_sent() {
        try (Stubs stubs = new Stubs(gateway.port());
                var stream = stubs.open(Rpcs.WATCH)) {
            stream.send(watch("quiet", 0));
            long quiet = stream.next().getWatchId();
            stream.send(watch("busy", 0));
            stream.next();
            long revision = stubs.put("busy", ByteString.EMPTY);
            assertThat(stream.next().getEventsCount()).isOne();
            // A shutdown waits only briefly for the member, so the position must be known by then.
            WatchRequest progress = WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build();
            stream.send(progress);
            stream.next(() -> stream.send(progress));
            stream.send(watch("future", Long.MAX_VALUE / 2));
            await().until(() -> stream.responses.stream().anyMatch(WatchResponse::getCreated));
            stream.responses.clear();

            restartGateway();

            assertThat(stream.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(stream.responses).singleElement().satisfies(last -> {
                assertThat(last.getWatchId()).isEqualTo(quiet);
                assertThat(last.getHeader().getRevision()).isEqualTo(revision);
            });
        }
    }

    private static WatchRequest watch(String key, long start) {
        return WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(Stubs.bytes(key)).setStartRevision(start))
                .build();
    }

    private static void restartGateway() {
        gateway.process().terminate();
        assertThat(gateway.process().awaitExit(TIMEOUT)).hasValue(0);
        gateway.launch();
        gateway.awaitListening();
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(Stubs.bytes(key));
    }

    private static String inLines(byte[] value) {
        String lines = Base64.getMimeEncoder().encodeToString(value).replace("\r\n", "\\r\\n");
        return "{\"key\":\"bGFyZ2U=\",\"value\":\"" + lines + "\"}";
    }
}
