package io.ratiskv.server.config;

import io.ratiskv.protocol.settings.Problems;
import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.protocol.settings.ValueType;
import java.time.Duration;
import java.util.List;

/**
 * Settings for leader election, replication and the Raft log. Entries are always synced to disk before they are
 * acknowledged; no setting changes that.
 */
public final class RaftConfig {
    /** The maximum size of a log entry. Ratis rejects larger entries, so other limits are checked against this. */
    public static final long ENTRY_BYTES_MAX = 4L << 20;

    public static final Setting<Duration> ELECTION_TIMEOUT_MIN = Setting.of(
            "raft.election-timeout-min",
            ValueType.duration("100ms", "1m"),
            "1s",
            "Lower bound of the election timeout: the time without a message from the leader after"
                    + " which a Raft follower starts an election. Must exceed the longest pause of a process"
                    + " (garbage collection, disk). Heartbeats are sent at half this interval.");

    public static final Setting<Duration> ELECTION_TIMEOUT_MAX = Setting.of(
            "raft.election-timeout-max",
            ValueType.duration("200ms", "2m"),
            "2s",
            "Upper bound of the election timeout.");

    public static final Setting<Duration> REQUEST_TIMEOUT = Setting.of(
            "raft.request-timeout",
            ValueType.duration("500ms", "1m"),
            "5s",
            "Timeout of a Raft message to another member.");

    public static final Setting<Long> LOG_SEGMENT_BYTES = Setting.of(
            "raft.log-segment-bytes",
            // A segment must hold at least the largest entry.
            ValueType.bytes("8MiB", "1GiB"),
            "8MiB",
            "Size at which the Raft log starts a new segment file. The log is purged in whole"
                    + " segments, and the entries of the newest segment are kept on the Java heap.");

    public static final Setting<Integer> LOG_PRESERVED_ENTRIES = Setting.of(
            "raft.log-preserved-entries",
            ValueType.count(0, 10_000_000),
            // An entry may be 1 MiB, and a restart reads the whole log, so this retains at most half a gigabyte.
            "512",
            "Number of log entries that are always retained before the newest snapshot. More are retained while a"
                    + " member is down or lags, so that it catches up from the log instead of receiving a snapshot;"
                    + " 0 disables that too.");

    public static final Setting<Boolean> DIRECT_CONNECTIONS = Setting.of(
            "raft.direct-connections",
            ValueType.BOOLEAN,
            "true",
            "Whether a leader sends entries and heartbeats over direct connections. If false, it uses"
                    + " gRPC, like all other Raft traffic. That is slower, and is intended for ruling out a"
                    + " fault in the direct connections. Members may use different values.");

    /** The newest log format of the previous release. */
    public static final int LOG_FORMAT_MIN = 8;

    public static final Setting<Integer> LOG_FORMAT = Setting.of(
            "raft.log-format",
            ValueType.count(0, 1_000),
            "0",
            "Minimum format of log entries, and therefore of the store: 0, or " + LOG_FORMAT_MIN
                    + " or more. It takes effect once every member supports it. 0 means the newest format of the"
                    + " version that created the cluster, and at least " + LOG_FORMAT_MIN
                    + ". Raise it only when an upgrade is complete and will not be rolled back: versions that do"
                    + " not support the format can no longer start.");

    static final List<Setting<?>> SETTINGS = List.of(
            ELECTION_TIMEOUT_MIN,
            ELECTION_TIMEOUT_MAX,
            REQUEST_TIMEOUT,
            LOG_SEGMENT_BYTES,
            LOG_PRESERVED_ENTRIES,
            DIRECT_CONNECTIONS,
            LOG_FORMAT);

    private RaftConfig() {}

    static void check(Settings settings, Problems problems) {
        if (settings.have(LOG_FORMAT)) {
            int format = settings.get(LOG_FORMAT);
            problems.check(
                    format == 0 || format >= LOG_FORMAT_MIN,
                    LOG_FORMAT + " is " + format + ", but a leader writes at least format " + LOG_FORMAT_MIN
                            + ": remove the setting, or set it to " + LOG_FORMAT_MIN);
        }
        if (settings.have(ELECTION_TIMEOUT_MIN, ELECTION_TIMEOUT_MAX)) {
            // With equal bounds, all members would start their elections at the same time, repeatedly.
            problems.check(
                    settings.get(ELECTION_TIMEOUT_MIN).compareTo(settings.get(ELECTION_TIMEOUT_MAX)) < 0,
                    ELECTION_TIMEOUT_MIN + " must be less than " + ELECTION_TIMEOUT_MAX);
        }
    }
}
