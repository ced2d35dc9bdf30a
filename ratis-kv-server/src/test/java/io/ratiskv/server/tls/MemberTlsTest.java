package io.ratiskv.server.tls;

import static io.ratiskv.server.tls.CertificateDirectory.MEMBERS;
import static io.ratiskv.server.tls.CertificateDirectory.USERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.tls.Authority;
import io.ratiskv.protocol.tls.CertificateFile;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.CertificateSet;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberTlsTest {
    @TempDir
    Path root;

    private final List<String> closed = new ArrayList<>();
    private MemberTls tls;

    @BeforeEach
    void open() throws IOException {
        tls = new CertificateDirectory(root).open("n1", false);
    }

    private Authority admit(String connection, TestCertificates shown) {
        return tls.check()
                .admit(connection, new X509Certificate[] {shown.certificate()}, () -> closed.add(connection))
                .orElse(null);
    }

    @Test
    @Tag("extended")
    void a_connection_is_closed_when_its_certificate_expires() {
        admit("ann", USERS.user("ann"));
        TestCertificates ben = USERS.issue(TestCertificates.ecKeys(), "CN=ben", false, Duration.ofSeconds(5));
        admit("ben", ben);

        await().until(() -> {
            tls.reload();
            return !closed.isEmpty();
        });
        assertThat(Instant.now())
                .isAfterOrEqualTo(ben.certificate().getNotAfter().toInstant());
        assertThat(closed).containsOnly("ben");
    }

    @Test
    void an_old_connection_is_closed_once_its_certificate_is_overdue_so_that_renewed_files_are_presented() {
        admit("ann", USERS.user("ann"));
        admit("ben", USERS.issue(TestCertificates.ecKeys(), "CN=ben", false, Duration.ofDays(1)));

        tls.check().trackUse(Instant.now().plus(Duration.ofHours(16)));
        assertThat(closed).isEmpty();
        tls.check().trackUse(Instant.now().plus(Duration.ofHours(19)));
        assertThat(closed).containsExactly("ben");
    }

    @Test
    void a_certificate_whose_overdue_connection_was_closed_is_soon_no_longer_reported() {
        admit("ben", USERS.issue(TestCertificates.ecKeys(), "CN=ben", false, Duration.ofDays(1)));
        Instant overdue = Instant.now().plus(Duration.ofHours(19));
        tls.check().trackUse(overdue);
        closed.forEach(tls.check()::closed);
        Instant later = overdue.plus(Duration.ofMinutes(2));
        assertThat(tls.check().mostUrgent(overdue, user -> true)).hasSize(1);

        assertThat(tls.check().mostUrgent(later, user -> true)).isEmpty();
    }

    @Test
    void a_certificate_at_a_gateway_is_in_use_and_is_reported_until_those_of_its_user_are_revoked() throws Exception {
        List<ByteString> chain =
                List.of(ByteString.copyFrom(USERS.user("ann").certificate().getEncoded()));
        List<String> presented = new ArrayList<>();
        tls.whenPresented((user, certificate, via, address) -> presented.add(user + " via " + via));
        assertThat(tls.identify(chain, "n2").getUser()).isEqualTo("ann");
        assertThat(tls.ofUserCertificates(UserCertificate::lifetime)).containsOnlyKeys("ann");

        tls.check()
                .refuse(fingerprint -> false, certificate -> certificate.user().equals("ann"));

        assertThat(tls.identify(chain, "n2").getRefused()).isTrue();
        assertThat(tls.ofUserCertificates(UserCertificate::lifetime)).isEmpty();
        assertThat(presented).containsExactly("ann via n2");
    }

    @Test
    void only_connections_of_a_certificate_authority_that_is_no_longer_trusted_are_closed() throws IOException {
        assertThat(admit("ann", USERS.user("ann"))).isEqualTo(Authority.USERS);
        assertThat(admit("gone", USERS.user("gone"))).isEqualTo(Authority.USERS);
        assertThat(admit("n2", MEMBERS.localMember("n2"))).isEqualTo(Authority.MEMBERS);
        tls.check().closed("gone");

        TestCertificates.writeUsersCa(root.resolve("n1"), TestCertificates.authority("next"));
        CertificateDirectory.reload(tls);

        assertThat(closed).containsExactly("ann");
        assertThat(admit("ann again", USERS.user("ann"))).isNull();
    }

    @Test
    void connections_end_with_their_trust_anchor() throws IOException {
        TestCertificates old = TestCertificates.authority("old");
        TestCertificates ben = old.user("ben");
        // On a slow machine the anchor may expire before the connection is made.
        await().until(() -> {
            TestCertificates.writeUsersCa(root.resolve("n1"), USERS, old.renewed(Duration.ofSeconds(2)));
            CertificateDirectory.reload(tls);
            return admit("ben", ben) != null;
        });
        admit("ann", USERS.user("ann"));

        await().until(() -> {
            tls.reload();
            return !closed.isEmpty();
        });
        assertThat(closed).containsOnly("ben");
    }

    @Test
    void a_new_revocation_list_closes_connections_and_has_raft_reconnect() throws IOException {
        TestCertificates ann = USERS.user("ann");
        TestCertificates n2 = MEMBERS.localMember("n2");
        admit("ann", ann);
        admit("ben", USERS.user("ben"));
        tls.check().admitDialed("n2", n2.chain(), () -> closed.add("n2"));
        tls.check().isRevoked(n2.certificate());

        Duration day = Duration.ofDays(1);
        Files.writeString(root.resolve("n1/crl.pem"), USERS.revocationList(day, ann) + MEMBERS.revocationList(day, n2));
        CertificateDirectory.reload(tls);

        assertThat(closed).containsExactlyInAnyOrder("ann", "n2");
        assertThat(tls.check().revokedMembers()).isEqualTo(1);
        assertThat(tls.revocationListRemainingSeconds()).isBetween(80_000.0, 86_400.0);
    }

    @Test
    void revoking_an_authority_closes_its_connections_unless_it_is_the_members_own() {
        admit("ann", USERS.user("ann"));
        admit("n2", MEMBERS.localMember("n2"));
        byte[] users = CertificateFingerprint.of(USERS.certificate());
        byte[] members = CertificateFingerprint.of(MEMBERS.certificate());

        tls.check().refuse(one -> Arrays.equals(one, users) || Arrays.equals(one, members));

        assertThat(closed).containsExactly("ann");
        assertThat(admit("ben", USERS.user("ben"))).isNull();
        assertThat(tls.isOwn(members)).isTrue();
    }

    @Test
    void an_expired_own_certificate_is_reported_immediately_and_then_every_hour() {
        CertificateWarnings warnings = new CertificateWarnings();
        CertificateSet set = tls.certificates().current();
        Instant expired = Instant.now().plus(Duration.ofDays(31));

        assertThat(warnings.due(set, Set.of("localhost"), Instant.now())).isEmpty();
        assertThat(warnings.due(set, Set.of(), expired))
                .singleElement()
                .matches(warning -> warning.isError() && warning.message().contains("has expired: CN=n1"));
        assertThat(warnings.due(set, Set.of(), expired.plusSeconds(5))).isEmpty();
        assertThat(warnings.due(set, Set.of(), expired.plus(CertificateWarnings.REPEAT)))
                .hasSize(1);
    }

    @Test
    void the_remaining_validity_is_reported_for_each_certificate_file() {
        assertThat(tls.remainingSeconds(CertificateFile.CERTIFICATE)).isBetween(29 * 86_400.0, 30 * 86_400.0);
        assertThat(tls.remainingSeconds(CertificateFile.USERS_CA)).isGreaterThan(300 * 86_400.0);
        assertThat(tls.remainingSeconds(CertificateFile.KEY)).isNaN();
    }
}
