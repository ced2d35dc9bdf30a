package io.ratiskv.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ratiskv.cli.cert.AuthorityRotation.Step;
import io.ratiskv.cli.cert.FoundCertificate.Kind;
import io.ratiskv.protocol.tls.Authority;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.UserNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members and clients accept the certificates that kvctl issues. */
class CertificateStoreTest {
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir
    Path directory;

    private CertificateStore store;

    @BeforeEach
    void make_authorities() throws IOException {
        store = new CertificateStore(directory.resolve("certificates"), Clock.systemUTC());
        store.init(YEAR.multipliedBy(10), false);
    }

    @Test
    void issued_directories_load_unchanged_and_distinguish_member_from_user_certificates() throws IOException {
        LiveCertificates n1 =
                LiveCertificates.ofMember(store.issueMember("n1", List.of("kv-1"), YEAR, false), anybody -> true);
        LiveCertificates n2 =
                LiveCertificates.ofMember(store.issueMember("n2", List.of("kv-2"), YEAR, false), anybody -> true);
        LiveCertificates ann = LiveCertificates.ofClient(store.issueUser("ann", YEAR, false));

        assertThat(n1.current().signerOf(shownBy(n2))).contains(Authority.MEMBERS);
        assertThat(n1.current().signerOf(shownBy(ann))).contains(Authority.USERS);
        assertThat(shownBy(n1)[0].getSubjectX500Principal().getName()).isEqualTo("CN=n1");
    }

