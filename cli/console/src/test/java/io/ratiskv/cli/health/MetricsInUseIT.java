package io.ratiskv.cli.health;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.plan.Situation;
import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Range;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the series used by alerts and the dashboard change in the situations they are meant to detect. Runs three
 * members in this JVM.
 */
@TestMethodOrder(OrderAnnotation.class)
final class MetricsInUseIT {

    private static final Pattern METRIC = Pattern.compile("(?<![:/\\w])(ratiskv|ratis|jvm|process)(_[a-z0-9]+){2,}");

    /** Moved elsewhere, or by nobody here. */
    private static final Set<String> NOT_HERE = Set.of(
            // Prometheus' own, Java's, and constants.
            "jvm_gc_pause_seconds_sum",
            "jvm_memory_used_bytes",
            "process_cpu_usage",
            "process_files_open_files",
            "ratiskv_member_info",
            "ratiskv_storage_total_disk_bytes",
            // ObserversTest, HttpEndpointTest.
            "ratiskv_raft_failed_snapshots_total",
            "ratiskv_raft_damaged_snapshots_total",
            "ratiskv_member_draining_state",
            "ratiskv_member_live_state",
            // DataAlarmsTest.
            "ratiskv_member_damaged_store_state",
            "ratiskv_member_kept_writes_state",
            "ratiskv_member_history_id",
            "ratiskv_member_other_histories_members",
            // DisasterRecoveryIT.
            "ratiskv_member_unaccepted_restore_state",
            // MembersDifferIT, MemberComparisonTest.
            "ratiskv_compare_outvoted_state",
            "ratiskv_compare_undecided_state",
            "ratiskv_compare_hash_age_seconds",
            "ratiskv_compare_rows_age_seconds",
            // Members here have no certificates: AuditLogTest, FrontEndTlsTest.
            "ratiskv_audit_lost_events_total",
            "ratiskv_certificate_refused_handshakes_total",
            "ratiskv_certificate_revocation_list_remaining_seconds",
            // Nor grants: WithheldQueuesTest.
            "ratiskv_queue_withheld_messages",
            // Nor users: QuotasIT of jepsen-tests.
            "ratiskv_quota_refused_requests_total",
            "ratiskv_quota_used_ratio",
            // Databases and sagas are needed: FaultsIT and StuckSagasTest of kv-transactions, TransactionMetricsTest.
            "ratiskv_transaction_damaged_keys",
            "ratiskv_transaction_oldest_unfinished_seconds",
            "ratiskv_transaction_stuck_saga_keys",
            "ratiskv_certificate_remaining_seconds",
            "ratiskv_certificate_lifetime_seconds",
            "ratiskv_certificate_user_remaining_seconds",
            "ratiskv_certificate_user_lifetime_seconds",
            // RocksDB statistics, and a queue that is mostly empty.
            "ratiskv_storage_pending_compaction_bytes",
            "ratiskv_storage_stalled_state",
            "ratiskv_read_queued_tasks",
            "ratiskv_watch_behind_watches");

    @TempDir
    static Path directory;

    private static final Set<String> MOVED = new TreeSet<>();
    private static ScrapedMembers members;
    private static KvClient db;

    @BeforeAll
    static void start() throws Exception {
        members = new ScrapedMembers(directory);
        for (int i = 0; i < 3; i++) {
            members.start(i);
        }
        db = client(members.endpoints()).build();
        await().until(() -> members.total("ratiskv_member_ready_state") == 3);
        moved("ratiskv_member_ready_state");
    }

    /** The tests count requests, so a slow one must not be sent again. */
    private static KvClientBuilder client(String... endpoints) {
        return KvClient.builder().endpoints(endpoints).deadline(TIMEOUT).attemptTimeout(TIMEOUT);
    }

    @AfterAll
    static void stop() throws Exception {
        db.close(Duration.ZERO);
        members.close();
    }

