package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Grant;
import io.ratiskv.client.Grant.Verb;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.TlsException;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.TestSeed;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes users, grants and certificates of three secured members with a gateway, while the applications of
 * {@link AccessWorkload} run. A round has every change once. The seed determines their order, the affected users and the
 * gateway's member; the property {@code access.seed} repeats a run.
 */
class AccessChangesIT {
    private enum Change {
        DISABLE_USERS,
        REVOKE_GRANTS,
        REQUIRE_PERMISSIONS,
        RENEW_AND_REVOKE,
        REVOKE_BEFORE_RENEWAL,
        RENEW_AND_EXPIRE,
        ROTATE_AUTHORITY
    }

    private static final Duration LONG_LIFE = Duration.ofDays(300);
    private static final Duration SHORT_LIFE = Duration.ofSeconds(8);
    private static final List<String> INTERRUPTED = List.of("producer", "consumer", "observer");

    @TempDir
    Path scratch;

    private final Map<String, CredentialHolder> users = new LinkedHashMap<>();
    private TestCertificates authority = TestCertificates.authority("users 0");
    private TestCertificates nextAuthority = TestCertificates.authority("users 1");
    private int rotations;
    private int accessChanges;
    private String administratorsAuthority;
    private Random random;
    private LocalCluster cluster;
    private GatewayProcess gateway;
    private AccessControl access;
    private AccessWorkload workload;

    @Tag("soak")
    @RepeatedTest(2)
    void further_rounds_and_seeds_lose_nothing(RepetitionInfo repetition) throws Exception {
        run(Long.getLong("access.seed", TestSeed.get() + repetition.getCurrentRepetition()), 2);
    }

    private void run(long seed, int rounds) throws Exception {
        random = new Random(seed);
        try (LocalCluster prepared = LocalCluster.prepare(ClusterSpec.named("access-changes")
                        .longElectionTimeouts()
                        .secured());
                EmbeddedCluster embedded = new EmbeddedCluster(
                        prepared.members().stream().map(AccessChangesIT::embed).toList());
                PostgresServer database = PostgresServer.start(0)) {
            cluster = prepared;
            administratorsAuthority = Files.readString(filesOf(cluster.members().get(0), "clients-ca.crt"));
            trustAuthorities();
            embedded.start();
            Member member =
                    cluster.members().get(random.nextInt(cluster.members().size()));
            try (GatewayProcess started =
                            GatewayProcess.start(member, "--security.certificates=" + filesOf(member, ""));
                    KvClient admin = Identity.of(KvClient.builder()
                                    .endpoints(cluster.endpoints().split(",")))
                            .deadline(TIMEOUT)
                            .build();
                    AccessWorkload applications = new AccessWorkload(users, cluster.endpoints(), admin)) {
                gateway = started;
                access = admin.accessControl();
                workload = applications;
                await().ignoreExceptions().untilAsserted(() -> admin.get("any"));
                addUsers();
                workload.start(gateway.endpoint(), database.dataSource());
                workload.awaitEveryUser();
                for (int round = 0; round < rounds; round++) {
                    for (Change change : shuffled(List.of(Change.values()))) {
                        System.out.println(Instant.now() + " seed " + seed + ", round " + round + ": " + change);
                        apply(change);
                        workload.awaitEveryUser();
                    }
                }
                workload.finish();
            }
        }
    }

    /** Takes the addresses and certificates of a member whose process is never started. */
    private static EmbeddedMember embed(Member member) {
        return new EmbeddedMember(member.id(), member.dataDirectory())
                .set(member.command().arguments().toArray(String[]::new));
    }

    private void addUsers() throws IOException {
        for (String user : List.of("java", "grpc", "http", "producer", "consumer", "observer")) {
            access.grant(user, grantsOf(user));
            access.addUser(user, List.of(user));
            users.put(user, holder(user, authority.issue(TestCertificates.ecKeys(), "CN=" + user, false, LONG_LIFE)));
        }
    }

    /** These are the grants that the security reference lists for each feature. */
    private static List<Grant> grantsOf(String user) {
        KeyRange keys = KeyRange.prefix(user.equals("producer") ? "sync/shop/" : "shared/");
        KeyRange topic = KeyRange.key("orders");
        KeyRange queue = KeyRange.prefix("points");
        return switch (user) {
            case "producer" ->
                List.of(Grant.of(Verb.READ, keys), Grant.of(Verb.WRITE, keys), Grant.of(Verb.SEND, topic));
            case "consumer" ->
                List.of(Grant.of(Verb.MANAGE, queue), Grant.of(Verb.RECEIVE, queue), Grant.of(Verb.RECEIVE, topic));
            default -> List.of(Grant.of(Verb.READ, keys), Grant.of(Verb.WRITE, keys));
        };
    }