    private static X509Certificate[] shownBy(LiveCertificates certificates) {
        return new X509Certificate[] {certificates.current().certificate().orElseThrow()};
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void only_the_owner_can_access_the_written_files_and_directories() throws IOException {
        store.issueMember("n1", List.of("kv-1"), YEAR, false);
        try (Stream<Path> all = Files.walk(store.path())) {
            assertThat(all)
                    .hasSizeGreaterThan(9)
                    .allSatisfy(path -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                            .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------"));
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void the_checker_accepts_new_certificates_and_reports_expiry_a_wrong_key_and_loose_permissions()
            throws IOException {
        Path n1 = store.issueMember("n1", List.of("kv-1", "10.0.0.5"), YEAR, false);
        Path ann = store.issueUser("ann", YEAR, false);
        List<FoundCertificate> all = examineAll(Instant.now());
        assertThat(all).hasSize(4).allSatisfy(one -> assertThat(one.problems()).isEmpty());
        assertThat(all)
                .extracting(FoundCertificate::kind)
                .containsExactly(Kind.AUTHORITY, Kind.AUTHORITY, Kind.MEMBER, Kind.USER);
        assertThat(all.get(2).name()).isEqualTo("n1");
        assertThat(all.get(2).hosts()).contains("kv-1", "10.0.0.5", "127.0.0.1");

        assertThat(examineAll(Instant.now().plus(Duration.ofDays(355))).get(3).problems())
                .containsExactly("expires in 9 days");

        Files.copy(ann.resolve("tls.key"), n1.resolve("tls.key"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(ann.resolve("tls.key"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(examineAll(Instant.now()).get(2).problems())
                .singleElement()
                .asString()
                .contains("tls.key is not the key of");
        assertThat(examineAll(Instant.now()).get(3).problems())
                .containsExactly("tls.key can be read by every user of this machine: chmod 600");
    }

    @Test
    void a_chain_in_the_wrong_order_is_reported_and_its_leaf_certificate_is_still_read() throws IOException {
        Path file = store.issueUser("ann", YEAR, false).resolve("tls.crt");
        X509Certificate ann = CertificateStore.read(file);
        Files.writeString(file, Files.readString(store.path().resolve("clients-ca.crt")) + Files.readString(file));

        assertThat(new CertificateChecker(Clock.systemUTC())
                        .examine(file)
                        .get(0)
                        .problems())
                .singleElement()
                .asString()
                .contains("is in the wrong order");
        assertThat(CertificateStore.read(file)).isEqualTo(ann);
    }

    @Test
    void a_certificate_without_the_user_name_attribute_is_reported() throws IOException {
        Path file = store.issueUser("ann", YEAR, false).resolve("tls.crt");
        CertificateChecker exam = new CertificateChecker(Clock.systemUTC(), UserNames.parse("UID"), Optional.empty());

        assertThat(exam.examine(file).get(0).problems())
                .singleElement()
                .asString()
                .contains("it has no UID");
    }

    @Test
    void an_expired_authority_is_a_problem_only_without_a_successor() throws IOException {
        Path file = store.path().resolve("clients-ca.crt");
        String first = Files.readString(file);
        CertificateStore old = new CertificateStore(store.path().resolve("old"), Clock.systemUTC());
        old.init(Duration.ofDays(1), false);
        String expired = Files.readString(old.path().resolve("clients-ca.crt"));
        CertificateChecker later = new CertificateChecker(Clock.offset(Clock.systemUTC(), Duration.ofDays(2)));

        Files.writeString(file, expired);
        assertThat(later.examine(file).get(0).problems()).containsExactly("has expired");
        Files.writeString(file, expired + first);
        assertThat(later.examine(file))
                .hasSize(2)
                .allMatch(found -> found.problems().isEmpty());
    }

    private List<FoundCertificate> examineAll(Instant now) throws IOException {
        CertificateChecker exam = new CertificateChecker(Clock.fixed(now, ZoneOffset.UTC));
        return store.certificates().stream()
                .flatMap(file -> exam.examine(file).stream())
                .toList();
    }

    @Test
    void certificates_of_consecutive_ca_rotation_steps_trust_each_other() throws IOException {
        for (Kind signs : List.of(Kind.MEMBER, Kind.USER)) {
            store.issueMember("n1", List.of("kv-1"), YEAR, true);
            store.issueUser("ann", YEAR, true);
            AuthorityRotation rotation = new AuthorityRotation(store, Clock.systemUTC(), signs);
            X509Certificate[] first = shownBy(n1());
            LiveCertificates before = n1();
            LiveCertificates annBefore = ann();
            for (Step step : Step.values()) {
                assertThat(rotation.advance(YEAR)).isEqualTo(step);
                assertTrusted(before, n1(), ann());
                assertTrusted(n1(), before, annBefore);
                before = n1();
                annBefore = ann();
            }
            assertThat(before.current().signerOf(first).isPresent()).isEqualTo(signs == Kind.USER);
        }
    }

    @Test
    void an_interrupted_ca_rotation_step_is_repeated() throws IOException {
        store.issueMember("n1", List.of("kv-1"), YEAR, false);
        AuthorityRotation rotation = new AuthorityRotation(store, Clock.systemUTC(), Kind.MEMBER);
        Path bundle = store.path().resolve("ca.crt");
        Path nextKey = store.path().resolve("ca.key.next");
        String old = Files.readString(bundle);

        rotation.advance(YEAR);
        // As if the new authority's key had been written, and nothing else.
        Files.writeString(bundle, old);
        assertThat(rotation.advance(YEAR)).isEqualTo(Step.BOTH_TRUSTED);

        String next = Files.readString(nextKey);
        String oldKey = Files.readString(store.path().resolve("ca.key"));
        rotation.advance(YEAR);
        // Simulates an interruption after all certificates were signed but before the key was renamed.
        Files.writeString(nextKey, next);
        Files.writeString(store.path().resolve("ca.key"), oldKey);
        assertTrusted(n1(), n1(), LiveCertificates.ofClient(store.issueUser("ann", YEAR, false)));
        store.issueMember("n2", List.of("kv-2"), YEAR, false);
        assertThat(rotation.advance(YEAR)).isEqualTo(Step.NEW_CERTIFICATES);

        assertThat(rotation.advance(YEAR)).isEqualTo(Step.OLD_REMOVED);
        LiveCertificates n2 = LiveCertificates.ofMember(store.ofMember("n2"), anybody -> true);
        assertTrusted(n1(), n2, ann());
        assertThat(Files.readString(bundle)).isNotEqualTo(old);
    }

    private static void assertTrusted(LiveCertificates member, LiveCertificates other, LiveCertificates user) {
        assertThat(member.current().signerOf(shownBy(other))).contains(Authority.MEMBERS);
        assertThat(member.current().signerOf(shownBy(user))).contains(Authority.USERS);
        assertThatCode(() -> user.current().checkMember(shownBy(member))).doesNotThrowAnyException();
    }

    private LiveCertificates n1() throws IOException {
        return LiveCertificates.ofMember(store.ofMember("n1"), anybody -> true);
    }

    private LiveCertificates ann() throws IOException {
        return LiveCertificates.ofClient(store.ofUser("ann"));
    }

    @Test
    void the_kubernetes_secret_contains_the_certificate_key_and_ca_files() throws IOException {
        String manifest = KubernetesSecret.manifest("kv", store.member("kv", List.of("*.kv-headless"), YEAR));
        assertThat(manifest).contains("name: kv-tls\n", "type: kubernetes.io/tls\n");
        assertThat(manifest.lines()
                        .filter(line -> line.startsWith("  "))
                        .map(line -> line.strip().split(":")[0]))
                .containsExactly("name", "ca.crt", "clients-ca.crt", "tls.crt", "tls.key");
    }
}