    @Test
    @Order(1)
    void writes_update_the_write_metrics() throws Exception {
        grow(
                () -> {
                    for (int i = 0; i < 50; i++) {
                        db.put("key/" + i, "x".repeat(1_000));
                    }
                },
                "ratiskv_transport_request_seconds_count{kind=\"write\"}",
                "ratiskv_transport_request_seconds_bucket{kind=\"write\"}",
                "ratiskv_transport_received_bytes_total",
                "ratiskv_transport_sent_bytes_total",
                "ratiskv_propose_queue_seconds_bucket",
                "ratiskv_propose_commit_seconds_bucket",
                "ratiskv_propose_entry_writes_sum",
                "ratiskv_propose_entry_writes_count",
                "ratiskv_apply_entry_seconds_bucket",
                "ratiskv_apply_applied_commands_total",
                "ratiskv_mvcc_live_keys",
                "ratiskv_raft_unsnapshotted_entries",
                "ratiskv_member_slow_requests_total",
                "ratiskv_member_wall_clock_seconds",
                "ratis_log_syncs_total",
                "ratis_log_sync_seconds_count");
        moved("ratis_log_sync_seconds");
        // Of each of the two followers, and no longer than a write may take.
        assertThat(members.values("ratis_appender_round_trip_seconds{quantile=\"0.99\"}"))
                .hasSize(2)
                .allSatisfy(seconds -> assertThat(seconds).isBetween(1e-5, (double) TIMEOUT.toSeconds()));
        moved("ratis_appender_round_trip_seconds");
    }

    @Test
    @Order(2)
    void the_scraped_metrics_provide_the_inputs_of_a_capacity_plan() throws Exception {
        List<MetricsText> before = scrapeAll();
        for (int i = 0; i < 20; i++) {
            db.put("key/" + i, "x".repeat(1_000));
            db.get("key/" + i);
        }
        List<MetricsText> after = scrapeAll();
        Situation seen = Observation.of(IntStream.range(0, 3)
                        .mapToObj(i -> new Observation.Observed(
                                "n" + i, "here", new ScrapeInterval(before.get(i), after.get(i), 2)))
                        .toList())
                .orElseThrow();
        assertThat(seen.load().writesPerSecond()).isEqualTo(10);
        assertThat(seen.load().readsPerSecond()).isEqualTo(10);
        assertThat(seen.load().data().keys()).isEqualTo(50);
        assertThat(seen.load().data().valueBytes()).isBetween(950, 1_000);
        assertThat(seen.cluster().machines().membersOnEach()).isEqualTo(3);
        assertThat(seen.cluster().machines().cores())
                .isEqualTo(Runtime.getRuntime().availableProcessors());
        // Measured, not the usual ones.
        assertThat(seen.cluster().syncs())
                .doesNotContainAnyElementsOf(Situation.USUAL.cluster().syncs());
        assertThat(seen.cluster().roundTripsMillis())
                .hasSize(2)
                .doesNotContainAnyElementsOf(Situation.USUAL.cluster().roundTripsMillis());
    }

