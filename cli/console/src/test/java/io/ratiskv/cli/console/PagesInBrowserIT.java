package io.ratiskv.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.health.ReportedJobs;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus.State;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console's pages in a real browser, with keys in memory and the queues of a real member. */
final class PagesInBrowserIT {
    private static final int TAB = 9;
    private static final int ENTER = 13;
    private static final int ESCAPE = 27;
    private static final int STEPS_MAX = 40;

    @TempDir
    static Path data;

    @RegisterExtension
    static final QueueMember MEMBER = new QueueMember(() -> data);

    @TempDir
    static Path profile;

    private static @Nullable Browser browser;

    private volatile String readablePrefix = "";

    private final MemoryKv db = new MemoryKv() {
        @Override
        public RangeResult range(Range range) {
            if (!range.keys().start().startsWith(Bytes.of(readablePrefix))) {
                throw new PermissionDeniedException("no role grants read on this range", null);
            }
            return super.range(range);
        }

        @Override
        public TxnResult txn(Txn txn) {
            return txn.success().stream().anyMatch(Message.class::isInstance)
                    ? MEMBER.client().txn(txn)
                    : super.txn(txn);
        }

        @Override
        public Queues queues() {
            return MEMBER.client().queues();
        }

        @Override
        public AccessControl accessControl() {
            return MEMBER.client().accessControl();
        }

        /* Starts a watch that reports no changes. */
        @Override
        public Flow.Publisher<WatchItem> publish(Watch watch) {
            return page -> {
                page.onSubscribe(new Silent());
                page.onNext(new WatchItem.Progress(7));
            };
        }
    };
    private LocalConsole console;

    @BeforeAll
    static void start_chromium() throws IOException, InterruptedException {
        Optional<Path> program = Browser.program();
        RequiredTools.require(program.isPresent(), "no Chromium on the PATH: the console's pages are not tried");
        browser = new Browser(program.get(), profile);
    }

    @AfterAll
    static void stop_it() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void open() throws IOException {
        db.put("orders/1", "{\"state\":\"paid\"}");
        db.queues().define(QueueSpec.of("mails"));
        db.queues().send(Message.to("mails").body("hello"));
        db.queues().bind("shop", "mails", "order.*");
        console = new LocalConsole(db, List.of(), new LocalConsole.Settings(0, true, false, Optional.empty()));
        browser.open(console.url());
        browser.await("document.querySelector('h1').innerText === 'Cluster'");
    }

    @AfterEach
    void close() {
        browser.width(0);
        // Otherwise the page keeps polling and reports connection errors.
        browser.open("about:blank");
        browser.await("location.href === 'about:blank'");
        console.close();
    }

