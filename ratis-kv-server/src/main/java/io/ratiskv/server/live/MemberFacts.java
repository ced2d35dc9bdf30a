package io.ratiskv.server.live;

import io.ratiskv.protocol.Gap;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.History;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.KnownCommit;
import io.ratiskv.protocol.SnapshotResponse;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Topology;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateStatistics;
import io.ratiskv.server.apply.StateSummary;
import io.ratiskv.server.compaction.SpaceMonitor;
import io.ratiskv.server.compare.MemberComparison;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.membership.HistoryCheck;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.SnapshotTaker;
import io.ratiskv.server.read.FairReads;
import io.ratiskv.server.read.ReadOwner;
import io.ratiskv.server.runtime.Version;
import io.ratiskv.server.transport.AccessCheck;
import io.ratiskv.server.transport.MemberAdmin;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reports this member's status to clients and other members. Store statistics are never read on a network thread. */
public final class MemberFacts implements MemberAdmin {
    private static final int FORMER_HISTORIES_ANNOUNCED = 16;

    private final String clusterId;
    private final GroupMember self;
    private final RatisMember member;
    private final Predicate<Peer> connected;
    private final SpaceMonitor space;
    private final FairReads reads;
    private final FairReads statuses;
    private final IntSupplier watches;
    private final int logFormatMax;
    private final AccessCheck access;
    private final Supplier<CompletableFuture<StatusResponse>> figures;
    private final MemberComparison comparison;
    private final Supplier<List<String>> dataAlarms;
    private final HistoryCheck history;
    private final long startNanos = System.nanoTime();

    /**
     * @param connected whether this member has a connection to another member's client port
     * @param statuses has a thread that does not scan, because clients ping with a request for the status
     * @param figures supplies an otherwise empty response with the metrics and the failed readiness checks
     */
    public MemberFacts(
            String clusterId,
            GroupMember self,
            RatisMember member,
            Predicate<Peer> connected,
            SpaceMonitor space,
            FairReads reads,
            FairReads statuses,
            IntSupplier watches,
            int logFormatMax,
            AccessCheck access,
            Supplier<CompletableFuture<StatusResponse>> figures,
            MemberComparison comparison,
            Supplier<List<String>> dataAlarms,
            HistoryCheck history) {
        this.history = history;
        this.clusterId = clusterId;
        this.self = self;
        this.member = member;
        this.connected = connected;
        this.space = space;
        this.reads = reads;
        this.statuses = statuses;
        this.watches = watches;
        this.logFormatMax = logFormatMax;
        this.access = access;
        this.figures = figures;
        this.comparison = comparison;
        this.dataAlarms = dataAlarms;
    }

    @Override
    public AccessCheck access() {
        return access;
    }

    @Override
    public CompletableFuture<StatusResponse> status(ReadOwner owner) {
        return CompletableFuture.supplyAsync(this::describe, statuses.of(owner));
    }

    /** These fields are in memory, so no other thread has to wake up. */
    @Override
    public CompletableFuture<StatusResponse> briefStatus(ReadOwner owner) {
        return CompletableFuture.completedFuture(brief(member.log().status()).build());
    }

    private StatusResponse.Builder brief(LogStatus log) {
        return StatusResponse.newBuilder()
                .setMemberId(self.name())
                .setAppliedIndex(log.appliedIndex())
                .setLogFormatMax(logFormatMax)
                .setSpace(space.message());
    }

    @Override
    public CompletableFuture<StatusResponse> figures(ReadOwner owner) {
        return status(owner)
                .thenCombine(
                        figures.get(),
                        (status, more) -> status.toBuilder().mergeFrom(more).build());
    }

    @Override
    public CompletableFuture<HashResponse> hash(HashRequest request, ReadOwner owner) {
        return CompletableFuture.supplyAsync(
                () -> request.hasComparison()
                        ? HashResponse.newBuilder()
                                .setComparison(comparison.respond(request.getComparison()))
                                .build()
                        : newestHash(),
                reads.of(owner));
    }

    private HashResponse newestHash() {
        StateSummary summary = member.state()
                .get()
                .marks()
                .newest()
                .orElseThrow(() -> new NotAppendedException(
                        NotAppendedException.Reason.UNAVAILABLE, "this member is completing an entry after a restart"));
        return HashResponse.newBuilder()
                .setAppliedIndex(summary.applied().index())
                .setRevision(summary.revision())
                .setHash(summary.stateHash())
                .build();
    }

    @Override
    public CompletableFuture<IdentifyResponse> identify(ReadOwner owner) {
        return CompletableFuture.supplyAsync(this::describeSelf, reads.of(owner));
    }

