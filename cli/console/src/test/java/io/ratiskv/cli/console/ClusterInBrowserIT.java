package io.ratiskv.cli.console;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.health.Diagnosis;
import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.MemberReport;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.ReportedJobs;
import io.ratiskv.cli.health.Scrape;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Txn;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.tls.TestCertificates;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.StepRefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in a real browser, as the first of three secured members serves it. All tests share the cluster. */
final class ClusterInBrowserIT {
    private static final String PASSWORD = "a password for the test";

    @TempDir
    static Path directory;

    private static EmbeddedCluster cluster;
    private static KvClient db;
    private static Browser browser;

    @BeforeAll
    static void start_the_members_and_chromium() throws IOException, InterruptedException {
        Optional<Path> program = Browser.program();
        RequiredTools.require(program.isPresent(), "no Chromium on the PATH: the console's pages are not tried");
        TestCertificates members = TestCertificates.authority("members");
        TestCertificates users = TestCertificates.authority("users");
        cluster = EmbeddedCluster.of(directory, 3, "--http.console=full");
        for (EmbeddedMember member : cluster.members()) {
            Path certificates = directory.resolve("certificates").resolve(member.id());
            members.localMember(member.id()).writeOwn(certificates);
            TestCertificates.writeMembersCa(certificates, members);
            TestCertificates.writeUsersCa(certificates, users);
            member.set("--security.certificates=" + certificates);
        }
        Path admin = directory.resolve("certificates/admin");
        users.user("admin").writeOwn(admin);
        TestCertificates.writeMembersCa(admin, members);
        cluster.start();
        browser = new Browser(program.get(), directory.resolve("profile"));
        db = KvClient.builder()
                .endpoints(
                        cluster.members().stream().map(EmbeddedMember::endpoint).toList())
                .certificates(admin)
                .deadline(TIMEOUT)
                .build();
        await().ignoreExceptionsInstanceOf(KvException.class)
                .until(() -> db.accessControl().status().required()
                        && !db.accessControl().users().isEmpty());
        db.accessControl().setPassword("admin", PASSWORD);
    }

    @AfterAll
    static void stop_them() throws IOException, InterruptedException {
        try (EmbeddedCluster _ = cluster;
                KvClient _ = db) {
            if (browser != null) {
                browser.close();
            }
        }
    }

    @BeforeEach
    void open_as_the_administrator() {
        browser.width(0);
        browser.open("about:blank");
        browser.await("location.href === 'about:blank'");
        browser.open("https://127.0.0.1:" + cluster.member(0).httpsPort() + "/console/");
        browser.await("document.querySelector('h1') !== null");
        if (browser.texts("h1").contains("Log in")) {
            logIn("admin", PASSWORD);
        }
        browser.awaitText(".who", "admin");
    }

    @Test
    void a_deleted_key_that_is_older_than_the_last_compaction_is_restored() {
        db.put("old/deleted", "first");
        db.put("old/deleted", "precious");
        compact();
        browser.show("#key?key=old%2Fdeleted", "precious");

        long revision = entry("old/deleted").modRevision();
        browser.click("Delete");
        browser.click("Delete key");
        browser.awaitText("main", "This key does not exist");
        browser.click("Edit the value of revision " + revision);
        browser.click("Save");

        browser.awaitText(".said", "Written at revision");
        assertThat(entry("old/deleted").valueText()).isEqualTo("precious");
        browser.await("document.querySelectorAll('[aria-label=History] tbody tr').length === 3");
        assertThat(browser.texts("[aria-label=History] [data-label=Value]"))
                .containsExactly("precious", "deleted", "precious");
        assertThat(browser.texts("[aria-label=History] button")).doesNotContain("Older");
    }

