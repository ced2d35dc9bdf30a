package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.TcpProxy;
import io.ratiskv.testing.TestIssuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that cannot resolve the names that the members advertise, and have only one address. */
class TunnelIT {
    private static final String PASSWORD = "of a cluster that lives for one run";
    private static final int CUTS = 5;
    private static final int WRITES_PER_CUT = 50;

    @Test
    void a_client_behind_a_load_balancer_makes_every_kind_of_call_and_survives_cuts_and_leader_changes()
            throws Exception {
        try (LocalCluster cluster = LocalCluster.start(Scenario.spec("tunnels").internalNames())) {
            int port = FreePorts.free();
            List<Integer> ports =
                    cluster.members().stream().map(Member::clientPort).toList();
            try (TcpProxy balancer = TcpProxy.balancing(port, ports);
                    KvClient db = clientOf(port).build();
                    WatchStream watch = db.watch(Watch.key("last"))) {
                assertThat(watch.poll(TIMEOUT)).isPresent();
                useEveryKindOfCall(db, cluster);

                for (int cut = 0; cut < CUTS; cut++) {
                    writeAcrossCut(db, balancer);
                }
                moveLeader(db, cluster);
                writeAcrossCut(db, balancer);
                Member lost = cluster.awaitLeader(TIMEOUT);
                lost.kill();
                writeAcrossCut(db, balancer);

                assertThat(db.get("counted").orElseThrow().version()).isEqualTo((CUTS + 2) * WRITES_PER_CUT);
                long revision = db.put("last", "write").revision();
                WatchItem item = watch.poll(TIMEOUT).orElseThrow();
                while (!(item instanceof WatchItem.Changes)) {
                    item = watch.poll(TIMEOUT).orElseThrow();
                }
                assertThat(item.revision()).isEqualTo(revision);
                await().untilAsserted(() -> assertThatThrownBy(() -> db.admin().status(lost.endpoint()))
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageContainingAll("no such host", "cannot reach it either"));
            }
        }
    }

    @Test
    void users_keep_their_identity_in_permissions_and_in_the_audit_log_and_renew_their_tokens(@TempDir Path keys)
            throws Exception {
        TestIssuer issuer = new TestIssuer(keys);
        ClusterSpec spec =
                Scenario.spec("tunnels-secured").internalNames().secured().setting("security.audit", "writes");
        issuer.settings().forEach(spec::setting);
        try (LocalCluster cluster = LocalCluster.start(spec)) {
            Member relay = cluster.follower();
            Path files = Identity.userIn(cluster.directory().resolve("certificates"));
            try (KvClient admin =
                            clientOf(relay.clientPort()).certificates(files).build();
                    KvClient ann = clientOf(relay.clientPort())
                            .trust(files.resolve("ca.crt"))
                            .login("ann", () -> PASSWORD)
                            .build()) {
                useEveryKindOfCall(admin, cluster);
                admin.accessControl().grant("own", List.of(Grant.of(Grant.Verb.WRITE, KeyRange.prefix("ann/"))));
                admin.accessControl().addUser("ann", List.of("own"), PASSWORD);

                String via =
                        "\"user\":\"ann\",\"via\":\"" + relay.id() + "\",\"address\":\"127.0.0.1\",\"request\":\"put\"";
                await().pollInSameThread().ignoreExceptions().untilAsserted(() -> {
                    // On a busy machine, an election may have made the relay the leader.
                    if (cluster.awaitLeader(TIMEOUT) == relay) {
                        moveLeader(admin, cluster);
                    }
                    ann.put("ann/1", "allowed");
                    assertThatThrownBy(() -> ann.put("ben/1", "denied")).isInstanceOf(PermissionDeniedException.class);
                    Path audit = cluster.awaitLeader(TIMEOUT).dataDirectory().resolve("audit");
                    assertThat(Files.readString(audit.resolve("audit.jsonl"))).contains(via);
                    assertThat(Files.readString(audit.resolve("refused.jsonl"))).contains(via);
                });
                assertThat(admin.get("ben/1")).isEmpty();

                admin.accessControl().addTokenSubject("ann", new TokenSubject(issuer.name(), "pod"));
                // Each token has another expiry, and the growing lifetime eventually outlasts any stall.
                AtomicInteger seconds = new AtomicInteger(3);
                try (KvClient pod = clientOf(relay.clientPort())
                        .trust(files.resolve("ca.crt"))
                        .token(() -> issuer.token("pod", Duration.ofSeconds(seconds.incrementAndGet())))
                        .build()) {
                    await().atMost(TIMEOUT.multipliedBy(2))
                            .pollInSameThread()
                            .ignoreExceptions()
                            .untilAsserted(() -> {
                                if (cluster.awaitLeader(TIMEOUT) == relay) {
                                    moveLeader(admin, cluster);
                                }
                                pod.put("ann/1", "with a token");
                                assertThat(renewalsInTunnels(cluster.awaitLeader(TIMEOUT)))
                                        .isGreaterThan(2);
                            });
                }

                admin.accessControl().disableUser("ann");
                // The first write may be lost with its tunnel, and then has an unknown outcome.
                assertThatThrownBy(() -> ann.put("ann/2", "too late")).isInstanceOf(KvException.class);
                await().untilAsserted(() -> assertThatThrownBy(() -> ann.put("ann/2", "too late"))
                        .isInstanceOf(PermissionDeniedException.class));
                assertThat(admin.get("ann/2")).isEmpty();
            }
        }
    }