    private IdentifyResponse describeSelf() {
        Group.Configuration configuration = member.group().configuration();
        // A readmission that was never committed is repeated only for a process that is still joining.
        boolean in = configuration.contains(self.id()) && member.admitted();
        IdentifyResponse.Builder identity = IdentifyResponse.newBuilder()
                .setClusterId(clusterId)
                .setMember(self.toMessage())
                .setPhase(in ? IdentifyResponse.Phase.MEMBER : IdentifyResponse.Phase.JOINING)
                .setAppliedIndex(Math.max(0, member.log().status().appliedIndex()))
                .setHistoryId(history.id())
                .setLogFormatMax(logFormatMax);
        // A member that is not in the configuration may know only an outdated one.
        if (in && !configuration.changing()) {
            configuration.members().forEach(m -> identity.addMembers(m.toMessage()));
        }
        member.knownCommits()
                .forEach((id, index) ->
                        identity.addKnown(KnownCommit.newBuilder().setRaftId(id).setCommitIndex(index)));
        try {
            identity.setReceivedBytes(member.receivedBytes());
        } catch (IOException gone) {
            identity.clearReceivedBytes();
        }
        return identity.build();
    }

    @Override
    public CompletableFuture<SnapshotResponse> snapshot() {
        return member.snapshots()
                .takeNow()
                .thenApply(
                        index -> SnapshotResponse.newBuilder().setIndex(index).build());
    }

    @Override
    public OptionalLong runningTerm() {
        return member.running() ? OptionalLong.of(member.log().status().term()) : OptionalLong.empty();
    }

    @Override
    public FailoverState failoverState() {
        LogStatus status = member.log().status();
        boolean reachesLeader = status.isLeader()
                || member.leadership().voters().current().stream()
                        .anyMatch(peer -> peer.memberId().equals(status.leaderId()) && connected.test(peer));
        return new FailoverState(status.term(), member.leadership().lastEntry(), reachesLeader);
    }

    private StatusResponse describe() {
        LogStatus log = member.log().status();
        SnapshotTaker.Figures snapshot = member.snapshots().last();
        StatusResponse.Builder status = brief(log)
                .setClusterId(clusterId)
                .setVersion(Version.current())
                .setRole(roleOf(log))
                .setTerm(log.term())
                .setLeaderId(
                        log.leaderId() == null
                                ? ""
                                : MemberId.parse(log.leaderId()).name())
                .setCommitIndex(log.commitIndex())
                .setSnapshotIndex(snapshot.index())
                .setSnapshotMicros(snapshot.durationMicros())
                .setSnapshotPauseMicros(snapshot.pauseMicros())
                .setWatches(watches.getAsInt())
                .setUptimeMs((System.nanoTime() - startNanos) / 1_000_000);
        member.group().configuration().members().forEach(m -> status.addMembers(m.toMessage()));
        status.addAllAlarms(space.alarms());
        status.addAllAlarms(dataAlarms.get());
        member.group()
                .stall()
                .filter(Group.Stall::isLasting)
                .ifPresent(stall -> status.addAlarms("the admission of " + stall.member() + " has made no progress for "
                        + stall.duration().toSeconds()
                        + " s, and blocks other membership changes: " + stall.cause()
                        + ". See 'Correct a mistake' in docs/operate/operations.md"));
        status.setHistory(history()).addAllOtherHistories(history.otherHistories());
        status.addAllDifferences(comparison.differences());
        try {
            describeState(status, member.state().get());
        } catch (NotAppendedException e) {
            status.addAlarms(e.detail().orElse("not serving now"));
        }
        return status.build();
    }

    /** Returns what clients are told about the cluster. Never blocks. */
    public Topology topology() {
        Topology.Builder topology = Topology.newBuilder()
                .setHistoryId(history.id())
                .setHasLeader(member.log().status().leaderId() != null);
        List<Gap> gaps = history().getGapsList();
        gaps.stream()
                .skip(Math.max(0, gaps.size() - FORMER_HISTORIES_ANNOUNCED))
                .map(Gap::getHistoryId)
                .filter(id -> !id.isEmpty())
                .forEach(topology::addFormerHistoryIds);
        Group.Configuration configuration = member.group().configuration();
        if (configuration.contains(self.id())) {
            configuration.members().forEach(m -> topology.addMembers(m.toMessage()));
        }
        return topology.build();
    }

    private History history() {
        History stored = member.state().history();
        // A member that is catching up may have been told the id, but cannot describe the history yet.
        boolean isKnown = stored.getUpgraded() || history.isFounder();
        return isKnown ? stored.toBuilder().setId(history.id()).build() : stored;
    }

    private static void describeState(StatusResponse.Builder status, ReplicatedState state) {
        StateSummary summary = state.summary();
        StateStatistics figures = state.figures();
        status.setRevision(summary.revision())
                .setCompactRevision(summary.compactRevision())
                .setLogTimeMs(summary.logTimeMillis())
                .setLogFormat(state.format())
                .setEpoch(state.epoch())
                .setStoreBytes(figures.storeBytes())
                .setKeysEstimate(figures.keysEstimate())
                .setSessions(figures.sessions())
                .setLeases(figures.leases());
    }

    private static StatusResponse.Role roleOf(LogStatus log) {
        return switch (log.role()) {
            case FOLLOWER -> StatusResponse.Role.FOLLOWER;
            case CANDIDATE -> StatusResponse.Role.CANDIDATE;
            case LEADER -> StatusResponse.Role.LEADER;
            case STARTING -> StatusResponse.Role.STARTING;
        };
    }
}
