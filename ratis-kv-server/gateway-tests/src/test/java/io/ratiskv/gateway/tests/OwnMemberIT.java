package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.Metadata;
import io.ratiskv.client.KvClient;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnMemberIT {

    @TempDir
    Path directory;

    @Test
    void a_gateway_serves_after_the_loss_of_its_member_which_was_the_only_leader_that_it_knew() {
        try (LocalCluster cluster = LocalCluster.start(ClusterSpec.named("gateway-own-leader"))) {
            Member leader = cluster.awaitLeader(TIMEOUT);
            try (GatewayProcess gateway = GatewayProcess.start(leader);
                    Stubs stubs = new Stubs(gateway.port());
                    var watch = stubs.open(Rpcs.WATCH)) {
                watch.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Stubs.bytes("key")))
                        .build());
                assertThat(watch.next().getCreated()).isTrue();

                leader.kill();
                cluster.awaitLeaderOtherThan(leader, TIMEOUT);
                long revision = stubs.put("key", Stubs.bytes("1"));

                assertThat(watch.next().getHeader().getRevision()).isEqualTo(revision);
            }
        }
    }

    @Test
    void a_rebuilt_cluster_cancels_watches_as_compacted_and_has_another_id() throws Exception {
        try (EmbeddedMember member =
                        EmbeddedMember.startAlone(directory.resolve("n1")).awaitReady();
                GatewayProcess gateway = GatewayProcess.start(member.endpoint(), directory);
                Stubs stubs = new Stubs(gateway.port());
                var watch = stubs.open(Rpcs.WATCH)) {
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(Stubs.bytes("key")))
                    .build();
            stubs.put("key", Stubs.bytes("1"));
            watch.send(create);
            long before = watch.next().getHeader().getClusterId();

            member.replaceWithEmpty();

            assertThat(watch.next().getCompactRevision()).isPositive();
            await().until(() -> {
                watch.send(create);
                return watch.next().getHeader().getClusterId() != before;
            });
            assertThat(stubs.put("other", Stubs.bytes("1"))).isEqualTo(2);
        }
    }

    @Test
    void an_open_watch_whose_first_revision_is_compacted_unseen_is_cancelled() throws Exception {
        try (EmbeddedMember member =
                        EmbeddedMember.startAlone(directory.resolve("n1")).awaitReady();
                GatewayProcess gateway = GatewayProcess.start(member.endpoint(), directory);
                KvClient db = KvClient.builder()
                        .endpoints(member.endpoint())
                        .deadline(TIMEOUT)
                        .build();
                Stubs stubs = new Stubs(gateway.port());
                var watch = stubs.open(Rpcs.WATCH)) {
            long start = stubs.put("key", Stubs.bytes("1")) + 1;
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(Stubs.bytes("key"))
                            .setStartRevision(start))
                    .build());
            assertThat(watch.next().getCreated()).isTrue();

            gateway.process().pause();
            member.stop();
            member.start().awaitReady();
            db.admin().compact(db.delete("key").revision());
            gateway.process().resume();

            assertThat(watch.next().getCompactRevision()).isEqualTo(start + 1);
        }
    }

    @Test
    void a_gateway_that_starts_before_its_member_lets_watches_retry_even_if_they_require_a_leader() throws Exception {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        try (EmbeddedMember member = EmbeddedMember.alone(directory.resolve("n1"));
                GatewayProcess gateway = GatewayProcess.start(member.endpoint(), directory);
                Client jetcd = Client.builder().endpoints(gateway.url()).build();
                Stubs stubs = new Stubs(gateway.port());
                var strict = stubs.open(Rpcs.WATCH, headers)) {
            CompletableFuture<Throwable> refused = new CompletableFuture<>();
            CompletableFuture<Long> seen = new CompletableFuture<>();
            jetcd.getWatchClient()
                    .watch(
                            ByteSequence.from(Stubs.bytes("key").toByteArray()),
                            WatchOption.builder().withRevision(1).build(),
                            response -> seen.complete(response.getHeader().getRevision()),
                            refused::complete);
            assertThat(strict.status().getDescription()).isEqualTo("etcdserver: server stopped");
            assertThat(refused).succeedsWithin(TIMEOUT);

            member.start().awaitReady();
            long revision = stubs.put("key", Stubs.bytes("1"));

            assertThat(seen).succeedsWithin(TIMEOUT).isEqualTo(revision);
        }
    }
}
