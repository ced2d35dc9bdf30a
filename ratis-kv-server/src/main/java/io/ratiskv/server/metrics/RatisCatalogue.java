package io.ratiskv.server.metrics;

import io.ratiskv.server.metrics.Metric.Kind;
import io.ratiskv.server.raft.RatisMetric;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the Ratis metrics that are exported, with their exported names, units and descriptions. */
final class RatisCatalogue {
    private static final double SECONDS_OF_NANOS = 1e-9;
    private static final double SECONDS_OF_MILLIS = 1e-3;
    private static final double BYTES_OF_MEGABYTES = 1024 * 1024;

    /**
     * @param component the Ratis component
     * @param name the pattern of the Ratis metric's name; a capturing group matches the peer
     * @param scale the factor from the Ratis unit to the exported unit
     */
    record Entry(Metric metric, String component, Pattern name, double scale) {
        /** Visits the samples that match this entry, each with the values of its labels. */
        void forEach(List<RatisMetric> samples, BiConsumer<RatisMetric, String[]> visitor) {
            for (RatisMetric sample : samples) {
                Matcher matcher = name.matcher(sample.name());
                if (component.equals(sample.component()) && matcher.matches() && !Double.isNaN(sample.value())) {
                    visitor.accept(sample, matcher.groupCount() == 0 ? new String[0] : new String[] {matcher.group(1)});
                }
            }
        }
    }

