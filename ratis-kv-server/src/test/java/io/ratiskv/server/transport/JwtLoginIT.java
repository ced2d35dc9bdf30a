package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.CredentialIdentity;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.testing.TestIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with signed tokens at two members, directly and through a tunnel. */
class JwtLoginIT {
    private static final Duration LONG = Duration.ofHours(1);

    @TempDir
    static Path root;

    private static CertificateDirectory files;
    private static TestIssuer issuer;
    private static EmbeddedCluster cluster;
    private final List<RawClient> clients = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        files = new CertificateDirectory(root.resolve("files"));
        issuer = new TestIssuer(root.resolve("issuer"));
        cluster = EmbeddedCluster.numberedFrom(0, root, 2, RawClient.LONG_DEADLINE);
        for (EmbeddedMember member : cluster.members()) {
            issuer.settings().forEach((key, value) -> member.set("--" + key + "=" + value));
            member.start("--security.certificates=" + files.member(member.id()));
        }
        cluster.members().forEach(EmbeddedMember::awaitReady);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
    }

    @Test
    void a_renewed_connection_or_tunnel_outlasts_its_first_token_and_the_others_end_with_it() throws Exception {
        addUser("ann");
        // A stalled machine can miss the short lifetime, and then tries again.
        List<RawClient> all = await().ignoreExceptions()
                .until(
                        () -> {
                            List<RawClient> four = List.of(connect(), connect(), connect(), connect());
                            String brief = issuer.token("ann", Duration.ofSeconds(3));
                            String later = issuer.token("ann", Duration.ofSeconds(4));
                            return List.of(
                                    loggedIn(loggedIn(four.get(0), brief), token("ann")),
                                    loggedIn(tunnel(loggedIn(four.get(1), brief)), token("ann")),
                                    loggedIn(four.get(2), later),
                                    tunnel(loggedIn(four.get(3), later)));
                        },
                        opened -> true);

        assertThat(all.get(2).isClosedByServer()).isTrue();
        assertThat(all.get(3).isClosedByServer()).isTrue();
        assertThat(user(all.get(0))).isEqualTo("ann");
        assertThat(user(all.get(1))).isEqualTo("ann");
        change("remove_token_subject " + binding("ann"));
        assertThat(all.get(0).isClosedByServer()).isTrue();
        assertThat(all.get(1).isClosedByServer()).isTrue();
    }

    @Test
    void a_refused_renewal_keeps_the_connection_and_disabling_its_user_closes_it() throws Exception {
        addUser("ben");
        addUser("cid");
        RawClient ben = loggedIn(connect(), token("ben"));

        assertThat(refusal(ben, token("cid"))).contains("another user");
        assertThat(refusal(ben, issuer.token("ben", LONG.negated()))).contains("jwt-expired");
        assertThat(user(ben)).isEqualTo("ben");
        change("disable_user: 'ben'");
        assertThat(ben.isClosedByServer()).isTrue();
        assertThat(firstRefusal(token("ben"))).contains("disabled user");
    }

    @Test
    void a_subject_with_the_name_of_a_user_is_refused_and_audited_without_its_token() throws Exception {
        String token = token("admin");

        assertThat(firstRefusal(token)).contains("not bound to a user");

        Path log = cluster.member(0).dataDirectory().resolve("audit/refused.jsonl");
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(Files.readString(log))
                        .containsPattern("\"subject\":\"admin\".*\"reason\":\"unbound\"")
                        .doesNotContain(token.split("\\.")));
    }

    @Test
    void a_gateway_learns_the_user_of_each_token_or_why_it_is_refused() throws Exception {
        addUser("dan");

        List<CredentialIdentity> identities = served(
                        asMember(0),
                        "access_query { identities { credentials { jwt: 'x' } credentials { jwt: '" + token("dan")
                                + "' } } }")
                .getAccessQuery()
                .getIdentitiesList();

        assertThat(identities).extracting(CredentialIdentity::getRefused).containsExactly(true, false);
        assertThat(identities.get(0).getReason()).contains("not a JWT");
        assertThat(identities.get(1).getUser()).isEqualTo("dan");
        assertThat(identities.get(1).getRemainingMs()).isBetween(1L, LONG.toMillis());
    }

    @Test
    void a_token_is_refused_without_tls() throws Exception {
        try (EmbeddedMember mixed = EmbeddedMember.alone(root.resolve("mixed"))) {
            mixed.start("--security.certificates=" + files.member("mixed"), "--security.accept-plaintext=true")
                    .awaitReady();

            assertThat(refusal(own(new RawClient(address(mixed))), token("ann")))
                    .contains("only over TLS");
        }
    }

    private void addUser(String name) throws IOException {
        change("add_user { name: '" + name + "' }");
        change("add_token_subject " + binding(name));
    }

    private static String binding(String user) {
        return "{ user: '" + user + "' subject { issuer: '" + issuer.name() + "' subject: '" + user + "' } }";
    }

    /** Makes a change at whichever member leads, and waits until both have applied it. */
    private void change(String change) throws IOException {
        List<RawClient> members = List.of(asMember(0), asMember(1));
        String request = "access { " + change + " }";
        await().until(() -> ask(members.get(0), request).hasAccess()
                || ask(members.get(1), request).hasAccess());
        members.forEach(member -> served(member, "access_query { status {} }"));
    }

    private static String token(String subject) {
        return issuer.token(subject, LONG);
    }

    private static RawClient loggedIn(RawClient client, String token) throws IOException {
        Response response = ask(client, "login { jwt: '" + token + "' }");
        assertThat(response.getLogin().getRemainingMs()).as("%s", response).isPositive();
        return client;
    }

    /** Retries while the read barrier before a refusal times out. */
    private static String refusal(RawClient client, String token) {
        return await().until(() -> error(client, token), text -> !text.startsWith("UNAVAILABLE"));
    }

    private String firstRefusal(String token) {
        return await().until(() -> error(connect(), token), text -> !text.startsWith("UNAVAILABLE"));
    }

    private static String error(RawClient client, String token) throws IOException {
        Error error = ask(client, "login { jwt: '" + token + "' }").getError();
        return error.getCode() + " " + error.getField() + " " + error.getMessage();
    }

    private static RawClient tunnel(RawClient client) throws IOException {
        Response response =
                ask(client, "tunnel { client_address: '" + cluster.member(1).endpoint() + "' }");
        assertThat(response.getTunnel().getWelcome().getTunneled())
                .as("%s", response)
                .isTrue();
        return client;
    }

    private static String user(RawClient client) {
        return served(client, "access_query { status {} }")
                .getAccessQuery()
                .getStatus()
                .getUser();
    }

    private static Response served(RawClient client, String request) {
        return await().pollDelay(Duration.ZERO).until(() -> ask(client, request), response -> !response.hasError());
    }

    private static Response ask(RawClient client, String request) throws IOException {
        return client.ask(TextFormat.parse(request, Request.class).toBuilder().setRequestId(2));
    }

    private RawClient connect() throws IOException {
        return own(new RawClient(address(cluster.member(0)), files.client()));
    }

    private RawClient asMember(int index) throws IOException {
        return own(new RawClient(
                address(cluster.member(index)), files.client(CertificateDirectory.MEMBERS.localMember("n9"))));
    }

    private RawClient own(RawClient client) throws IOException {
        clients.add(client);
        return client.greeted();
    }

    private static InetSocketAddress address(EmbeddedMember member) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), member.clientPort());
    }
}