    @Test
    void an_edit_is_compared_with_a_value_that_is_older_than_the_last_compaction() {
        long first = db.put("old/edited", "{\"a\":1}").revision();
        compact();
        browser.show("#key?key=old%2Fedited", "History");

        browser.click("Edit");
        browser.click("Indent JSON");
        browser.await("document.querySelector('#value').value.includes('\\n')");
        browser.click("Save");

        browser.awaitText(".diff del", "{\"a\":1}");
        browser.awaitText(".diff ins", "  \"a\": 1");
        long second = entry("old/edited").modRevision();

        browser.evaluate("document.querySelector('[aria-label=\"To revision " + first + "\"]').click()");
        browser.evaluate("document.querySelector('[aria-label=\"From revision " + second + "\"]').click()");
        browser.click("Edit");
        browser.typeInto("value", " ");
        browser.click("Save");
        browser.awaitText("h3", "From revision " + second + " to " + (second + 1));
    }

    @Test
    void every_page_of_a_long_history_has_versions_to_compare() {
        db.put("long", "v0");
        db.delete("long");
        IntStream.rangeClosed(1, 19).forEach(i -> db.put("long", "v" + i));
        browser.show("#key?key=long", "v18");

        browser.click("Older");

        browser.awaitText(".diff del", "v0");
        assertThat(browser.texts("[aria-label=History] [data-label=Value]")).containsExactly("deleted", "v0");
        assertThat(browser.texts("[aria-label=History] button"))
                .contains("Newest")
                .doesNotContain("Older");
    }

    @Test
    void an_edit_of_a_key_that_has_expired_asks_for_a_time_to_live() {
        db.put(Put.of("ttl/edited", "token").withTtl(Duration.ofHours(1)));
        browser.show("#key?key=ttl%2Fedited", "token");
        browser.click("Edit");
        browser.typeInto("value", "new ");
        db.put(Put.of("ttl/edited", "token").withTtl(Duration.ofMillis(1)));
        browser.awaitText("main [role=alert]", "has expired");

        browser.click("Keep my edit");
        browser.awaitText("main [role=alert]", "Choose how long the key is kept");
        replaceText("ttl", "7200");
        browser.click("Save");

        browser.awaitText(".said", "Written at revision");
        assertThat(entry("ttl/edited").expiresAt().orElseThrow())
                .isAfter(Instant.now().plus(Duration.ofMinutes(90)));
    }

    @Test
    void a_restored_key_keeps_its_time_to_live_unless_the_user_makes_it_permanent() {
        for (boolean isPermanent : List.of(false, true)) {
            String key = "ttl-" + isPermanent;
            long revision =
                    db.put(Put.of(key, "token").withTtl(Duration.ofHours(1))).revision();
            db.delete(key);
            browser.show("#key?key=" + key, key);

            browser.click("Edit the value of revision " + revision);
            browser.awaitText("main [role=alert]", "had a time to live");
            if (isPermanent) {
                browser.evaluate("document.querySelector('#permanent').click()");
            }
            browser.click("Save");

            browser.awaitText(".facts", "Revision");
            assertThat(entry(key).expiresAt().isEmpty()).isEqualTo(isPermanent);
        }
    }

    @Test
    void a_value_of_zeros_is_saved_up_to_the_limit_of_the_store() {
        db.put("large", "small");
        browser.show("#key?key=large", "small");
        browser.click("Edit");
        // Laying out the text would take seconds.
        browser.await("(field => { field.hidden = true; field.value = '\\0'.repeat(1.5 * 2 ** 20);"
                + " return field.dispatchEvent(new Event('input')); })(document.querySelector('#value'))");
        browser.awaitText("#value-hint", "NUL");

        browser.click("Save");

        browser.awaitText(".said", "Written at revision");
        assertThat(entry("large").value().toArray()).hasSize(3 << 19).containsOnly(0);
        db.delete("large");
    }

