package io.ratiskv.server.monitoring;

import static io.ratiskv.server.monitoring.SlowLogTest.ms;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.consensus.RequestOrigin;
import io.ratiskv.server.metrics.ServerMetrics;
import io.ratiskv.server.propose.SettledEntry;
import io.ratiskv.server.transport.RequestKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the packages report arrives at the right metric. */
class ObserversTest {
    private final ServerMetrics metrics = new ServerMetrics("c", "n1", "v");
    private final Observers observers =
            new Observers(metrics, new SlowLog("n1", Duration.ZERO, () -> 1, () -> {}, () -> 0));

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void a_settled_entry_records_its_size_and_its_queue_commit_and_total_times() {
        observers.writes().settled(SlowLogTest.entry(ms(1_000), ms(1_100), ms(1_400), ms(1_650), ms(1_660), ms(1_665)));
        assertThat(values("propose_entry_writes_sum")).containsExactly("3.0");
        assertThat(values("propose_entry_bytes_sum")).containsExactly("100.0");
        assertThat(values("propose_queue_seconds_sum")).containsExactly("0.1");
        assertThat(values("propose_commit_seconds_sum")).containsExactly("0.55");
        assertThat(values("propose_entry_seconds_sum")).containsExactly("0.565");
        assertThat(values("propose_failed_entries_total")).containsExactly("0.0");
    }

    @Test
    void an_empty_entry_records_no_batch_size_and_a_failed_entry_records_no_latency() {
        observers
                .writes()
                .settled(new SettledEntry(0, 0, ms(1), ms(1), new EntryStages(), RequestOrigin.UNKNOWN, ms(3), true));
        assertThat(values("propose_entry_writes_count")).containsExactly("0");
        assertThat(values("propose_entry_seconds_count")).containsExactly("1");
        observers
                .writes()
                .settled(new SettledEntry(1, 9, ms(1), ms(1), new EntryStages(), RequestOrigin.UNKNOWN, ms(3), false));
        assertThat(values("propose_entry_seconds_count")).containsExactly("1");
        assertThat(values("propose_failed_entries_total")).containsExactly("1.0");
    }

    @Test
    void read_index_rounds_are_counted_as_confirmed_or_failed() {
        observers.reads().roundEnded(true, 5, ms(2), true);
        observers.reads().roundEnded(true, 7, ms(2), true);
        observers.reads().roundEnded(true, 1, ms(1), false);
        assertThat(values("read_confirmed_rounds_total")).containsExactly("2.0");
        assertThat(values("read_failed_rounds_total")).containsExactly("1.0");
        assertThat(values("read_round_reads_sum")).containsExactly("13.0");
        assertThat(values("read_round_seconds_sum")).containsExactly("0.005");
    }

    @Test
    void raft_metrics_record_applied_entries_leader_changes_and_snapshots() {
        observers.raft().applied(7, 12, ms(4));
        observers.raft().leaderChanged("n2~be24a0c7d1f3");
        observers.raft().loaded(7);
        observers.raft().snapshotTaken(77, 1_000, 10);
        observers.raft().snapshotDamaged();
        observers.raft().snapshotFailed();
        observers.raft().snapshotFailed();
        assertThat(values("apply_applied_entries_total")).containsExactly("1.0");
        assertThat(values("apply_applied_commands_total")).containsExactly("12.0");
        assertThat(values("apply_entry_seconds_sum")).containsExactly("0.004");
        assertThat(values("raft_leader_changes_total")).containsExactly("1.0");
        assertThat(values("raft_loaded_stores_total")).containsExactly("1.0");
        assertThat(values("raft_taken_snapshots_total")).containsExactly("1.0");
        assertThat(values("raft_snapshot_seconds_sum")).containsExactly("0.001");
        assertThat(values("raft_snapshot_pause_seconds_sum")).containsExactly("1.0E-5");
        assertThat(values("raft_damaged_snapshots_total")).containsExactly("1.0");
        assertThat(values("raft_failed_snapshots_total")).containsExactly("2.0");
    }

    @Test
    void the_front_end_reports_connections_frames_answers_and_refusals() {
        observers.frontEnd().connected();
        observers.frontEnd().received(300);
        observers.frontEnd().sent(2, 500);
        observers.frontEnd().answered(RequestKind.READ, ms(8), ms(6), SlowLogTest.origin(), false);
        observers.frontEnd().flushed(ms(3), 500, () -> "shop");
        observers.frontEnd().refused(ErrorCode.OVERLOADED);
        assertThat(values("transport_accepted_connections_total")).containsExactly("1.0");
        assertThat(values("transport_received_frames_total")).containsExactly("1.0");
        assertThat(values("transport_received_bytes_total")).containsExactly("300.0");
        assertThat(values("transport_sent_frames_total")).containsExactly("2.0");
        assertThat(values("transport_sent_bytes_total")).containsExactly("500.0");
        assertThat(values("transport_request_seconds_sum{kind=\"read\"}")).containsExactly("0.008");
        assertThat(values("transport_request_seconds_count{kind=\"write\"}")).containsExactly("0");
        assertThat(values("transport_flush_seconds_sum")).containsExactly("0.003");
        assertThat(values("transport_refused_requests_total{code=\"OVERLOADED\"}"))
                .containsExactly("1.0");
    }

    @Test
    void the_latency_of_refused_writes_is_recorded_separately() {
        observers.frontEnd().answered(RequestKind.WRITE, ms(40), -1, SlowLogTest.origin(), false);
        observers.frontEnd().answered(RequestKind.WRITE, ms(1), -1, SlowLogTest.origin(), true);
        assertThat(values("transport_request_seconds_count{kind=\"write\"}")).containsExactly("1");
        assertThat(values("transport_request_seconds_sum{kind=\"write\"}")).containsExactly("0.04");
        assertThat(values("transport_refused_seconds_sum{kind=\"write\"}")).containsExactly("0.001");
    }

    private List<String> values(String series) {
        String prefix = "ratiskv_" + series + " ";
        return metrics.scrape()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }
}
