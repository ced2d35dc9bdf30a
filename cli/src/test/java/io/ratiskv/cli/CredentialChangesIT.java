package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.PemFiles;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Revokes certificates and replaces passwords with {@code kvctl}, on one secured member. */
final class CredentialChangesIT {

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static EmbeddedMember member;

    @BeforeAll
    static void start() throws Exception {
        kvctl = new RealKvctl(directory);
        member = kvctl.embedSecured("test");
        run("role", "grant", "staff", "read", "key");
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    @Test
    void all_earlier_certificates_are_revoked_and_the_replacement_and_later_ones_work() throws Exception {
        run("user", "add", "ann", "--role", "staff");
        Path lost = issue("ann");
        Path replacement = issue("ann");
        Path justBefore = issue("ann");
        try (KvClient open = client().certificates(lost).build()) {
            open.get("key");

            assertThat(run("user", "revoke-certificates", "ann", "--except", replacement + "/tls.crt")
                            .out())
                    .contains("revoked all certificates of ann that were issued until", "except CN=ann");

            await().untilAsserted(() -> assertRefused(open));
        }
        Path justAfter = issue("ann");
        assertRefused(justBefore);
        assertServed(replacement);
        assertServed(justAfter);
        assertThat(run("user", "show", "ann").out()).contains("issued until", "except 1");

        Path store = kvctl.cluster().resolve("certificates");
        String ofAnother = kvctl.here("user", "revoke-certificates", "ann", "--except", store + "/users/admin/tls.crt")
                .err();
        String reinstating = run("user", "revoke-certificates", "ann", "--except", justBefore + "/tls.crt")
                .err();
        assertSoftly(softly -> {
            softly.assertThat(ofAnother).contains("is not a certificate of user ann");
            softly.assertThat(reinstating).contains("was revoked, and is valid again");
        });

        run("user", "revoke-certificates", "ann", "--undo");
        assertServed(lost);
        assertThat(kvctl.here("user", "revoke-certificates", "admin").expect(2).err())
                .contains("kvctl is using");
    }

    @Test
    void a_reused_name_revives_certificates_with_a_warning_unless_the_removal_has_revoked_them() throws Exception {
        Path first = issue("bob");
        assertThat(run("user", "add", "bob", "--role", "staff").err()).isEmpty();
        run("user", "remove", "bob");
        assertThat(run("user", "add", "bob", "--role", "staff").err()).contains("certificates of the removed user bob");
        assertServed(first);

        run("user", "remove", "bob", "--revoke-certificates");
        Path second = issue("bob");
        assertThat(run("user", "add", "bob", "--role", "staff").err()).isEmpty();

        assertRefused(first);
        assertServed(second);
    }

    @Test
    void a_certificate_in_use_has_a_metric_and_can_be_revoked_by_what_the_audit_log_shows() throws Exception {
        run("user", "add", "eve", "--role", "staff");
        Path eve = issue("eve");
        assertServed(eve);
        String fingerprint = HexFormat.of()
                .formatHex(CertificateFingerprint.of(
                        PemFiles.read(eve.resolve("tls.crt")).certificates().get(0)));
        awaitAudited("eve", "\"fingerprint\":\"" + fingerprint + "\"");
        Browser browser = Browser.of(
                "https://127.0.0.1:" + member.httpsPort(), kvctl.cluster().resolve("certificates/users/admin"));
        assertThat(browser.metrics()).contains("ratiskv_certificate_user_remaining_seconds{user=\"eve\"} 3.15");

        run("cert", "revoke", "--fingerprint", fingerprint);

        assertRefused(eve);
        assertThat(browser.metrics()).doesNotContain("{user=\"eve\"}");
    }

    @Test
    void a_retained_password_works_and_its_use_is_shown_until_it_is_discarded() throws Exception {
        run("user", "add", "shop", "--role", "staff", "--password-file", file("old"));
        try (KvClient before = login("old")) {
            before.get("key");
            run("user", "password", "shop", "--retain-current", "--password-file", file("new"));
            assertThat(run("user", "show", "shop").out()).contains("connections: 1, tokens: 0, last login: none");
        }
        try (KvClient old = login("old");
                KvClient next = login("new")) {
            old.get("key");
            next.get("key");
        }
        awaitAudited("shop", "\"credential\":\"retained_password\"");
        await().untilAsserted(() ->
                assertThat(run("user", "show", "shop").out()).contains("connections: 0, tokens: 0, last login: 2"));

        run("user", "password", "shop", "--discard-retained");

        try (KvClient old = login("old");
                KvClient next = login("new")) {
            assertRefused(old);
            next.get("key");
        }
        assertThat(run("user", "show", "shop").out()).doesNotContain("connections");
    }

    @Test
    void the_end_of_a_retained_password_closes_its_connections_and_no_others() throws Exception {
        run("user", "add", "till", "--role", "staff", "--password-file", file("first"));
        try (KvClient first = login("till", "first");
                KvClient second = login("till", "second");
                KvClient secondLater = login("till", "second");
                KvClient third = login("till", "third")) {
            first.get("key");
            run("user", "password", "till", "--retain-current", "--password-file", file("second"));
            second.get("key");
            run("user", "password", "till", "--discard-retained");
            assertRefused(first);

            run("user", "password", "till", "--retain-current", "--password-file", file("third"));
            secondLater.get("key");
            third.get("key");
            run("user", "password", "till", "--password-file", file("fourth"));
            assertRefused(second);
            assertRefused(secondLater);
            // It could not log in again.
            third.get("key");
        }
    }

    @Test
    void a_token_subject_belongs_to_one_user_until_it_is_removed() throws Exception {
        run("user", "add", "billing", "--service-account", "shop/billing");
        run("user", "add-subject", "billing", "--service-account", "shop/billing");
        assertThat(run("user", "show", "billing").out())
                .containsOnlyOnce("system:serviceaccount:shop:billing from kubernetes");
        assertThat(kvctl.here("user", "add", "invoices", "--service-account", "shop/billing")
                        .err())
                .contains("added invoices, but", "bound to user billing");

        run("user", "remove-subject", "billing", "--service-account", "shop/billing");
        run("user", "add-subject", "invoices", "--service-account", "shop/billing");
        run("user", "remove", "invoices");

        assertThat(run("user", "list").out()).doesNotContain("serviceaccount");
        assertThat(kvctl.here("user", "add-subject", "billing", "--issuer", "a")
                        .expect(2)
                        .err())
                .contains("--issuer and --subject");
    }

    private static RealKvctl.Run run(String... arguments) throws IOException {
        return kvctl.here(arguments).expect(0);
    }

    /** Returns a copy of the new files, because the next certificate overwrites them. */
    private static Path issue(String user) throws IOException {
        Path store = kvctl.cluster().resolve("certificates");
        run("cert", "issue", "user", user, "--force", "--directory", store.toString());
        return Files.move(
                store.resolve("users").resolve(user),
                Files.createTempDirectory(directory, user).resolve("tls"));
    }

    private static String file(String password) throws IOException {
        return Files.writeString(directory.resolve(password), password).toString();
    }

    private static KvClientBuilder client() {
        return KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT);
    }

    private static KvClient login(String password) {
        return login("shop", password);
    }

    private static KvClient login(String user, String password) {
        return client().trust(kvctl.cluster().resolve("certificates/ca.crt"))
                .login(user, () -> password)
                .build();
    }

    private static void assertServed(Path certificates) {
        try (KvClient db = client().certificates(certificates).build()) {
            assertThat(db.get("key")).isEmpty();
        }
    }

    private static void assertRefused(Path certificates) {
        try (KvClient db = client().certificates(certificates).build()) {
            assertRefused(db);
        }
    }

    private static void assertRefused(KvClient db) {
        assertThatThrownBy(() -> db.get("key")).isInstanceOf(PermissionDeniedException.class);
    }

    private static void awaitAudited(String user, String text) {
        Path log = kvctl.cluster().resolve("n1/data/audit/audit.jsonl");
        await(text)
                .until(() -> Files.exists(log)
                        && Files.readAllLines(log).stream()
                                .anyMatch(line -> line.contains("\"user\":\"" + user + "\"") && line.contains(text)));
    }
}