    @Test
    void a_live_list_and_its_count_follow_and_a_compacted_page_leads_to_the_first() {
        db.txn(Txn.of(
                IntStream.range(100, 200).mapToObj(i -> Put.of("many/" + i, "")).toArray(Put[]::new)));
        browser.show("#keys?prefix=many%2F", "many/199");
        assertThat(browser.texts("main a")).doesNotContain("Next page");
        browser.click("Count");
        browser.awaitText("main", "100 keys");
        browser.click("Watch live");
        browser.awaitText("[aria-label=Changes]", "Watching from");

        db.put("many/200", "");
        browser.awaitText("main", "101 keys");
        browser.await("[...document.querySelectorAll('main a')].some(each => each.innerText === 'Next page')");

        compact();
        browser.click("Next page");
        browser.awaitText("main", "This revision has been compacted");
        assertThat(browser.texts("main").getFirst()).doesNotContain("COMPACTED");
        browser.click("First page");
        browser.awaitText("main", "many/199");
    }

    @Test
    void the_cluster_page_has_the_findings_of_the_doctor_and_the_header_counts_them_separately() {
        db.queues().define(QueueSpec.of("lossy").overflow(QueueSpec.Overflow.OLDEST_DELETED));
        ReportedJobs.report(
                db, "customers", Job.Type.CAPTURE, JobStatus.State.BLOCKED, "a column is gone", Duration.ZERO);
        // A new login has no cached findings.
        logOut();
        logIn("admin", PASSWORD);

        browser.awaitText(".findings", "queue lossy: the oldest messages are deleted");
        browser.awaitText(".findings", "the leader knows of no archive");
        browser.awaitText(".findings", "capture customers is blocked");
        await().untilAsserted(() -> assertThat(browser.texts(".findings li > p:first-child > bdi:last-child"))
                .containsAll(diagnoseStore()));
        browser.awaitText("header a.bad", "critical finding");
        browser.awaitText("header p.pulse:not(.warn, .bad)", "all 3 members are up");

        browser.show("#sync", "a column is gone");
        assertThat(browser.texts("tbody th")).containsExactly("customers");
        for (int width : List.of(760, 820, 1_080)) {
            browser.width(width);
            for (String[] page : new String[][] {{"#cluster", "Uptime"}, {"#queues", "lossy"}, {"#sync", "Rewinds"}}) {
                browser.show(page[0], page[1]);
                assertThat(browser.evaluate("document.documentElement.scrollWidth"))
                        .as(page[0])
                        .isEqualTo(Integer.toString(width));
            }
        }
        db.delete("sync/customers/status");
    }

    /** Omits the findings about single members, which depend on the load of the machine. */
    private static List<String> diagnoseStore() {
        List<MemberView> views = MemberView.ask(db, List.of(cluster.member(0).endpoint()));
        List<MemberReport> reports = views.stream()
                .map(view -> MemberReport.of(
                        view,
                        view.endpoint(),
                        Scrape.of(db.admin().figures(view.endpoint()).metrics(), List.of(), Double.NaN, 0)))
                .toList();
        return Diagnosis.ask(db, views, reports).findings().stream()
                .filter(finding -> finding.member().isEmpty())
                .map(Finding::what)
                .toList();
    }

    @Test
    void a_change_of_leader_and_a_stopped_member_are_shown_and_an_open_edit_is_saved() throws Exception {
        moveLeader("n2");
        browser.awaitText("header", "n2 is the leader; all 3 members are up");
        db.put("failover", "before");
        browser.show("#key?key=failover", "before");
        browser.click("Edit");
        browser.typeInto("value", " and after");

        moveLeader("n3");
        cluster.member(1).stop();
        try {
            browser.click("Save");
            browser.await("!document.querySelector('#value')");
            assertThat(entry("failover").valueText()).contains("and after");

            browser.show("#cluster", "not responding");
            browser.awaitText("header p.warn", "n3 is the leader; 2 of 3 members are up");
            browser.awaitText(".findings", "n2: does not respond");
            assertThat(browser.texts("[aria-label=Elections] tbody tr:first-child bdi"))
                    .containsExactly("n3", "n2");
        } finally {
            cluster.member(1).start();
        }
        browser.awaitText("header", "all 3 members are up");
    }

