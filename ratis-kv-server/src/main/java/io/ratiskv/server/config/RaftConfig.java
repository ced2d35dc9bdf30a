package io.ratiskv.server.config;

import java.time.Duration;
import java.util.List;

/**
 * Settings for leader election, replication and the Raft log. Entries are always synced to disk before they are
 * acknowledged; no setting changes that.
 *
 * @param electionTimeoutMin the shortest time without a message from the leader after which a Raft follower starts an
 *     election
 * @param electionTimeoutMax the longest such time; also how long a leader without a majority remains leader
 * @param requestTimeout the timeout of a message to another member
 * @param logSegmentBytes the size at which the log starts a new file
 * @param logPreservedEntries the number of entries retained before the newest snapshot, for members that lag slightly
 * @param directConnections whether entries and heartbeats use direct connections instead of gRPC
 * @param logFormat the minimum format of entries, once every member supports it; 0 means the format with which the
 *     cluster was created
 */
public record RaftConfig(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration requestTimeout,
        long logSegmentBytes,
        int logPreservedEntries,
        boolean directConnections,
        int logFormat) {
    /** The maximum size of a log entry. Ratis rejects larger entries, so other limits are checked against this. */
    public static final long ENTRY_BYTES_MAX = 4L << 20;

    static final Setting<Duration> ELECTION_TIMEOUT_MIN = Setting.duration(
            "raft.election-timeout-min",
            Duration.ofSeconds(1),
            Duration.ofMillis(100),
            Duration.ofSeconds(60),
            "Lower bound of the election timeout: the time without a message from the leader after"
                    + " which a Raft follower starts an election. Must exceed the longest pause of a process"
                    + " (garbage collection, disk). Heartbeats are sent at half this interval.");

    static final Setting<Duration> ELECTION_TIMEOUT_MAX = Setting.duration(
            "raft.election-timeout-max",
            Duration.ofSeconds(2),
            Duration.ofMillis(200),
            Duration.ofSeconds(120),
            "Upper bound of the election timeout.");

    static final Setting<Duration> REQUEST_TIMEOUT = Setting.duration(
            "raft.request-timeout",
            Duration.ofSeconds(5),
            Duration.ofMillis(500),
            Duration.ofSeconds(60),
            "Timeout of a Raft message to another member.");

    static final Setting<Long> LOG_SEGMENT_BYTES = Setting.bytes(
            "raft.log-segment-bytes",
            8L << 20,
            // A segment must hold at least the largest entry.
            8L << 20,
            1L << 30,
            "Size at which the Raft log starts a new segment file. The log is purged in whole"
                    + " segments, and the entries of the newest segment are kept on the Java heap.");

    static final Setting<Integer> LOG_PRESERVED_ENTRIES = Setting.count(
            "raft.log-preserved-entries",
            // An entry may be 1 MiB, and a restart reads the whole log, so this retains at most half a gigabyte.
            512,
            0,
            10_000_000,
            "Number of log entries that are always retained before the newest snapshot. More are retained while a"
                    + " member is down or lags, so that it catches up from the log instead of receiving a snapshot;"
                    + " 0 disables that too.");

    static final Setting<Boolean> DIRECT_CONNECTIONS = Setting.flag(
            "raft.direct-connections",
            true,
            "Whether a leader sends entries and heartbeats over direct connections. If false, it uses"
                    + " gRPC, like all other Raft traffic. That is slower, and is intended for ruling out a"
                    + " fault in the direct connections. Members may use different values.");

    static final Setting<Integer> LOG_FORMAT = Setting.count(
            "raft.log-format",
            0,
            0,
            1_000,
            "Minimum format of log entries, and therefore of the store. It takes effect once every"
                    + " member supports it. 0 means the newest format of the version that created the cluster."
                    + " Raise it only when an upgrade is complete and will not be rolled back: versions that do"
                    + " not support the format can no longer start.");

    static final List<Setting<?>> SETTINGS = List.of(
            ELECTION_TIMEOUT_MIN,
            ELECTION_TIMEOUT_MAX,
            REQUEST_TIMEOUT,
            LOG_SEGMENT_BYTES,
            LOG_PRESERVED_ENTRIES,
            DIRECT_CONNECTIONS,
            LOG_FORMAT);

    static RaftConfig from(Settings settings) {
        return new RaftConfig(
                settings.get(ELECTION_TIMEOUT_MIN),
                settings.get(ELECTION_TIMEOUT_MAX),
                settings.get(REQUEST_TIMEOUT),
                settings.get(LOG_SEGMENT_BYTES),
                settings.get(LOG_PRESERVED_ENTRIES),
                settings.get(DIRECT_CONNECTIONS),
                settings.get(LOG_FORMAT));
    }

    static void check(Settings settings, Problems problems) {
        if (settings.have(ELECTION_TIMEOUT_MIN, ELECTION_TIMEOUT_MAX)) {
            // With equal bounds, all members would start their elections at the same time, repeatedly.
            problems.check(
                    settings.get(ELECTION_TIMEOUT_MIN).compareTo(settings.get(ELECTION_TIMEOUT_MAX)) < 0,
                    ELECTION_TIMEOUT_MIN + " must be less than " + ELECTION_TIMEOUT_MAX);
        }
    }
}
