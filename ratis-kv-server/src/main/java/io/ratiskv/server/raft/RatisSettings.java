package io.ratiskv.server.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.datastream.SupportedDataStreamType;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Builds the Ratis settings, each chosen deliberately. Ratis' defaults store data under {@code /tmp}, never take
 * snapshots, and start an election after a garbage collection pause. At every start, {@link #assertSafe} verifies the
 * settings on which safety depends.
 */
final class RatisSettings {
    /** Space for what Ratis wraps around an entry when it sends and buffers it. */
    private static final int ENTRY_OVERHEAD_BYTES = 64 * 1024;

    /** More errors than can ever occur, because Ratis would not pause at all after the last configured pause. */
    private static final int ERRORS_MAX = 2_000_000_000;

    /**
     * A new member counts once it lags by fewer entries than this. That is far more than are in flight to a member that
     * keeps up, so write load cannot keep it out, and few enough to send quickly.
     */
    static final int NEWCOMER_LACKS_MAX = 100;

    /** Not a setting of Ratis; see {@link #stallMax}. */
    static final String STALL_MAX_KEY = "ratiskv.staging.stall-max";

    private RatisSettings() {}

    /**
     * How long a new member that responds may make no progress. That is several times what the acknowledgement of a
     * chunk may take, and leaves the member time to open the store of a received snapshot.
     */
    static Duration stallMax(RaftProperties p) {
        return Duration.ofMillis(p.getLong(STALL_MAX_KEY, TimeUnit.MINUTES.toMillis(2)));
    }

    static RaftProperties of(RaftMemberConfig config, Path raftDirectory) {
        RaftProperties p = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(p, List.of(raftDirectory.toFile()));
        p.set(RaftConfigKeys.Rpc.TYPE_KEY, RatisTransport.class.getName());
        GrpcConfigKeys.Server.setHost(p, config.bind().host());
        GrpcConfigKeys.Server.setPort(p, config.bind().port());
        timing(p, config);
        log(p, config);
        snapshots(p);
        transport(p);
        assertSafe(p, raftDirectory);
        return p;
    }

    private static void timing(RaftProperties p, RaftMemberConfig config) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(
                p, millis(config.timeouts().electionMin().toMillis()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(
                p, millis(config.timeouts().electionMax().toMillis()));
        // Leader leases are not used, so a member that has just started may campaign early, and immediately if it
        // formed its group alone.
        boolean alone = config.members().size() == 1;
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                p, millis(alone ? 1 : config.timeouts().electionMin().toMillis() / 2));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                p, millis(alone ? 10 : config.timeouts().electionMax().toMillis() * 3 / 4));
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                p, millis(config.timeouts().request().toMillis()));
        // Until a silent follower counts as slow, its log appender spins between attempts to reach it, up to 100,000
        // times a second while a killed member restarts. Ratis' default is one minute.
        RaftServerConfigKeys.Rpc.setSlownessTimeout(
                p, millis(config.timeouts().electionMin().toMillis()));
        // Ratis makes a leader step down after a pause of this length, even if all members were paused. Without leader
        // leases, that protects nothing. Its other use, after a failed quorum check, is disabled by ElectionFence.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                p, millis(config.timeouts().pauseMax().toMillis()));
        // A new member is abandoned after this long without a response. With Ratis' 0.6 s, any brief stall would cause
        // that.
        RaftServerConfigKeys.setStagingTimeout(p, TimeDuration.valueOf(30, TimeUnit.SECONDS));
        // With Ratis' 1,000, an empty member would count as caught up while the log is no longer than that.
        RaftServerConfigKeys.setStagingCatchupGap(p, NEWCOMER_LACKS_MAX);
        RaftServerConfigKeys.setCloseThreshold(
                p, millis(config.timeouts().pauseMax().toMillis()));
        // Reads never go through Ratis (see ReadBarrier), because both its lease and its read index can be stale.
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.DEFAULT);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(p, false);
        // The session table provides exactly-once semantics, so this cache only costs heap for each entry.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.valueOf(15, TimeUnit.SECONDS));
    }

    private static void log(RaftProperties p, RaftMemberConfig config) {
        SizeInBytes entryMax = SizeInBytes.valueOf(config.log().entryBytesMax());
        RaftServerConfigKeys.Log.setUseMemory(p, false);
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(p, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(p, false);
        // Ratis then awaits KvStateMachine.flush after its own sync instead of before it, so that the two overlap.
        RaftServerConfigKeys.Log.StateMachineData.setSync(p, false);
        RaftServerConfigKeys.Log.setCorruptionPolicy(p, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // Otherwise every commit costs an extra entry and fsync. The proposer's idle commit serves the same purpose.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(
                p, SizeInBytes.valueOf(config.log().segmentBytes()));
        RaftServerConfigKeys.Log.setPreallocatedSize(p, SizeInBytes.valueOf("4MB"));
        // Ratis keeps every entry of the newest segment as objects, some 500 bytes for an entry of a hundred: with
        // closed segments as well, small writes one at a time could fill the heap. Members that lag read those from
        // disk.
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 0);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf("64MB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(
                p, SizeInBytes.valueOf(config.log().entryBytesMax() + ENTRY_OVERHEAD_BYTES));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, entryMax);
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
        p.set(
                "raft.server.log.appender.retry.policy",
                appenderRetries(config.timeouts().electionMin()));
        p.setBoolean("raft.server.log.append-entries.compose.enabled", false);
        RaftServerConfigKeys.Write.setElementLimit(p, 4096);
        RaftServerConfigKeys.Write.setByteLimit(p, SizeInBytes.valueOf("64MB"));
    }

    /**
     * The log appender's backoff after consecutive errors. It must end before a heartbeat is due, which is half the
     * minimum election timeout after the last response. Otherwise the appender would send a heartbeat instead of
     * entries, a member without its log would reject it, and that error would repeat the cycle forever. Ratis
     * multiplies each pause by a factor between 0.5 and 1.5.
     */
    static String appenderRetries(Duration electionTimeoutMin) {
        return "10ms,20, " + Math.max(10, electionTimeoutMin.toMillis() / 8) + "ms," + ERRORS_MAX;
    }

    private static void snapshots(RaftProperties p) {
        // Taken by SnapshotTaker while entries are applied; Ratis' own trigger would stop applying while one is
        // written.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setCreationGap(p, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        // What stays behind a snapshot is decided by LogTail.
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, 0);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, true);
        // Ratis keeps eight chunks in flight, and abandons the transfer unless each is acknowledged within 24 s.
        // ChunkResponses acknowledges the eighth only when the ninth has arrived. This size therefore sets the lowest
        // rate at which a large table ever arrives: about 170 KiB/s.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf("448KB"));
    }

    private static void transport(RaftProperties p) {
        p.setBoolean("raft.grpc.server.async.request.thread.pool.cached", false);
        p.setInt("raft.grpc.server.async.request.thread.pool.size", 8);
        // No event loops of its own (raft.grpc.*.worker-group.size): each stop would wait two seconds for them.
    }

    /** Refuses to start with settings that would violate a guarantee, wherever they were changed. */
    static void assertSafe(RaftProperties p, Path raftDirectory) {
        check(
                RaftServerConfigKeys.storageDir(p).equals(List.of(raftDirectory.toFile())),
                "the Raft log is kept in the data directory");
        check(!RaftServerConfigKeys.Log.useMemory(p), "the Raft log is on disk");
        check(!RaftServerConfigKeys.Log.unsafeFlushEnabled(p), "acknowledgements wait for fsync");
        check(!RaftServerConfigKeys.Log.asyncFlushEnabled(p), "fsync is not asynchronous");
        check(
                RaftServerConfigKeys.Log.corruptionPolicy(p) == RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                "a damaged log stops the member");
        check(RaftServerConfigKeys.Log.purgeUptoSnapshotIndex(p), "the log is purged behind snapshots");
        check(!RaftServerConfigKeys.Read.leaderLeaseEnabled(p), "no leader lease is used");
        check(RaftServerConfigKeys.LeaderElection.preVote(p), "pre-vote is on");
        check(
                RaftConfigKeys.DataStream.type(p, ignored -> {}) == SupportedDataStreamType.DISABLED,
                "no data stream bypasses the log's validation");
        check(
                RaftServerConfigKeys.Rpc.timeoutMin(p).compareTo(TimeDuration.valueOf(100, TimeUnit.MILLISECONDS)) >= 0,
                "the election timeout survives a garbage collection");
    }

    private static void check(boolean holds, String promise) {
        if (!holds) {
            throw new IllegalStateException("unsafe Ratis setting: it must hold that " + promise);
        }
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
