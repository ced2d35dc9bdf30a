package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.ratiskv.gateway.wire.HeaderWire.ResponseHeader;
import io.ratiskv.gateway.wire.KvWire.CompactionRequest;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.RangeRequest;
import io.ratiskv.gateway.wire.KvWire.RangeResponse;
import io.ratiskv.gateway.wire.KvWire.RequestOp;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseGrantRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseLeasesRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseLeasesResponse;
import io.ratiskv.gateway.wire.LeaseWire.LeaseRevokeRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseStatus;
import io.ratiskv.gateway.wire.LeaseWire.LeaseTimeToLiveRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseTimeToLiveResponse;
import io.ratiskv.gateway.wire.WatchWire.WatchCancelRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchResponse;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.testing.TestSeed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Sends the same random requests to a real etcd and to a gateway, and compares responses, codes and error texts, over
 * gRPC and as JSON. The properties {@code differential.seed} and {@code differential.requests} give other and longer
 * runs.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("shortened")
class DifferentialIT {
    private static final long SEED = Long.getLong("differential.seed", Long.getLong("tests.seed", 54));
    private static final int REQUESTS = Integer.getInteger("differential.requests", TestSeed.tries(1000));

    private static final RandomRequests requests = new RandomRequests(SEED);
    private static final Map<String, Integer> outcomes = new TreeMap<>();
    private static LocalCluster cluster;
    private static Member member;
    private static GatewayProcess gatewayProcess;
    private static EtcdProcess etcdProcess;
    private static Stubs gateway;
    private static Stubs etcd;

    @BeforeAll
    static void start() {
        Programs.require("etcd", "--version");
        cluster = LocalCluster.start(ClusterSpec.named("gateway-differential").longElectionTimeouts());
        member = cluster.follower();
        gatewayProcess = GatewayProcess.start(member);
        etcdProcess = EtcdProcess.start(cluster.directory().resolve("etcd"));
        gateway = new Stubs(gatewayProcess.port());
        etcd = new Stubs(etcdProcess.port());
    }

    @AfterAll
    static void stop() {
        try (LocalCluster a = cluster;
                GatewayProcess b = gatewayProcess;
                EtcdProcess c = etcdProcess;
                Stubs d = gateway;
                Stubs e = etcd) {
            System.out.println("outcomes with seed " + SEED + ": " + outcomes);
        }
    }

    @Test
    @Order(1)
    void keys_transactions_leases_and_compactions_give_the_results_and_errors_of_etcd() {
        List<RangeRequest> lists = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            if (requests.oneIn(2)) {
                page(lists);
            }
            if (requests.oneIn(4)) {
                same(Rpcs.TXN, requests.readOnlyTxn());
            }
            if (requests.oneIn(3)) {
                same(Rpcs.RANGE, requests.range());
            } else if (requests.oneIn(60)) {
                compact();
            } else {
                write();
            }
        }

        assertThat(outcomes.keySet())
                .as("the errors that the requests provoked")
                .contains(
                        "INVALID_ARGUMENT: etcdserver: key is not provided",
                        "INVALID_ARGUMENT: etcdserver: key not found",
                        "INVALID_ARGUMENT: etcdserver: value is provided",
                        "INVALID_ARGUMENT: etcdserver: lease is provided",
                        "INVALID_ARGUMENT: etcdserver: duplicate key given in txn request",
                        "NOT_FOUND: etcdserver: requested lease not found",
                        "FAILED_PRECONDITION: etcdserver: lease already exists",
                        "OUT_OF_RANGE: etcdserver: too large lease TTL",
                        "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted",
                        "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
        assertThat(outcomes.get("Txn")).isGreaterThan(REQUESTS / 20);
        assertThat(outcomes.get("pages with a successor")).isGreaterThan(REQUESTS / 20);
    }

    /** Reads the next page of one of up to three lists, between which other requests write and compact. */
    private static void page(List<RangeRequest> lists) {
        int list = requests.random.nextInt(3);
        RangeRequest request = list < lists.size() ? lists.remove(list) : requests.firstPage();
        if (same(Rpcs.RANGE, request) instanceof RangeResponse page && page.getMore()) {
            lists.add(requests.nextPage(request, page));
            outcomes.merge("pages with a successor", 1, Integer::sum);
        }
    }

    @Test
    @Order(2)
    void watches_give_the_events_of_etcd_although_their_member_and_the_leader_are_killed() {
        int scripts = Math.max(4, REQUESTS / 500);
        for (int script = 0; script < scripts; script++) {
            try (WatchTranscript ours = new WatchTranscript(gateway);
                    WatchTranscript theirs = new WatchTranscript(etcd)) {
                Map<Long, Long> starts = new TreeMap<>();
                for (int step = 0; step < 80; step++) {
                    if (step == 40 && (script == 1 || script == 3)) {
                        restart(script == 1 ? member : cluster.awaitLeader(TIMEOUT));
                    }
                    watchStep(ours, theirs, starts);
                }
                compare(ours, theirs, starts);
                outcomes.merge(
                        "watch lines",
                        ours.byWatch.values().stream().mapToInt(List::size).sum(),
                        Integer::sum);
            }
        }

        assertThat(outcomes.get("watch lines")).isGreaterThan(scripts * 30);
    }

