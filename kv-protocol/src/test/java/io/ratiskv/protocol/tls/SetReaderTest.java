package io.ratiskv.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.testing.tls.Handshake;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error messages for unusable certificate files. */
class SetReaderTest {
    private static final TestCertificates MEMBERS = TestCertificates.authority("members");
    private static final TestCertificates USERS = TestCertificates.authority("users");

    @TempDir
    Path directory;

    @BeforeEach
    void writeFiles() throws IOException {
        MEMBERS.localMember("n1").writeOwn(directory);
        TestCertificates.writeMembersCa(directory, MEMBERS);
        TestCertificates.writeUsersCa(directory, USERS);
    }

    private void assertRefused(String... parts) {
        assertThatThrownBy(() -> LiveCertificates.ofMember(
                        directory,
                        certificate -> !CertificateNames.of(certificate).contains("stranger")))
                .isInstanceOf(BadCertificatesException.class)
                .message()
                .contains(parts);
    }

    private void replace(String file, String label, String by) throws IOException {
        Path path = directory.resolve(file);
        Files.writeString(path, Files.readString(path).replace(label, by));
    }

    @Test
    void a_missing_file_is_named() throws IOException {
        Files.delete(directory.resolve("ca.crt"));
        assertRefused("ca.crt does not exist");
    }

    @Test
    void a_file_that_cannot_be_read_is_named() throws IOException {
        Files.delete(directory.resolve("tls.key"));
        Files.createDirectory(directory.resolve("tls.key"));
        assertRefused("tls.key cannot be read");
    }

    private void assertUsable() throws IOException {
        LiveCertificates member = LiveCertificates.ofMember(directory, anybody -> true);
        LiveCertificates client = LiveCertificates.ofClient(directory);
        assertThat(Handshake.between(
                        client.engineTo("localhost", 7100), member.engineFrom(LiveCertificates.Callers.MEMBERS)))
                .isNotEmpty();
    }

    @Test
    @Tag("extended")
    void keys_in_pkcs1_and_sec1_work_in_pem_and_in_der() throws IOException {
        for (String kind : List.of("RSA", "secp256r1", "secp384r1")) {
            PrivateKeyInfo pkcs8 = PrivateKeyInfo.getInstance(MEMBERS.localMember("n1", TestCertificates.keys(kind))
                    .writeOwn(directory)
                    .key()
                    .getEncoded());
            byte[] der = pkcs8.getPrivateKey().getOctets();
            String pem = TestCertificates.pem("RSA PRIVATE KEY", der);
            if (!kind.equals("RSA")) {
                ASN1Encodable curve = pkcs8.getPrivateKeyAlgorithm().getParameters();
                BigInteger secret = ECPrivateKey.getInstance(der).getKey();
                der = new ECPrivateKey(Integer.parseInt(kind.substring(4, 7)), secret, curve).getEncoded();
                pem = TestCertificates.pem(
                                "EC PARAMETERS", curve.toASN1Primitive().getEncoded())
                        + TestCertificates.pem("EC PRIVATE KEY", der);
            }
            Files.writeString(directory.resolve("tls.key"), "\ufeff0 comment\r\n" + pem.replace("\n", "\r\n"));
            assertUsable();
            Files.write(directory.resolve("tls.key"), der);
            assertUsable();
        }
    }

    @Test
    void unsupported_certificate_formats_are_identified_in_the_error() throws Exception {
        Path file = directory.resolve("tls.crt");
        String pem = Files.readString(file);
        for (Map.Entry<String, String> type :
                Map.of("PKCS12", "PKCS#12", "JKS", "Java key store").entrySet()) {
            KeyStore store = KeyStore.getInstance(type.getKey());
            store.load(null, null);
            try (OutputStream out = Files.newOutputStream(file)) {
                store.store(out, "secret".toCharArray());
            }
            assertRefused("tls.crt", type.getValue());
        }
        Files.writeString(file, pem.replace("CERTIFICATE", "CERTIFICATE REQUEST"));
        assertRefused("tls.crt has no certificate, only CERTIFICATE REQUEST");
        Files.write(file, Base64.getEncoder().encode(pem.getBytes(StandardCharsets.US_ASCII)));
        assertRefused("base64 -d");
        Files.writeString(file, "\n");
        assertRefused("it is empty");
    }

    @Test
    void intermediates_may_be_in_any_order_but_not_before_the_own_certificate() throws IOException {
        TestCertificates policy = MEMBERS.subordinate("policy");
        TestCertificates issuing = policy.subordinate("issuing");
        TestCertificates own = issuing.localMember("n1");
        own.writeChain(directory, policy, issuing);
        assertUsable();

        Files.writeString(directory.resolve("tls.crt"), issuing.certificatePem() + own.certificatePem());
        assertRefused("tls.crt is in the wrong order");
        own.writeChain(directory, issuing);
        assertRefused("CN=policy", "an intermediate certificate may be missing");
    }

    @Test
    void an_encrypted_key_is_refused_with_the_command_that_decrypts_it() throws IOException {
        replace("tls.key", "PRIVATE KEY", "ENCRYPTED PRIVATE KEY");
        assertRefused("is encrypted", "openssl pkcs8");
        replace("tls.key", "ENCRYPTED PRIVATE KEY-----\n", "EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n");
        replace("tls.key", "END ENCRYPTED", "END EC");
        assertRefused("is encrypted", "openssl pkcs8");
    }

    @Test
    void a_truncated_certificate_is_refused() throws IOException {
        String pem = Files.readString(directory.resolve("tls.crt"));
        Files.writeString(directory.resolve("tls.crt"), pem.substring(0, pem.length() - 10));
        assertRefused("tls.crt is cut off or damaged");
    }

    @Test
    void a_certificate_in_der_is_read() throws Exception {
        Files.write(directory.resolve("ca.crt"), MEMBERS.certificate().getEncoded());
        assertUsable();
    }

    @Test
    void an_expired_certificate_is_refused() throws IOException {
        MEMBERS.issue(TestCertificates.ecKeys(), "CN=n1", false, Duration.ofDays(-1), "localhost")
                .writeOwn(directory);
        assertRefused("tls.crt expired at");
    }

    @Test
    void a_certificate_that_other_members_would_refuse_is_refused() throws IOException {
        TestCertificates.authority("members").localMember("n1").writeOwn(directory);
        assertRefused("tls.crt was not signed by an authority in", "ca.crt");
        MEMBERS.localMember("stranger").writeOwn(directory);
        assertRefused("none of which is a member's name");
    }

    @Test
    void no_authority_signs_both_members_and_users() throws IOException {
        TestCertificates.writeUsersCa(directory, USERS, MEMBERS);
        assertRefused("The same authority", "Use two authorities");
        TestCertificates.writeUsersCa(directory, MEMBERS.subordinate("users"));
        assertRefused("every user could pass for a member");
        TestCertificates members = USERS.subordinate("members");
        members.localMember("n1").writeOwn(directory);
        replaceOwnChain(members);
        TestCertificates.writeMembersCa(directory, members);
        TestCertificates.writeUsersCa(directory, USERS);
        assertRefused("would take this one for a user");
    }

    private void replaceOwnChain(TestCertificates issuer) throws IOException {
        Path own = directory.resolve("tls.crt");
        Files.writeString(own, Files.readString(own) + issuer.certificatePem());
    }

    @Test
    void a_ca_file_with_a_non_ca_certificate_is_refused() throws IOException {
        TestCertificates.writeMembersCa(directory, MEMBERS.localMember("n2"));
        assertRefused("ca.crt has a certificate of no authority");
    }
}
