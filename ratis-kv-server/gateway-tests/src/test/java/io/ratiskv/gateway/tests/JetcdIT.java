package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ratiskv.gateway.wire.KvWire;
import io.ratiskv.gateway.wire.LockWire;
import io.ratiskv.gateway.wire.WatchWire;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses each service of the gateway with jetcd. */
class JetcdIT {

    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static GatewayProcess gateway;
    private static Client client;
    private static KV kv;

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(directory.resolve("n1")).awaitReady();
        gateway = GatewayProcess.start(member.endpoint(), directory, "--gateway.watch-progress=1s");
        client = Client.builder().endpoints(gateway.url()).build();
        kv = client.getKVClient();
    }

    @AfterAll
    static void stop() throws Exception {
        try (EmbeddedMember a = member;
                GatewayProcess b = gateway;
                Client c = client) {
            assertThat(gateway.process().log()).doesNotContain("ERROR");
        }
    }

    @Test
    void a_nested_comparison_sees_the_state_before_the_transaction() {
        Cmp absent = new Cmp(bytes("nested"), Cmp.Op.EQUAL, CmpTarget.version(0));
        Op inner = Op.txn(new Cmp[] {absent}, new Op[] {Op.get(bytes("nested"), GetOption.DEFAULT)}, new Op[0]);

        var response = get(kv.txn()
                .Then(Op.put(bytes("nested"), bytes("1"), PutOption.DEFAULT), inner)
                .commit());

        var nested = response.getTxnResponses().get(0);
        assertThat(nested.isSucceeded()).isTrue();
        assertThat(nested.getGetResponses().get(0).getKvs().get(0).getValue()).isEqualTo(bytes("1"));
    }

    @Test
    @Tag("real-time")
    void a_lease_lives_while_it_is_kept_alive_and_then_deletes_its_keys() {
        long lease = get(client.getLeaseClient().grant(6)).getID();
        get(kv.put(
                bytes("leased"),
                bytes("1"),
                PutOption.builder().withLeaseId(lease).build()));
        List<LeaseKeepAliveResponse> renewals = new CopyOnWriteArrayList<>();

        try (CloseableClient renewing = client.getLeaseClient().keepAlive(lease, Observers.observer(renewals::add))) {
            await().until(() -> renewals.size() > 4);
            LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
            assertThat(get(client.getLeaseClient().timeToLive(lease, withKeys)).getKeys())
                    .containsExactly(bytes("leased"));
        }

        await().until(() -> get(kv.get(bytes("leased"))).getCount() == 0);
        assertThatThrownBy(() -> get(client.getLeaseClient().keepAliveOnce(lease)))
                .hasMessageContaining("requested lease not found");
    }

    @Test
    void a_watch_from_the_compacted_revision_gets_its_deletion_and_an_earlier_one_fails() {
        get(kv.put(bytes("compacted"), bytes("1")));
        long revision = get(kv.delete(bytes("compacted"))).getHeader().getRevision();
        get(kv.compact(revision));
        List<WatchEvent> events = new CopyOnWriteArrayList<>();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        try (Watch.Watcher from = client.getWatchClient()
                        .watch(bytes("compacted"), from(revision), response -> events.addAll(response.getEvents()));
                Watch.Watcher before = client.getWatchClient()
                        .watch(bytes("compacted"), from(revision - 1), response -> {}, failure::complete)) {
            await().until(() -> !events.isEmpty());

            assertThat(events.get(0).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
            assertThat(((CompactedException) get(failure)).getCompactedRevision())
                    .isEqualTo(revision);
        }
    }

    @Test
    void an_idle_watch_with_progress_notifications_receives_the_current_revision() {
        List<WatchResponse> responses = new CopyOnWriteArrayList<>();
        WatchOption notifying = WatchOption.builder().withProgressNotify(true).build();
        try (Watch.Watcher idle = client.getWatchClient().watch(bytes("idle"), notifying, responses::add)) {
            long revision =
                    get(kv.put(bytes("elsewhere"), bytes("1"))).getHeader().getRevision();

            await().until(() -> responses.stream()
                    .anyMatch(response ->
                            response.isProgressNotify() && response.getHeader().getRevision() >= revision));
        }
    }

    @Test
    void a_lock_passes_to_the_next_waiter_but_not_to_one_whose_lease_has_ended() {
        long holder = lease();
        long expired = lease();
        get(client.getLockClient().lock(bytes("lock"), holder));
        CompletableFuture<LockResponse> second = client.getLockClient().lock(bytes("lock"), expired);
        awaitKeys("lock/", 2);
        CompletableFuture<LockResponse> third = client.getLockClient().lock(bytes("lock"), lease());
        awaitKeys("lock/", 3);

        get(client.getLeaseClient().revoke(expired));
        long beforeRelease = get(kv.get(bytes("lock"))).getHeader().getRevision();
        get(client.getLeaseClient().revoke(holder));

        assertThatThrownBy(() -> get(second)).hasMessageContaining("session is expired");
        assertThat(get(third).getHeader().getRevision()).isGreaterThan(beforeRelease);
        get(client.getLockClient().unlock(get(third).getKey()));
        awaitKeys("lock/", 0);
    }

    @Test
    void a_cancelled_lock_request_leaves_the_wait_queue_unless_it_was_retried_with_the_same_lease() {
        LockResponse held = get(client.getLockClient().lock(bytes("retried"), lease()));
        LockWire.LockRequest.Builder request = LockWire.LockRequest.newBuilder().setName(Stubs.bytes("retried"));
        try (Stubs stubs = new Stubs(gateway.port())) {
            var gone = stubs.open(Rpcs.LOCK);
            gone.send(request.setLease(lease()).build());
            awaitKeys("retried/", 2);
            gone.close();
            awaitKeys("retried/", 1);

            long lease = lease();
            var first = stubs.open(Rpcs.LOCK);
            first.send(request.setLease(lease).build());
            awaitKeys("retried/", 2);
            CompletableFuture<LockResponse> again = client.getLockClient().lock(bytes("retried"), lease);
            await().until(() -> keys("retried/").getKvs().stream().anyMatch(key -> key.getVersion() == 2));
            first.close();
            await().until(() -> Metrics.value(gateway, "ratiskv_gateway_watches") == 1);
            get(client.getLockClient().unlock(held.getKey()));

            assertThat(get(kv.get(get(again).getKey())).getCount()).isOne();
        }
    }

    @Test
    void an_election_observer_receives_each_leader_and_each_proclaimed_value() {
        Election elections = client.getElectionClient();
        assertThatThrownBy(() -> get(elections.leader(bytes("vote")))).hasCauseInstanceOf(NoLeaderException.class);
        CampaignResponse first = get(elections.campaign(bytes("vote"), lease(), bytes("a")));
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Client observer = Client.builder().endpoints(gateway.url()).build()) {
            observer.getElectionClient().observe(bytes("vote"), new Election.Listener() {
                @Override
                public void onNext(LeaderResponse response) {
                    seen.add(response.getKv().getValue().toString(UTF_8));
                }

                @Override
                public void onError(Throwable failure) {
                    seen.add(failure.toString());
                }

                @Override
                public void onCompleted() {
                    seen.add("completed");
                }
            });
            await().until(() -> !seen.isEmpty());
            CompletableFuture<CampaignResponse> second = elections.campaign(bytes("vote"), lease(), bytes("c"));
            awaitKeys("vote/", 2);

            get(elections.proclaim(first.getLeader(), bytes("b")));
            get(elections.resign(first.getLeader()));

            assertThat(get(second).getLeader().getRevision())
                    .isGreaterThan(first.getLeader().getRevision());
            await().untilAsserted(() -> assertThat(seen).containsExactly("a", "b", "c"));
        }
        assertThatThrownBy(() -> get(elections.proclaim(first.getLeader(), bytes("late"))))
                .hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void the_member_list_and_the_status_agree_on_the_leader() {
        var listed = get(client.getClusterClient().listMember()).getMembers().get(0);
        var status = get(client.getMaintenanceClient().statusMember(gateway.url()));

        assertThat(listed.getClientURIs()).map(Object::toString).containsExactly(gateway.url());
        assertThat(status.getLeader())
                .isEqualTo(listed.getId())
                .isEqualTo(status.getHeader().getMemberId());
        assertThat(get(client.getMaintenanceClient().listAlarms()).getAlarms()).isEmpty();
    }

    @Test
    void without_a_leader_reads_fail_with_no_leader_and_only_streams_that_require_a_leader_end() throws Exception {
        Metadata requiresLeader = new Metadata();
        requiresLeader.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        WatchWire.WatchRequest create = WatchWire.WatchRequest.newBuilder()
                .setCreateRequest(WatchWire.WatchCreateRequest.newBuilder().setKey(Stubs.bytes("patient")))
                .build();
        try (Stubs stubs = new Stubs(gateway.port());
                var strict = stubs.open(Rpcs.WATCH, requiresLeader);
                var patient = stubs.open(Rpcs.WATCH)) {
            patient.send(create);
            assertThat(patient.next().getCreated()).isTrue();

            member.stop();
            // More than the gateway reads at a time.
            var reads = Stream.generate(() -> stubs.open(Rpcs.RANGE)).limit(20).toList();
            for (var read : reads) {
                read.send(KvWire.RangeRequest.newBuilder()
                        .setKey(Stubs.bytes("a"))
                        .setRangeEnd(Stubs.bytes("b"))
                        .build());
                read.call.halfClose();
            }
            List<Status> failures = reads.stream().map(Stubs.Stream::status).toList();
            Status status = strict.status();
            member.start().awaitReady();
            await().until(() -> Metrics.value(gateway, "ratiskv_gateway_has_leader") == 1);

            assertThat(failures).map(Status::getDescription).containsOnly("etcdserver: no leader");
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(status.getDescription()).isEqualTo("etcdserver: no leader");
            stubs.put("patient", Stubs.bytes("1"));
            assertThat(patient.next().getEventsCount()).isOne();
        }
    }

    private static WatchOption from(long revision) {
        return WatchOption.builder().withRevision(revision).build();
    }

    private static long lease() {
        return get(client.getLeaseClient().grant(600)).getID();
    }

    private static GetResponse keys(String prefix) {
        return get(kv.get(bytes(prefix), GetOption.builder().isPrefix(true).build()));
    }

    private static void awaitKeys(String prefix, int count) {
        await().until(() -> keys(prefix).getCount() == count);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
