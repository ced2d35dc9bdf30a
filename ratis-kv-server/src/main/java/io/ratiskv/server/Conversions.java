package io.ratiskv.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.audit.AuditLevel;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.config.HeapBounds;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.config.WatchConfig;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.propose.BatchLimits;
import io.ratiskv.server.raft.RaftMemberConfig;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.read.ReadLimits;
import io.ratiskv.server.storage.StoreConfig;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.transport.FrontEndLimits;
import io.ratiskv.server.watch.WatchLimits;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the settings into the limits and options of each package. Limits that are not configurable keep the
 * package's defaults.
 */
final class Conversions {
    /** A member on a laptop that was suspended should not need a restart. Safety does not depend on this. */
    private static final Duration PAUSE_MAX = Duration.ofHours(12);

    private Conversions() {}

    /**
     * Returns the member's Raft configuration.
     *
     * @param group the initial members; empty if this member joins a group or knows it from its log
     * @param tls null if TLS is disabled
     */
    static RaftMemberConfig raft(
            ServerConfig config, MemberId self, List<MemberAddresses> group, @Nullable MemberTls tls) {
        return new RaftMemberConfig(
                config.cluster().id(),
                self.raftId(),
                group,
                new RaftMemberConfig.Bind(
                        config.network().raftListen().host(),
                        config.network().raftListen().port(),
                        tls,
                        config.raft().directConnections()),
                new RaftMemberConfig.Timeouts(
                        config.raft().electionTimeoutMin(),
                        config.raft().electionTimeoutMax(),
                        config.raft().requestTimeout(),
                        PAUSE_MAX),
                new RaftMemberConfig.Snapshots(
                        config.snapshot().everyEntries(),
                        config.snapshot().everyLogBytes(),
                        config.snapshot().kept()),
                new RaftMemberConfig.Log(
                        config.raft().logSegmentBytes(),
                        config.raft().logPreservedEntries(),
                        io.ratiskv.server.config.RaftConfig.ENTRY_BYTES_MAX),
                !group.isEmpty());
    }

    static StateLimits state(ServerConfig config) {
        StateLimits defaults = StateLimits.defaults();
        StoreConfig store = defaults.store();
        return new StateLimits(
                new StoreConfig(
                        config.storage().blockCacheBytes(),
                        config.storage().writeBufferBytes(),
                        openTablesMax(store.openFilesMax()),
                        store.backgroundJobs(),
                        store.closeWait()),
                config.limits().maxSortBytes(),
                config.storage().newestBytes(),
                defaults.batchBytesMax());
    }

    static CommandLimits commands(ServerConfig config) {
        LimitsConfig limits = config.limits();
        return new CommandLimits(
                limits.maxKeyBytes(),
                (int) limits.maxRequestBytes(),
                limits.maxTxnOperations(),
                CommandLimits.defaults().commitOperationsMax());
    }

    static BatchLimits batches(ServerConfig config) {
        BatchLimits defaults = BatchLimits.defaults();
        return new BatchLimits(
                new BatchLimits.Batch(
                        (int) config.proposer().maxBatchBytes(),
                        config.proposer().maxBatchCommands()),
                new BatchLimits.Pipelining(
                        config.proposer().batchesInFlight(),
                        config.proposer().busyBatchesInFlight(),
                        defaults.pipelining().commandsMin(),
                        defaults.pipelining().bytesMin(),
                        defaults.pipelining().after()),
                defaults.groupCommitDelayMax(),
                BatchLimits.ENTRY_BYTES_CAP,
                new BatchLimits.Pending(
                        config.proposer().maxPendingBytes(), defaults.pending().commandsMax()),
                defaults.retryAfter(),
                defaults.idleCommit());
    }

    static ReadLimits reads(ServerConfig config) {
        ReadLimits defaults = ReadLimits.defaults();
        int page = (int) config.limits().rangePageBytes();
        return new ReadLimits(
                config.read().threads(),
                config.read().queue(),
                defaults.waitersMax(),
                config.read().confirmTimeout(),
                page,
                page,
                defaults.openStreamsMax(),
                defaults.rangeBytesMax(),
                config.limits().maxSortBytes(),
                defaults.retryAfter());
    }

    static WatchLimits watches(ServerConfig config) {
        WatchLimits defaults = WatchLimits.defaults();
        WatchConfig watch = config.watch();
        return new WatchLimits(
                watch.maxPerConnection(),
                watch.maxOpen(),
                (int) watch.windowBytes(),
                watch.progress(),
                defaults.progressMin(),
                watch.handOverBytes(),
                watch.recentBytes(),
                defaults.frameBytes(),
                defaults.catchUpsMax(),
                defaults.listBytesMax());
    }

    /** Without certificates there are no users and no denials, so auditing is off. */
    static AuditLevel audit(ServerConfig config) {
        return config.security().certificates().isEmpty()
                ? AuditLevel.OFF
                : AuditLevel.valueOf(config.security().audit().name());
    }

    /** @param heapBytes the maximum heap size of this process */
    static FrontEndLimits frontEnd(ServerConfig config, long heapBytes) {
        FrontEndLimits defaults = FrontEndLimits.defaults();
        LimitsConfig limits = config.limits();
        return new FrontEndLimits(
                new FrontEndLimits.Request(
                        (int) limits.maxRequestBytes() + FrontEndLimits.ENVELOPE_BYTES,
                        limits.maxKeyBytes(),
                        limits.maxTxnOperations()),
                limits.maxInFlight(),
                limits.maxConnections(),
                new FrontEndLimits.Memory(
                        FrontEndLimits.partialFrameBytes(heapBytes, HeapBounds.spareBytes(config, heapBytes)),
                        Math.max(
                                defaults.memory().requestBytesMax(),
                                config.proposer().maxPendingBytes() / 4 * 5),
                        defaults.memory().pendingReplyBytesMax(),
                        defaults.memory().bufferBytesMax()),
                defaults.reply(),
                new FrontEndLimits.Deadline(limits.defaultDeadline(), limits.maxDeadline()),
                defaults.timeouts(),
                defaults.retryAfter());
    }

    /** @param otherwise applies where the process's file limit is unknown */
    private static int openTablesMax(int otherwise) {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        && unix.getMaxFileDescriptorCount() > 0
                ? StoreConfig.openFilesWithin(unix.getMaxFileDescriptorCount())
                : otherwise;
    }
}
