package io.ratiskv.cli.health;

import static io.ratiskv.cli.health.ReportedJobs.report;
import static io.ratiskv.cli.health.ReportedJobs.verified;
import static io.ratiskv.sync.Job.Type.CAPTURE;
import static io.ratiskv.sync.Job.Type.FOLLOW;
import static io.ratiskv.sync.Job.Type.OUTBOX;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.Kv;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.JobStatus.State;
import io.ratiskv.sync.TableSync;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SyncFindingsTest {
    private static final Duration LATE = Duration.ofMinutes(5);

    private final MemoryKv db = new MemoryKv();

    private Finding only(Severity severity, String what) {
        List<Finding> findings = SyncFindings.ask(db);
        assertThat(findings).extracting(Finding::what).containsExactly(what);
        assertThat(findings.get(0).severity()).isEqualTo(severity);
        return findings.get(0);
    }

    @Test
    void jobs_that_keep_up_and_keys_of_other_applications_cause_no_finding() {
        report(db, "orders", OUTBOX, State.RUNNING, "", SyncFindings.LAG);
        report(db, "customers", CAPTURE, State.LOADING, "", ZERO);
        report(db, "billing", FOLLOW, State.STARTING, "", ZERO);
        verified(db, "billing", 0);
        db.put("sync/calendar/status", "done");
        db.put("sync/contacts/status", "{\"state\":\"BLOCKED\"}");

        assertThat(SyncFindings.ask(db)).isEmpty();
    }

    @Test
    void the_age_of_each_set_is_shown_and_is_a_warning_after_a_minute_even_without_lag() {
        ReportedJobs.reportSet(db, "shop", CAPTURE, State.RUNNING, Duration.ofSeconds(3));
        only(Severity.NOTE, "capture shop, whose consistent state is 3.0s old, is up to date");

        for (State state : List.of(State.RUNNING, State.LOADING)) {
            ReportedJobs.reportSet(db, "shop", CAPTURE, state, LATE);
            only(Severity.WARNING, "capture shop, whose consistent state is 5m0s old, is out of date");
        }
    }

    @Test
    void a_job_without_a_recent_report_is_stopped_whatever_it_last_reported() {
        report(db, "orders", OUTBOX, State.BLOCKED, "old", LATE, Instant.parse("2020-01-02T03:04:05.678Z"));

        assertThat(only(
                                Severity.WARNING,
                                "outbox orders is stopped: no process has reported on it since 2020-01-02T03:04:05Z")
                        .advice())
                .contains("'kvctl sync run FILE orders'");
    }

    @Test
    void a_blocked_job_is_critical_and_is_offered_a_decision_only_if_it_asks_for_one() {
        assertThat(advice(CAPTURE, "capture", "SEND", "column name is gone"))
                .contains("'kvctl sync check FILE job'", "'kvctl sync resume FILE job' with --send;");
        assertThat(advice(OUTBOX, "outbox", "SEND", "rows are in doubt")).contains("with --send or --discard");
        assertThat(advice(FOLLOW, "follower", "REPAIR", "the table is not empty"))
                .contains("'kvctl sync repair FILE job'")
                .doesNotContain("resume");
        assertThat(advice(FOLLOW, "follower", "SEND", "a column is gone"))
                .contains("names the capture")
                .doesNotContain("--discard");
        assertThat(advice(FOLLOW, "follower", "NONE", "the value does not fit column n"))
                .startsWith("fix that cause")
                .doesNotContain("repair");
        assertThat(advice(OUTBOX, "outbox", "NONE", "permission denied")).doesNotContain("resume");
    }

    @Test
    void the_reported_remedy_decides_the_advice_whatever_the_problem_quotes() {
        String discard = "run 'kvctl sync resume FILE re--send --discard', but not during a restore";
        assertThat(advice(FOLLOW, "follower", "DISCARD", discard)).contains("with --discard");
        assertThat(advice(FOLLOW, "follower", "NONE", "table \"" + discard + "\" is missing"))
                .startsWith("fix that cause");
        assertThat(advice(FOLLOW, "follower", "OF_A_LATER_RELEASE", discard)).startsWith("fix that cause");
        assertThat(advice(FOLLOW, "follower", "REPAIR", "table a--take-over has rows"))
                .contains("'kvctl sync repair FILE job'");
    }

    private String advice(Job.Type type, String kind, String remedy, String problem) {
        report(db, "job", type, State.BLOCKED, problem, LATE);
        String json = db.get("sync/job/status").orElseThrow().valueText();
        db.put("sync/job/status", "{\"remedy\":\"" + remedy + "\"," + json.substring(1));
        return only(Severity.CRITICAL, kind + " job is blocked: " + problem).advice();
    }

    @Test
    void large_folders_of_other_applications_are_skipped_and_hide_no_job() {
        for (int i = 0; i < 3_000; i++) {
            db.put("sync/b/" + i, "");
        }
        for (int i = 0; i < 600; i++) {
            db.put("sync/c" + i, "");
        }
        List<String> names = List.of("a", "a-1", "b", "b0", "d");
        names.forEach(name -> report(db, name, OUTBOX, State.RUNNING, "", ZERO));
        AtomicInteger keys = new AtomicInteger();
        Kv counting = (Kv) Proxy.newProxyInstance(
                Kv.class.getClassLoader(), new Class<?>[] {Kv.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(db, arguments);
                    if (result instanceof RangeResult page) {
                        keys.addAndGet(page.entries().size());
                    }
                    return result;
                });

        assertThat(TableSync.reported(counting)).map(JobStatus::name).isEqualTo(names);
        assertThat(keys.get()).isBetween(600, 1_200);
    }

    @Test
    void a_retrying_job_names_the_server_that_it_waits_for() {
        report(db, "orders", OUTBOX, State.RETRYING, "database: connection refused", LATE);
        assertThat(only(Severity.WARNING, "outbox orders is retrying: database: connection refused")
                        .advice())
                .contains("'kvctl sync status FILE orders'");
    }

    @Test
    void held_rows_can_be_discarded_only_from_an_outbox() {
        report(db, "job", OUTBOX, State.HOLDING, "queue points is full", LATE);
        assertThat(only(Severity.WARNING, "outbox job is holding 3 rows: queue points is full")
                        .advice())
                .contains("kvctl sync discard FILE job");

        report(db, "job", CAPTURE, State.HOLDING, "row 7 is too large", LATE);
        assertThat(only(Severity.WARNING, "capture job is holding 3 rows: row 7 is too large")
                        .advice())
                .doesNotContain("discard");
    }

    @Test
    void a_lag_of_more_than_a_minute_is_a_warning_unless_the_job_is_loading() {
        report(db, "billing", FOLLOW, State.RUNNING, "", SyncFindings.LAG.plusMillis(1));
        only(Severity.WARNING, "follower billing is 1 min behind, with 7 waiting");

        report(db, "billing", FOLLOW, State.LOADING, "", LATE);
        only(Severity.NOTE, "follower billing is loading its table, and is 5 min behind");
    }

    @Test
    void differences_are_reported_with_the_direction_of_their_repair() {
        verified(db, "job", 1);
        report(db, "job", CAPTURE, State.RUNNING, "", ZERO);
        assertThat(only(Severity.WARNING, "capture job had 1 difference from the store at its latest comparison")
                        .advice())
                .contains("'kvctl sync verify FILE job'", "corrects the store from the table");

        report(db, "job", FOLLOW, State.BLOCKED, "a value does not fit", ZERO);
        assertThat(SyncFindings.ask(db))
                .hasSize(2)
                .last()
                .satisfies(finding -> assertThat(finding.advice()).contains("corrects the table from the store"));
    }

    @Test
    void the_note_of_an_outbox_is_a_warning_and_that_of_a_follower_is_not() {
        report(db, "orders", OUTBOX, State.RUNNING, "", ZERO);
        report(db, "billing", FOLLOW, State.RUNNING, "", ZERO);
        for (String key : List.of("sync/orders/status", "sync/billing/status")) {
            db.put(key, db.get(key).orElseThrow().valueText().replace("{", "{\"notes\":[\"messages may be lost\"],"));
        }

        assertThat(SyncFindings.ask(db))
                .extracting(Finding::what)
                .containsExactly("outbox orders reports: messages may be lost");
    }

    @Test
    void a_name_that_a_shell_would_interpret_is_kept_out_of_suggested_commands() {
        report(db, "a; b", OUTBOX, State.RETRYING, "", ZERO);
        assertThat(SyncFindings.ask(db))
                .singleElement()
                .satisfies(finding -> assertThat(finding.advice()).doesNotContain("a; b"));
    }
}
