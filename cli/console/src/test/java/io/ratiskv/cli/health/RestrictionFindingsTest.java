package io.ratiskv.cli.health;

import static io.ratiskv.cli.health.ReportedJobs.report;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueueSpec.Overflow;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RestrictionFindingsTest {
    private static final Duration DAY = Duration.ofDays(1);

    private static QueueSpec spec(String name) {
        return QueueSpec.of(name).deadLetterQueue(name + ".dead");
    }

    private static QueueInfo queue(QueueSpec spec, int messages) {
        return new QueueInfo(spec, false, messages, 0, 0, 0, ZERO, 0, 0, QueueInfo.Counters.NONE, 0);
    }

    /** Only a note leaves the exit code of doctor as it is. */
    private static List<String> notes(List<Finding> findings) {
        assertThat(findings).allMatch(finding -> finding.severity() == Severity.NOTE);
        return findings.stream().map(Finding::what).toList();
    }

    @Test
    void only_the_queues_that_can_delete_or_reorder_messages_are_named() {
        List<QueueInfo> queues = List.of(
                queue(spec("plain"), 3),
                queue(QueueSpec.of("plain.dead"), 0),
                queue(spec("failed").holdingGroups(false), 0),
                queue(QueueSpec.of("failed.dead").overflow(Overflow.OLDEST_DEAD), 1),
                queue(spec("ordered").holdingGroups(), 0),
                queue(QueueSpec.of("ordered.dead").timeToLive(DAY).keepingExpired(), 1),
                queue(spec("evicting").overflow(Overflow.OLDEST_DELETED), 0),
                queue(spec("expiring").timeToLive(DAY), 0),
                queue(spec("keeping").timeToLive(DAY).keepingExpired().overflow(Overflow.OLDEST_DEAD), 0));

        assertThat(notes(RestrictionFindings.queues(queues)))
                .satisfiesExactly(
                        what -> assertThat(what).startsWith("queue failed: the dead-letter queue has messages"),
                        what -> assertThat(what).startsWith("queues failed.dead, evicting: the oldest messages"),
                        what -> assertThat(what).startsWith("queues ordered.dead, expiring: messages are deleted"));
    }

    @Test
    void a_sole_founder_is_noted_once_the_cluster_has_grown() {
        MetricsText founder = MetricsText.parse("ratiskv_member_sole_founder_state 1.0\n");
        MetricsText added = MetricsText.parse("ratiskv_member_sole_founder_state 0.0\n");
        List<String> grown = List.of("n1", "n2", "n3");

        assertThat(RestrictionFindings.soleFounder("n1", founder, grown).map(Finding::severity))
                .contains(Severity.NOTE);
        assertThat(RestrictionFindings.soleFounder("n1", founder, List.of("n1")))
                .isEmpty();
        assertThat(RestrictionFindings.soleFounder("n2", added, grown)).isEmpty();
    }

    @Test
    void many_queues_share_one_short_finding() {
        List<QueueInfo> queues = IntStream.range(0, 10_000)
                .mapToObj(i -> queue(spec("q" + i).timeToLive(DAY), 0))
                .toList();

        assertThat(notes(RestrictionFindings.queues(queues)))
                .singleElement()
                .asString()
                .startsWith("queues q0, q1, q2, q3, q4 and 9995 more: ");
    }

    @Test
    void deleted_messages_are_counted_once_and_without_those_that_an_operator_has_purged() {
        MetricsText member = MetricsText.parse("""
                ratiskv_queue_dropped_messages_total{reason="expired"} 3.0
                ratiskv_queue_dropped_messages_total{reason="evicted"} 0.0
                ratiskv_queue_dropped_messages_total{reason="purged"} 5.0
                """);

        assertThat(notes(RestrictionFindings.deletions(List.of(member, member))))
                .singleElement()
                .asString()
                .endsWith("started: 3 expired");
    }

    @Test
    void a_recent_backup_from_any_member_is_enough() {
        Instant taken = Instant.ofEpochSecond(1_000_000);
        List<MetricsText> members = List.of(
                MetricsText.parse("ratiskv_backup_last_streamed_seconds 0.0"),
                MetricsText.parse("ratiskv_backup_last_streamed_seconds 1000000.0"));

        assertThat(RestrictionFindings.backups(members, List.of(), taken.plus(DAY)))
                .isEmpty();
        assertThat(notes(RestrictionFindings.backups(
                        members, List.of(), taken.plus(DAY).plus(DAY))))
                .singleElement()
                .asString()
                .contains("no archive");
    }

    @Test
    void a_backup_is_not_reported_as_missing_while_the_metrics_of_a_member_are_unread() {
        Instant taken = Instant.ofEpochSecond(1_000_000);
        List<MetricsText> read = List.of(MetricsText.parse("ratiskv_backup_last_streamed_seconds 1000000.0"));

        assertThat(RestrictionFindings.backups(read, List.of("n2"), taken.plus(DAY)))
                .isEmpty();
        assertThat(notes(RestrictionFindings.backups(
                        read, List.of("n2"), taken.plus(DAY).plus(DAY))))
                .singleElement()
                .asString()
                .startsWith("backups were not examined on n2");
    }

    @Test
    void outboxes_without_kept_rows_dropped_duplicates_and_the_notes_of_copies_are_reported() {
        MemoryKv db = new MemoryKv();
        report(db, "bare", Job.Type.OUTBOX, State.RUNNING, "", ZERO);
        report(db, "keeping", Job.Type.OUTBOX, State.RUNNING, "", ZERO);
        report(db, "exact", Job.Type.FOLLOW, State.RUNNING, "", ZERO);
        report(db, "inexact", Job.Type.FOLLOW, State.RUNNING, "", ZERO);
        db.put("sync/keeping/lineage", "1");
        replace(db, "sync/keeping/status", "\"duplicates\":0", "\"duplicates\":2");
        replace(db, "sync/inexact/status", "{", "{\"notes\":[\"ignored fields: tax\"],");

        assertThat(notes(RestrictionFindings.jobs(db)))
                .satisfiesExactly(
                        what -> assertThat(what).startsWith("job bare: no relayed rows are kept"),
                        what -> assertThat(what).startsWith("job keeping: messages were dropped"),
                        what -> assertThat(what).isEqualTo("job inexact reports: ignored fields: tax"));
    }

    private static void replace(MemoryKv db, String key, String text, String replacement) {
        db.put(key, db.get(key).orElseThrow().valueText().replace(text, replacement));
    }
}