    private void apply(Change change) throws IOException {
        switch (change) {
            case DISABLE_USERS -> interrupt(access::disableUser, access::enableUser);
            case REVOKE_GRANTS ->
                interrupt(user -> access.revoke(user, grantsOf(user)), user -> access.grant(user, grantsOf(user)));
            case REQUIRE_PERMISSIONS -> {
                access.permit();
                workload.awaitUninterruptedUsers();
                access.require(true);
            }
            case RENEW_AND_REVOKE -> renewAndRevoke(LONG_LIFE, () -> {});
            case REVOKE_BEFORE_RENEWAL ->
                interrupt(
                        user -> access.revokeCertificate(
                                users.get(user).certificate().certificate()),
                        user -> users.get(user).renew(authority, LONG_LIFE));
            case RENEW_AND_EXPIRE -> renewAndExpire();
            case ROTATE_AUTHORITY -> rotateAuthority();
        }
    }

    /** The producer goes last and returns first, so that it sends while the consumer is refused. */
    private void interrupt(Consumer<String> refuse, Consumer<String> restore) {
        shuffled(INTERRUPTED.subList(1, INTERRUPTED.size())).forEach(refuse);
        workload.awaitSuspendedObserver();
        workload.awaitUninterruptedUsers();
        refuse.accept("producer");
        workload.awaitUninterruptedUsers();
        INTERRUPTED.forEach(restore);
    }

    /** Revokes each certificate as soon as its files are replaced, before any periodic reload. */
    private void renewAndRevoke(Duration lifetime, Runnable whenRenewed) throws IOException {
        try (Copy old = new Copy(users.get("java").certificate())) {
            for (CredentialHolder user : shuffled(List.copyOf(users.values()))) {
                TestCertificates before = user.certificate();
                user.renew(authority, lifetime);
                access.revokeCertificate(before.certificate());
            }
            whenRenewed.run();
            old.awaitRefused();
        }
    }

    /** The revocation makes all clients connect with certificates that are renewed after half of their short life. */
    private void renewAndExpire() throws IOException {
        CompletableFuture<Boolean> issued = new CompletableFuture<>();
        CompletableFuture<Void> renewed = issued.thenRunAsync(
                () -> users.values().forEach(user -> user.renew(authority, LONG_LIFE)),
                CompletableFuture.delayedExecutor(SHORT_LIFE.toMillis() / 2, TimeUnit.MILLISECONDS));
        renewAndRevoke(SHORT_LIFE, () -> issued.complete(true));
        try (Copy last = new Copy(authority.issue(TestCertificates.ecKeys(), "CN=java", false, SHORT_LIFE))) {
            renewed.join();
            last.awaitRefused();
        }
    }

    private void rotateAuthority() throws IOException {
        try (Copy old = new Copy(users.get("java").certificate())) {
            // Its constructor waits until the members and the gateway trust the next authority.
            new Copy(nextAuthority.user("java")).close();
            authority = nextAuthority;
            nextAuthority = TestCertificates.authority("users " + (++rotations + 1));
            users.values().forEach(user -> user.renew(authority, LONG_LIFE));
            trustAuthorities();
            old.awaitRefused();
        }
    }

    private void trustAuthorities() throws IOException {
        for (Member member : cluster.members()) {
            Path next = Files.writeString(
                    filesOf(member, "next"),
                    administratorsAuthority + authority.certificatePem() + nextAuthority.certificatePem());
            Files.move(next, filesOf(member, "clients-ca.crt"), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** A certificate that is never renewed, with open connections to every member and to the gateway. */
    private final class Copy implements AutoCloseable {
        private final List<KvClient> clients = new ArrayList<>();
        private final TlsCaller caller;

        Copy(TestCertificates certificate) throws IOException {
            CredentialHolder holder = holder("java", certificate);
            cluster.members().forEach(member -> clients.add(holder.connect(member.endpoint())));
            caller = new TlsCaller(gateway.endpoint(), holder.files());
            await("the certificate to be accepted").until(() -> acceptances() == clients.size() + 1);
        }

        void awaitRefused() {
            await("the certificate to be refused")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        // After any change of access, the gateway checks certificates at once instead of in ten
                        // seconds.
                        access.grant("unused", List.of(Grant.of(Verb.READ, KeyRange.key("" + accessChanges++))));
                        return acceptances() == 0;
                    });
        }

        private long acceptances() throws InterruptedException {
            return clients.stream().filter(Copy::isAccepted).count() + (isAcceptedByGateway() ? 1 : 0);
        }

        private static boolean isAccepted(KvClient client) {
            try {
                assertThat(client.get("shared/counter")).isPresent();
                return true;
            } catch (PermissionDeniedException | TlsException refused) {
                return false;
            }
        }

        private boolean isAcceptedByGateway() throws InterruptedException {
            try {
                return caller.get("/v1/keys/shared/counter").startsWith("200");
            } catch (IOException refusedHandshake) {
                return false;
            }
        }

        @Override
        public void close() {
            caller.close();
            clients.forEach(KvClient::close);
        }
    }

    private CredentialHolder holder(String user, TestCertificates certificate) throws IOException {
        return new CredentialHolder(
                user,
                certificate,
                filesOf(cluster.members().get(0), "ca.crt"),
                Files.createTempDirectory(scratch, user));
    }

    private Path filesOf(Member member, String file) {
        return cluster.directory().resolve("certificates").resolve(member.id()).resolve(file);
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }
}
