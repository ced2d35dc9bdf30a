package io.ratiskv.server.metrics;

/** Metrics of this member's Raft state, as its own log and Ratis division report it. */
public final class RaftMetrics {
    private static final String SUBSYSTEM = "raft";

    public final SampledGauge leader;
    public final SampledGauge readyLeader;
    public final SampledGauge knownLeader;
    public final SampledGauge running;
    public final SampledGauge currentTerm;
    public final SampledGauge committedIndex;
    public final SampledGauge appliedIndex;
    public final SampledGauge applyLag;
    public final SampledGauge usedLogFormat;
    public final SampledGauge supportedLogFormat;
    public final SampledGauge votingMembers;
    public final SampledGauge reachableMembers;
    public final Count leaderChanges;
    public final Count takenSnapshots;
    public final Count failedSnapshots;
    public final Count damagedSnapshots;
    public final Count loadedStores;
    public final SampledGauge unfinishedLogWrite;
    public final SampledGauge snapshotIndex;
    public final SampledGauge snapshotAge;
    public final SampledGauge snapshotLag;
    public final Histogram snapshotSeconds;
    public final Histogram snapshotPauseSeconds;

    RaftMetrics(Meters meters) {
        leader = meters.gauge(SUBSYSTEM, "leader", Unit.STATE, "Whether this member is the leader.");
        readyLeader = meters.gauge(
                SUBSYSTEM,
                "ready_leader",
                Unit.STATE,
                "Whether this member is the leader and has applied an entry of its term.");
        knownLeader =
                meters.gauge(SUBSYSTEM, "known_leader", Unit.STATE, "Whether this member knows the current leader.");
        running = meters.gauge(
                SUBSYSTEM, "running", Unit.STATE, "Whether this member is participating in its Raft group.");
        currentTerm = meters.gauge(SUBSYSTEM, "current", Unit.TERM, "Current Raft term of this member.");
        committedIndex =
                meters.gauge(SUBSYSTEM, "committed", Unit.INDEX, "Index of the newest entry known to be committed.");
        appliedIndex = meters.gauge(
                SUBSYSTEM, "applied", Unit.INDEX, "Index of the newest entry that this member has applied.");
        applyLag = meters.gauge(
                SUBSYSTEM,
                "apply_lag",
                Unit.ENTRIES,
                "Entries that are known to be committed but that this member has not applied.");
        usedLogFormat = meters.gauge(
                SUBSYSTEM,
                "used_log",
                Unit.FORMAT,
                "Log format that the cluster uses, or will use without a change of raft.log-format.");
        supportedLogFormat =
                meters.gauge(SUBSYSTEM, "supported_log", Unit.FORMAT, "Newest log format that this member supports.");
        votingMembers = meters.gauge(
                SUBSYSTEM, "voting", Unit.MEMBERS, "Voting members in the configuration known to this member.");
        reachableMembers = meters.gauge(
                SUBSYSTEM,
                "reachable",
                Unit.MEMBERS,
                "Members that responded to this leader within two election timeouts, including itself;"
                        + " NaN on other members.");
        leaderChanges =
                meters.count(SUBSYSTEM, "leader", Unit.CHANGES, "Leader changes that this member has observed.");
        takenSnapshots = meters.count(SUBSYSTEM, "taken", Unit.SNAPSHOTS, "Snapshots that this member has taken.");
        failedSnapshots = meters.count(SUBSYSTEM, "failed", Unit.SNAPSHOTS, "Snapshots that could not be taken.");
        damagedSnapshots = meters.count(
                SUBSYSTEM, "damaged", Unit.SNAPSHOTS, "Snapshots in which the running member found a damaged file.");
        loadedStores = meters.count(
                SUBSYSTEM,
                "loaded",
                Unit.STORES,
                "Times that the store was opened: once at startup, and once for each snapshot received"
                        + " from a leader.");
        unfinishedLogWrite = meters.gauge(
                SUBSYSTEM,
                "unfinished_log_write",
                Unit.SECONDS,
                "How long the current disk write of the Raft log or of a vote has been in progress; 0 if"
                        + " there is none.");
        snapshotIndex =
                meters.gauge(SUBSYSTEM, "snapshot", Unit.INDEX, "Index of the last entry in the newest snapshot.");
        snapshotAge = meters.gauge(
                SUBSYSTEM,
                "snapshot_age",
                Unit.SECONDS,
                "Time since this member last took a snapshot, or since it started.");
        snapshotLag = meters.gauge(
                SUBSYSTEM,
                "unsnapshotted",
                Unit.ENTRIES,
                "Entries applied since the newest snapshot. A member that starts without its store must"
                        + " replay them.");
        snapshotSeconds = meters.times(
                SUBSYSTEM, "snapshot", "Duration of each snapshot, during which entries continue to be applied.");
        snapshotPauseSeconds = meters.times(
                SUBSYSTEM, "snapshot_pause", "Time for which each snapshot paused the applying of entries.");
    }
}
