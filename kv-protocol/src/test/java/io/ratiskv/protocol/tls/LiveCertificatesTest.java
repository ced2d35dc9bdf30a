package io.ratiskv.protocol.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.testing.tls.Handshake;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Certificates in use, while their files are replaced. */
class LiveCertificatesTest {
    private static final TestCertificates MEMBERS = TestCertificates.authority("members");
    private static final TestCertificates USERS = TestCertificates.authority("users");
    private static final TestCertificates N1 = MEMBERS.localMember("n1");
    private static final TestCertificates ANN = USERS.user("ann");

    @TempDir
    Path directory;

    private final List<String> refused = new ArrayList<>();
    private int renewed;
    private LiveCertificates member;

    @BeforeEach
    void writeFiles() throws IOException {
        N1.writeOwn(directory);
        TestCertificates.writeMembersCa(directory, MEMBERS);
        TestCertificates.writeUsersCa(directory, USERS);
        member = LiveCertificates.ofMember(directory, anybody -> true);
    }

    private LiveCertificates client(TestCertificates own, TestCertificates trusted) throws IOException {
        Path files = Files.createTempDirectory(directory, "client");
        own.writeOwn(files);
        TestCertificates.writeMembersCa(files, trusted);
        return LiveCertificates.ofClient(files);
    }

    private X509Certificate[] connect(LiveCertificates from, Callers callers) throws SSLException {
        return Handshake.between(from.engineTo("localhost", 7100), member.engineFrom(callers));
    }

    private void look() {
        member.look(set -> renewed++, refused::add);
    }

    @Test
    void a_member_identifies_the_connecting_peer() throws IOException {
        X509Certificate[] shown = connect(client(ANN, MEMBERS), Callers.ANYBODY);

        assertThat(shown).containsExactly(ANN.certificate());
        assertThat(member.current().signerOf(shown)).contains(Authority.USERS);
        assertThat(member.current().signerOf(new X509Certificate[] {N1.certificate()}))
                .contains(Authority.MEMBERS);
        assertThat(CertificateNames.commonName(shown[0])).contains("ann");
    }

    @Test
    void a_client_without_a_certificate_may_connect_where_none_is_required() throws IOException {
        LiveCertificates trusting = LiveCertificates.ofClient(directory.resolve("ca.crt"));

        assertThat(connect(trusting, Callers.ANYBODY)).isEmpty();
        assertThatThrownBy(() -> connect(trusting, Callers.MEMBERS)).isInstanceOf(SSLException.class);
    }

