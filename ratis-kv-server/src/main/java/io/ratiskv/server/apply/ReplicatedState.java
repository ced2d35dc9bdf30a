package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.History;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.SessionListResponse;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.Deferral;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.ChangeReader;
import io.ratiskv.server.mvcc.HistoryLayout;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.mvcc.ReadBound;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.mvcc.WriteTxn;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreDamage;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.StoreStatistics;
import io.ratiskv.server.storage.UnknownFormatException;
import io.ratiskv.server.work.EntryWork;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The replicated state of one member: the keys with their history, the sessions with their stored responses, leases,
 * protected ranges, queues, permissions, and the applied position of the log. All of it is in one store, which each
 * Raft entry changes with one atomic batch (a very large entry with several; see {@link #apply}).
 *
 * <p>Thread: {@link #apply} and {@link #applyNothing} on one thread, the only writer; everything else on any.
 *
 * <p>A {@link StoreException} is a local fault, after which the process must stop, unless a read has only met a damaged
 * block (see {@link #damage}). A {@link io.ratiskv.server.storage.StoreClosedException} means that the state is closed
 * or closing.
 */
public final class ReplicatedState implements AutoCloseable {
    private final RocksStore store;
    private final MvccStore mvcc;
    private final Tables tables;
    private final CommandApplier applier;
    private final LeaseQueries leaseAnswers;
    private final QueueQueries queueAnswers;
    private final AccessQueries accessAnswers;
    private final QuotaQueries quotaAnswers;
    private final Notifications notifications;
    private final StateSpace space;
    private final Retention retention;
    private final StateLimits limits;
    private final StateFormat format;
    private final StoredHistories histories;
    private final FreshNumbers numbers;
    // Fair, or the thread that frees history in slices would reacquire it before the apply thread has woken up.
    private final ReentrantLock writer = new ReentrantLock(true);
    private final AppliedMarks marks = new AppliedMarks();
    private final RowCapture capture;
    private final long firstServedRevision;
    private volatile StateSummary summary;
    private volatile long nextLeaseDeadlineMillis;
    private volatile long nextCleanupMillis;
    private volatile long skippedMillis;
    private volatile int queuedMessages;
    private volatile int knownMessageIds;
    private volatile long logBytes;
    // As of the last applied entry, and without the store's size, which changes independently.
    private volatile StateStatistics figures;
    private volatile Applied applied;

    ReplicatedState(RocksStore store, StateLimits limits) {
        this.store = store;
        this.limits = limits;
        byte[] row = store.get(Family.META, Applied.ROW);
        this.applied = row == null ? Applied.NOTHING : Applied.decode(row);
        this.format = new StateFormat(store);
        this.numbers = new FreshNumbers(store);
        this.mvcc = MvccStore.load(store, limits.sortBytesMax(), limits.newestBytesMin(), limits.newestBytesMax());
        this.space = new StateSpace(store.space(), mvcc);
        this.retention = new Retention(mvcc, writer, this::summary);
        this.tables = Tables.load(store, applied.sessionsOpened());
        tables.heldTokens().load(tables.leases(), mvcc.viewAt(0));
        mvcc.leaveRoomFor(tables.heapBytes() + logBytes);
        this.histories = tables.histories();
        this.applier = new CommandApplier(tables, format::newest);
        this.leaseAnswers = new LeaseQueries(tables, mvcc, writer, this::logTimeMillis);
        this.queueAnswers = new QueueQueries(tables, store, writer, this::logTimeMillis, format::newest);
        this.accessAnswers = new AccessQueries(tables, writer);
        this.quotaAnswers = new QuotaQueries(tables);
        this.notifications = new Notifications(tables);
        this.capture = new RowCapture(store, writer, () -> applied);
        this.summary = summarize();
        this.firstServedRevision = numbers.isRestorePending() ? summary.revision() + 1 : 0;
        markIfComplete();
        publishLeaseDeadline();
        this.figures = count();
    }

    /**
     * Opens the live store as it is, or makes an empty one.
     *
     * @throws io.ratiskv.server.storage.StoreException if it cannot be read, is flagged corrupt, or has an unknown
     *     format
     */
    public static ReplicatedState open(Path directory, StateLimits limits) {
        RocksStore store =
                RocksStore.open(directory, limits.store(), limits.formats().newest());
        try {
            return new ReplicatedState(store, limits);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Returns the reads that load the rows which an entry's commands name, for the caller to start or await. */
    public Prefetcher.Batch prefetch(CommandBatch batch) {
        return new EntryPrefetch(store, mvcc, tables).named(batch);
    }

    /**
     * Applies one entry. Its changes, the responses stored for retries and the applied position are written atomically.
     *
     * <p>An entry with very large changes is written in steps, each with whole commands and the number applied so far.
     * If the process crashes between steps, the entry resumes where it stopped when it is applied again.
     *
     * @return one serialized {@code Response} without request id for each command. Do not modify the arrays, which are
     *     also stored for retries. The last commands may instead have a {@link Deferral}
     * @throws UnknownFormatException if this build does not read the entry's format
     * @throws IllegalArgumentException if the index is not after the applied one; see {@link #isApplied}
     */
    public List<byte[]> apply(long term, long index, CommandBatch batch) {
        return apply(term, index, batch, Long.MAX_VALUE);
    }

    /**
     * Like the other overload, but never writes a revision above a limit.
     *
     * @throws RevisionLimitException if the entry exceeds the limit; the state must then be closed and opened again
     */
    public List<byte[]> apply(long term, long index, CommandBatch batch, long revisionMax) {
        if (!limits.formats().reads(batch.getFormat())) {
            throw new UnknownFormatException(
                    "Raft entry " + index,
                    Integer.toUnsignedString(batch.getFormat()),
                    limits.formats().words());
        }
        writer.lock();
        try {
            requireNext(index);
            RollingHash hash = new RollingHash(applied.hash());
            long now = Math.max(applied.logTimeMillis(), batch.getLogTimeMs());
            new EntryPrefetch(store, mvcc, tables).implied(batch, now).await();
            int done = applied.commandsBeyond();
            EntryEvents events = new EntryEvents(hash, tables);
            List<byte[]> answers = LostResponses.of(done);
            HistoryLayout layout = format.layout(batch.getFormat());
            ReadBound readBound = CommandReads.bound(Math.max(format.newest(), batch.getFormat()));
            EntryWork work = tables.work();
            work.beginEntry(index, readBound == ReadBound.WORK);
            WriteTxn txn = mvcc.begin(layout, readBound, work);
            format.raise(txn.batch(), index, batch.getFormat());
            format.begin(txn.batch(), isEmpty(), batch.getWriterReads());
            histories.begin(txn.batch(), batch);
            boolean isMeasured = batch.hasClockOffset() && format.newest() >= LogFormat.COUNTED_OUTAGES;
            tables.expiringKeys()
                    .begin(
                            now,
                            batch.getWallTimeMs(),
                            numbers.isRestorePending(),
                            isMeasured ? batch.getClockOffset() : null);
            numbers.moveIfDue(txn, tables, format.newest(), batch.getWallTimeMs());
            tables.queues().useSendTime(format.newest() >= LogFormat.SEND_TIMES ? batch.getWallTimeMs() : 0);
            long revisionBefore = txn.revision();
            if (done == 0) {
                // These changes are written only with the first command, because an entry's progress is counted in
                // commands.
                applier.expire(txn, events, now);
                tables.expiringKeys().expire(batch.getCommandsList(), txn, events, work);
                tables.byteCounters().step(txn, hash);
                if (txn.revision() > revisionMax) {
                    throw new RevisionLimitException(OptionalInt.empty());
                }
            }
            work.beginCommands(applied.workBeyond());
            boolean wouldOvertake = batch.getRound() != 0 && batch.getRound() == applied.deferredRound();
            for (int i = done; i < batch.getCommandsCount() && !wouldOvertake && work.takesCommand(); i++) {
                hash.add(now);
                answers.add(applier.apply(batch.getCommands(i), txn, events, now));
                // One command's growth fits into the heap's reserve, but that of a whole entry may not.
                mvcc.leaveRoomFor(tables.heapBytes() + logBytes);
                if (txn.revision() > revisionMax) {
                    throw new RevisionLimitException(OptionalInt.of(i));
                }
                long unwritten = txn.sizeBytes()
                        + tables.queues().unsavedBytes()
                        + tables.sessions().unsavedBytes();
                boolean step = unwritten > limits.batchBytesMax() || notifications.isDue();
                if (i + 1 < batch.getCommandsCount()
                        && (step || CommandReads.includeHistory(batch.getCommands(i + 1)))) {
                    write(
                            txn,
                            events,
                            new Applied(
                                    applied.term(),
                                    applied.index(),
                                    i + 1,
                                    now,
                                    hash.value(),
                                    tables.sessions().opened(),
                                    work.ofCommands(),
                                    0));
                    txn = mvcc.begin(layout, readBound, work);
                }
            }
            int deferred = batch.getCommandsCount() - answers.size();
            answers.addAll(Deferral.of(deferred));
            long deferredRound = deferred > 0 || wouldOvertake ? batch.getRound() : 0;
            mvcc.times().sample(txn.batch(), now, txn.revision(), txn.compactRevision());
            mvcc.times().stamp(txn.batch(), revisionBefore + 1, txn.revision(), batch.getWallTimeMs());
            write(
                    txn,
                    events,
                    new Applied(
                            term, index, 0, now, hash.value(), tables.sessions().opened(), 0, deferredRound));
            return answers;
        } catch (StoreException e) {
            // The next start rebuilds the store if it can, instead of failing at this entry again.
            store.damage().reportIfCorrupt(e);
            throw e;
        } finally {
            writer.unlock();
        }
    }

    /** Whether no key was ever written and no session opened. Never waits. */
    public boolean isEmpty() {
        return mvcc.revision() == MvccStore.EMPTY_REVISION && applied.sessionsOpened() == 0;
    }

    /** Applies one of Raft's own entries. It advances the position, but not log time. */
    public void applyNothing(long term, long index) {
        writer.lock();
        try {
            requireNext(index);
            write(
                    mvcc.begin(format.layout(format.newest())),
                    new EntryEvents(new RollingHash(applied.hash()), tables),
                    new Applied(
                            term,
                            index,
                            0,
                            applied.logTimeMillis(),
                            applied.hash(),
                            applied.sessionsOpened(),
                            0,
                            applied.deferredRound()));
        } finally {
            writer.unlock();
        }
    }

    /** Notifies one listener of everything that is written from now on. */
    public void listenWith(EntryListener newListener) {
        notifications.listenWith(newListener);
    }

    /** Whether the state already contains the entry. After a restart, the log is replayed from an older snapshot. */
    public boolean isApplied(long index) {
        return index <= applied().index();
    }

    public LogPosition applied() {
        return summary.applied();
    }

    /** Like {@link #applied}, but also shows an entry that is partly applied. */
    public StoredPosition storedPosition() {
        return StoredPosition.of(applied);
    }

    /** Milliseconds since the cluster was created, as stamped by leaders. Never decreases. */
    public long logTimeMillis() {
        return summary.logTimeMillis();
    }

    public long revision() {
        return summary.revision();
    }

    /** The newest format of any entry in this state. Builds that do not read it cannot open the state. */
    public int format() {
        return format.newest();
    }

    /** The newest format of the build that created this state. Using formats up to it rules out no downgrade. */
    public int beganWith() {
        return format.beganWith();
    }

    /** A number that changes with every restore; 0 if there was none. Never waits. */
    public long epoch() {
        return histories.epoch();
    }

    /** The id of this state's history; empty below log format 7. Never waits. */
    public String historyId() {
        return histories.id();
    }

    /** The id, and what restores have kept of earlier histories. Never waits. */
    public History history() {
        return histories.history().toBuilder()
                .setUpgraded(!isEmpty() && beganWith() < LogFormat.HISTORY_IDS)
                .build();
    }

    /**
     * Reads and watches wait for this revision. The revision of a restored state is not shown, because the first entry
     * replaces it: a position from another history could otherwise pass for a future one. Never waits.
     */
    public long firstServedRevision() {
        return firstServedRevision;
    }

    /** Newest format that this build reads. */
    public int supportedFormat() {
        return limits.formats().newest();
    }

    /** The format that the state has, or gets without an operator once every member reads it. */
    public int settledFormat() {
        return isEmpty() ? supportedFormat() : Math.max(LogFormat.WRITTEN_MIN, Math.max(format(), beganWith()));
    }

    /**
     * The log time at which the next lease, key or message may be due; {@link LeaseTable#NEVER} if there is
     * none. From then on each entry, even an empty one, processes some of what is due. Never waits.
     */
    public long nextLeaseDeadlineMillis() {
        return nextLeaseDeadlineMillis;
    }

    /**
     * Log time at which the next session, message id or idempotency key expires; {@link LeaseTable#NEVER} if there
     * is none. The first entry at or after that time removes it. Never waits.
     */
    public long nextCleanupMillis() {
        return nextCleanupMillis;
    }

    /** The latest deadline of a key whose time to live may have passed at this log time. Never waits. */
    public long expiredUpTo(long logTimeMillis) {
        return logTimeMillis + skippedMillis + ExpiringKeys.TICK_MILLIS - 1;
    }

    /** Whether an outage would count against the time to live of a key. Never waits. */
    public boolean countsOutages() {
        return figures.expiringKeys() > 0 && format() >= LogFormat.COUNTED_OUTAGES;
    }

    /** Oldest revision that may be read; 0 if nothing was compacted. */
    public long compactRevision() {
        return summary.compactRevision();
    }

    /**
     * Rolling hash over the effects of every command so far: equal on every member that has applied the same entries.
     */
    public long stateHash() {
        return summary.stateHash();
    }

    /** Position, revision and hash of one moment. */
    public StateSummary summary() {
        return summary;
    }

    /** Like {@link #summary}, but waits for a large entry that is being applied in steps. */
    public StateSummary summaryBetweenEntries() {
        writer.lock();
        try {
            return summary;
        } finally {
            writer.unlock();
        }
    }

    /** The terms and hashes of the newest entries, for comparing members. */
    public AppliedMarks marks() {
        return marks;
    }

    /** Captures the rows after an entry, for comparing members. */
    public RowCapture capture() {
        return capture;
    }

    /** The statistics after the last applied entry. Does not wait for an entry that is being applied. */
    public StateStatistics figures() {
        return figures.withStoreBytes(store.diskBytes());
    }

    private StateStatistics count() {
        return new StateStatistics(
                mvcc.keys(),
                0,
                tables.sessions().size(),
                tables.sessions().retainedBytes(),
                tables.leases().size(),
                tables.expiringKeys().count(),
                applier.rejected(),
                applier.expiredLeases(),
                applier.latenessMillis());
    }

    /** Messages of all queues, after the entry that was applied last. Never waits. */
    public int queuedMessages() {
        return queuedMessages;
    }

    /** Message ids that queues remember, likewise. A long id that is kept as text counts more than once. */
    public int knownMessageIds() {
        return knownMessageIds;
    }

    /** Makes the cache of keys leave this much heap to the log, from the next entry on. Never waits. */
    public void leaveRoomForLog(long bytes) {
        logBytes = bytes;
    }

    /** The heap that the cache of keys has allocated. Does not wait for an entry that is being applied. */
    public long keyCacheBytes() {
        return mvcc.cacheBytes();
    }

    /** The statistics of the underlying store. Does not wait for an entry that is being applied. */
    public StoreStatistics storeFigures() {
        return store.space().figures();
    }

    /**
     * The state at a revision; 0 = newest.
     *
     * @throws io.ratiskv.server.mvcc.CompactedException if it is compacted
     * @throws io.ratiskv.server.mvcc.FutureRevisionException if it is not there yet
     */
    public ReadView readAt(long revision) {
        return mvcc.viewAt(revision);
    }

    /** Looks up the outcome of a write; empty if there is no such session. Waits while an entry is being applied. */
    public Optional<ResolveResponse> resolve(ResolveRequest request) {
        writer.lock();
        try {
            return tables.sessions().resolve(request);
        } finally {
            writer.unlock();
        }
    }

    /** Whether the response to a write is stored. Waits while an entry is being applied, but never for the disk. */
    public boolean isAnswered(WriteId write) {
        writer.lock();
        try {
            return tables.sessions().isAnswered(write);
        } finally {
            writer.unlock();
        }
    }

    /** Looks up the response for a transaction's idempotency key. Waits while an entry is being applied. */
    public ResolveResponse resolve(Command transaction) {
        IdempotencyKeys.Use use = tables.idempotencyKeys().useBy(transaction, 0);
        writer.lock();
        try {
            byte[] answer = use == null ? null : use.storedAnswer();
            return answer == null
                    ? ResolveResponse.getDefaultInstance()
                    : ResolveResponse.newBuilder()
                            .setState(ResolveResponse.State.ANSWERED)
                            .setAnswer(ByteString.copyFrom(answer))
                            .build();
        } finally {
            writer.unlock();
        }
    }

    /** Lists the sessions with the most bytes of stored responses. Waits while an entry is being applied. */
    public SessionListResponse largestSessions(int limit, long nowMillis) {
        writer.lock();
        try {
            return tables.sessions().largest(limit, tables.access().permissions(), nowMillis);
        } finally {
            writer.unlock();
        }
    }

    /** Queries about leases and protected ranges. Each waits while an entry is being applied. */
    public LeaseQueries leases() {
        return leaseAnswers;
    }

    /** Queries about queues. Each waits while an entry is being applied. */
    public QueueQueries queues() {
        return queueAnswers;
    }

    /** The permissions, and the authorization of reads. */
    public AccessQueries access() {
        return accessAnswers;
    }

    /** Measures the shared limits, given that on all messages. Waits while an entry is being applied. */
    public LimitUsage limitUsage(int messagesMax) {
        return new LimitUsage(tables, writer, format(), messagesMax);
    }

    /** How much of each quota is used. */
    public QuotaQueries quotas() {
        return quotaAnswers;
    }

    /** Computes the revision to compact to. */
    public Retention retention() {
        return retention;
    }

    /**
     * Deletes one slice of the rows that compaction has made unreachable. Applying continues, except briefly where keys
     * were deleted. Thread: one at a time.
     *
     * @param changesMax the maximum number of changes to process
     * @return whether there is more to do
     */
    public boolean scrub(int changesMax) {
        return mvcc.scrub(changesMax, writer);
    }

    /** Measures and reclaims the state's disk space. */
    public StateSpace space() {
        return space;
    }

    /** Whether a file of the store was found damaged. */
    public StoreDamage damage() {
        return store.damage();
    }

    /** Flushes everything applied so far to disk. Applying continues meanwhile. */
    public void flush() {
        store.flush();
    }

    /**
     * Writes a copy of the store, sharing files where the file system allows. It blocks applying, but only briefly if
     * {@link #flush} has just been called.
     *
     * @param target must not exist; its parent must
     * @return a description of the copy
     */
    public StateCopy checkpoint(Path target) {
        writer.lock();
        try {
            store.checkpoint(target);
            return new StateCopy(summary, mvcc.keys());
        } finally {
            writer.unlock();
        }
    }

    /**
     * Refuses new readers, waits a bounded time for operations in progress, and closes the store. Views and cursors
     * that are still open throw {@code StoreClosedException} from then on.
     */
    @Override
    public void close() {
        writer.lock();
        try {
            // The state that replaces this one is loaded while readers still refer to this one.
            mvcc.leaveRoomFor(limits.newestBytesMax());
            store.close();
        } finally {
            writer.unlock();
        }
    }

    /** Reads the retained history of changes, revision by revision. */
    public ChangeReader changes() {
        return mvcc.changes();
    }

    /** For tests that damage it. */
    RocksStore store() {
        return store;
    }

    /** For tests that damage them. Thread: the writer. */
    Tables tables() {
        return tables;
    }

    private void write(WriteTxn txn, EntryEvents events, Applied next) {
        StoreBatch batch = txn.finish();
        tables.save(batch, store);
        batch.put(Family.META, Applied.ROW, next.encode());
        mvcc.write(txn);
        mvcc.leaveRoomFor(tables.heapBytes() + logBytes);
        applied = next;
        summary = summarize();
        markIfComplete();
        figures = count();
        publishLeaseDeadline();
        notifications.written(summary, events.take());
    }

    private void markIfComplete() {
        if (applied.commandsBeyond() == 0) {
            marks.add(summary);
            capture.entryApplied(applied.index());
        }
    }

    /** What was just changed outside of an entry, by tests, counts too. */
    void publishLeaseDeadline() {
        queuedMessages = tables.queues().view().messages();
        knownMessageIds = tables.queues().view().knownIds();
        nextLeaseDeadlineMillis = nextDeadline();
        skippedMillis = tables.expiringKeys().skippedMillis();
        nextCleanupMillis = Math.min(
                Math.min(tables.sessions().nextDeadlineMillis(), tables.queues().nextIdExpiryMillis()),
                tables.idempotencyKeys().nextExpiryMillis());
    }

    private long nextDeadline() {
        if (tables.byteCounters().isCounting() || numbers.isRestorePending()) {
            return 0;
        }
        return Math.min(
                Math.min(tables.leases().nextDeadlineMillis(), tables.queues().nextWakeMillis()),
                tables.expiringKeys().nextDeadlineMillis());
    }

    private StateSummary summarize() {
        return new StateSummary(
                applied.position(), mvcc.revision(), mvcc.compactRevision(), applied.logTimeMillis(), applied.hash());
    }

    private void requireNext(long index) {
        if (index <= applied.index()) {
            throw new IllegalArgumentException("entry " + index + " is already applied; the state is at " + applied);
        }
    }
}
