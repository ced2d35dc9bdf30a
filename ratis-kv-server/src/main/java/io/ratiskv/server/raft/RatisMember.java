package io.ratiskv.server.raft;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.raft.direct.Dialer;
import io.ratiskv.server.raft.disk.ConfigurationFile;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.LogDurability;
import io.ratiskv.server.raft.disk.LogSize;
import io.ratiskv.server.raft.disk.LogTailRepair;
import io.ratiskv.server.raft.disk.LogWrites;
import io.ratiskv.server.raft.disk.ReceivedSnapshots;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.TermHistory;
import io.ratiskv.server.raft.disk.UnarchivedLog;
import io.ratiskv.server.raft.workaround.CacheEviction;
import io.ratiskv.server.raft.workaround.CatchUpRetention;
import io.ratiskv.server.raft.workaround.DivisionWatchdog;
import io.ratiskv.server.raft.workaround.LeaderContact;
import io.ratiskv.server.raft.workaround.OwnStorage;
import io.ratiskv.server.raft.workaround.Standing;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.UnknownFormatException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** Runs this member's Raft server: builds Ratis with our settings, starts it, monitors it and stops it. */
public final class RatisMember implements AutoCloseable {
    private final RaftServer server;
    private final RaftServer.Division division;
    private final RatisLog log;
    private final LiveState live;
    private final SnapshotTaker snapshots;
    private final RatisGroup group;
    private final DivisionWatchdog watchdog;
    private final LeadershipTransfer handOver;
    private final CommitRecorder commits;

    private RatisMember(
            RaftServer server,
            RaftServer.Division division,
            RatisLog log,
            LiveState live,
            SnapshotTaker snapshots,
            RatisGroup group,
            DivisionWatchdog watchdog,
            LeadershipTransfer handOver) {
        this.server = server;
        this.division = division;
        this.log = log;
        this.live = live;
        this.snapshots = snapshots;
        this.group = group;
        this.watchdog = watchdog;
        this.handOver = handOver;
        this.commits = new CommitRecorder(machine(), division.getRaftStorage());
    }

    /**
     * Recovers what is on disk and joins the group.
     *
     * @param appliedListener notified of how far this member is after every entry, in order, on the apply thread
     * @param parts {@link RaftParts#STANDARD} but in tests
     * @throws DataDirectoryException if what is on disk is damaged beyond what may be repaired
     * @throws IOException if the Raft port cannot be bound
     */
    public static RatisMember start(
            RaftMemberConfig config,
            DataDirectory directory,
            StateLimits limits,
            AppliedListener appliedListener,
            RaftParts parts,
            FatalFaultHandler faults)
            throws IOException {
        return start(config, directory, limits, appliedListener, parts, faults, RaftObserver.NONE);
    }

    /** As above, with an observer of what happens. */
    public static RatisMember start(
            RaftMemberConfig config,
            DataDirectory directory,
            StateLimits limits,
            AppliedListener appliedListener,
            RaftParts parts,
            FatalFaultHandler faults,
            RaftObserver observer)
            throws IOException {
        requireFreePort(config.bind().host(), config.bind().port());
        Files.createDirectories(directory.raft());
        LogTailRepair.repair(directory.raft());
        LogDurability.ensure(directory.raft());
        ReceivedSnapshots.recoverAll(directory.raft(), config.clusterId());

        LiveState live = new LiveState();
        SnapshotArchive archive = new SnapshotArchive(
                config.clusterId(),
                config.snapshots().kept(),
                directory.origin().isEmpty() ? null : directory.restored());
        StateLoader loader = new StateLoader(directory.store(), limits, parts);
        LogTail logTail = logTail(config, archive, log(config, directory));
        KvStateMachine machine =
                new KvStateMachine(archive, loader, live, appliedListener, parts, faults, observer, logTail);
        RaftTls tls =
                config.bind().tls() == null ? null : new RaftTls(config.bind().tls());
        PeerConnections connections = new PeerConnections(
                tls,
                config.bind().direct(),
                new Dialer(tls == null ? Dialer.Tls.NONE : tls),
                parts.requesteeGuard(RaftPeerId.valueOf(config.memberId())),
                rate -> machine.leaderContact().sendsFasterThan(rate));
        RaftServer server = RaftServers.of(config, directory, machine, parts, connections);
        try {
            new ConfigurationFile(groupDirectory(config, directory)).recover();
            RaftServer.Division division = server.getDivision(DataDirectory.groupId(config.clusterId()));
            OwnStorage.install(division, groupDirectory(config, directory));
            server.start();
            machine.electionFence().start(config.members().size() == 1);
            SnapshotTaker snapshots = new SnapshotTaker(
                    config,
                    live,
                    machine,
                    archive,
                    logTail,
                    new CommittedLog(division, machine, new UnarchivedLog(directory.unarchived())),
                    observer,
                    faults);
            RatisLog log = new RatisLog(division, machine, config.log().entryBytesMax());
            LeadershipTransfer handOver = new LeadershipTransfer(division, log);
            RatisMember member = new RatisMember(
                    server,
                    division,
                    log,
                    live,
                    snapshots,
                    new RatisGroup(division, log::status, archive::latestBytes, connections, handOver),
                    new DivisionWatchdog(server, division, departure(machine, directory), faults),
                    handOver);
            machine.transfersLeadershipWith(member.handOver);
            snapshots.start();
            member.commits.start();
            member.watchdog.start();
            return member;
        } catch (IOException | RuntimeException e) {
            server.close();
            // Ratis does not close a state machine whose log it could not open.
            machine.close();
            throw explain(directory, e);
        }
    }

