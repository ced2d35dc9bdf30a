package io.ratiskv.gateway.tests;

import static io.ratiskv.gateway.tests.TlsCaller.Transport.GRPC;
import static io.ratiskv.gateway.tests.TlsCaller.Transport.JSON;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.options.WatchOption;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Credentials;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Quota;
import io.ratiskv.gateway.tests.TlsCaller.Responses;
import io.ratiskv.gateway.tests.TlsCaller.Rpc;
import io.ratiskv.gateway.tests.TlsCaller.Transport;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.NewPassword;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two gateways of a secured cluster. Users with the role {@code team} may read and write {@code team/}, and write
 * {@code drop/}.
 */
class SecuredGatewayIT {
    private static final String PASSWORD = "of one test run";
    private static final String DENIED = "etcdserver: permission denied";
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";
    private static final String NO_USER = "etcdserver: user name is empty";
    private static final String WRONG_PASSWORD = "etcdserver: authentication failed, invalid user ID or password";
    private static final String STOPPED = "etcdserver: server stopped";

    /** The connection of a revoked certificate can close before the status of its last call has arrived. */
    private static final String CLOSED = "code=UNAVAILABLE, description=Connection closed after GOAWAY";

    private static final String SUCCESS = "\"cluster_id\"";
    private static final String OWN_KEY = "key: 'team/a'";
    private static final String OWN_WATCH = "create_request { key: 'team/watched' }";

    private static final Rpc RANGE = new Rpc(KVGrpc.getRangeMethod(), "kv/range");
    private static final Rpc PUT = new Rpc(KVGrpc.getPutMethod(), "kv/put");
    private static final Rpc DELETE = new Rpc(KVGrpc.getDeleteRangeMethod(), "kv/deleterange");
    private static final Rpc TXN = new Rpc(KVGrpc.getTxnMethod(), "kv/txn");
    private static final Rpc COMPACT = new Rpc(KVGrpc.getCompactMethod(), "kv/compaction");
    private static final Rpc WATCH = new Rpc(WatchGrpc.getWatchMethod(), "watch");
    private static final Rpc GRANT = new Rpc(LeaseGrpc.getLeaseGrantMethod(), "lease/grant");
    private static final Rpc REVOKE = new Rpc(LeaseGrpc.getLeaseRevokeMethod(), "lease/revoke");
    private static final Rpc KEEP_ALIVE = new Rpc(LeaseGrpc.getLeaseKeepAliveMethod(), "lease/keepalive");
    private static final Rpc TIME_TO_LIVE = new Rpc(LeaseGrpc.getLeaseTimeToLiveMethod(), "lease/timetolive");
    private static final Rpc LOCK = new Rpc(LockGrpc.getLockMethod(), "lock/lock");
    private static final Rpc STATUS = new Rpc(MaintenanceGrpc.getStatusMethod(), "maintenance/status");
    private static final Rpc HASH = new Rpc(MaintenanceGrpc.getHashKVMethod(), "maintenance/hashkv");
    private static final Rpc MEMBERS = new Rpc(ClusterGrpc.getMemberListMethod(), "cluster/member/list");
    private static final Rpc AUTHENTICATE = new Rpc(AuthGrpc.getAuthenticateMethod(), "auth/authenticate");
    private static final Rpc USERS = new Rpc(AuthGrpc.getUserListMethod(), "auth/user/list");
    private static final Rpc USER = new Rpc(AuthGrpc.getUserGetMethod(), "auth/user/get");

    private static final TestCertificates USERS_CA = TestCertificates.authority("more users");
    private static final List<AutoCloseable> OPEN = new ArrayList<>();

    private static LocalCluster cluster;
    private static Member member;
    private static Path memberFiles;
    private static Path trustOnly;
    private static KvClient admin;
    private static AccessControl access;
    private static GatewayProcess gateway;
    private static TlsCaller anonymous;
    private static TlsCaller atOtherGateway;
    private static TlsCaller ann;

    @BeforeAll
    static void start() throws IOException {
        cluster = opened(LocalCluster.prepare(ClusterSpec.named("secured-gateway")
                .members(1)
                .secured()
                .setting("security.audit", "writes")
                .setting("limits.max-request-bytes", "65536")));
        member = cluster.members().get(0);
        memberFiles = cluster.directory().resolve("certificates").resolve(member.id());
        Files.writeString(memberFiles.resolve("clients-ca.crt"), USERS_CA.certificatePem(), StandardOpenOption.APPEND);
        member.start();
        gateway = opened(GatewayProcess.start(member, "--security.certificates=" + memberFiles));
        GatewayProcess other = opened(GatewayProcess.start(member, "--security.certificates=" + memberFiles));
        cluster.awaitServing(LocalCluster.START_TIMEOUT);

        admin = opened(
                Identity.of(KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT))
                        .build());
        access = admin.accessControl();
        access.grant(
                "team",
                List.of(
                        Grant.of(Grant.Verb.READ, KeyRange.prefix("team/")),
                        Grant.of(Grant.Verb.WRITE, KeyRange.prefix("team/")),
                        Grant.of(Grant.Verb.WRITE, KeyRange.prefix("drop/"))));
        addUser("ann");
        admin.put("top-secret", "1");
        admin.put("drop/box", "1");