    private static List<MetricsText> scrapeAll() throws IOException {
        List<MetricsText> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            all.add(MetricsText.parse(members.page(i, "/metrics")));
        }
        return all;
    }

    @Test
    @Order(3)
    void refused_requests_and_rejected_commands_have_their_own_metrics_and_a_redirected_write_counts_once()
            throws Exception {
        double writes = members.total("ratiskv_transport_request_seconds_count{kind=\"write\"}");
        int follower = members.follower();
        grow(
                () -> {
                    try (KvClient lost = client(members.endpoint(follower)).build()) {
                        lost.put("key/0", "at last");
                    }
                },
                "ratiskv_transport_refused_requests_total{code=\"NOT_LEADER\"}",
                "ratiskv_transport_refused_seconds_count");
        assertThat(members.total("ratiskv_transport_request_seconds_count{kind=\"write\"}"))
                .isEqualTo(writes + 1);
        grow(
                () -> assertThatThrownBy(() -> db.admin().compact(1_000_000)).isInstanceOf(KvException.class),
                "ratiskv_apply_rejected_commands_total");
    }

    @Test
    @Order(4)
    void reads_and_watches_update_their_metrics() throws Exception {
        grow(
                () -> db.range(Range.prefix("key/")),
                "ratiskv_read_confirmed_rounds_total",
                "ratiskv_read_round_seconds_bucket");
        double connections = members.total("ratiskv_transport_open_connections");
        try (KvClient other = client(members.endpoints()).build();
                WatchStream watch = other.watch(Watch.prefix("key/"))) {
            await().until(() -> members.total("ratiskv_watch_open_watches") == 1);
            assertThat(members.total("ratiskv_transport_open_connections")).isGreaterThan(connections);
            grow(() -> db.put("key/1", "new"), "ratiskv_watch_told_events_total");
            assertThat(watch).isNotNull();
        }
        await().until(() -> members.total("ratiskv_watch_open_watches") == 0);
        moved("ratiskv_watch_open_watches", "ratiskv_transport_open_connections");
    }

    @Test
    @Order(5)
    void leases_update_the_lease_metrics() throws Exception {
        long lease = db.leases().grantOnce(BEYOND_TIMEOUT);
        await().until(() -> members.total("ratiskv_lease_live_leases") == 3);
        db.leases().revoke(lease);
        grow(() -> db.leases().grantOnce(Duration.ofMillis(100)), "ratiskv_lease_expired_leases_total");
        await().until(() -> members.total("ratiskv_lease_live_leases") == 0);
        // None ends early, and hardly any in the very millisecond that it is due.
        await().until(() -> {
            db.leases().grantOnce(Duration.ofMillis(100));
            return members.total("ratiskv_lease_lateness_seconds") > 0;
        });
        moved("ratiskv_lease_live_leases", "ratiskv_lease_lateness_seconds");
    }

    @Test
    @Order(6)
    void snapshots_and_backups_update_their_metrics() throws Exception {
        int member = members.follower();
        double before = members.value(member, "ratiskv_raft_unsnapshotted_entries");
        grow(() -> db.admin().snapshot(members.endpoint(member)), "ratiskv_raft_snapshot_pause_seconds_bucket");
        assertThat(members.value(member, "ratiskv_raft_unsnapshotted_entries")).isLessThan(before);
        grow(
                () -> db.admin().backup(directory.resolve("backup"), ignored -> {}),
                "ratiskv_backup_last_streamed_seconds");
        Random random = new Random(1);
        rise(
                () -> {
                    byte[] value = new byte[64 << 10];
                    random.nextBytes(value);
                    db.put("large".getBytes(StandardCharsets.UTF_8), value);
                    db.admin().snapshot(members.endpoint(member));
                },
                "ratiskv_storage_used_bytes",
                "ratiskv_storage_store_bytes");
    }

    @Test
    @Order(6)
    void messages_update_the_queue_metrics() throws Exception {
        Queues queues = db.queues();
        grow(
                () -> queues.define(QueueSpec.of("orders").messagesMax(1_000)),
                "ratiskv_limit_used_ratio{limit=\"queues\"");
        grow(
                () -> queues.send(Message.to("orders").group("ann").body("bad")),
                "ratiskv_queue_sent_messages_total",
                "ratiskv_queue_stored_messages",
                "ratiskv_queue_all_messages",
                "ratiskv_queue_used_ratio",
                "ratiskv_queue_oldest_ready_seconds");
        grow(
                () -> {
                    try (Deliveries taken = queues.take(Consume.from("orders"))) {
                        taken.next().dead("on purpose");
                        await().until(() -> members.total("ratiskv_queue_open_consumers") == 3);
                    }
                },
                "ratiskv_queue_delivered_messages_total",
                "ratiskv_queue_waited_seconds_total",
                "ratiskv_queue_settled_messages_total",
                "ratiskv_queue_dead_messages",
                "ratiskv_queue_dead_held_groups",
                "ratiskv_queue_dead_letters_used_ratio");
        await().until(() -> members.total("ratiskv_queue_open_consumers") == 0);
        queues.bind("filtered", "orders", "paid");
        queues.send(Message.toTopic("filtered"));
        for (String metric : List.of(
                "ratiskv_queue_dropped_messages_total",
                "ratiskv_queue_unrouted_messages_total",
                "ratiskv_queue_unrouted_age_seconds")) {
            await().until(() -> members.total(metric) > 0);
            moved(metric);
        }
        assertThat(members.total("ratiskv_queue_allowed_messages")).isPositive();
        moved("ratiskv_queue_open_consumers", "ratiskv_queue_allowed_messages");

        // These have more messages than the full queue, and take all 100 places in the metrics.
        AsyncQueues async = db.async().queues();
        IntStream.range(0, 100)
                .mapToObj(i -> async.define(QueueSpec.of("long" + i))
                        .thenCompose(any -> async.send(Message.to("long" + i)))
                        .thenCompose(any -> async.send(Message.to("long" + i))))
                .toList()
                .forEach(CompletableFuture::join);
        queues.define(QueueSpec.of("full").messagesMax(1));
        queues.bind("events", "full");
        grow(
                () -> queues.send(Message.toTopic("events")),
                "ratiskv_queue_used_ratio{queue=\"full\"",
                "ratiskv_queue_blocking_ratio{queue=\"full\",topic=\"events\"");
    }

    @Test
    @Order(7)
    void a_member_that_stops_applying_lags_until_it_resumes() throws Exception {
        int member = members.follower();
        members.holdApplying(member, true);
        db.put("key/2", "newer");
        db.put("key/3", "newer");
        await().until(() -> members.value(member, "ratiskv_raft_apply_lag_entries") >= 2);
        members.holdApplying(member, false);
        await().until(() -> members.value(member, "ratiskv_raft_apply_lag_entries") == 0);
        moved("ratiskv_raft_apply_lag_entries");
    }

    @Test
    @Order(7)
    void a_hanging_disk_and_the_writes_that_wait_for_it_appear_in_the_metrics_during_the_hang() throws Exception {
        int leader = members.leader();
        int member = members.follower();
        await().until(() -> members.value(member, "ratiskv_raft_unfinished_log_write_seconds") == 0);
        for (int i = 0; i < 3; i++) {
            members.holdDisk(i, i != leader);
        }
        CompletableFuture<?> write = db.async().put("key/4", "newer");
        await().until(() -> members.value(leader, "ratiskv_propose_pending_bytes") > 0
                && members.value(leader, "ratiskv_transport_in_flight_requests") > 0);
        await().until(() -> members.value(member, "ratiskv_raft_unfinished_log_write_seconds") > 2);
        assertThat(members.page(member, "/readyz")).contains("log-disk: has not finished a write of the log for ");
        for (int i = 0; i < 3; i++) {
            members.holdDisk(i, false);
        }
        assertThat(write).succeedsWithin(TIMEOUT);
        await().until(() -> members.value(member, "ratiskv_raft_unfinished_log_write_seconds") == 0);
        moved(
                "ratiskv_raft_unfinished_log_write_seconds",
                "ratiskv_propose_pending_bytes",
                "ratiskv_transport_in_flight_requests");
    }

    @Test
    @Order(8)
    void a_stopped_follower_and_a_leader_change_appear_in_the_metrics_of_the_other_members() throws Exception {
        int leader = members.leader();
        await().until(() -> members.value(leader, "ratiskv_raft_reachable_members") == 3);
        assertThat(members.value(leader, "ratiskv_raft_voting_members")).isEqualTo(3);
        double term = members.value(leader, "ratiskv_raft_current_term");
        int away = members.follower();
        members.stop(away);
        await().until(() -> members.value(leader, "ratiskv_raft_reachable_members") == 2);
        double first = members.total("ratis_server_peer_silent_seconds{peer=\"n" + away);
        assertThat(first).isBetween(1.0, (double) TIMEOUT.toSeconds());
        await().until(() -> members.total("ratis_server_peer_silent_seconds{peer=\"n" + away) > first + 1);
        members.start(away);
        await().until(() -> members.value(leader, "ratiskv_raft_reachable_members") == 3);

        double closed = members.value(away, "ratis_log_closed_segments_bytes");
        double changes = members.value(away, "ratiskv_raft_leader_changes_total");
        members.stop(leader);
        await().until(() -> members.value(away, "ratiskv_raft_leader_changes_total") > changes);
        // With each term the log begins a new segment.
        await().until(() -> members.value(away, "ratis_log_closed_segments_bytes") > closed);
        await().until(() -> members.total("ratiskv_raft_ready_leader_state") == 1);
        assertThat(members.value(members.leader(), "ratiskv_raft_current_term")).isGreaterThan(term);
        members.start(leader);
        await().until(() -> members.total("ratiskv_member_ready_state") == 3);
        moved(
                "ratiskv_raft_reachable_members",
                "ratiskv_raft_voting_members",
                "ratiskv_raft_current_term",
                "ratiskv_raft_leader_state",
                "ratiskv_raft_leader_changes_total",
                "ratis_log_closed_segments_bytes",
                "ratiskv_raft_ready_leader_state");
    }

    @Test
    @Order(9)
    void a_full_disk_updates_the_disk_space_metrics() throws Exception {
        int member = members.follower();
        double required = members.value(member, "ratiskv_storage_required_disk_bytes");
        double free = members.value(member, "ratiskv_storage_free_disk_bytes");
        assertThat(members.value(member, "ratiskv_storage_critical_state")).isZero();
        assertThat(members.value(member, "ratiskv_storage_quota_bytes")).isPositive();
        members.stop(member);
        members.start(
                member,
                "--storage.min-free-bytes=1000TiB",
                "--storage.critical-free-bytes=500TiB",
                "--storage.quota-bytes=0");
        await().until(() -> members.value(member, "ratiskv_storage_critical_state") == 1);
        assertThat(members.value(member, "ratiskv_storage_required_disk_bytes")).isGreaterThan(required);
        assertThat(members.value(member, "ratiskv_storage_quota_bytes")).isZero();
        assertThat(free).isPositive();
        moved(
                "ratiskv_storage_critical_state",
                "ratiskv_storage_required_disk_bytes",
                "ratiskv_storage_free_disk_bytes",
                "ratiskv_storage_quota_bytes");
    }

    @Test
    @Order(10)
    void without_a_majority_reads_fail_and_no_member_knows_a_leader() throws Exception {
        int leader = members.leader();
        double failed = members.value(leader, "ratiskv_read_failed_rounds_total");
        ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor();
        reader.scheduleAtFixedRate(() -> db.async().get("key/1"), 0, 50, TimeUnit.MILLISECONDS);
        for (int i = 0; i < 3; i++) {
            if (i != leader) {
                members.stop(i);
            }
        }
        await().until(() -> members.total("ratiskv_read_failed_rounds_total") > failed);
        reader.shutdownNow();
        await().until(() -> members.total("ratiskv_raft_known_leader_state") == 0);
        assertThat(members.total("ratiskv_member_ready_state")).isZero();
        // The old leader goes on reporting what Ratis counted, as a follower.
        assertThat(members.values("ratis_server_queue_limit_requests_total")).hasSize(1);
        assertThat(members.values("ratis_server_follower_append_seconds_count")).hasSize(1);
        moved("ratiskv_raft_known_leader_state", "ratiskv_read_failed_rounds_total");
    }

    @Test
    @Order(11)
    void every_member_metric_in_the_alerts_and_the_dashboard_is_exercised_by_a_test_or_exempted() throws IOException {
        Set<String> unseen = new TreeSet<>();
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            METRIC.matcher(Files.readString(Path.of("..", "..", "deploy", "monitoring", file)))
                    .results()
                    .forEach(found -> unseen.add(found.group()));
        }
        assertThat(unseen).hasSizeGreaterThan(50);
        unseen.removeAll(NOT_HERE);
        // Members do not report these: SyncMetersTest, SyncMetricNamesTest.
        unseen.removeIf(name -> name.startsWith("ratis_kv_sync_"));
        // Archivers, standbys and links report these: StandbyIT, QueueLinkIT.
        unseen.removeIf(name -> name.matches("ratiskv_(archive|standby|link)_.*"));
        // Backup jobs report this: BackupDirectoryTest.
        unseen.remove("ratiskv_backup_last_success_timestamp_seconds");
        unseen.removeAll(MOVED);
        assertThat(unseen).isEmpty();
    }

    private interface Act {
        void run() throws Exception;
    }

    /** Asserts that each of these series, summed over all members, has increased afterwards. */
    private static void grow(Act act, String... series) throws Exception {
        double[] before = new double[series.length];
        for (int i = 0; i < series.length; i++) {
            before[i] = members.total(series[i]);
        }
        act.run();
        for (int i = 0; i < series.length; i++) {
            int one = i;
            await(series[i]).until(() -> members.total(series[one]) > before[one]);
            moved(series[i].replaceAll("\\{.*", ""));
        }
    }

    /** Repeats it until each of these has risen, over all members: compactions take something away in between. */
    private static void rise(Act act, String... series) {
        for (String one : series) {
            AtomicReference<Double> least = new AtomicReference<>(Double.MAX_VALUE);
            await(one).until(() -> {
                act.run();
                double now = members.total(one);
                return now > least.getAndUpdate(before -> Math.min(before, now));
            });
            moved(one);
        }
    }

    private static void moved(String... metrics) {
        MOVED.addAll(Set.of(metrics));
    }
}