    public ReplicatedLog log() {
        return log;
    }

    public Leadership leadership() {
        return log;
    }

    /** Lets the steps of entries on their way be noted. Called by the alarm. */
    public void tick() {
        log.tick();
    }

    /** How long a majority of followers has been waiting for this leader's disk. On the thread of {@link #tick}. */
    public Duration diskDelay() {
        return log.diskDelay();
    }

    /** How long a majority currently needs to store an entry of this leader. */
    public Duration storeTime() {
        return log.storeTime();
    }

    /** See {@link LeaderContact#hasCaughtUp}. */
    public boolean hasCaughtUp() {
        return leaderContact().hasCaughtUp();
    }

    public LeaderContact leaderContact() {
        return machine().leaderContact();
    }

    /**
     * Identifies the work that waits only for this leader: its reads of the log, and the next commit. That commit does
     * not count while followers store entries or this member applies one, which may take as long with any leader.
     *
     * @param writesWait whether writes were accepted that may not be in the log yet
     */
    public Set<Object> ownWork(boolean writesWait) {
        return log.ownWork(writesWait);
    }

    /** Why Ratis has refused an entry while none was in flight; empty if it has appended one since. */
    public Optional<String> refusal() {
        return log.refusal();
    }

    /** The names of the members that wait for an entry which this leader cannot read. */
    public List<String> starvedFollowers() {
        KvStateMachine machine = (KvStateMachine) division.getStateMachine();
        return machine.appenders().stream()
                .filter(KvLogAppender::isAtUnreadableEntry)
                .map(appender -> MemberId.nameOf(appender.getFollowerId().toString()))
                .toList();
    }

    /** Has {@link #tick} run from now on. To be called before anything is proposed. */
    public void tickedBy(Alarm alarm) {
        log.tickedBy(alarm);
    }

    public LiveState state() {
        return live;
    }

    public CommittedLog committedLog() {
        return snapshots.log();
    }

    public SnapshotTaker snapshots() {
        return snapshots;
    }

    /** @param objection returns why this leader must not send a snapshot to the member with a Raft id; must not block */
    public void withholdsSnapshotsIf(Function<String, Optional<String>> objection) {
        ((KvStateMachine) division.getStateMachine()).withholdsSnapshotsIf(objection);
    }

    /** The term of an entry in this member's log; 0 if it is not there. */
    public long termInLog(long index) {
        TermIndex entry = running() ? division.getRaftLog().getTermIndex(index) : null;
        return entry == null ? 0 : entry.getTerm();
    }