    @Test
    void neither_a_user_nor_an_untrusted_peer_is_a_member() throws IOException {
        LiveCertificates ann = client(ANN, MEMBERS);
        LiveCertificates untrusted =
                client(TestCertificates.authority("members").localMember("n1"), MEMBERS);

        assertThat(connect(member, Callers.MEMBERS)).containsExactly(N1.certificate());
        assertThatThrownBy(() -> connect(ann, Callers.MEMBERS)).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> connect(untrusted, Callers.MEMBERS)).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> connect(untrusted, Callers.ANYBODY)).isInstanceOf(SSLException.class);
    }

    @Test
    void a_client_with_an_expired_certificate_is_anonymous() {
        for (TestCertificates authority : List.of(MEMBERS, USERS)) {
            TestCertificates ended = authority.issue(
                    TestCertificates.ecKeys(), "CN=once", false, Duration.ofMinutes(-1), "localhost", "127.0.0.1");

            assertThat(member.current().signerOf(new X509Certificate[] {ended.certificate()}))
                    .isEmpty();
        }
    }

    @Test
    void a_client_only_certificate_is_not_accepted_as_a_member_certificate_regardless_of_its_issuer() {
        X509Certificate clerk = MEMBERS.user("clerk").certificate();

        assertThat(member.current().signerOf(new X509Certificate[] {clerk})).isEmpty();
    }

    @Test
    void a_member_must_have_the_expected_identity() throws IOException {
        LiveCertificates ann = client(ANN, MEMBERS);
        LiveCertificates elsewhere = client(ANN, TestCertificates.authority("others"));

        assertThatThrownBy(() -> Handshake.between(ann.engineTo("n2", 7100), member.engineFrom(Callers.ANYBODY)))
                .hasStackTraceContaining("n2");
        assertThatThrownBy(() -> connect(elsewhere, Callers.ANYBODY)).isInstanceOf(SSLException.class);
    }

    @Test
    void no_connection_is_made_to_a_member_whose_certificate_was_revoked() throws IOException {
        LiveCertificates other = LiveCertificates.ofMember(directory, anybody -> true);
        other.refuse(certificate -> certificate.equals(N1.certificate()));

        assertThatThrownBy(() -> connect(other, Callers.MEMBERS)).hasStackTraceContaining("was revoked");
        other.refuse(certificate -> false);
        assertThat(connect(other, Callers.MEMBERS)).containsExactly(N1.certificate());
    }

    @Test
    void replaced_files_are_used_after_two_checks_find_the_same_content() throws IOException {
        TestCertificates next = MEMBERS.localMember("n1-next");
        next.writeOwn(directory);

        look();
        assertThat(connect(member, Callers.MEMBERS)).containsExactly(N1.certificate());
        look();

        assertThat(connect(member, Callers.MEMBERS)).containsExactly(next.certificate());
        assertThat(renewed).isEqualTo(1);
    }

    @Test
    void a_new_connection_presents_the_renewed_certificate_instead_of_resuming_a_session() throws IOException {
        Path files = Files.createTempDirectory(directory, "ann");
        ANN.writeOwn(files);
        TestCertificates.writeMembersCa(files, MEMBERS);
        LiveCertificates user = LiveCertificates.ofClient(files);
        assertThat(connect(user, Callers.ANYBODY)).containsExactly(ANN.certificate());

        TestCertificates next = USERS.user("ann").writeOwn(files);
        user.look(taken -> {}, refused::add);
        user.look(taken -> {}, refused::add);

        assertThat(connect(user, Callers.ANYBODY)).containsExactly(next.certificate());
    }

    @Test
    void a_mismatched_certificate_and_key_are_reported_once_and_the_old_pair_stays_in_use() throws IOException {
        Files.writeString(
                directory.resolve("tls.crt"), MEMBERS.localMember("n1").certificatePem());

        Stream.of(1, 2, 3, 4).forEach(again -> look());

        assertThat(refused).singleElement().asString().contains("tls.key is not the key of");
        assertThat(connect(member, Callers.MEMBERS)).containsExactly(N1.certificate());
        N1.writeOwn(directory);
        look();
        assertThat(renewed).isZero();
    }

    /** As if a copy ran out of disk space, or came from the wrong directory. */
    @Test
    void empty_truncated_or_foreign_files_leave_the_old_ones_working() throws IOException {
        TestCertificates other = TestCertificates.authority("members").localMember("n1");
        Map<String, String> others =
                Map.of("tls.crt", other.certificatePem(), "tls.key", other.keyPem(), "ca.crt", other.certificatePem());
        for (String file : others.keySet()) {
            Path path = directory.resolve(file);
            String good = Files.readString(path);
            for (String bad : List.of("", good.substring(0, good.length() / 2), others.get(file))) {
                refused.clear();
                Files.writeString(path, bad);
                look();
                look();

                assertThat(refused)
                        .as("%s: %s", file, bad)
                        .singleElement()
                        .asString()
                        .contains(file);
                assertThat(connect(member, Callers.MEMBERS)).containsExactly(N1.certificate());
                Files.writeString(path, good);
                look();
            }
        }
        assertThat(renewed).isZero();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void an_atomic_kubernetes_volume_update_is_loaded_at_the_first_check() throws IOException {
        Path volume = directory.resolve("volume");
        Path old = files(volume.resolve("..old"), N1);
        Files.createSymbolicLink(volume.resolve("..data"), old.getFileName());
        for (String file : List.of("tls.crt", "tls.key", "ca.crt")) {
            Files.createSymbolicLink(volume.resolve(file), Path.of("..data", file));
        }
        member = LiveCertificates.ofMember(volume, anybody -> true);
        TestCertificates next = MEMBERS.localMember("n1-next");
        Path replacement = files(volume.resolve("..new"), next);

        Path link = Files.createSymbolicLink(volume.resolve("..data_tmp"), replacement.getFileName());
        Files.move(link, volume.resolve("..data"), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        look();

        assertThat(member.current().certificate()).contains(next.certificate());
    }

    private static Path files(Path directory, TestCertificates own) throws IOException {
        own.writeOwn(directory);
        TestCertificates.writeMembersCa(directory, MEMBERS);
        return directory;
    }

    @Test
    void a_certificate_authority_can_be_rotated_in_three_steps() throws IOException {
        TestCertificates nextCa = TestCertificates.authority("members");
        TestCertificates next = nextCa.localMember("n1");
        LiveCertificates other = client(N1, MEMBERS);

        TestCertificates.writeMembersCa(directory, MEMBERS, nextCa);
        look();
        look();
        assertThat(connect(other, Callers.MEMBERS)).containsExactly(N1.certificate());
        assertThat(connect(client(next, MEMBERS), Callers.MEMBERS)).containsExactly(next.certificate());
        next.writeOwn(directory);
        look();
        look();
        assertThat(connect(client(N1, nextCa), Callers.MEMBERS)).containsExactly(N1.certificate());
        TestCertificates.writeMembersCa(directory, nextCa);
        look();
        look();

        assertThat(refused).isEmpty();
        assertThat(connect(client(next, nextCa), Callers.MEMBERS)).containsExactly(next.certificate());
        assertThatThrownBy(() -> connect(client(N1, nextCa), Callers.MEMBERS)).isInstanceOf(SSLException.class);
    }

    @Test
    void pem_files_with_a_bom_crlf_comments_or_utf16_encoding_are_read() throws IOException {
        TestCertificates rsa =
                MEMBERS.issue(TestCertificates.rsaKeys(), "CN=n1", false, Duration.ofDays(1), "localhost");
        rsa.writeOwn(directory);
        Files.writeString(
                directory.resolve("tls.crt"),
                "\ufeffsubject=CN = n1\r\n" + rsa.certificatePem().replace("\n", "\r\n") + "issuer:\r\n"
                        + MEMBERS.certificatePem());
        Files.writeString(directory.resolve("ca.crt"), MEMBERS.certificatePem(), UTF_16);

        member = LiveCertificates.ofMember(directory, anybody -> true);

        assertThat(connect(member, Callers.MEMBERS)).startsWith(rsa.certificate());
    }
}