        trustOnly = files("anonymous");
        anonymous = opened(new TlsCaller(gateway.endpoint(), trustOnly));
        atOtherGateway = opened(new TlsCaller(other.endpoint(), trustOnly));
        USERS_CA.user("ann").writeOwn(files("ann"));
        ann = opened(new TlsCaller(gateway.endpoint(), files("ann")));
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.remove(OPEN.size() - 1).close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void an_open_ended_watch_or_read_requires_permission_for_all_later_keys(Transport transport) {
        assertThat(ann.call(transport, WATCH, "create_request { key: 'team/' range_end: 'team0' }"))
                .contains("created")
                .doesNotContain("canceled");

        assertThat(ann.call(transport, WATCH, "create_request { key: 'team/' range_end: '\\0' start_revision: 1 }"))
                .contains("canceled", DENIED);
        assertThat(ann.call(transport, RANGE, "key: 'team/' range_end: '\\0' count_only: true"))
                .contains(DENIED);
        assertThat(ann.call(transport, HASH, "")).contains(DENIED);
    }

    @ParameterizedTest
    @EnumSource
    void a_nested_transaction_needs_the_permissions_of_all_its_parts(Transport transport) {
        String nested = "success { request_txn { success { request_txn { %s } } } }";
        assertThat(ann.call(transport, TXN, nested.formatted("success { request_put { key: 'team/a' } }")))
                .contains(SUCCESS);

        for (String forbidden : List.of(
                "success { request_range { key: 'top-secret' } }",
                "failure { request_range { key: 'top-secret' } }",
                "success { request_range { key: 'team/a' } } failure { request_range { key: 'team/' range_end: 'u' } }",
                "success { request_put { key: 'top-secret' } }",
                "failure { request_delete_range { key: 'top-secret' } }",
                "compare { key: 'top-secret' target: VALUE value: '1' }")) {
            assertThat(ann.call(transport, TXN, nested.formatted(forbidden)))
                    .as(forbidden)
                    .contains(DENIED);
        }
        assertThat(ann.call(transport, COMPACT, "revision: 2")).contains(DENIED);
    }

    @ParameterizedTest
    @EnumSource
    void a_previous_value_needs_the_permission_to_read(Transport transport) {
        assertThat(ann.call(transport, PUT, "key: 'drop/box'")).contains(SUCCESS);

        assertThat(ann.call(transport, PUT, "key: 'drop/box' prev_kv: true")).contains(DENIED);
        assertThat(ann.call(transport, DELETE, "key: 'drop/box' prev_kv: true")).contains(DENIED);
        assertThat(ann.call(transport, TXN, "success { request_put { key: 'drop/box' prev_kv: true } }"))
                .contains(DENIED);
    }

    @ParameterizedTest
    @EnumSource
    void a_lease_reveals_no_forbidden_key_and_is_hidden_from_other_users(Transport transport) {
        long own = transport == GRPC ? 10 : 11;
        assertThat(ann.call(transport, GRANT, "TTL: 9000000000 ID: " + own)).contains(SUCCESS);
        admin.put(Put.of("leased/own", "1").withLease(own));
        long foreign = admin.leases().grantOnce(Duration.ofHours(1));
        admin.put(Put.of("leased/foreign", "1").withLease(foreign));

        assertThat(ann.call(transport, TIME_TO_LIVE, "keys: true ID: " + own))
                .contains(DENIED)
                .doesNotContain("leased");
        assertThat(ann.call(transport, TIME_TO_LIVE, "keys: true ID: " + foreign))
                .contains("\"TTL\":\"-1\"")
                .doesNotContain("keys");
        assertThat(ann.call(transport, KEEP_ALIVE, "ID: " + foreign))
                .contains(SUCCESS)
                .doesNotContain("TTL");
        assertThat(ann.call(transport, REVOKE, "ID: " + foreign)).contains("lease not found");
        assertThat(ann.call(transport, PUT, OWN_KEY + " lease: " + foreign)).contains("lease not found");
        assertThat(ann.call(transport, LOCK, "name: 'elsewhere' lease: " + own)).contains(DENIED);
        assertThat(admin.get("leased/foreign")).isPresent();
        // The same user, with another credential at another gateway.
        assertThat(atOtherGateway.call(transport, KEEP_ALIVE, "ID: " + own, "token", token("ann")))
                .contains("\"TTL\":\"9000000000\"");
    }