    @Test
    @Order(3)
    void json_requests_with_several_mistakes_are_rejected_or_run_as_by_etcd() {
        JsonSpellings spellings = new JsonSpellings(requests.random);
        JsonCaller ours = new JsonCaller(gatewayProcess.url());
        JsonCaller theirs = new JsonCaller(etcdProcess.url());
        for (int i = 0; i < REQUESTS / 2; i++) {
            int kind = requests.random.nextInt(10);
            String path = kind < 3 ? "range" : kind < 5 ? "put" : kind < 6 ? "deleterange" : "txn";
            Message request = switch (path) {
                case "range" -> requests.range().toBuilder().clearRevision().build();
                case "put" -> withOneFault(requests.put());
                case "deleterange" -> requests.delete();
                default -> requests.txn();
            };
            String body = spellings.of(request, requests.oneIn(2) ? 0 : requests.random.nextInt(1, 4));

            JsonCaller.Outcome expected = theirs.post("kv/" + path, body);
            assertThat(ours.post("kv/" + path, body))
                    .as("seed %d, revision %d: %s %s", SEED, requests.revision, path, body)
                    .isEqualTo(expected);
            requests.revision = Math.max(requests.revision, expected.revision());
            outcomes.merge("JSON " + (expected.isMalformed() ? "malformed" : expected.status()), 1, Integer::sum);
        }

        assertThat(outcomes.get("JSON malformed")).isGreaterThan(REQUESTS / 10);
        assertThat(outcomes.get("JSON 200")).isGreaterThan(REQUESTS / 10);
        same(
                Rpcs.RANGE,
                RangeRequest.newBuilder()
                        .setKey(Stubs.bytes("\0"))
                        .setRangeEnd(Stubs.bytes("\0"))
                        .build());
    }

    /** Runs after the random requests, because etcd does not sort this many keys stably. */
    @Test
    @Order(4)
    void a_range_of_many_pages_gives_the_result_of_etcd() {
        for (int i = 0; i < 300; i++) {
            String key = "many/" + (i * 7 % 300);
            assertThat(gateway.put(key, Stubs.bytes("v" + i))).isEqualTo(etcd.put(key, Stubs.bytes("v" + i)));
        }
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(Stubs.bytes("many/"))
                .setRangeEnd(Stubs.bytes("many0"))
                .build();
        same(Rpcs.RANGE, all);

        for (long limit : new long[] {127, 128, 129, 256, 299, 300, 301, Long.MAX_VALUE - 1}) {
            RangeRequest.Builder limited = all.toBuilder().setLimit(limit);
            same(Rpcs.RANGE, limited.build());
            same(
                    Rpcs.RANGE,
                    limited.clone().setMinModRevision(requests.revision - 256).build());
            same(
                    Rpcs.RANGE,
                    limited.clone()
                            .setRevision(requests.revision - 44)
                            .setKeysOnly(true)
                            .build());
            same(Rpcs.RANGE, limited.setSortTarget(RangeRequest.SortTarget.MOD).build());
        }
    }

