package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.SourceLookup;
import io.ratiskv.sync.internal.follow.FieldMapping;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.job.RestorePause;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.VerifiableWorker;
import io.ratiskv.sync.internal.relay.BookmarkCheck;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a prefix in a table. It watches the prefix from its bookmark, and one database transaction applies whole
 * revisions and moves the bookmark. Of several processes, the first applies a revision and the others skip it.
 *
 * <p>If the changes since the bookmark are not available, the follower sets the bookmark to the negated
 * current revision, and {@linkplain FollowerLoad loads} that revision. It does the same if the table has been
 * {@linkplain TableContinuity replaced}.
 */
public final class PrefixFollower implements VerifiableWorker {
    /** Without changes, the bookmark moves at this interval, so that it stays within the store's history. */
    private static final Duration BOOKMARK_INTERVAL = Duration.ofSeconds(10);

    /** Two versions of a service with different columns take turns at this interval until one has stopped. */
    private static final Pause REDEFINED_PAUSE = Pause.of(1_000);

    private record Open(TargetTable target, Bookmark bookmark) {}

    private final KvClient db;
    private final FollowSettings follow;
    private final Database database;
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);
    private final Ticker bookmarkMove = new Ticker(BOOKMARK_INTERVAL);
    private final FieldNotes fieldNotes = new FieldNotes();
    private final SourceLookup sources;
    private final FilledColumns filled;
    private final TableContinuity continuity;
    private final ContinuousComparison comparison;
    private final RestorePause restorePause;
    private @Nullable Open open;

    /** Whether the source was looked up after the prefix had keys. A capture publishes its schema before its first. */
    private boolean isSourceSettled;

    private volatile Optional<String> unwritten = Optional.empty();
    private @Nullable PendingChanges pending;

    /** Survives errors, so that the load of a large table does not start again after each of them. */
    private @Nullable FollowerLoad load;

    /** Why the latest attempt to write the table has failed, if a value did not fit; otherwise null. */
    private volatile @Nullable Condition misfit;

    private volatile int waiting;
    private volatile boolean isLoading;
    private volatile @Nullable Long upToDateNanos;

    public PrefixFollower(KvClient db, FollowSettings follow) {
        this(db, follow, QuietPeriod.DEFAULT, System::nanoTime);
    }

    public PrefixFollower(KvClient db, FollowSettings follow, Duration quietPeriod, LongSupplier nanoTime) {
        this.db = db;
        this.follow = follow;
        this.database = new Database(follow.pool());
        this.sources = new SourceLookup(db, follow.prefix());
        this.filled = new FilledColumns(db, follow);
        this.continuity = new TableContinuity(db, database, follow.name(), new QuietPeriod(quietPeriod, nanoTime));
        this.comparison = new ContinuousComparison(db, follow.name(), nanoTime);
        this.restorePause = new RestorePause(db, follow.name());
    }

    @Override
    public Pause step() throws SQLException, InterruptedException {
        Open current = open;
        if (inspection.isDue() || current == null || continuity.needsExamination()) {
            current = inspect().orElse(null);
            if (current == null) {
                isLoading = true;
                return QuietPeriod.POLL_PAUSE;
            }
        }
        restorePause.requireRunning("the follower leaves its table unchanged");
        try {
            if (pending == null) {
                Bookmark.State state = database.autoCommit(current.bookmark()::read);
                if (!state.definition().equals(current.target().definition())) {
                    close();
                    return REDEFINED_PAUSE;
                }
                isLoading = state.revision() <= 0;
                if (isLoading) {
                    continueLoad(current, state);
                    return Pause.NONE;
                }
                load = null;
                // A blocked follower would otherwise retry forever the revision with the value that does not fit.
                long required = misfit == null ? 0 : StoreCalls.revision(db, follow.prefix());
                pending = new PendingChanges(db, follow.name(), follow.prefix(), state.revision(), required);
            }
            followChanges(current, pending);
        } catch (JobBlockedException e) {
            misfit = JobMonitor.conditionOf(e);
            throw e;
        } catch (SQLException e) {
            throw current.target().rows().explain(e, () -> target().rows());
        }
        return Pause.NONE;
    }

    /**
     * Reads the table's definition, and starts a load if that has changed or the table has been replaced.
     *
     * @return empty while a restore may still be loading the table
     */
    private Optional<Open> inspect() throws SQLException {
        Open opened = openOwn();
        TableContinuity.Verdict verdict = continuity.examine(opened.target(), opened.bookmark());
        if (verdict == TableContinuity.Verdict.CHANGING) {
            close();
            return Optional.empty();
        }
        if (open != null
                && !(open.target().equals(opened.target())
                        && open.bookmark().identity().equals(opened.bookmark().identity()))) {
            close();
        }
        if (verdict == TableContinuity.Verdict.REPLACED) {
            define(opened, true);
            continuity.accept();
        } else if (!database.autoCommit(opened.bookmark()::read)
                .definition()
                .equals(opened.target().definition())) {
            define(opened, false);
        }
        open = opened;
        return Optional.of(opened);
    }

    /** @throws JobBlockedException unless the table and the name are the follower's own */
    private Open openOwn() throws SQLException {
        TargetTable target = target();
        CreationPolicy creation = creation();
        TableName table = target.info().name();
        Bookmark bookmark;
        try {
            bookmark = Bookmark.open(database, follow.name(), table, creation);
        } catch (JobBlockedException e) {
            if (e.isNameTaken()) {
                continuity.missBookmark();
            }
            throw e;
        }
        StoreCalls.requireUnusedName(db, follow.name());
        requireOwnRows(target, Optional.of(bookmark));
        filled.load(database, target);
        filled.save(target);
        if (!creation.isKnown()) {
            StoreCalls.putIfAbsent(db, JobKeys.followerKey(follow.name()), bookmark.identity());
        }
        unwritten = FollowerVerification.unwritten(db, target);
        return new Open(target, bookmark);
    }

    private CreationPolicy creation() {
        return CreationPolicy.unlessKnown(
                db, follow.createsTables(), Remedy.REPAIR, repairRemedy(), JobKeys.followerKey(follow.name()));
    }

    private String repairRemedy() {
        return "run 'kvctl sync repair FILE " + follow.name() + "', which replaces the table's rows";
    }

    /** Records the table's definition and starts a load; unless that is forced, only if the definition has changed. */
    private void define(Open opened, boolean isForced) throws SQLException {
        String definition = opened.target().definition();
        long revision = StoreCalls.revision(db, follow.prefix());
        database.update(session -> {
            Bookmark.State locked = opened.bookmark().lock(session);
            if (isForced || !locked.definition().equals(definition)) {
                opened.bookmark().define(session, definition);
                opened.bookmark().move(session, locked.revision(), -Math.max(1, revision));
            }
        });
        stopWatching();
        load = null;
    }

    /** A load deletes the rows without a key, so a wrong prefix, table or cluster would destroy data. */
    private void requireOwnRows(TargetTable target, Optional<Bookmark> bookmark) throws SQLException {
        record Found(boolean isEmpty, String definition) {}
        Found found = database.snapshot(
                target.info().name(),
                session -> new Found(
                        target.isEmpty(session),
                        bookmark.isPresent() ? bookmark.get().read(session).definition() : ""));
        Optional<String> anchor = db.get(JobKeys.followerKey(follow.name())).map(KeyValue::valueText);
        String remedy = ", " + repairRemedy();
        String reason;
        if (anchor.isPresent() && !anchor.equals(bookmark.map(Bookmark::identity))) {
            throw JobBlockedException.nameTaken("the name " + follow.name()
                            + " belongs to a follower in another database; choose another name, or if"
                            + " this database replaces that one" + remedy)
                    .offering(Remedy.REPAIR);
        } else if (found.isEmpty() && (anchor.isPresent() || found.definition().isEmpty())) {
            return;
        } else if (!found.definition().startsWith(target.prefixDigest())) {
            reason = "table " + target.info().name() + " has rows that do not come from the prefix " + follow.prefix()
                    + "; if the job is correct";
        } else if (anchor.isEmpty()) {
            reason = "this cluster does not know follower " + follow.name() + ", which has filled table "
                    + target.info().name() + "; if it is the right cluster";
        } else {
            return;
        }
        throw new JobBlockedException(reason + remedy).offering(Remedy.REPAIR);
    }

    private TargetTable target() throws SQLException {
        return target(sources.find());
    }

    private TargetTable target(SourceLookup.Source source) throws SQLException {
        FieldMapping.Rules rules = new FieldMapping.Rules(follow, source.schema(), fieldNotes);
        return database.transaction(session -> TargetTable.read(session, rules, source, filled));
    }

    /** Call this after values were received, or a load's revision was chosen, and before the values are written. */
    private boolean hasSourceChanged(Open current) {
        SourceLookup.Source known = current.target().source();
        // Searching all jobs for each change of a prefix that an application writes would be too slow.
        return (known.schema().isPresent() || !isSourceSettled)
                && !sources.find().equals(known);
    }

    private void followChanges(Open current, PendingChanges batch) throws SQLException, InterruptedException {
        boolean isDrained;
        try {
            isDrained = batch.receive();
        } catch (CompactedException e) {
            // The follower was stopped for longer than history is kept, or the store was restored.
            startLoad(current, batch.applied());
            return;
        }
        waiting = batch.changes().size();
        if (!batch.hasRequiredRevision()) {
            if (batch.isFull()) {
                startLoad(current, batch.applied());
            }
            return;
        }
        boolean isDue = batch.received() > batch.applied() && (!batch.changes().isEmpty() || bookmarkMove.isDue());
        if (!batch.changes().isEmpty()) {
            if (hasSourceChanged(current)) {
                close();
                return;
            }
            isSourceSettled = true;
            unwritten = Optional.empty();
        }
        if (isDue && !apply(current, batch)) {
            stopWatching();
            return;
        }
        misfit = null;
        if (isDrained) {
            upToDateNanos = System.nanoTime();
        }
        if (isDrained && follow.comparesContinuously()) {
            comparison.step(
                    FollowerVerification.continuous(db, database, current.target()),
                    new FollowerCorrection(db, database, current.target(), current.bookmark(), continuity));
        }
    }

    /**
     * Returns false if the table has been replaced, or the bookmark is no longer where these changes start: a load has
     * begun, the database is older, or another process may have filled a column that this one does not know of.
     */
    private boolean apply(Open current, PendingChanges batch) throws SQLException {
        TargetTable target = current.target();
        if (!batch.changes().isEmpty()
                && !continuity.hasWitnessSince(batch.applied())
                && continuity.examine(target, current.bookmark()) != TableContinuity.Verdict.INTACT) {
            return false;
        }
        AtomicBoolean isValid = new AtomicBoolean();
        boolean isApplied = target.apply(database, batch.changes(), session -> {
            Bookmark.State state = current.bookmark().lock(session);
            isValid.set(state.revision() >= batch.applied()
                    && state.definition().equals(target.definition())
                    && (state.revision() >= batch.received()
                            || ((state.revision() == batch.applied() || filled.isComplete(target))
                                    && continuity.isIntact(
                                            session,
                                            target,
                                            state,
                                            batch.applied(),
                                            batch.changes().keySet()))));
            // If another process has applied some of the revisions, their latest values still give the right result.
            return isValid.get()
                    && state.revision() < batch.received()
                    && current.bookmark().move(session, state.revision(), batch.received());
        });
        if (isValid.get()) {
            if (!isApplied) {
                target.learn(database, batch.changes());
            }
            continuity.written(target, batch.changes(), batch.applied(), batch.received());
        }
        batch.advance();
        waiting = 0;
        return isValid.get();
    }

    /** Starts a load at the current revision, unless another process has moved the bookmark. */
    private void startLoad(Open current, long bookmarkRevision) throws SQLException {
        long revision = Math.max(1, StoreCalls.revision(db, follow.prefix()));
        database.update(session -> current.bookmark().move(session, bookmarkRevision, -revision));
        stopWatching();
        isLoading = true;
    }

    private void continueLoad(Open current, Bookmark.State state) throws SQLException {
        if (state.revision() == 0) {
            startLoad(current, 0);
        } else if (hasSourceChanged(current)) {
            close();
        } else if (misfit == null) {
            isSourceSettled |= unwritten.isEmpty() && current.target().source().writer() != SourceLookup.Writer.CAPTURE;
            loadChunk(current, state);
        } else {
            // A later revision may have corrected the value. The whole load is one step, so that the job stays blocked,
            // and backs off, if the value still does not fit.
            startLoad(current, state.revision());
            finishLoad(current, compared -> {});
            misfit = null;
        }
    }

    /** Returns the number of rows and keys compared so far. */
    private long loadChunk(Open current, Bookmark.State state) throws SQLException {
        if (load == null || !load.canContinue(state)) {
            // The load compares the columns that other processes have filled too.
            filled.save(current.target());
            load = new FollowerLoad(db, database, current.target(), continuity, -state.revision());
        }
        try {
            load.advance(current.bookmark());
        } catch (CompactedException e) {
            startLoad(current, state.revision());
        }
        return load.compared();
    }

    private void finishLoad(Open current, LongConsumer progress) throws SQLException {
        while (true) {
            Bookmark.State state = database.autoCommit(current.bookmark()::read);
            if (!state.definition().equals(current.target().definition())) {
                throw new JobBlockedException("a process runs follower " + follow.name()
                        + " with other columns, or the table has just changed; use the same definition");
            }
            if (state.revision() >= 0) {
                return;
            }
            if (continuity.needsExamination()) {
                throw new SQLTransientConnectionException(
                        "table " + current.target().info().name() + " has been replaced or emptied during its load",
                        "40001");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new SQLTransientConnectionException("interrupted while loading table "
                        + current.target().info().name());
            }
            progress.accept(loadChunk(current, state));
        }
    }

    @Override
    public Differences verify(LongConsumer progress) throws SQLException {
        TargetTable target = target();
        filled.load(database, target);
        return FollowerVerification.run(db, database, follow.name(), target, progress);
    }

    @Override
    public void repair(boolean replacesForeignRows, LongConsumer progress) throws SQLException {
        Open opened = replacesForeignRows ? takeOver() : openOwn();
        define(opened, true);
        continuity.acceptAsFound(opened.target());
        finishLoad(opened, progress);
    }

    /** An operator has allowed replacing rows that this follower did not write. */
    private Open takeOver() throws SQLException {
        TargetTable target = target();
        Bookmark bookmark =
                Bookmark.open(database, follow.name(), target.info().name(), CreationPolicy.of(follow.createsTables()));
        StoreCalls.requireUnusedName(db, follow.name());
        filled.load(database, target);
        filled.save(target);
        StoreCalls.commit(db, Txn.of(Put.of(JobKeys.followerKey(follow.name()), bookmark.identity())));
        return new Open(target, bookmark);
    }

    @Override
    public Condition condition() {
        Condition blocked = misfit;
        if (blocked != null) {
            return blocked;
        }
        return isLoading ? Condition.LOADING : Condition.RUNNING;
    }

    @Override
    public List<String> notes() {
        return Stream.concat(unwritten.stream(), fieldNotes.sentences().stream())
                .toList();
    }

    @Override
    public Backlog measure() throws SQLException {
        Long upToDate = upToDateNanos;
        if (upToDate != null) {
            return new Backlog(waiting, 0, Duration.ofNanos(System.nanoTime() - upToDate), 0, 0);
        }
        Duration lag = database.transaction(session -> {
            Optional<Bookmark> bookmark = Bookmark.findIfCreated(
                    session, follow.name(), follow.table().resolve(session));
            return bookmark.isPresent() ? bookmark.get().read(session).sinceMoved() : Duration.ZERO;
        });
        return new Backlog(waiting, 0, lag, 0, 0);
    }

    public static List<String> ddl(FollowSettings follow) throws SQLException {
        return new Database(follow.pool()).autoCommit(session -> {
            TableName table = follow.table().resolve(session);
            List<String> statements = new ArrayList<>(Bookmark.ddl(session, table));
            statements.add(session.grantStatement("SELECT, INSERT, UPDATE, DELETE", table));
            return statements;
        });
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        checks.ownKeys(follow.name());
        checks.permitted(follow.name(), "read on the prefix " + follow.prefix(), Range.prefix(follow.prefix()));
        FirstRows first = checks.problems().isEmpty()
                ? FirstRows.read(db, follow.prefix(), checks)
                : new FirstRows(new SourceLookup.Source(SourceLookup.Writer.UNKNOWN, Optional.empty()), Map.of());
        TableName table = database.autoCommit(follow.table()::resolve);
        BookmarkCheck.run(checks, follow.name(), table, follow.createsTables());
        TargetTable target = target(first.source());
        List<String> columns =
                target.rows().values().columns().stream().map(Column::name).toList();
        checks.privileges(table, columns, "SELECT", "INSERT", "UPDATE", "DELETE");
        if (checks.problems().isEmpty()) {
            Bookmark.requireIfKnown(database, follow.name(), table, creation());
            StoreCalls.requireUnusedName(db, follow.name());
            requireOwnRows(
                    target, database.transaction(session -> Bookmark.findIfCreated(session, follow.name(), table)));
            filled.load(database, target);
            FollowerVerification.unwritten(db, target).ifPresent(checks::note);
            if (first.source().writer() == SourceLookup.Writer.UNKNOWN) {
                checks.note("the table cannot be compared with the schema of a capture; grant the store's user read on"
                        + " the prefix " + JobKeys.ROOT);
            }
            first.check(database, target, checks);
        }
        fieldNotes.sentences().forEach(checks::note);
    }

    private void stopWatching() {
        if (pending != null) {
            pending.close();
            pending = null;
        }
    }

    @Override
    public void close() {
        stopWatching();
        open = null;
    }
}
