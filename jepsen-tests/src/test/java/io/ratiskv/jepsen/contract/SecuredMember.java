package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.DeniedRequests;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An embedded member that enforces roles, and an operator's client, which has the member's certificate. */
final class SecuredMember implements AutoCloseable {
    private final Path directory;
    private final EmbeddedMember member;
    private final KvClient operator;

    SecuredMember(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        Path certificates = new CertificateDirectory(directory).member("certificates");
        member = EmbeddedMember.startAlone(directory.resolve("data"), "--security.certificates=" + certificates)
                .awaitReady();
        operator = client(member).certificates(certificates).build();
        await("the first user").until(() -> !access().users().isEmpty());
    }

    static KvClientBuilder client(EmbeddedMember member) {
        return KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT);
    }

    static List<Grant> readWrite(KeyRange keys) {
        return List.of(Grant.of(Grant.Verb.READ, keys), Grant.of(Grant.Verb.WRITE, keys));
    }

    KvClient operator() {
        return operator;
    }

    AccessControl access() {
        return operator.accessControl();
    }

    /** The client has a certificate with this name, whether or not such a user exists. */
    KvClientBuilder clientOf(String user) throws IOException {
        Path files = directory.resolve("users").resolve(user);
        if (!Files.exists(files)) {
            CertificateDirectory.USERS.user(user).writeOwn(files);
            TestCertificates.writeMembersCa(files, CertificateDirectory.MEMBERS);
        }
        return client(member).certificates(files);
    }

    List<DeniedRequests> wouldBeDenied() {
        return access().wouldBeDenied(member.endpoint());
    }

    /** Returns the audit log of refusals. A denial of its own shows when the member has written all earlier ones. */
    List<String> auditedRefusals() throws IOException {
        String marker = "marker-" + System.nanoTime();
        access().addUser(marker, List.of());
        try (KvClient db = clientOf(marker).build()) {
            assertThatThrownBy(() -> db.get("any")).isInstanceOf(PermissionDeniedException.class);
        }
        Path log = member.dataDirectory().resolve("audit/refused.jsonl");
        await().until(() -> Files.exists(log) && Files.readString(log).contains(marker));
        return Files.readAllLines(log).stream()
                .takeWhile(line -> !line.contains(marker))
                .toList();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (member) {
            operator.close();
        }
    }
}