    @ParameterizedTest
    @EnumSource
    void no_caller_inherits_the_permissions_of_the_gateway(Transport transport) throws IOException {
        TlsCaller withMembersCertificate = opened(new TlsCaller(gateway.endpoint(), memberFiles));
        USERS_CA.user(member.id()).writeOwn(files("namesake"));
        TlsCaller namesake = opened(new TlsCaller(gateway.endpoint(), files("namesake")));

        assertThat(anonymous.call(transport, RANGE, OWN_KEY)).contains(NO_USER);
        assertThat(anonymous.call(transport, WATCH, OWN_WATCH)).contains(NO_USER);
        assertThat(anonymous.call(transport, STATUS, "")).contains(NO_USER);
        assertThat(anonymous.call(transport, MEMBERS, "")).contains(SUCCESS);
        assertThat(withMembersCertificate.call(transport, RANGE, OWN_KEY)).contains(DENIED);
        assertThat(namesake.call(transport, RANGE, OWN_KEY)).contains(DENIED);
        assertThat(ann.call(transport, RANGE, OWN_KEY, "token", "invented")).contains(INVALID_TOKEN);
        assertThat(ann.call(transport, USERS, "")).contains(DENIED);
        assertThat(ann.call(transport, USER, "name: 'ann'")).contains("[\"team\"]");
    }

    @ParameterizedTest
    @EnumSource
    void a_token_is_valid_at_every_gateway_until_the_password_changes(Transport transport) {
        String user = "token-" + transport;
        addUser(user);
        String token = token(user);
        assertThat(atOtherGateway.call(transport, RANGE, OWN_KEY, "token", token))
                .contains(SUCCESS);
        assertThat(anonymous.call(transport, RANGE, OWN_KEY, "authorization", "Bearer " + token))
                .contains(SUCCESS);
        assertThat(anonymous.call(transport, RANGE, "key: 'top-secret'", "authorization", token))
                .contains(DENIED);
        Responses watch = atOtherGateway.start(transport, WATCH, OWN_WATCH, "token", token);
        assertThat(watch.next()).contains("created");

        setPassword(user, "another one");

        await(INVALID_TOKEN, () -> atOtherGateway.call(transport, RANGE, OWN_KEY, "token", token));
        assertThat(anonymous.call(transport, AUTHENTICATE, login(user, PASSWORD)))
                .contains(WRONG_PASSWORD);

        admin.put("team/watched", "1");
        assertThat(watch.next()).as("an open watch continues").contains("events");
        access.disableUser(user);
        assertThat(watch.next()).as("until its user is disabled").contains(DENIED);
    }

    @Test
    void a_request_whose_token_is_invalidated_between_its_headers_and_its_body_writes_nothing() {
        addUser("slow");
        String token = token("slow");

        assertLateRequestFails(anonymous, () -> setPassword("slow", "another one"), "token", token);
    }

    @Test
    void a_request_that_arrives_after_the_certificate_of_its_call_was_revoked_writes_nothing() throws IOException {
        X509Certificate certificate =
                USERS_CA.user("ann").writeOwn(files("slow")).certificate();
        TlsCaller caller = opened(new TlsCaller(gateway.endpoint(), files("slow")));

        assertLateRequestFails(caller, () -> access.revokeCertificate(certificate));
    }

    @Test
    void a_stream_with_an_invalidated_token_keeps_renewing_its_lease_but_cannot_add_leases_or_watches() {
        addUser("rotated");
        String[] token = {"token", token("rotated")};
        assertThat(anonymous.call(GRPC, GRANT, "TTL: 600 ID: 20", token)).contains(SUCCESS);
        assertThat(anonymous.call(GRPC, GRANT, "TTL: 600 ID: 21", token)).contains(SUCCESS);
        UnaryOperator<String> renewals = anonymous.stream(KEEP_ALIVE, token);
        UnaryOperator<String> watches = anonymous.stream(WATCH, token);
        assertThat(renewals.apply("ID: 20")).contains("600");
        assertThat(watches.apply(OWN_WATCH)).contains("created");

        endTokens("rotated");
        // Waits for a later check, because that one may not have reached every call yet.
        endTokens("ann");

        assertThat(renewals.apply("ID: 20")).contains("600");
        assertThat(renewals.apply("ID: 21")).contains(STOPPED);
        assertThat(watches.apply(OWN_WATCH)).contains(STOPPED);
    }