    @Test
    void every_page_shows_its_content_without_an_error() {
        assertThat(browser.evaluate("location.hash"))
                .as("the token is gone from the address")
                .isEmpty();
        browser.show("#keys", "folder");
        browser.click("orders/");
        browser.await("document.querySelector('main').innerText.includes('orders/1')");
        browser.show("#key?key=orders%2F1", "\"state\": \"paid\"");
        browser.show("#queues", "mails");
        browser.show("#queue?name=mails", "hello");
        browser.show("#topics", "order.*");
        browser.show("#send?topic=shop", "Routing key");
        browser.show("#transactions", "No saga is running");
        browser.awaitText("main", "docs/develop/sagas.md");
        browser.show("#sync", "kvctl sync run FILE");
        browser.show("#access", "Access");
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void a_user_restricted_to_a_prefix_is_prompted_for_a_key_prefix() {
        readablePrefix = "orders/";

        browser.show("#keys", "Enter a key prefix");
        assertThat(browser.evaluate("document.querySelector('main').innerText")).doesNotContain("Permission denied");

        browser.typeInto("prefix", "orders/");
        browser.click("Show");
        browser.await("document.querySelector('main').innerText.includes('orders/1')");
        browser.show("#keys?prefix=users%2F", "Permission denied");
    }

    @Test
    void markup_and_control_characters_in_keys_and_values_are_shown_as_text() {
        db.put("<img src=x onerror=alert(1)>", "<script>alert(2)</script>");
        db.put("\u202eexe.txt", "\u0007");
        browser.show("#keys", "<img src=x onerror=alert(1)>");
        browser.show("#keys", "<script>alert(2)</script>");
        browser.await(
                "[...document.querySelectorAll('main .mark')].map(mark => mark.innerText).sort().join() === 'BEL,RLO'");
        assertThat(browser.evaluate("document.querySelectorAll('main img, main script').length"))
                .isEqualTo("0");
    }

    @Test
    void a_key_of_the_greatest_length_is_shortened_in_the_list_and_can_be_opened() {
        String key = "a/" + "\u00fc/".repeat(5_459) + "-last";
        db.put(key, "its value");

        browser.show("#keys?flat=yes", "-last");
        assertThat(Integer.parseInt(browser.evaluate("document.querySelector('main').innerText.length")))
                .isLessThan(1_000);

        browser.evaluate("[...document.querySelectorAll('tbody a')].find(a => a.innerText.includes('-last')).click()");
        browser.await("document.querySelector('main').innerText.includes('its value')");
        assertThat(browser.evaluate("document.querySelector('[aria-label=\"Full key\"] pre').textContent"))
                .isEqualTo(key);
        assertThat(Integer.parseInt(browser.evaluate("document.querySelector('main .head').innerText.length")))
                .isLessThan(1_000);
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void the_list_of_queues_shows_how_many_messages_are_sent_per_second() {
        browser.show("#queues", "mails");
        String rate = "parseFloat(document.querySelector('[data-label=\"Sent/s\"]').innerText)";
        for (int i = 0; i < 100; i++) {
            db.queues().send(Message.to("mails"));
        }
        browser.await(rate + " > 0");

        // Responses arrive at least two seconds apart.
        assertThat(Double.parseDouble(browser.evaluate(rate))).isLessThanOrEqualTo(50);
        assertThat(browser.evaluate("document.querySelector('[data-label=\"Acked/s\"]').innerText"))
                .isEqualTo("0");
    }

    @Test
    void a_rate_is_unknown_if_the_counters_have_restarted() {
        String rates = "import('./pages/queue-rates.js').then(({rates}) => {"
                + "const reading = (at, sent) => ({at, counters: new Map([['q', {sent, done: 0, failed: 0}]])});"
                + "return JSON.stringify([30, 5].map(sent => rates(reading(0, 10), reading(4000, sent), 'q').sent)); })";

        assertThat(browser.evaluate(rates)).isEqualTo("[5,null]");
    }

    @Test
    void a_nearly_full_dead_letter_queue_is_shown_as_a_warning_on_its_source_queue() {
        String concerns = "Promise.all([import('./pages/queue-state.js'), fetch('api/queues').then(one => one.json())])"
                + ".then(([{concerns}, {queues: [queue]}]) => "
                + "concerns({...queue, deadLettersUsed: queue.deadLettersUsed + 0.9}, false))";

        assertThat(browser.evaluate(concerns)).isEqualTo("no consumers,its dead-letter queue is 90 % full");
    }

    @Test
    void a_test_message_is_sent_after_a_confirmation_and_one_that_reaches_no_queue_is_reported() {
        browser.show("#topics", "order.*");
        browser.click("Send to the topic");
        browser.typeInto("routing-key", "order");
        browser.typeInto("value", "order 7");
        browser.click("Send");
        browser.click("Send message");
        browser.await("document.querySelector('main [role=alert]').innerText.includes('reached no queue')");

        browser.typeInto("routing-key", ".paid");
        browser.click("Send");
        browser.await("document.querySelector('dialog').open");
        assertThat(db.queues().peek("mails", 0, 10)).hasSize(1);
        browser.click("Send message");
        long id = db.queues().peek("mails", 0, 1).get(0).id() + 1;
        browser.awaitText("main [role=alert]", "mails, as message " + id);
        browser.show("#message?queue=mails&id=" + id, "order.paid");
        browser.await("document.querySelector('main').innerText.includes('order 7')");
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void a_queue_is_purged_only_after_a_confirmation() {
        browser.show("#queue?name=mails", "hello");
        browser.click("Purge");
        browser.click("Cancel");
        browser.await("!document.querySelector('dialog')");
        assertThat(db.queues().peek("mails", 0, 10)).hasSize(1);

        browser.click("Purge");
        browser.click("Purge queue");
        browser.await("document.querySelector('[role=status]').innerText === '1 message deleted.'");
        browser.await("document.querySelector('main').innerText.includes('The queue is empty')");
    }

    @Test
    void topics_and_patterns_that_look_like_markup_are_shown_as_text() {
        db.queues().bind("<img src=x>", "mails", "<b>.*");
        for (String[] page : new String[][] {
            {"#topics", "<b>.*"},
            {"#send?topic=%3Cimg%20src%3Dx%3E", "To the topic <img src=x>"},
            {"#queue?name=mails", "<b>.*"}
        }) {
            browser.show(page[0], page[1]);
            assertThat(browser.evaluate("document.querySelectorAll('main img, main b').length"))
                    .isEqualTo("0");
        }
    }

    @Test
    void the_sync_page_shows_each_job_and_the_next_command_for_those_that_need_attention() {
        ReportedJobs.report(db, "billing", Job.Type.FOLLOW, State.RUNNING, "", Duration.ofMillis(40));
        ReportedJobs.verified(db, "billing", 0);
        ReportedJobs.report(
                db, "customers", Job.Type.CAPTURE, State.BLOCKED, "a column is gone", Duration.ofMinutes(2));
        ReportedJobs.report(db, "orders", Job.Type.OUTBOX, State.RUNNING, "", Duration.ZERO, Instant.EPOCH);
        ReportedJobs.reportSet(db, "shop", Job.Type.CAPTURE, State.RUNNING, Duration.ofMinutes(3));

        browser.show("#sync", "capture customers is blocked: a column is gone");

        assertThat(browser.evaluate("document.querySelector('.findings code').innerText"))
                .isEqualTo("kvctl sync check FILE customers");
        assertThat(browser.evaluate(
                                "[...document.querySelectorAll('tbody tr')].map(row => [row.className,"
                                        + " ...[...row.cells].slice(0, -1).map(cell => cell.textContent)].join('|')).join('\\n')")
                        .lines())
                .containsExactly(
                        "|billing|follower|running|40 ms|\u2013|7|0|1|0",
                        "bad|customers|capture|blocked|2 min|\u2013|7|0|1|\u2013",
                        "warn|orders|outbox|stopped|\u2013|\u2013|\u2013|\u2013|1|\u2013",
                        "warn|shop|capture|running|0 ms|3 min|0|0|0|\u2013");
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void names_and_problems_of_jobs_that_look_like_markup_are_shown_as_text() {
        ReportedJobs.report(db, "<b>", Job.Type.OUTBOX, State.HOLDING, "<img src=x> \u202e", Duration.ZERO);

        browser.show("#sync", "outbox <b> is holding 3 rows: <img src=x> RLO");

        assertThat(browser.evaluate("document.querySelectorAll('main img, main b').length"))
                .isEqualTo("0");
    }

    @Test
    void a_user_who_may_not_read_the_status_of_jobs_is_not_told_that_there_are_none() {
        readablePrefix = "orders/";

        browser.show("#sync", "Permission denied");

        assertThat(browser.evaluate("document.querySelector('main').innerText")).doesNotContain("No outbox");
    }

    @Test
    void a_read_only_console_offers_neither_sending_nor_purging() throws IOException {
        browser.open("about:blank");
        browser.await("location.href === 'about:blank'");
        console.close();
        console = new LocalConsole(db, List.of(), new LocalConsole.Settings(0, false, false, Optional.empty()));
        browser.open(console.url());
        browser.await("document.querySelector('h1').innerText === 'Cluster'");

        browser.show("#queue?name=mails", "order.*");
        assertThat(browser.evaluate("document.querySelector('main').innerText")).doesNotContain("Send", "Purge");
        browser.show("#send?queue=mails", "This console is read-only");
    }

    @Test
    void at_phone_width_no_page_overflows_and_every_control_is_visible() {
        ReportedJobs.report(db, "j".repeat(40), Job.Type.CAPTURE, State.BLOCKED, "x".repeat(200), Duration.ZERO);
        browser.width(360);
        // Some radio buttons show only their label.
        String unseen = "[...document.querySelectorAll('main a, main button, main input')]"
                + ".map(each => each.closest('label') ?? each).filter(each => {"
                + "each.scrollIntoView({block: 'center'}); const {x, y, width, height} = each.getClientRects()[0];"
                + "return !each.contains(document.elementFromPoint(x + width / 2, y + height / 2)); })"
                + ".map(each => each.outerHTML).join()";
        for (String[] page : new String[][] {
            {"#cluster", "Cluster"},
            {"#keys", "orders/"},
            {"#key?key=orders%2F1", "History"},
            {"#key?new=yes", "New key"},
            {"#queues", "mails"},
            {"#queue?name=mails", "hello"},
            {"#topics", "matches one word"},
            {"#send?queue=mails", "Routing key"},
            {"#transactions", "No saga is running"},
            {"#sync", "is blocked"},
            {"#access", "Access"}
        }) {
            browser.show(page[0], page[1]);
            assertThat(browser.evaluate(unseen)).as(page[0]).isEmpty();
            assertThat(browser.evaluate("document.documentElement.scrollWidth"))
                    .as(page[0])
                    .isEqualTo("360");
        }
    }

    @Test
    void an_edit_that_conflicts_with_another_change_is_rejected_and_shows_both_values() {
        browser.show("#key?key=orders%2F1", "paid");
        browser.click("Edit");
        browser.await("document.activeElement.id === 'value'");
        browser.type("mine ");
        db.put("orders/1", "theirs");
        browser.await(
                "document.querySelector('main [role=alert]').innerText.includes('Another client changed this key')");
        browser.await("document.querySelector('.diff').innerText.includes('theirs')");
        assertThat(db.get("orders/1").orElseThrow().valueText()).isEqualTo("theirs");

        browser.click("Keep my edit");
        browser.click("Save");
        browser.await("document.querySelector('[role=status]').innerText.startsWith('Written at revision')");
        assertThat(db.get("orders/1").orElseThrow().valueText()).contains("mine ");
    }

    @Test
    void a_key_is_written_with_the_keyboard_alone() {
        browser.show("#keys", "New key");
        tabTo("document.activeElement.innerText === 'New key'");
        browser.press("Enter", ENTER);
        browser.await("document.querySelector('h1').innerText === 'New key'");
        tabTo("document.activeElement.id === 'key'");
        browser.type("typed");
        tabTo("document.activeElement.id === 'value'");
        browser.type("by hand");
        tabTo("document.activeElement.innerText === 'Write'");
        browser.press("Enter", ENTER);
        browser.await("document.querySelector('h1').innerText === 'typed'");
        assertThat(db.get("typed").orElseThrow().valueText()).isEqualTo("by hand");
    }

    @Test
    void reopening_the_url_after_the_session_ends_keeps_the_page_and_the_unsaved_edit() {
        browser.show("#key?key=orders%2F1", "paid");
        browser.click("Edit");
        browser.await("document.activeElement.id === 'value'");
        browser.type("mine ");
        endSession();
        browser.open(console.url());
        browser.await("!document.querySelector('dialog')");
        assertThat(browser.evaluate("location.hash")).isEqualTo("#key?key=orders%2F1");
        assertThat(browser.evaluate("document.querySelector('#value').value")).contains("mine ");
    }

    @Test
    void a_watch_rejected_for_an_ended_session_starts_after_the_next_login() {
        browser.show("#keys", "Watch live");
        endSession();
        browser.click("Watch live");
        browser.await("document.querySelector('[aria-label=Changes]') !== null");
        browser.open(console.url());
        browser.await("document.querySelector('[aria-label=Changes]').innerText.includes('Watching from revision 7')");
    }

    @Test
    void a_plain_text_error_response_is_shown_and_reported_as_no_change() {
        browser.show("#key?key=orders%2F1", "paid");
        browser.click("Edit");
        browser.await("document.activeElement.id === 'value'");
        browser.type("mine ");
        // The response of a member that has been secured in the meantime.
        browser.evaluate("void (window.fetch = async () => new Response('the console is served over HTTPS',"
                + " {status: 403, headers: {'Content-Type': 'text/plain'}}))");
        browser.click("Save");
        browser.await("document.querySelector('main [role=alert]').innerText"
                + " === 'The console is served over HTTPS. Nothing was changed.'");
    }

    @Test
    void leaving_an_unsaved_edit_needs_a_confirmation() {
        browser.show("#keys", "orders/");
        browser.show("#key?key=orders%2F1", "paid");
        browser.click("Edit");
        browser.typeInto("value", "mine ");

        browser.evaluate("history.back()");
        browser.awaitText("dialog[open]", "has not been saved");
        browser.press("Escape", ESCAPE);
        browser.await("!document.querySelector('dialog') && location.hash === '#key?key=orders%2F1'");
        assertThat(browser.evaluate("document.querySelector('#value').value")).contains("mine ");

        browser.evaluate("history.back()");
        browser.click("Discard and leave");
        browser.awaitText("h1", "Keys");

        browser.click("New key");
        browser.typeInto("value", "mine");
        browser.await("!dispatchEvent(new Event('beforeunload', {cancelable: true}))");
        int questions = browser.unloadQuestions();
        browser.open("about:blank");
        browser.await("location.href === 'about:blank'");
        assertThat(browser.unloadQuestions()).isEqualTo(questions + 1);
    }

    @Test
    void a_save_whose_response_is_lost_is_recognized_as_the_users_own() {
        browser.evaluate("void (window.fetch = (send => async (path, options) => {"
                + "const response = await send(path, options);"
                + "if (options.method === 'POST') { throw new TypeError('lost'); } return response; })(fetch))");
        browser.show("#key?key=orders%2F1", "paid");
        browser.click("Edit");
        browser.typeInto("value", "mine ");
        browser.click("Save");
        browser.awaitText(".said", "your value, written at revision " + awaitValue("orders/1", "mine "));
        browser.await("!document.querySelector('#value')");

        browser.show("#key?new=yes&key=fresh", "New key");
        browser.typeInto("value", "first");
        browser.click("Write");
        browser.awaitText(".said", "your value, written at revision " + awaitValue("fresh", "first"));
    }

    private long awaitValue(String key, String part) {
        await().until(() ->
                db.get(key).filter(entry -> entry.valueText().contains(part)).isPresent());
        return db.get(key).orElseThrow().modRevision();
    }

    @Test
    void a_new_key_with_a_taken_name_is_reported_as_existing() {
        browser.show("#key?new=yes&key=orders%2F1", "New key");
        browser.click("Write");
        browser.awaitText("main [role=alert]", "This key already exists. Nothing was changed.");
    }

    @Test
    void names_that_differ_only_in_spaces_look_different() {
        for (String key : List.of("a/b", "a/b ", "a/b c", "a/b  c", "a/b   c", " a/b")) {
            db.put(key, "");
        }
        browser.show("#keys?flat=yes", "a/b c");

        assertThat(browser.texts("tbody th"))
                .containsExactly("SPa/b", "a/b", "a/bSP", "a/bSP \u00d73c", "a/bSP \u00d72c", "a/b c", "orders/1");
    }

    @Test
    void show_and_count_read_the_keys_again_and_keep_the_focus() {
        browser.show("#keys?prefix=orders%2F", "orders/1");
        browser.click("Count");
        browser.awaitText("main", "1 key at");
        assertThat(browser.evaluate("document.activeElement.innerText")).isEqualTo("Count");

        db.put("orders/2", "");
        browser.click("Show");
        browser.awaitText("main", "orders/2");
        browser.awaitText("main", "2 keys at");
    }

    @Test
    void a_damaged_address_is_reported_and_the_navigation_still_works() {
        browser.show("#key?key64=AP8BA", "key64 is not valid base64url");
        browser.click("Queues");
        browser.awaitText("main", "mails");
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void back_restores_the_live_watch_and_the_filter() {
        browser.show("#keys", "orders/");
        browser.click("Watch live");
        browser.show("#queues", "mails");
        browser.typeInto("filter", "mai");
        browser.click("mails");
        browser.awaitText("main", "hello");

        browser.evaluate("history.back()");
        browser.await("document.querySelector('#filter').value === 'mai'");
        browser.evaluate("history.back()");
        browser.awaitText("[aria-label=Changes]", "Watching from");
    }

    @Test
    void a_question_closes_when_its_page_is_left() {
        browser.show("#queue?name=mails", "hello");
        browser.click("Purge");
        browser.await("document.querySelector('dialog').open");

        browser.show("#queues", "Filter by name");

        browser.await("!document.querySelector('dialog')");
        assertThat(db.queues().peek("mails", 0, 10)).hasSize(1);
    }

    @Test
    void pause_and_purge_keep_the_focus() {
        browser.show("#queue?name=mails", "hello");
        browser.click("Pause");
        browser.await("document.activeElement.innerText === 'Resume'");

        browser.click("Purge");
        browser.click("Purge queue");
        browser.awaitText("main", "The queue is empty");
        assertThat(browser.evaluate("document.activeElement.innerText")).isEqualTo("Purge");
    }

    @Test
    void the_list_of_dead_letters_follows_and_a_redrive_names_a_deleted_source_queue() throws InterruptedException {
        db.queues().define(QueueSpec.of("failed"));
        db.queues().define(QueueSpec.of("<b>").deadLetterQueue("failed"));
        long id = db.queues().send(Message.to("<b>"));
        browser.show("#queue?name=failed", "The queue is empty");

        try (Deliveries deliveries = db.queues().take(Consume.from("<b>"))) {
            deliveries.next().dead("no address");
        }
        browser.awaitText("tbody", "no address");

        db.queues().delete("<b>");
        browser.click("Redrive all");
        browser.await("document.querySelector('dialog').open");
        browser.evaluate("document.querySelector('dialog .danger').click()");
        browser.awaitText("main [role=alert]", "0 messages redriven. The source queue <b> no longer exists.");
        browser.click(Long.toString(id));
        browser.click("Redrive");
        browser.awaitText("main [role=alert]", "The source queue <b> no longer exists.");
    }

    @Test
    void the_last_page_of_messages_offers_no_next_page() {
        db.txn(Txn.of(Collections.nCopies(50, Message.to("mails")).toArray(Message[]::new)));
        browser.show("#queue?name=mails", "hello");

        browser.click("Next page");

        browser.await("document.querySelectorAll('[aria-label=Messages] tbody tr').length === 1");
        assertThat(browser.texts("[aria-label=Messages] button")).containsExactly("First page");
    }

    @Test
    void a_test_message_names_each_queue_that_received_it_until_the_next_one_is_sent() {
        db.queues().define(QueueSpec.of("audit"));
        db.queues().bind("shop", "audit", "*.paid");
        browser.show("#send?topic=shop", "Routing key");
        browser.typeInto("routing-key", "order.paid");
        browser.click("Send");
        browser.click("Send message");
        browser.awaitText("main [role=alert]", "Sent to 2 queues");
        assertThat(browser.texts("main [role=alert] li"))
                .containsExactly(
                        "audit, as message "
                                + db.queues().peek("audit", 0, 1).getLast().id(),
                        "mails, as message "
                                + db.queues().peek("mails", 0, 2).getLast().id());

        browser.typeInto("routing-key", ".twice");
        browser.click("Send");
        browser.click("Send message");
        browser.awaitText("main [role=alert]", "reached no queue");
        assertThat(browser.evaluate("document.body.innerText")).doesNotContain("Sent ");
    }

    private static void endSession() {
        browser.evaluate(
                "fetch('api/logout', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: '{}'})");
        browser.await("document.querySelector('dialog').innerText.includes('Open the URL')");
    }

    private static void tabTo(String isThere) {
        for (int i = 0; i < STEPS_MAX; i++) {
            browser.press("Tab", TAB);
            if (browser.evaluate(isThere).equals("true")) {
                return;
            }
        }
        throw new AssertionError(isThere + " was not reached by Tab");
    }

    private static final class Silent implements Flow.Subscription {
        @Override
        public void request(long more) {}

        @Override
        public void cancel() {}
    }
}