    @Test
    void a_stuck_saga_is_skipped_and_a_damaged_transaction_is_settled() throws InterruptedException {
        Saga<String> buy = Saga.named("buy", 1, Codec.TEXT)
                .pivot("pay", _ -> {})
                .step("ship", _ -> {
                    throw new StepRefusedException("<b>no address</b>");
                })
                .build();
        // The record of a branch in the database orders that was rolled back by hand.
        db.put("tx/r/orders", "");
        String damage = "tx/x/tx/orders/1f-000000002a";
        db.put(Put.of(damage, HexFormat.of().parseHex("0a066f726465727312016218012005")));
        try (Sagas sagas = Sagas.of(db)) {
            sagas.run(buy);
            assertThat(sagas.start(buy, "order-1", "").await(TIMEOUT).phase()).isEqualTo(Phase.STUCK);

            browser.show("#transactions", "<b>no address</b>");
            browser.awaitText("[aria-label='Two-phase commits'] tr.bad", "damaged");
            browser.click("order-1");
            browser.awaitText(".steps .current", "ship");
            browser.click("Skip step");
            confirm();
            browser.awaitText(".facts", "Done");
        }

        browser.click("All transactions");
        browser.click("1f-000000002a");
        browser.click("Settle");
        confirm();
        browser.awaitText("main", "has finished in all its databases");
        assertThat(browser.texts(".said")).containsExactly("The transaction is no longer listed as damaged.");
        assertThat(db.get(damage)).isEmpty();
    }

    @Test
    void a_user_logs_in_with_a_password_and_sees_only_what_the_roles_permit() {
        db.accessControl().grant("clerk", List.of(Grant.of(Grant.Verb.READ, KeyRange.prefix("shop/"))));
        db.accessControl().addUser("ann", List.of("clerk"), PASSWORD);
        db.put("shop/1", "paid");
        db.queues().define(QueueSpec.of("secret").overflow(QueueSpec.Overflow.OLDEST_DELETED));
        browser.show("#access", "prefix shop/");
        browser.awaitText("[aria-label=Users] tr", "ann");
        browser.awaitText("[aria-label=Certificates] tr", "tls.crt");

        logOut();
        logIn("nobody", "wrong");
        browser.awaitText("dialog [role=alert]", "Wrong password, or user 'nobody'");
        logIn("ann", PASSWORD);
        try {
            browser.awaitText("main", "You are logged in as ann, with role clerk");
            browser.awaitText("main", "requires the admin grant");
            browser.show("#keys?prefix=shop%2F", "paid");
            browser.show("#sync", "Permission denied");
            browser.show("#cluster", "the queues of other users were not examined");
            assertThat(browser.texts("main").getFirst()).doesNotContain("secret");
        } finally {
            db.queues().delete("secret");
            logOut();
        }
    }

    private static void logIn(String user, String password) {
        replaceText("user", user);
        replaceText("password", password);
        browser.click("Log in");
    }

    private static void replaceText(String id, String text) {
        browser.await("(document.getElementById('" + id + "').select(), true)");
        browser.typeInto(id, text);
    }

    /** Reloads the page itself, because the page's own reload would abort a wait that runs in it. */
    private static void logOut() {
        String url = browser.evaluate("location.href");
        browser.evaluate(
                "fetch('api/logout', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: '{}'})");
        browser.open("about:blank");
        browser.await("location.href === 'about:blank'");
        browser.open(url);
        browser.awaitText("dialog[open] h1", "Log in");
    }

    private static void confirm() {
        browser.await("document.querySelector('dialog').open");
        browser.evaluate("document.querySelector('dialog .danger').click()");
    }

    private static void moveLeader(String member) {
        db.admin().change(MembershipChange.moveLeader(member));
    }

    /** Compacts past every earlier write. */
    private static void compact() {
        db.admin().compact(db.put("filler", "").revision());
    }

    private static KeyValue entry(String key) {
        return db.get(key).orElseThrow();
    }
}