    static final List<Entry> ENTRIES = List.of(
            timer(
                    "log_sync_seconds",
                    "log_worker",
                    "syncTime",
                    "Duration of an fsync of the Raft log, which is the disk's share of every write."),
            timer(
                    "log_flush_seconds",
                    "log_worker",
                    "flushTime",
                    "Duration of a flush of the Raft log, including fsync."),
            timer(
                    "log_write_seconds",
                    "log_worker",
                    "appendEntryLatency",
                    "Time from appending an entry to the Raft log until it is on disk."),
            timer(
                    "log_queue_seconds",
                    "log_worker",
                    "enqueuedTime",
                    "Time that entries waited for the log writer thread."),
            counter("log_syncs_total", "log_worker", "flushCount", "Flushes of the Raft log."),
            gauge(
                    "log_queue_entries",
                    "log_worker",
                    "dataQueueSize",
                    1,
                    "Tasks that are waiting for the log writer thread."),
            gauge(
                    "log_unsynced_entries",
                    "log_worker",
                    "workerQueueSize",
                    1,
                    "Entries that are written to the file and are waiting for the next fsync."),
            gauge(
                    "log_sync_batch_entries",
                    "log_worker",
                    "syncBatchSize",
                    1,
                    "Entries that the last fsync made durable."),
            gauge(
                    "log_closed_segments_bytes",
                    "log_worker",
                    "closedSegmentsSizeInBytes",
                    1,
                    "Size of the retained closed segments of the Raft log."),
            gauge(
                    "log_open_segment_bytes",
                    "log_worker",
                    "openSegmentSizeInBytes",
                    1,
                    "Size of the open segment of the Raft log."),
            counter(
                    "log_cache_missed_entries_total",
                    "log_worker",
                    "cacheMissCount",
                    "Entries that were no longer cached and were read from disk, usually for a lagging member."),
            counter(
                    "election_started_elections_total",
                    "leader_election",
                    "electionCount",
                    "Completed elections in which this member was a candidate."),
            counter(
                    "election_timeout_elections_total",
                    "leader_election",
                    "timeoutCount",
                    "Elections that this member started because its election timeout expired."),
            timer(
                    "election_seconds",
                    "leader_election",
                    "electionTime",
                    "Duration of the elections in which this member was a candidate."),
            gauge(
                    "election_leader_silent_seconds",
                    "leader_election",
                    "lastLeaderElapsedTime",
                    SECONDS_OF_MILLIS,
                    "How long this member has been without a known leader; 0 if it knows one."),
            counter(
                    "election_transferred_elections_total",
                    "leader_election",
                    "transferLeadershipCount",
                    "Leadership transfers."),
            gauge(
                    "server_pending_requests",
                    "server",
                    "numPendingRequestInQueue",
                    1,
                    "Entries that Ratis has accepted but not yet completed."),
            gauge(
                    "server_pending_bytes",
                    "server",
                    "numPendingRequestMegaByteSize",
                    BYTES_OF_MEGABYTES,
                    "Size of the entries that Ratis has accepted but not yet completed."),
            counter(
                    "server_queue_limit_requests_total",
                    "server",
                    "numRequestQueueLimitHits",
                    "Entries refused because too many were pending in Ratis."),
            counter(
                    "server_byte_limit_requests_total",
                    "server",
                    "numRequestsByteSizeLimitHits",
                    "Entries refused because too many bytes were pending in Ratis."),
            counter(
                    "server_installed_snapshots_total",
                    RatisMetrics.MEMBER,
                    RatisMetrics.INSTALLED_SNAPSHOTS,
                    "Snapshots that a leader sent and this member installed."),
            gauge(
                    "server_peer_commit_index",
                    RatisMetrics.MEMBER,
                    "(.+)" + RatisMetrics.COMMIT_INDEX_OF,
                    1,
                    "Commit index of each member, as known to this member."),
            gauge(
                    "server_peer_silent_seconds",
                    RatisMetrics.MEMBER,
                    "(.+)" + RatisMetrics.SILENT_MILLIS_OF,
                    SECONDS_OF_MILLIS,
                    "Time since each follower last responded to this leader."),
            timer(
                    "server_follower_append_seconds",
                    "server",
                    "follower_append_entry_latency",
                    "Time that this member, as a follower, takes to process an append request."),
            gauge(
                    "appender_next_index",
                    "log_appender",
                    "follower_(.+)_next_index",
                    1,
                    "Index of the next entry to send to each follower."),
            gauge(
                    "appender_match_index",
                    "log_appender",
                    "follower_(.+)_match_index",
                    1,
                    "Index of the newest entry that each follower has on disk."),
            timer(
                    "appender_round_trip_seconds",
                    "grpc_log_appender",
                    "(.+)_latency",
                    "Round-trip time of append requests to each follower."),
            counter(
                    "grpc_success_messages_total",
                    "grpc_log_appender",
                    "(.+)_success_reply_count",
                    "Append requests that each follower accepted."),
            counter(
                    "grpc_inconsistent_messages_total",
                    "grpc_log_appender",
                    "(.+)_inconsistency_reply_count",
                    "Append requests that were inconsistent with each follower's log."),
            counter(
                    "grpc_timed_out_messages_total",
                    "grpc_log_appender",
                    "(.+)_append_entry_timeout_count",
                    "Append requests to each follower that timed out."),
            counter(
                    "grpc_retried_messages_total",
                    "grpc_log_appender",
                    "num_retries",
                    "Append requests that were retried."),
            counter(
                    "grpc_snapshot_messages_total",
                    "grpc_log_appender",
                    "num_install_snapshot",
                    "Snapshot installation requests that were sent."));

    private RatisCatalogue() {}

    private static Entry timer(String name, String component, String pattern, String help) {
        return entry(name, Kind.SUMMARY, component, pattern, SECONDS_OF_NANOS, help);
    }

    private static Entry counter(String name, String component, String pattern, String help) {
        return entry(name, Kind.COUNTER, component, pattern, 1, help);
    }

    private static Entry gauge(String name, String component, String pattern, double scale, String help) {
        return entry(name, Kind.GAUGE, component, pattern, scale, help);
    }

    private static Entry entry(String name, Kind kind, String component, String pattern, double scale, String help) {
        List<String> labels = pattern.contains("(") ? List.of("peer") : List.of();
        return new Entry(new Metric("ratis_" + name, kind, labels, help), component, Pattern.compile(pattern), scale);
    }
}