    /** Counts the tokens that arrived before their predecessor expired. A tunnel would be reopened only afterwards. */
    private static int renewalsInTunnels(Member member) throws IOException {
        Matcher login = Pattern.compile("\"time\":\"([^\"]+)\".*\"via\":.*\"subject\":\"pod\",\"not_after\":\"([^\"]+)")
                .matcher(Files.readString(member.dataDirectory().resolve("audit/audit.jsonl")));
        int renewals = 0;
        Instant previous = Instant.MIN;
        while (login.find()) {
            Instant expiry = Instant.parse(login.group(2));
            if (expiry.isAfter(previous)) {
                renewals += Instant.parse(login.group(1)).isBefore(previous) ? 1 : 0;
                previous = expiry;
            }
        }
        return renewals;
    }

    private static KvClientBuilder clientOf(int port) {
        return KvClient.builder().endpoints("127.0.0.1:" + port).deadline(TIMEOUT);
    }

    private static void useEveryKindOfCall(KvClient db, LocalCluster cluster) throws Exception {
        db.put("large", "x".repeat(1_000_000));
        int length = db.transact(tx -> {
            tx.put("small", "y");
            return tx.get("large").orElseThrow().valueText().length();
        });
        assertThat(length).isEqualTo(1_000_000);

        long lease = db.leases().grantOnce(Duration.ofHours(1));
        assertThat(db.leases().keepAlive(lease)).isPositive();

        db.queues().define(QueueSpec.of("jobs"));
        db.queues().send(Message.to("jobs").body("one"));
        try (Deliveries deliveries = db.queues().take(Consume.from("jobs"))) {
            deliveries.poll(TIMEOUT).orElseThrow().done();
        }

        for (Member member : cluster.members()) {
            assertThat(retried(() -> db.admin().status(member.endpoint())).memberId())
                    .isEqualTo(member.id());
        }
        Path backup = cluster.directory().resolve("tunneled.backup");
        retried(() -> db.admin().backup(backup, cluster.awaitLeader(TIMEOUT).endpoint(), progress -> {}));
        assertThat(backup).isNotEmptyFile();
    }

    private static void moveLeader(KvClient db, LocalCluster cluster) {
        retried(() -> {
            String next = cluster.follower().id();
            return db.admin().change(MembershipChange.moveLeader(next), progress -> {});
        });
    }

    /** On a busy machine, a connection to one member or a transfer of leadership may time out. */
    private static <T> T retried(Callable<T> call) {
        return await().pollInSameThread()
                .ignoreExceptionsInstanceOf(KvException.class)
                .until(call, result -> true);
    }

    /** Cuts all connections once the first of many concurrent writes has its response. */
    private static void writeAcrossCut(KvClient db, TcpProxy balancer) throws IOException {
        List<CompletableFuture<PutResult>> writes = IntStream.range(0, WRITES_PER_CUT)
                .mapToObj(i -> db.async().put("counted", "x".repeat(20_000)))
                .toList();
        writes.get(0).join();
        balancer.cutAll();
        writes.forEach(CompletableFuture::join);
    }
}