    /** Whether this member participates in the group. Only then may it report its term. */
    public boolean running() {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Whether this member's admission is committed, and it knows of no removal. */
    public boolean admitted() {
        return Standing.of(division) == Standing.ADMITTED;
    }

    /** Whether this member's division has stopped. Only a restart recovers it. */
    public boolean stopped() {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        return state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION || watchdog.takesNoPart();
    }

    /** Newest entry that any member is known to have committed: what a leader knows of the others included. */
    public long knownCommitIndex() {
        return division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .reduce(leaderContact().commitIndex(), Math::max);
    }

    /** The index of the last entry of the log or the newest snapshot; -1 if there is none. */
    public long logEnd() {
        return Math.max(
                division.getRaftLog().getNextIndex() - 1, division.getRaftLog().getSnapshotIndex());
    }

    /** The entry that this member has applied at an index; null if its term is no longer known. */
    @Nullable
    TermIndex appliedEntry(long index) {
        TermIndex inLog = division.getRaftLog().getTermIndex(index);
        TermIndex entry = inLog != null ? inLog : machine().snapshotTerms().nearest(index);
        return entry != null && entry.getIndex() == index ? entry : null;
    }

    /** The history of the entries that this member has committed. */
    TermHistory committedTerms() throws IOException {
        return machine().committedTerms();
    }

    /** The commit index of each member, by Raft id, as known here. */
    public Map<String, Long> knownCommits() {
        return division.getCommitInfos().stream()
                .collect(Collectors.toMap(
                        info -> info.getServer().getId().toStringUtf8(), CommitInfoProto::getCommitIndex, Math::max));
    }

    /**
     * The number of members that have recently responded to this leader, including itself.
     *
     * @param atMost the maximum age of a response
     * @return empty if this member is not the leader
     */
    public OptionalInt reachable(Duration atMost) {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        if (!role.hasLeaderInfo()) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(1
                + (int) role.getLeaderInfo().getFollowerInfoList().stream()
                        .filter(follower -> follower.getLastRpcElapsedTimeMs() <= atMost.toMillis())
                        .count());
    }

    /**
     * The milliseconds since each follower, by Raft id, last responded to this leader; empty if this member is not the
     * leader.
     */
    public Map<String, Long> silences() {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .collect(Collectors.toMap(
                        follower -> follower.getId().getId().toStringUtf8(),
                        ServerRpcProto::getLastRpcElapsedTimeMs,
                        Math::max));
    }

    /**
     * Closes Raft's connection to the member, so that its address is resolved and connected again. May block for
     * seconds.
     */
    public void reconnect(String raftId) {
        group.reconnect(raftId);
    }

    /** Whether Raft's connections to other members that are made from now on use TLS. Only with certificates. */
    public void dialWithTls(boolean with) {
        group.dialWithTls(with);
    }

    /** The current values of Ratis' own metrics. */
    public List<RatisMetric> figures() {
        return RatisMetricReader.of(division);
    }

    /** Measures how long the current disk write has been in progress. */
    public LogWrites logWrites(LongSupplier nanoTime) {
        return LogWrites.of(division, nanoTime);
    }

    /** Reports the sender and the addressee of each request of this cluster's name that is not for this member. */
    public void whenMisaddressed(BiConsumer<MemberId, MemberId> listener) {
        group.whenMisaddressed(listener);
    }

    /** Who is in the group, and how that is changed. */
    public Group group() {
        return group;
    }

    /** Bytes of a snapshot that a leader is sending, or whose transfer was interrupted; 0 if none. */
    public long receivedBytes() throws IOException {
        try {
            return new ReceivedSnapshots(
                            division.getRaftStorage().getStorageDir().getRoot().toPath())
                    .bytes();
        } catch (UncheckedIOException movedMeanwhile) {
            return 0;
        }
    }

    /** How its leadership passes to another member, and another's to it. */
    public LeadershipTransfer handOver() {
        return handOver;
    }

    /** Applies what is committed, then stops. Drain the front end first: Ratis fails what is still pending. */
    @Override
    public void close() throws IOException, InterruptedException {
        watchdog.close();
        group.close();
        snapshots.close();
        machine().stopGate().close();
        CacheEviction.end(division);
        server.close();
        live.closeCurrent();
        commits.close();
    }

    private KvStateMachine machine() {
        return (KvStateMachine) division.getStateMachine();
    }

    RaftServer.Division division() {
        return division;
    }

    private static LogTail logTail(RaftMemberConfig config, SnapshotArchive archive, LogSize size) {
        long retainedMax = MemoryPlan.retainedEntriesMax(Runtime.getRuntime().maxMemory());
        long betweenSnapshots = config.snapshots().entries();
        CatchUpRetention.Bounds bounds = new CatchUpRetention.Bounds(
                betweenSnapshots + Math.max(betweenSnapshots, retainedMax),
                4 * config.snapshots().logBytes());
        int entriesKept = config.log().entriesKept();
        return new LogTail(
                entriesKept,
                new CatchUpRetention(archive, bounds, size::from),
                new AbsentVoters(entriesKept == 0 ? 0 : retainedMax, size::from));
    }

    private static LogSize log(RaftMemberConfig config, DataDirectory directory) {
        return new LogSize(groupDirectory(config, directory).resolve("current"));
    }

    private static Path groupDirectory(RaftMemberConfig config, DataDirectory directory) {
        return directory
                .raft()
                .resolve(DataDirectory.groupId(config.clusterId()).getUuid().toString());
    }

    private static DivisionWatchdog.Departure departure(KvStateMachine machine, DataDirectory directory) {
        return new DivisionWatchdog.Departure() {
            @Override
            public boolean removed() {
                return machine.removed();
            }

            @Override
            public void leave() throws IOException {
                directory.leave();
            }
        };
    }

    /**
     * To be called before a member starts: Ratis ends the process without naming the port otherwise.
     *
     * @throws BindException naming the port, if it is taken
     */
    public static void requireFreePort(String host, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
        } catch (IOException e) {
            throw (IOException) new BindException("cannot serve members on " + host + ":" + port + ": " + e.getMessage()
                            + ". Is another member running? Choose another raft.listen.")
                    .initCause(e);
        }
    }

    static RuntimeException explain(DataDirectory directory, Exception e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof DataDirectoryException known) {
                return known;
            }
            if (cause instanceof UnknownFormatException unknown) {
                return new DataDirectoryException(unknown);
            }
        }
        String advice = MachineFault.isCauseOf(e)
                ? " That is a fault of this machine or process, not of the data: fix it and start the"
                        + " member again. Do not delete the directory."
                : " Check the disk. Then, " + StoreException.REFILL
                        + ". Without such a majority, keep the directory: 'kvctl snapshot salvage' saves what is readable.";
        return new DataDirectoryException(
                "member.data-directory " + directory.root() + " cannot be recovered: " + rootCause(e) + "." + advice,
                e);
    }

    private static String rootCause(Throwable e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return (cause.getClass().getSimpleName() + ": " + cause.getMessage()).replaceAll("\\.+$", "");
    }
}