    @Test
    @Order(5)
    void a_field_with_the_wrong_wire_type_is_rejected_at_any_depth_and_an_unknown_field_is_ignored() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(Stubs.bytes("a"));
        UnknownFieldSet.Field text = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(Stubs.bytes("7"))
                .build();
        put.setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(PutRequest.LEASE_FIELD_NUMBER, text)
                .build());
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();

        for (Stubs server : List.of(etcd, gateway)) {
            assertThat(List.of(server.outcome(Rpcs.PUT, put.build()), server.outcome(Rpcs.TXN, txn)))
                    .allSatisfy(outcome ->
                            assertThat(outcome).asString().startsWith("INTERNAL: grpc: error unmarshalling"));
        }
        put.setUnknownFields(UnknownFieldSet.newBuilder().addField(99, text).build());
        assertThat(same(Rpcs.PUT, put.build())).isInstanceOf(Message.class);
    }

    /** If both the key and the lease are missing, either error is correct. */
    private static PutRequest withOneFault(PutRequest put) {
        return put.getIgnoreValue() ? put.toBuilder().clearLease().build() : put;
    }

    private static void restart(Member victim) {
        victim.kill();
        cluster.awaitLeaderOtherThan(victim, TIMEOUT);
        victim.start();
    }

    private static void watchStep(WatchTranscript ours, WatchTranscript theirs, Map<Long, Long> starts) {
        int kind = requests.random.nextInt(20);
        if (kind < 4) {
            WatchCreateRequest watch = requests.watch();
            // etcd keeps the id of a watch that it cancels as compacted.
            boolean isCompacted = watch.getStartRevision() > 0 && watch.getStartRevision() < requests.compacted;
            WatchRequest.Builder create = WatchRequest.newBuilder()
                    .setCreateRequest(watch.toBuilder()
                            .setWatchId(isCompacted ? 1000 + requests.random.nextInt(1 << 30) : watch.getWatchId()));
            WatchResponse created = ours.ask(create, WatchResponse::getCreated);
            theirs.ask(create, WatchResponse::getCreated);
            if (!created.getCanceled() && !isCompacted) {
                starts.put(created.getWatchId(), watch.getStartRevision());
            }
        } else if (kind == 4 && !starts.isEmpty()) {
            compare(ours, theirs, starts);
            long id = List.copyOf(starts.keySet()).get(requests.random.nextInt(starts.size()));
            starts.remove(id);
            WatchRequest.Builder cancel = WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id));
            ours.ask(cancel, response -> response.getCanceled() && response.getWatchId() == id);
            theirs.ask(cancel, response -> response.getCanceled() && response.getWatchId() == id);
        } else if (kind == 5) {
            compare(ours, theirs, starts);
            compact();
        } else {
            write();
        }
    }

    private static void compare(WatchTranscript ours, WatchTranscript theirs, Map<Long, Long> starts) {
        // Progress is not reported while a watch starts in the future.
        while (starts.values().stream().anyMatch(start -> start > requests.revision + 1)) {
            write();
        }
        // etcd serves all watches from the past in one periodic pass, which has run when a new one gets its event.
        PutRequest put = PutRequest.newBuilder().setKey(Stubs.bytes("c")).build();
        same(Rpcs.PUT, put);
        long id = -1 - requests.revision;
        WatchRequest.Builder marker = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(put.getKey())
                        .setStartRevision(requests.revision)
                        .setWatchId(id));
        for (WatchTranscript transcript : List.of(ours, theirs)) {
            transcript.ask(marker, response -> response.getWatchId() == id && response.getEventsCount() > 0);
        }
        assertThat(ours.catchUp(requests.revision)).isEqualTo(requests.revision);
        theirs.catchUpWith(ours);
        assertThat(ours.byWatch).as("watches, with seed %d", SEED).isEqualTo(theirs.byWatch);
    }

    private static void compact() {
        long revision = Math.max(2, requests.someRevision());
        CompactionRequest compact = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        if (same(Rpcs.COMPACT, compact) instanceof Message) {
            requests.compacted = revision;
        }
    }

    private static void write() {
        int kind = requests.random.nextInt(40);
        if (kind < 14) {
            same(Rpcs.PUT, withOneFault(requests.put()));
        } else if (kind < 17) {
            same(Rpcs.DELETE_RANGE, requests.delete());
        } else if (kind < 33) {
            same(Rpcs.TXN, requests.txn());
        } else if (kind < 37) {
            long ttl = requests.oneIn(2) ? 100_000 : 9_000_000_000L + requests.random.nextInt(2);
            same(
                    Rpcs.LEASE_GRANT,
                    LeaseGrantRequest.newBuilder()
                            .setID(requests.lease())
                            .setTTL(ttl)
                            .build());
        } else if (kind == 37) {
            same(
                    Rpcs.LEASE_REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(requests.lease() - 1).build());
        } else if (kind == 38) {
            LeaseTimeToLiveRequest question = LeaseTimeToLiveRequest.newBuilder()
                    .setID(requests.lease())
                    .setKeys(requests.oneIn(2))
                    .build();
            same(Rpcs.LEASE_TIME_TO_LIVE, question);
        } else {
            same(Rpcs.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance());
        }
    }

    private static <Q, R extends Message> Object same(MethodDescriptor<Q, R> method, Q request) {
        Object expected = normalized(etcd.outcome(method, request));
        Object actual = normalized(gateway.outcome(method, request));
        assertThat(actual)
                .as(() -> String.format(
                        "seed %d, revision %d, compacted %d: %s%n%s",
                        SEED, requests.revision, requests.compacted, method.getBareMethodName(), request))
                .isEqualTo(expected);
        if (expected instanceof Message response) {
            Object header = response.getField(response.getDescriptorForType().findFieldByName("header"));
            requests.revision = Math.max(requests.revision, ((ResponseHeader) header).getRevision());
        }
        outcomes.merge(expected instanceof String error ? error : method.getBareMethodName(), 1, Integer::sum);
        return expected;
    }

    /** Removes what depends on the clock, and the orders that etcd leaves open. */
    private static Object normalized(Object outcome) {
        if (outcome instanceof LeaseTimeToLiveResponse lease) {
            return lease.toBuilder()
                    .setTTL(lease.getTTL() > lease.getGrantedTTL() - 10_000 ? Long.signum(lease.getTTL()) : -2)
                    .clearKeys()
                    .addAllKeys(lease.getKeysList().stream()
                            .sorted(ByteString.unsignedLexicographicalComparator())
                            .toList())
                    .build();
        } else if (outcome instanceof LeaseLeasesResponse list) {
            return list.toBuilder()
                    .clearLeases()
                    .addAllLeases(list.getLeasesList().stream()
                            .sorted(Comparator.comparingLong(LeaseStatus::getID))
                            .toList())
                    .build();
        }
        return outcome;
    }
}
