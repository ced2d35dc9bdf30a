package io.ratiskv.server.raft;

import static java.util.Objects.requireNonNull;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StoredPosition;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.raft.disk.CommitMark;
import io.ratiskv.server.raft.disk.ConfigurationFile;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DiskFinding;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.DurableNames;
import io.ratiskv.server.raft.disk.KeptTables;
import io.ratiskv.server.raft.disk.LogLoss;
import io.ratiskv.server.raft.disk.LogSize;
import io.ratiskv.server.raft.disk.LogStart;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.SnapshotVerifier;
import io.ratiskv.server.raft.disk.TermHistory;
import io.ratiskv.server.raft.workaround.CatchUpRetention;
import io.ratiskv.server.raft.workaround.CommitGuard;
import io.ratiskv.server.raft.workaround.ElectionFence;
import io.ratiskv.server.raft.workaround.LeaderContact;
import io.ratiskv.server.raft.workaround.ReplayStart;
import io.ratiskv.server.raft.workaround.SnapshotInstall;
import io.ratiskv.server.raft.workaround.StopGate;
import io.ratiskv.server.raft.workaround.TermWrites;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.storage.StoreClosedException;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.UnknownFormatException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects Ratis to the replicated state. Every committed entry passes through {@link #applyTransaction}, in log order
 * and on one thread. This class makes no decisions; {@link ReplicatedState} does.
 *
 * <p>At startup the live store is opened as it is, and Ratis replays the entries that follow the store's position (see
 * {@link ReplayStart}). Entries that the store already contains are skipped.
 *
 * <p>Nothing here may throw, because Ratis would close the division on this and every other member (a poison entry). A
 * local fault halts the process instead.
 */