    @Test
    void all_certificates_of_a_user_except_the_replacement_are_revoked_and_each_login_is_audited() throws IOException {
        access.addUser("renewed", List.of("team"));
        X509Certificate old = USERS_CA.user("renewed").writeOwn(files("old")).certificate();
        X509Certificate next = USERS_CA.user("renewed").writeOwn(files("next")).certificate();
        Responses watch =
                opened(new TlsCaller(gateway.endpoint(), files("old"))).start(GRPC, WATCH, OWN_WATCH);
        assertThat(watch.next()).contains("created");
        awaitAudited(
                "audit.jsonl",
                "\"user\":\"renewed\",\"via\"",
                old.getSerialNumber().toString(16));

        access.revokeCertificatesOf("renewed", List.of(next), Duration.ZERO);

        assertThat(watch.next()).doesNotContain("events", SUCCESS);
        // The gateway logs one refusal per second.
        Awaitility.await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            assertThat(opened(new TlsCaller(gateway.endpoint(), files("old"))).call(GRPC, RANGE, OWN_KEY))
                    .contains(DENIED);
            assertThat(gateway.process().log()).contains(old.getSerialNumber().toString(16) + ", of CN=renewed");
        });
        assertThat(opened(new TlsCaller(gateway.endpoint(), files("next"))).call(GRPC, RANGE, OWN_KEY))
                .contains(SUCCESS);
    }

    @Test
    void a_retained_password_and_its_token_work_until_it_is_discarded() {
        addUser("retaining");
        access.setPasswordRetainingCurrent("retaining", "next");
        String[] old = {"token", token("retaining")};
        assertThat(anonymous.call(GRPC, RANGE, OWN_KEY, old)).contains(SUCCESS);
        assertThat(anonymous.call(GRPC, RANGE, OWN_KEY, basic("retaining:next")))
                .contains(SUCCESS);
        awaitAudited("audit.jsonl", "\"user\":\"retaining\"", "\"credential\":\"retained_password\",\"token\"");

        access.discardRetainedPassword("retaining");

        await("invalid auth token", () -> anonymous.call(GRPC, RANGE, OWN_KEY, old));
        assertThat(anonymous.call(GRPC, AUTHENTICATE, login("retaining", PASSWORD)))
                .doesNotContain("\"token\"");
        assertThat(anonymous.call(GRPC, RANGE, OWN_KEY, basic("retaining:next")))
                .contains(SUCCESS);
    }

    private static void assertLateRequestFails(TlsCaller caller, Runnable endCredential, String... header) {
        String key = "team/late-" + header.length;
        assertThat(caller.call(GRPC, RANGE, OWN_KEY, header)).contains(SUCCESS);
        Supplier<String> timely = caller.sendHeaders(PUT, OWN_KEY, header);
        Supplier<String> late = caller.sendHeaders(PUT, "key: '" + key + "'", header);
        // On the same connection, so the gateway has authenticated both calls before this one.
        assertThat(caller.call(GRPC, RANGE, OWN_KEY, header)).contains(SUCCESS);
        assertThat(timely.get()).contains(SUCCESS);

        endCredential.run();
        await("etcdserver: ", () -> caller.call(GRPC, RANGE, OWN_KEY, header));
        // Waits for a later check, because that one may not have reached every call yet.
        endTokens("ann");

        assertThat(late.get()).containsAnyOf(STOPPED, CLOSED);
        assertThat(admin.get(key)).isEmpty();
    }

    @Test
    void long_certificate_chains_are_identified_within_the_smallest_request_limit_unless_oversized() {
        X509Certificate leaf = USERS_CA.user("ann").certificate();
        X509Certificate padding =
                USERS_CA.member("padding", "test://" + "x".repeat(30_000)).certificate();
        List<List<X509Certificate>> chains =
                new ArrayList<>(Collections.nCopies(5, List.of(leaf, USERS_CA.certificate(), padding)));
        chains.add(List.of(leaf, USERS_CA.certificate(), padding, padding, padding));
        chains.add(List.of(leaf));

        try (KvClient asMember = KvClient.builder()
                .endpoints(member.endpoint())
                .certificates(memberFiles)
                .deadline(TIMEOUT)
                .build()) {
            assertThat(asMember.accessControl().credentials().identifyCertificates(chains))
                    .extracting(Credentials.Identity::refused)
                    .containsExactly(false, false, false, false, false, true, false);
        }
    }

    @Test
    void every_failed_login_gets_the_same_error_and_is_audited() {
        addUser("forgetful");
        for (String wrong : List.of(
                login("forgetful", "wrong"),
                login("ann", ""),
                login("", "x"),
                login("nobody", PASSWORD),
                login("a\\nb", "x"),
                login("ann", "x".repeat(100_000)))) {
            assertThat(anonymous.call(JSON, AUTHENTICATE, wrong)).contains(WRONG_PASSWORD);
        }
        assertThat(anonymous.call(GRPC, PUT, "key: 'team/audited'", "token", token("ann")))
                .contains(SUCCESS);

        awaitAudited("refused.jsonl", "\"user\":\"forgetful\"", "\"login\"");
        awaitAudited("refused.jsonl", "unknown_users", "nobody");
        awaitAudited("audit.jsonl", "\"user\":\"ann\"", "\"via\":\"" + member.id(), "team/audited");
    }

    @ParameterizedTest
    @EnumSource
    void a_revoked_certificate_is_refused_on_open_connections_and_streams(Transport transport) throws IOException {
        X509Certificate certificate =
                USERS_CA.user("ann").writeOwn(files("revoked")).certificate();
        TlsCaller caller = opened(new TlsCaller(gateway.endpoint(), files("revoked")));
        Responses watch = caller.start(transport, WATCH, OWN_WATCH);
        assertThat(watch.next()).contains("created");
        assertThat(caller.call(transport, RANGE, OWN_KEY)).contains(SUCCESS);

        access.revokeCertificate(certificate);

        assertThat(watch.next()).containsAnyOf(STOPPED, CLOSED);
        // The watch and the read have used up to two connections, and one request can cross the closing of each.
        for (int connection = 0; connection < 2; connection++) {
            assertThat(caller.call(transport, RANGE, OWN_KEY))
                    .containsAnyOf(DENIED, STOPPED, "IOException", "SocketException");
        }
        assertThat(caller.call(transport, RANGE, OWN_KEY)).contains(DENIED);
        assertThat(caller.call(transport, RANGE, OWN_KEY, "token", token("ann")))
                .contains(DENIED);
        assertThat(ann.call(transport, RANGE, OWN_KEY)).contains(SUCCESS);
    }

    @Test
    @Tag("real-time")
    void a_connection_is_closed_when_its_certificate_becomes_overdue_and_a_new_one_is_served() throws Exception {
        admin.put("team/overdue", "1");
        Path files = soonOverdue("overdue");
        try (Socket socket = LiveCertificates.ofClient(files)
                .context(LiveCertificates.Callers.MEMBERS)
                .getSocketFactory()
                .createSocket("127.0.0.1", gateway.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write("GET /v1/keys/team/overdue HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));

            assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).startsWith("HTTP/1.1 200");
        }
        assertThat(opened(new TlsCaller(gateway.endpoint(), files)).call(GRPC, RANGE, OWN_KEY))
                .contains(SUCCESS);
    }

    @Test
    @Tag("soak")
    void a_stream_on_the_connection_of_an_overdue_certificate_ends_as_unavailable() throws Exception {
        TlsCaller caller = opened(new TlsCaller(gateway.endpoint(), soonOverdue("overdue-stream")));
        Responses watch = caller.start(GRPC, WATCH, "create_request { key: 'team/unchanged' }");
        assertThat(watch.next()).contains("created");

        assertThat(watch.lines().poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).contains("code=UNAVAILABLE");
        assertThat(caller.call(GRPC, WATCH, OWN_WATCH)).contains("created");
    }

    /** Issues a certificate that is backdated by an hour, so that its last quarter begins in six seconds. */
    private static Path soonOverdue(String name) throws IOException {
        Path files = files(name);
        USERS_CA.issue(
                        TestCertificates.ecKeys(),
                        "CN=ann",
                        false,
                        Duration.ofMinutes(20).plusSeconds(8))
                .writeOwn(files);
        return files;
    }

    @Test
    void an_idle_connection_is_closed_when_its_certificate_is_revoked() throws IOException {
        admin.put("team/idle", "1");
        X509Certificate certificate =
                USERS_CA.user("ann").writeOwn(files("idle")).certificate();
        try (Socket socket = LiveCertificates.ofClient(files("idle"))
                .context(LiveCertificates.Callers.MEMBERS)
                .getSocketFactory()
                .createSocket("127.0.0.1", gateway.port())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write("GET /v1/keys/team/idle HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 200");

            access.revokeCertificate(certificate);

            assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).contains("team/idle");
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_disabled_or_removed_user_is_refused_at_once_and_can_return(Transport transport) throws IOException {
        String user = "leaving-" + transport;
        access.addUser(user, List.of("team"));
        USERS_CA.user(user).writeOwn(files(user));
        TlsCaller caller = opened(new TlsCaller(gateway.endpoint(), files(user)));
        Responses watch = caller.start(transport, WATCH, OWN_WATCH);
        assertThat(watch.next()).contains("created");
        assertThat(caller.call(transport, PUT, OWN_KEY)).contains(SUCCESS);

        access.disableUser(user);
        assertThat(caller.call(transport, RANGE, OWN_KEY)).contains(DENIED);
        assertThat(watch.next()).containsAnyOf(DENIED, STOPPED, CLOSED);

        access.enableUser(user);
        await(SUCCESS, () -> caller.call(transport, PUT, OWN_KEY));
        access.removeUser(user);
        assertThat(caller.call(transport, RANGE, OWN_KEY)).contains(DENIED);

        access.addUser(user, List.of("team"));
        await(SUCCESS, () -> caller.call(transport, PUT, OWN_KEY));
    }

    @Test
    void the_http_api_takes_the_same_credentials() throws Exception {
        admin.put("team/http", "1");
        String own = "/v1/keys/team/http";

        assertThat(ann.get(own)).startsWith("200");
        assertThat(anonymous.get(own, basic("ann:" + PASSWORD))).startsWith("200");
        assertThat(anonymous.get(own, "Authorization", "Bearer " + token("ann")))
                .startsWith("200");
        assertThat(anonymous.get(own)).startsWith("401");
        assertThat(anonymous.get(own, basic("ann:wrong"))).startsWith("401");
        assertThat(ann.get("/v1/keys/top-secret")).startsWith("403");
        assertThat(ann.get("/v1/keys?prefix=t")).startsWith("403");
        assertThat(opened(new TlsCaller(gateway.endpoint(), memberFiles)).get(own))
                .startsWith("403");
        assertThat(anonymous.get("/health")).startsWith("200");
    }

    /** Java's client does not notice if a server promises a session ticket and sends none. */
    @Test
    void openssl_connects_with_tls_1_2_and_its_resumed_session_ends_with_the_certificate() throws IOException {
        Programs.require("openssl", "version");
        admin.put("team/resumed", "1");
        Path files = files("resumed");
        X509Certificate certificate = USERS_CA.user("ann").writeOwn(files).certificate();
        String session = files.resolve("session.pem").toString();
        String crt = files.resolve("tls.crt").toString();
        String key = files.resolve("tls.key").toString();

        assertThat(getWithOpenssl()).contains("New, TLSv1.2", "HTTP/1.1 401");
        assertThat(getWithOpenssl("-cert", crt, "-key", key, "-sess_out", session))
                .contains("New, TLSv1.2", "HTTP/1.1 200");
        assertThat(getWithOpenssl("-sess_in", session)).contains("Reused, TLSv1.2", "HTTP/1.1 200");

        access.revokeCertificate(certificate);

        await("New, TLSv1.2", () -> {
            String response = getWithOpenssl("-sess_in", session);
            assertThat(response).as("the client may have new files").doesNotContain("HTTP/1.1 403");
            return response;
        });
        assertThat(getWithOpenssl("-sess_in", session, "-cert", crt, "-key", key))
                .contains("New, TLSv1.2", "HTTP/1.1 403");
        USERS_CA.user("ann").writeOwn(files);
        assertThat(getWithOpenssl("-sess_in", session, "-cert", crt, "-key", key))
                .contains("New, TLSv1.2", "HTTP/1.1 200");
    }

    private static String getWithOpenssl(String... options) {
        List<String> command =
                new ArrayList<>(List.of("openssl", "s_client", "-tls1_2", "-ign_eof", "-connect", gateway.endpoint()));
        command.addAll(List.of(options));
        Programs.Result result = Programs.run(
                "GET /v1/keys/team/resumed HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
                command.toArray(String[]::new));
        return result.out() + result.err();
    }

    @Test
    void the_python_example_works_with_a_certificate_and_the_grants_of_its_readme() throws IOException {
        Programs.require(Programs.PYTHON, "--version");
        KeyRange queue = KeyRange.key("data_sync_queue");
        access.grant(
                "user-service",
                List.of(
                        Grant.of(Grant.Verb.READ, KeyRange.prefix("user_service/")),
                        Grant.of(Grant.Verb.WRITE, KeyRange.prefix("user_service/")),
                        Grant.of(Grant.Verb.WRITE, KeyRange.prefix("users/")),
                        Grant.of(Grant.Verb.SEND, queue),
                        Grant.of(Grant.Verb.MANAGE, queue)));
        access.addUser("python", List.of("user-service"));
        USERS_CA.user("python").writeOwn(files("python"));

        Programs.Result result = Programs.run(
                "7 Ann\n",
                "env",
                "RATISKV_CERTIFICATES=" + files("python"),
                Programs.PYTHON,
                "-S",
                "-B",
                "../../kv-client/examples/python/user_service.py",
                "-",
                "https://" + gateway.endpoint());

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(admin.get("users/7").orElseThrow().valueText()).isEqualTo("Ann");
    }

    @Test
    void basic_authentication_checks_the_password_and_survives_the_invalidation_of_tokens() {
        addUser("script");
        assertThat(anonymous.call(JSON, RANGE, "key: 'top-secret'", basic("script:" + PASSWORD)))
                .contains(DENIED);

        endTokens("script");

        assertThat(anonymous.call(JSON, RANGE, OWN_KEY, basic("script:" + PASSWORD)))
                .contains(SUCCESS);
        assertThat(anonymous.call(JSON, RANGE, OWN_KEY, basic("script:wrong"))).contains(WRONG_PASSWORD);
        assertThat(anonymous.call(JSON, RANGE, OWN_KEY, "authorization", "Basic !"))
                .contains(WRONG_PASSWORD);
    }

    @Test
    void while_roles_are_not_required_the_member_authorizes_anonymous_callers_and_tokens_stay_valid() {
        String token = token("ann");
        access.permit();
        try {
            await(DENIED, () -> anonymous.call(GRPC, RANGE, OWN_KEY));

            // Only a member that accepts plaintext serves anonymous clients.
            member.kill();
            member.set("security.accept-plaintext", "true").start();
            cluster.awaitServing(LocalCluster.START_TIMEOUT);

            await(SUCCESS, () -> anonymous.call(GRPC, RANGE, "key: 'top-secret'"));
            await(SUCCESS, () -> atOtherGateway.call(GRPC, RANGE, "key: 'top-secret'", "token", token));
            assertThat(anonymous.call(GRPC, USERS, "")).contains(DENIED);
        } finally {
            access.require(true);
        }
        await(NO_USER, () -> anonymous.call(GRPC, RANGE, OWN_KEY));
    }

    @Test
    void etcdctl_works_with_a_password_or_a_certificate() throws IOException {
        Programs.require("etcdctl", "version");
        String password = "--user=ann:" + PASSWORD;
        Path administrator = Identity.userIn(cluster.directory().resolve("certificates"));

        assertThat(etcdctl(trustOnly, password, "put", "team/etcdctl", "1")).isEqualTo("OK\n");
        assertThat(etcdctl(files("ann"), "get", "team/etcdctl")).isEqualTo("team/etcdctl\n1\n");
        assertThat(etcdctl(trustOnly, password, "lock", "team/lock", "echo", "held"))
                .isEqualTo("held\n");
        assertThat(etcdctl(administrator, password, "get", "top-secret")).contains(DENIED);
        assertThat(etcdctl(trustOnly, "--user=ann:wrong", "get", "team/etcdctl"))
                .contains(WRONG_PASSWORD);
        assertThat(etcdctl(files("ann"), "endpoint", "health")).contains("is healthy");
        assertThat(etcdctl(administrator, "user", "list")).contains("admin\nann\n");
        assertThat(etcdctl(administrator, "user", "get", "nobody")).contains("user name not found");
        assertThat(etcdctl(administrator, "role", "get", "team"))
                .containsSubsequence("KV Read:", "team/", "KV Write:", "drop/", "team/");
        assertThat(etcdctl(administrator, "user", "delete", "ann")).contains("kvctl user remove");
    }

    @Test
    void jetcd_authenticates_again_when_its_token_has_ended() throws Exception {
        addUser("jetcd");
        ByteSequence key = bytes("team/jetcd");
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        try (Client client = Client.builder()
                .endpoints("https://" + gateway.endpoint())
                .authority(gateway.endpoint())
                .sslContext(TlsCaller.grpcTls(trustOnly))
                .user(bytes("jetcd"))
                .password(bytes(PASSWORD))
                .build()) {
            long revision = client.getKVClient()
                    .put(key, bytes("1"))
                    .get(TIMEOUT.toSeconds(), SECONDS)
                    .getHeader()
                    .getRevision();
            client.getWatchClient()
                    .watch(
                            key,
                            WatchOption.builder().withRevision(revision).build(),
                            response -> response.getEvents()
                                    .forEach(event -> values.add(
                                            event.getKeyValue().getValue().toString(UTF_8))));
            assertThat(values.poll(TIMEOUT.toSeconds(), SECONDS)).isEqualTo("1");

            endTokens("jetcd");
            admin.put("team/jetcd", "2");
            assertThat(values.poll(TIMEOUT.toSeconds(), SECONDS)).isEqualTo("2");

            endTokens("jetcd");
            assertThat(client.getKVClient()
                            .get(key)
                            .get(TIMEOUT.toSeconds(), SECONDS)
                            .getCount())
                    .isEqualTo(1);
            assertThatThrownBy(
                            () -> client.getKVClient().get(bytes("top-secret")).get(TIMEOUT.toSeconds(), SECONDS))
                    .hasMessageContaining(DENIED);
        }
    }

    @Test
    void the_http_api_receives_settles_and_repeats_requests_as_its_caller() throws IOException {
        admin.queues().define(QueueSpec.of("jobs"));
        admin.queues().send(Message.to("jobs"));
        access.grant("worker", List.of(Grant.of(Grant.Verb.RECEIVE, KeyRange.key("jobs"))));
        access.addUser("wes", List.of("team", "worker"), PASSWORD);
        RestClient api = new RestClient(
                HttpClient.newBuilder()
                        .sslContext(LiveCertificates.ofClient(trustOnly).context(LiveCertificates.Callers.MEMBERS)),
                "https://" + gateway.endpoint());
        String auth = "Authorization";
        String wes = "Bearer " + token("wes");
        String other = basic("ann:" + PASSWORD)[1];
        String receive = "POST /v1/queues/jobs/receive";

        assertThat(api.call(receive, "{}").problem()).isEqualTo("401 unauthenticated");
        assertThat(api.call(receive, "{'wait': 60}", auth, other).problem()).isEqualTo("403 permission-denied");
        String receipt = api.ok(receive, "{}", auth, wes).at("/messages/0/receipt");
        String commit = "{'puts': [{'key': '%s', 'value': ''}], 'settlements': [{'receipt': '" + receipt + "'}]}";
        assertThat(api.call("POST /v1/commit", commit.formatted("team/job"), auth, other)
                        .status())
                .isEqualTo(403);
        assertThat(api.call("POST /v1/commit", commit.formatted("top-secret"), auth, wes)
                        .problem())
                .isEqualTo("403 permission-denied puts[0]");
        String lease = api.ok("POST /v1/leases", "{'ttl': 600}", auth, wes).at("/lease");
        assertThat(api.call("DELETE /v1/leases/" + lease, "", auth, other).problem())
                .isEqualTo("404 lease-not-found");
        assertThat(api.call("POST /v1/locks/top-secret", "{'lease': '" + lease + "'}", auth, wes)
                        .status())
                .isEqualTo(403);
        assertThat(List.of(
                        "GET /v1/watch?prefix=top-",
                        "PUT /v1/protected/top-",
                        "GET /v1/queues/jobs/messages",
                        "POST /v1/queues/jobs/pause",
                        "POST /v1/queues/jobs/purge",
                        "POST /v1/queues/jobs/redrive"))
                .allSatisfy(line ->
                        assertThat(api.call(line, "", auth, other).problem()).isEqualTo("403 permission-denied"));
        assertThat(api.ok("GET /v1/queues", "", auth, other).json().get("queues"))
                .isEmpty();
        api.ok("POST /v1/commit", commit.formatted("team/job"), auth, wes, "Idempotency-Key", "same");
        assertThat(api.call("POST /v1/commit", commit.formatted("team/job"), auth, other, "Idempotency-Key", "same")
                        .problem())
                .isEqualTo("410 delivery-gone settlements[0]");

        // The leader refuses both of these retries before it looks at their key.
        access.grant("worker", List.of(Grant.of(Grant.Verb.SEND, KeyRange.key("jobs"))));
        access.setQuota(new Quota(Quota.Holder.user("wes"), Quota.Resource.MESSAGES, 1));
        Supplier<RestClient.Response> send =
                () -> api.call("POST /v1/queues/jobs/messages", "{'body': ''}", auth, wes, "Idempotency-Key", "send");
        String id = send.get().at("/id");
        CompletableFuture<RestClient.Response> beyondQuota =
                api.start("POST /v1/queues/jobs/messages", "{'body': ''}", auth, wes, "Idempotency-Key", "new");
        assertThat(send.get().at("/id")).isNotEmpty().isEqualTo(id);
        assertThat(beyondQuota.join().problem()).isEqualTo("507 out-of-space");
        access.removeRoles("wes", List.of("worker"));
        assertThat(send.get().at("/id")).isEqualTo(id);
    }

    /** Ends the user's tokens by setting its password again, and waits until the gateway has noticed. */
    private static void endTokens(String user) {
        String token = token(user);
        assertThat(anonymous.call(GRPC, RANGE, OWN_KEY, "token", token)).contains(SUCCESS);
        setPassword(user, PASSWORD);
        await(INVALID_TOKEN, () -> anonymous.call(GRPC, RANGE, OWN_KEY, "token", token));
    }

    private static void addUser(String user) {
        access.addUser(user, List.of("team"));
        setPassword(user, PASSWORD);
    }

    /**
     * With the fewest iterations, because the usual number takes seconds in processes without the optimizing compiler.
     */
    private static void setPassword(String user, String password) {
        PasswordSalt salt = new PasswordSalt(PasswordSalt.random().bytes(), PasswordSalt.ITERATIONS_MIN);
        NewPassword.Builder change = NewPassword.newBuilder()
                .setUser(user)
                .setPassword(PasswordKeys.of(password, salt).verifier());
        try (WireConnection wire = member.connect(TIMEOUT)) {
            wire.callOrThrow(
                    Request.newBuilder().setAccess(AccessRequest.newBuilder().setSetPassword(change)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String token(String user) {
        String response = anonymous.call(GRPC, AUTHENTICATE, login(user, PASSWORD));
        assertThat(response).contains("\"token\"");
        return response.replaceAll(".*\"token\":\"([^\"]*)\".*", "$1");
    }

    private static String login(String user, String password) {
        return "name: '" + user + "' password: '" + password + "'";
    }

    private static String[] basic(String pair) {
        return new String[] {"authorization", "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8))};
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static String etcdctl(Path files, String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("etcdctl", "--endpoints=https://" + gateway.endpoint(), "--cacert=" + files.resolve("ca.crt")));
        command.addAll(Programs.ETCDCTL_TIMEOUTS);
        if (Files.exists(files.resolve("tls.crt"))) {
            command.addAll(List.of("--cert=" + files.resolve("tls.crt"), "--key=" + files.resolve("tls.key")));
        }
        command.addAll(List.of(arguments));
        Programs.Result result = Programs.run("", command.toArray(String[]::new));
        return result.out().isEmpty() ? result.err() : result.out();
    }

    private static void await(String expected, Supplier<String> call) {
        Poll.until(
                "a response with " + expected,
                TIMEOUT,
                () -> Optional.of(call.get()).filter(response -> response.contains(expected)));
    }

    private static void awaitAudited(String file, String... parts) {
        Poll.until(file + " to have a line with " + List.of(parts), TIMEOUT, () -> {
            Path log = member.dataDirectory().resolve("audit").resolve(file);
            try {
                return Files.exists(log)
                        ? Files.readAllLines(log).stream()
                                .filter(line -> Stream.of(parts).allMatch(line::contains))
                                .findAny()
                        : Optional.empty();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Returns a directory for a caller's certificate, with the members' CA. */
    private static Path files(String caller) throws IOException {
        Path directory =
                Files.createDirectories(cluster.directory().resolve("callers").resolve(caller));
        Files.writeString(directory.resolve("ca.crt"), Files.readString(memberFiles.resolve("ca.crt")));
        return directory;
    }

    private static <T extends AutoCloseable> T opened(T resource) {
        OPEN.add(resource);
        return resource;
    }
}