final class KvStateMachine extends BaseStateMachine implements ElectionFence.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(KvStateMachine.class);
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    /** Writes wait during an attempt to transfer leadership. */
    private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(30);

    private final SnapshotArchive archive;
    private final SnapshotVerifier verifier;
    private final StateLoader loader;
    private final LiveState live;
    private final AppliedListener appliedListener;
    private final RaftParts parts;
    private final FatalFaultHandler faults;
    private final RaftObserver observer;
    private final LogTail logTail;
    private final Map<Long, PendingBatch> pendingByCallId = new ConcurrentHashMap<>();
    private final Set<KvLogAppender> appenders = ConcurrentHashMap.newKeySet();
    private final AtomicLong logBytesSinceSnapshot = new AtomicLong();
    private final AtomicLong transferDueNanos = new AtomicLong(System.nanoTime());
    private final StopGate stopGate = new StopGate();
    private final SnapshotInstall install = new SnapshotInstall();
    private final ReplayStart replayStart = new ReplayStart();
    private final LogReadAhead readAhead =
            new LogReadAhead(index -> division().getRaftLog().get(index), System::nanoTime);
    private volatile @Nullable DurableNames names;
    private volatile @Nullable TermWrites termWrites;
    private volatile @Nullable LeaderContact leaderContact;
    private volatile @Nullable ConfigurationFile configurationFile;
    private volatile @Nullable KeptTables keptTables;
    private volatile @Nullable ElectionFence electionFence;
    private volatile @Nullable CommitGuard commitGuard;
    private volatile TermIndex committedBeforeStart = TermIndex.INITIAL_VALUE;
    private volatile boolean removed;
    private volatile boolean storeIsDamaged;
    private volatile SnapshotArchive.@Nullable Stored replaceable;
    private volatile @Nullable LeadershipTransfer transfer;
    private volatile long truncatedFrom = -1;
    private volatile long installedIndex = -1;
    private volatile Function<String, Optional<String>> snapshotObjection = follower -> Optional.empty();

    KvStateMachine(
            SnapshotArchive archive,
            StateLoader loader,
            LiveState live,
            AppliedListener appliedListener,
            RaftParts parts,
            FatalFaultHandler faults,
            RaftObserver observer,
            LogTail logTail) {
        this.logTail = logTail;
        this.observer = observer;
        this.archive = archive;
        this.loader = loader;
        this.live = live;
        this.appliedListener = appliedListener;
        this.parts = parts;
        this.faults = faults;
        this.verifier = new SnapshotVerifier(archive, InstantSource.system(), this::snapshotDamaged);
    }

    // ---- life cycle -------------------------------------------------------------------------------------------

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        Path group = storage.getStorageDir().getRoot().toPath();
        Path log = storage.getStorageDir().getCurrentDir().toPath();
        // Without its term file, Ratis would format the directory again, and delete a restored first snapshot.
        DurableFiles.syncDirectory(log);
        archive.init(storage);
        names = new DurableNames(log);
        termWrites = TermWrites.install(server.getDivision(groupId), storage, names::syncInBackground);
        leaderContact = new LeaderContact(server.getDivision(groupId));
        configurationFile = new ConfigurationFile(group);
        keptTables = new KeptTables(group);
        electionFence = new ElectionFence(server.getDivision(groupId), faults);
        commitGuard = new CommitGuard(
                server.getDivision(groupId),
                this::committed,
                this::committedTerms,
                evidence -> contradicted(group, evidence));
        getLifeCycle().startAndTransition(() -> recover(group, log), IOException.class);
        verifier.start();
    }

    private void recover(Path group, Path log) throws IOException {
        try (StateLoader.Start start = loader.start(archive, group)) {
            SnapshotArchive.Stored snapshot = start.snapshot();
            long replayFrom = snapshot == null ? 0 : snapshot.position().getIndex() + 1;
            // OwnDisk has compared the same positions, but could not know whether the snapshot is usable.
            StoredPosition store = start.storePosition();
            Optional<String> loss = LogLoss.find(group, replayFrom - 1, OwnDisk.entryOf(store), store.withinNext());
            if (loss.isPresent()) {
                throw new IOException("this member has lost what it has acknowledged: " + loss.get());
            }
            committedBeforeStart = CommitMark.read(group);
            if (snapshot != null) {
                LogStart.discardConflicting(log, snapshot.position());
            }
            LogStart.finishChanges(log, replayFrom);
            LogStart.check(log, replayFrom);
            load(snapshot, start.open());
            LogSize size = new LogSize(log);
            logBytesSinceSnapshot.set(
                    size.from(replayFrom) - size.from(getLastAppliedTermIndex().getIndex() + 1));
        }
    }

    /**
     * Called before Ratis replaces the snapshots, and then the log, with what it received. The state must not be read
     * from now on.
     */
    @Override
    public void pause() {
        long end;
        try {
            // This fails if the member is stopping. Nothing has changed yet, so that only cancels the installation.
            end = logEnd();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        try {
            install.begins(end);
            live.closeCurrent();
            archive.syncReceived();
        } catch (IOException | RuntimeException | Error e) {
            faults.halt("The snapshot that the leader sent cannot be installed. Start this member again.", e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    private RaftServer.Division division() throws IOException {
        return getServer().join().getDivision(getGroupId());
    }

    private long logEnd() throws IOException {
        TermIndex last = division().getRaftLog().getLastEntryTermIndex();
        return last == null ? RaftLog.INVALID_LOG_INDEX : last.getIndex();
    }

    /** Called after an installed snapshot is in place. */
    @Override
    public void reinitialize() throws IOException {
        try {
            SnapshotArchive.Stored installed = archive.loadVerified();
            if (installed == null) {
                throw new IOException("the snapshot just received is damaged or missing");
            }
            installedIndex = installed.position().getIndex();
            load(installed, loader.rebuild(installed));
            install.ends();
        } catch (DataDirectoryException notOurs) {
            faults.halt(String.valueOf(notOurs.getMessage()), null);
            throw notOurs;
        } catch (IOException | RuntimeException | Error e) {
            faults.halt(
                    "Could not install the snapshot that the leader sent. Restart this member; the leader"
                            + " will send it again.",
                    e);
            throw e;
        }
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    private void load(SnapshotArchive.@Nullable Stored snapshot, ReplicatedState state) {
        TermIndex start = replayStart.behind(
                snapshot == null ? TermIndex.INITIAL_VALUE : snapshot.position(), StateLoader.positionOf(state));
        setLastAppliedTermIndex(start);
        logBytesSinceSnapshot.set(0);
        live.set(state);
        observer.loaded(start.getIndex());
        appliedListener.opened(state);
        appliedListener.applied(start.getIndex(), state.revision());
        LOG.info(
                "Serving a store that holds index {}; replaying the log from {}.",
                state.applied().index(),
                start.getIndex() + 1);
    }

    @Override
    public void close() {
        verifier.close();
        KeptTables tables = keptTables;
        if (tables != null) {
            tables.close();
        }
        live.closeCurrent();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return archive;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        SnapshotInfo start = replayStart.position();
        return start != null ? start : archive.getLatestSnapshot();
    }

    // ---- proposing: leader only -------------------------------------------------------------------------------

    /** Announces a batch about to be submitted under this call id. */
    void announce(long callId, PendingBatch batch) {
        pendingByCallId.put(callId, batch);
        ReplicatedState state = live.orNull();
        if (state != null) {
            batch.prefetch(state);
        }
    }

    /**
     * Records that this member's log is on disk up to this entry. Returns whether an entry proposed here is still not.
     */
    boolean durableUpTo(long index) {
        boolean all = true;
        long now = System.nanoTime();
        for (PendingBatch pending : pendingByCallId.values()) {
            all &= pending.durableUpTo(index, now);
        }
        return !all;
    }

    void forget(long callId) {
        pendingByCallId.remove(callId);
    }

    /**
     * Guards the log: an entry that members cannot apply would halt all of them, and again at every restart. Only
     * entries that this member's {@link RatisLog} proposes are accepted, and only in a format that this build reads. A
     * refusal here has no cost, whereas one in {@link #preAppendTransaction} would permanently leak a slot among Ratis'
     * pending requests.
     *
     * <p>A follower has no such guard. It appends whatever the leader has appended, and halts if it cannot apply it. If
     * it refused or skipped an entry that the others have, its state would diverge.
     */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        PendingBatch pending = request.getMessage() instanceof PendingBatch p ? p : null;
        TransactionContext transaction = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(pending)
                .build();
        if (pending == null) {
            transaction.setException(new IOException("refused: an entry that was not proposed by this member"));
        } else if (!loader.formats().reads(pending.batch().getFormat())) {
            transaction.setException(new IOException(
                    "refused: an entry of format " + pending.batch().getFormat() + "; this member reads "
                            + loader.formats().words()));
        }
        return transaction;
    }

    /** Called when a Raft follower appends an entry, and for a replayed one. */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        ReplicatedState state = live.orNull();
        if (state != null) {
            readAhead.appending(entry, state);
        }
        return super.startTransaction(entry, role);
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof PendingBatch pending) {
            pending.markAppended();
        }
        return transaction;
    }

    // ---- applying: every member, in log order, one thread -----------------------------------------------------

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        try {
            PendingBatch pending = transaction.getStateMachineContext() instanceof PendingBatch p ? p : null;
            List<byte[]> results = applyEntry(entry, pending);
            advance(live.get(), entry.getTerm(), entry.getIndex());
            if (pending != null && results != null) {
                pending.results().complete(results);
            }
        } catch (UnknownFormatException e) {
            faults.halt(e.forMember("the version that the others run"), null);
        } catch (StoreClosedException | NotAppendedException e) {
            if (!isInSnapshot(entry.getIndex())) {
                couldNotApply(entry.getIndex(), e);
            }
        } catch (IOException | RuntimeException | Error e) {
            couldNotApply(entry.getIndex(), e);
        }
        return DONE;
    }

    private boolean isInSnapshot(long index) {
        boolean held = install.holds(index);
        if (held) {
            LOG.info("Entry {} is not applied: it comes with the snapshot that is being installed.", index);
        }
        return held;
    }

    private void couldNotApply(long index, Throwable e) {
        faults.halt(
                "Could not apply log entry " + index
                        + ". If the disk is full, free space; if it is failing, repair it. Then start this member"
                        + " again; if it happens again at the same entry, then " + StoreException.REFILL
                        + ". If all members stop at it, follow \"An entry stops every member\" in the manual.",
                e);
    }

    private @Nullable List<byte[]> applyEntry(LogEntryProto entry, @Nullable PendingBatch pending) throws IOException {
        ReplicatedState state = live.get();
        var data = entry.getStateMachineLogEntry().getLogData();
        logBytesSinceSnapshot.addAndGet(data.size());
        if (entry.getIndex() <= state.applied().index()) {
            return null;
        }
        long begun = System.nanoTime();
        if (pending != null) {
            readAhead.clear();
            pending.awaitPrefetch();
        }
        CommandBatch batch = pending != null ? pending.batch() : readAhead.take(entry, state);
        List<byte[]> results = parts.apply(state, entry.getTerm(), entry.getIndex(), batch);
        long ended = System.nanoTime();
        if (pending != null) {
            pending.stages().committed(begun);
            pending.stages().applied(ended);
        }
        observer.applied(entry.getIndex(), batch.getCommandsCount(), ended - begun);
        return results;
    }

    /** Configuration entries and the like: nothing to apply, but the index is passed. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        try {
            ReplicatedState state = live.get();
            if (index > state.applied().index()) {
                state.applyNothing(term, index);
            }
            advance(state, term, index);
        } catch (RuntimeException | Error e) {
            if ((e instanceof StoreClosedException || e instanceof NotAppendedException) && isInSnapshot(index)) {
                return;
            }
            faults.halt(
                    "Could not record log entry " + index + " as applied. If the disk is full, free space;"
                            + " otherwise repair it. Then start this member again.",
                    e);
        }
    }

    /** The log appenders whose threads are running. They add and remove themselves. */
    Set<KvLogAppender> appenders() {
        return appenders;
    }

    /** The files that this member retains, while it leads, for followers that are catching up. */
    CatchUpRetention retention() {
        return logTail.retention();
    }

    private void advance(ReplicatedState state, long term, long index) {
        updateLastAppliedTermIndex(term, index);
        appliedListener.applied(index, state.revision());
    }

    // ---- what is committed ------------------------------------------------------------------------------------

    /** The newest entry that this member has applied, in this process or an earlier one. */
    TermIndex committed() {
        TermIndex applied = getLastAppliedTermIndex();
        TermIndex before = committedBeforeStart;
        return before.getIndex() > applied.getIndex() ? before : applied;
    }

    /** The terms of the entries up to an applied one. Only the thread that purges the log is sure to get all. */
    TermHistory termsUpTo(LogPosition last) throws IOException {
        RaftServer.Division division = division();
        return snapshotTerms()
                .upTo(TermIndex.valueOf(last.term(), last.index()), division.getRaftLog()::getTermIndex)
                .sampledFrom(division.getRaftStorage()
                        .getStorageDir()
                        .getCurrentDir()
                        .toPath());
    }

    /** The terms of the entries up to {@link #committed}. */
    TermHistory committedTerms() throws IOException {
        TermIndex last = committed();
        return last.getIndex() < 0 ? TermHistory.NONE : termsUpTo(new LogPosition(last.getTerm(), last.getIndex()));
    }

    /** The terms of the entries that the newest snapshot replaces. */
    TermHistory snapshotTerms() {
        return TermHistory.of(archive.latest());
    }

    StopGate stopGate() {
        return stopGate;
    }

    CommitGuard commitGuard() {
        return requireNonNull(commitGuard);
    }

    private void contradicted(Path group, String evidence) {
        IOException notRecorded = null;
        try {
            DiskFinding.CONTRADICTED.record(group, evidence);
        } catch (IOException e) {
            notRecorded = e;
        }
        faults.halt(OwnDisk.contradicted(group, evidence), notRecorded);
    }

    // ---- the log's disk ---------------------------------------------------------------------------------------

    /** Syncs the names of the log's files while Ratis syncs their entries, which count as stored after both. */
    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        parts.syncing(logIndex);
        if (getLastAppliedTermIndex().getIndex() < truncatedFrom) {
            // A power failure must not leave the new entries beside the files of those that they replace.
            syncNames();
            return CompletableFuture.completedFuture(null);
        }
        return requireNonNull(names).syncInBackground().exceptionally(failure -> {
            throw cannotSyncNames(failure);
        });
    }

    @Override
    public CompletableFuture<Void> truncate(long logIndex) {
        truncatedFrom = logIndex;
        return CompletableFuture.completedFuture(null);
    }

    /** Makes the names of the files of log, term, vote and configuration durable. */
    void syncNames() {
        try {
            requireNonNull(names).sync();
        } catch (IOException e) {
            throw cannotSyncNames(e);
        }
    }

    /** Waits for the name of the file of term and vote, without a limit, like for every write of that file. */
    void awaitDurableTerm() {
        try {
            requireNonNull(termWrites).durable().join();
        } catch (CompletionException e) {
            throw cannotSyncNames(e);
        }
    }

    private RuntimeException cannotSyncNames(Throwable failure) {
        IOException cause = IOUtils.asIOException(JavaUtils.unwrapCompletionException(failure));
        faults.halt(
                "The directory of the Raft log cannot be synced. Repair the disk, then start this member again.",
                cause);
        return new UncheckedIOException(cause);
    }

    // ---- snapshots --------------------------------------------------------------------------------------------

    SnapshotVerifier verifier() {
        return verifier;
    }

    /** Damage to a table of the live store is left to {@link StoreRepair}. */
    private void snapshotDamaged(Path file, String sentence) {
        observer.snapshotDamaged();
        try {
            storeIsDamaged = loader.storeShares(file);
        } catch (IOException e) {
            LOG.warn("{} cannot be compared with the store's tables.", file, e);
            storeIsDamaged = true;
        }
        if (storeIsDamaged) {
            LOG.error("{} The store uses the same file, so this member sends no snapshot.", sentence);
            ReplicatedState state = live.orNull();
            if (state != null) {
                state.damage().report(sentence);
            }
        } else {
            replaceable = archive.latest();
            LOG.error("{} The store does not use that file, so a new snapshot is taken. Check the disk.", sentence);
        }
    }

    /** Whether the snapshot is damaged, and a new one would not be. */
    boolean mustReplace(SnapshotArchive.@Nullable Stored snapshot) {
        return snapshot != null && snapshot.equals(replaceable);
    }

    void withholdsSnapshotsIf(Function<String, Optional<String>> objection) {
        snapshotObjection = objection;
    }

    SnapshotConsent snapshotConsent(String follower) {
        return new SnapshotConsent(follower, id -> snapshotObjection.apply(id));
    }

    void transfersLeadershipWith(LeadershipTransfer with) {
        transfer = with;
    }

    /** Called when a follower needs a snapshot that is unusable. If a new one would be too, another member must lead. */
    void snapshotCannotBeSent() throws InterruptedException {
        LeadershipTransfer with = transfer;
        long due = transferDueNanos.get();
        if (storeIsDamaged
                && with != null
                && System.nanoTime() - due >= 0
                && transferDueNanos.compareAndSet(due, System.nanoTime() + TRANSFER_INTERVAL.toNanos())) {
            with.toAnother();
        }
    }

    FatalFaultHandler faults() {
        return faults;
    }

    KeptTables keptTables() {
        return requireNonNull(keptTables);
    }

    ConfigurationFile configurationFile() {
        return requireNonNull(configurationFile);
    }

    /** Makes the configuration as of an applied entry durable outside the log. */
    void storeConfigurationUpTo(long index) throws IOException {
        RaftServer.Division division = division();
        configurationFile()
                .storeUpTo(division.getRaftLog(), index, division.getRaftConf().getLogEntryIndex());
    }

    /** The last entry of the newest snapshot that a leader sent to this process; -1 if there was none. */
    long installedIndex() {
        return installedIndex;
    }

    /** Bytes of log applied since the counter was last taken. */
    long logBytesSinceSnapshot() {
        return logBytesSinceSnapshot.get();
    }

    void forgetLogBytes(long bytes) {
        logBytesSinceSnapshot.addAndGet(-bytes);
    }

    /** Whether Ratis shut this member's division down because the member is no longer in the group. */
    boolean removed() {
        return removed;
    }

    // ---- leadership -------------------------------------------------------------------------------------------

    @Override
    public ElectionFence electionFence() {
        return requireNonNull(electionFence);
    }

    @Override
    public LeaderContact leaderContact() {
        return requireNonNull(leaderContact);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, @Nullable RaftPeerId leader) {
        if (leader != null) {
            electionFence().leaderChanged(leader);
            requireNonNull(termWrites).leaderChanged();
            if (leader.equals(self.getPeerId())) {
                leaderContact().elected();
            }
            observer.leaderChanged(leader.toString());
        }
    }

    // ---- faults -----------------------------------------------------------------------------------------------

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        faults.halt(
                "The Raft log cannot be written"
                        + (entry == null ? "" : " at entry " + entry.getIndex())
                        + ". Free space or repair the disk, then start this member again.",
                cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        // A shutdown of the division alone has only one cause: the other members or the log show that this member was
        // removed.
        removed = !allServer;
        LOG.info("Ratis is shutting this member's group down.");
    }
}
