package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.VerifiableWorker;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.set.copy.CopyState;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.JobSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tables of a set in a database. One transaction moves all of them from one {@link Marker} to a later one,
 * together with the {@link CopyState}. Of several processes, the first applies a marker and the others skip it.
 *
 * <p>While it keeps up, the follower receives the changes from a watch, and begins to write a large step before its
 * marker arrives. Otherwise it <em>catches up</em> with the latest marker: from the store's history or, for a table that
 * is new or has changed and if the history is gone, by comparing. That is one transaction too. Only the first load
 * commits in steps.
 */
public final class SetFollower implements VerifiableWorker {
    private static final Pause MARKER_POLL_PAUSE = Pause.of(100);

    /** After a rollback, the follower writes nothing before its marker for this long, since the cause may last. */
    private static final Duration AHEAD_RETRY = Duration.ofMinutes(1);

    /**
     * What the next step does. A step in {@link Streaming} stays there or leads to {@link Behind} or
     * {@link AwaitingMarker}. A step in any other state tries to catch up, which can lead to each state. A failure that
     * needs an operator leads to {@link Blocked}.
     */
    private sealed interface State {}

    /** The copy may be behind the latest marker. */
    private record Behind() implements State {}

    /** The follower loads or compares tables, or waits to do so. */
    private record Loading() implements State {}

    /** A watch from the marker at this revision would fail or overflow, so the follower waits for the next. */
    private record AwaitingMarker(long unwatchable) implements State {}

    /** The markers do not vouch for a table or column that the plan uses. */
    private record AwaitingTables(CopyPlan plan, boolean isFirstLoad) implements State {}

    /** The follower applies each marker as it arrives. */
    private record Streaming(CopyState copy, CopyPlan plan, List<TableComparison> comparisons, StreamedChanges changes)
            implements State {}

    /** The latest attempt has failed. The state lasts during the next attempt, until that has succeeded. */
    private record Blocked(Condition condition) implements State {}

    private final KvClient db;
    private final FollowSetSettings follow;

    /** The jobs of the same user. */
    private final Supplier<List<JobSettings>> own;

    private final SetKeys keys;
    private final Database database;
    private final SchemaCatalog catalog;
    private final CopyOwnership ownership;
    private final CopyInspection inspector;
    private final CopyMover mover;
    private final QuietPeriod quiet;
    private final ContinuousComparison continuous;

    /** For what the schema's version does not show, such as foreign keys from other schemas. */
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);

    private final Ticker aheadRetry = new Ticker(AHEAD_RETRY);

    /** The folders of the tables in which the continuous comparison has found differences. */
    private final Set<String> wrong = new HashSet<>();

    private volatile State state = new Behind();
    private Map<String, SourceTable> sources = Map.of();
    private @Nullable CopyState opened;
    private volatile List<String> notes = List.of();
    private volatile String captureProblem = "";
    private volatile int waiting;

    public SetFollower(KvClient db, FollowSetSettings follow, Supplier<List<JobSettings>> own) {
        this(db, follow, own, QuietPeriod.DEFAULT, System::nanoTime);
    }

    public SetFollower(KvClient db, FollowSetSettings follow, Duration quietPeriod, LongSupplier nanoTime) {
        this(db, follow, List::of, quietPeriod, nanoTime);
    }

    private SetFollower(
            KvClient db,
            FollowSetSettings follow,
            Supplier<List<JobSettings>> own,
            Duration quietPeriod,
            LongSupplier nanoTime) {
        this.own = own;
        this.db = db;
        this.follow = follow;
        this.keys = new SetKeys(follow.prefix());
        this.database = new Database(follow.pool());
        this.catalog = new SchemaCatalog(follow.schema());
        this.ownership = new CopyOwnership(db, database, follow, keys);
        this.inspector = new CopyInspection(db, database, follow, keys);
        this.mover = new CopyMover(db, database, follow, keys, compared -> {});
        this.quiet = new QuietPeriod(quietPeriod, nanoTime);
        this.continuous = new ContinuousComparison(db, follow.name(), nanoTime);
    }

    @Override
    public Pause step() throws SQLException {
        try {
            if (state instanceof Streaming streaming) {
                try {
                    enter(stream(streaming));
                    return Pause.NONE;
                } catch (JobBlockedException e) {
                    // A table may have changed since it was read, or a later marker may have corrected the row.
                    close();
                } catch (SQLException e) {
                    if (!Dialect.isSetupError(e) && !"40001".equals(e.getSQLState())) {
                        throw e;
                    }
                    close();
                }
            }
            enter(catchUp(mover, false, false, Set.of()));
            return state instanceof Streaming ? Pause.NONE : MARKER_POLL_PAUSE;
        } catch (SQLException | RuntimeException e) {
            reportIfBlocked(e);
            throw e;
        }
    }

    private void enter(State next) {
        if (state instanceof Streaming streaming && !next.equals(streaming)) {
            streaming.changes().close();
            inspection.expire();
        }
        state = next;
    }

    private void showLoading() {
        if (!(state instanceof Blocked)) {
            enter(new Loading());
        }
    }

    private void reportIfBlocked(Exception cause) {
        Condition condition = JobMonitor.conditionOf(cause);
        CopyState copy = opened;
        if (condition.state() == JobStatus.State.BLOCKED && copy != null) {
            enter(new Blocked(condition));
            try {
                database.update(session ->
                        copy.report(session, "follower " + follow.name() + " is blocked: " + condition.problem()));
            } catch (SQLException e) {
                cause.addSuppressed(e);
            }
        }
    }

    private void reportCaptureProblem(CopyState copy) throws SQLException {
        // A capture of release 0.8 can commit a problem with a marker, which only repeats one of its omissions.
        String problem = StoreCalls.at(db, keys.problem(), 0)
                .filter(entry -> entry.modRevision()
                        > Marker.latest(db, keys).map(Marker::revision).orElse(0L))
                .map(KeyValue::valueText)
                .orElse("");
        captureProblem = problem;
        if (!database.autoCommit(copy::read).problem().equals(problem)) {
            database.update(session -> copy.report(session, problem));
        }
    }

    private State stream(Streaming current) throws SQLException {
        StreamedChanges changes = current.changes();
        if (inspection.isDue() && !isUnchanged(current.plan())) {
            return new Behind();
        }
        long before = changes.applied();
        boolean isDrained;
        try {
            isDrained = changes.receive();
            if (changes.awaitsMarker() && aheadRetry.isDue()) {
                waiting = changes.size();
                mover.applyAhead(current.copy(), current.plan(), changes);
                if (changes.isPartial()) {
                    aheadRetry.restart();
                    return new AwaitingMarker(changes.applied());
                }
                if (changes.applied() > before) {
                    aheadRetry.expire();
                }
            }
        } catch (CompactedException e) {
            return new AwaitingMarker(changes.applied());
        }
        waiting = changes.size();
        Optional<Marker> marker = changes.marker();
        if (marker.isPresent() && !mover.apply(current.copy(), current.plan(), changes, marker.get())) {
            return new Behind();
        }
        waiting = changes.size();
        if (changes.takeProblemChange() || (changes.applied() > before && !captureProblem.isEmpty())) {
            reportCaptureProblem(current.copy());
        }
        if (changes.isOverflowing()) {
            return new AwaitingMarker(changes.applied());
        }
        if (isDrained && follow.comparesContinuously()) {
            compare(current);
        }
        return wrong.isEmpty() ? current : new Behind();
    }

    private boolean isUnchanged(CopyPlan current) throws SQLException {
        CopyPlan plan = plan(current.omissions(), filledTables(), AcceptedLosses.read(db, follow.name()));
        return plan.definition().equals(current.definition())
                && plan.version().isSame(current.version())
                && plan.notes().equals(current.notes())
                && Set.copyOf(plan.foreignKeys()).equals(Set.copyOf(current.foreignKeys()));
    }

    private void compare(Streaming current) throws SQLException {
        List<CopiedTable> tables = List.copyOf(current.plan().tables().values());
        continuous.step(current.comparisons(), (index, suspects) -> {
            int different = (int) inspector
                    .verification(current.copy(), current.plan(), tables.get(index))
                    .countDifferent(suspects);
            if (different > 0) {
                wrong.add(tables.get(index).folder());
            }
            return different;
        });
    }

    /**
     * Moves the copy to the latest marker if it can, and returns the next state.
     *
     * @param isRepair whether to compare all tables, without waiting for a restore to end
     * @param takesOver whether an operator has allowed replacing rows that this follower did not write
     * @param named see {@link CopyOwnership#claim}
     */
    private State catchUp(CopyMover writer, boolean isRepair, boolean takesOver, Set<String> named)
            throws SQLException {
        boolean isInspecting = inspection.isDue() || isRepair;
        CopyState copy = opened == null || isInspecting ? ownership.openState(takesOver) : opened;
        opened = copy;
        CopyState.Row row = database.autoCommit(copy::read);
        Optional<Marker> latest = Marker.latest(db, keys);
        if (latest.isPresent() && !takesOver) {
            ownership.requireSameSource(row, latest.get());
        }
        if (latest.isEmpty() || !writer.isUsable(row, latest.get())) {
            if (latest.isEmpty()) {
                notes = List.of(inspector.noMarker());
            }
            reportCaptureProblem(copy);
            return row.revision() == 0 ? new Loading() : new Behind();
        }
        Marker marker = latest.get();
        if (state.equals(new AwaitingMarker(marker.revision()))
                || (state instanceof AwaitingTables awaiting
                        && !isInspecting
                        && awaiting.plan().fits(marker))) {
            reportCaptureProblem(copy);
            return state;
        }
        if (!marker.tables().equals(SourceTable.digest(sources.values()))) {
            sources = readSources(marker);
        }
        FilledTables owned = filledTables();
        AcceptedLosses recorded = AcceptedLosses.read(db, follow.name());
        AcceptedLosses accepted =
                recorded.withoutReturned(marker, sources).withExclusions(follow, own.get(), owned, sources);
        if (!accepted.equals(recorded)) {
            accepted.write(db, follow.name());
        }
        CopyPlan plan = plan(marker.omissions(), owned, accepted);
        if (!plan.awaited().isEmpty()) {
            notes = Stream.concat(Stream.of(inspector.waitingFor(plan)), plan.notes().stream())
                    .toList();
            reportCaptureProblem(copy);
            return new AwaitingTables(plan, row.revision() == 0);
        }
        notes = plan.notes();
        if (!isRepair && CopyOwnership.isReplaced(plan, owned) && !quiet.hasPassed(plan.definition())) {
            return new Loading();
        }
        Set<String> repaired = isRepair ? plan.tables().keySet() : wrong;
        owned = ownership.claim(plan, owned, row, marker, takesOver, named, repaired);
        if (!(state instanceof Blocked)) {
            // The problem of an earlier process would end every wait until this one has caught up.
            reportCaptureProblem(copy);
        }
        if (row.revision() == 0) {
            showLoading();
            writer.preload(copy, plan, marker);
        }
        Optional<Marker> reached = writer.moveToLatest(copy, plan, owned, repaired, this::showLoading);
        if (reached.isEmpty()) {
            return row.revision() == 0 ? new Loading() : new Behind();
        }
        if (!owned.equals(owned.loaded(plan, follow.tables()))) {
            // Another process may have claimed further tables meanwhile.
            FilledTables.read(db, follow.name()).loaded(plan, follow.tables()).write(db, follow.name());
        }
        reportCaptureProblem(copy);
        quiet.reset();
        wrong.clear();
        inspection.restart();
        return new Streaming(
                copy,
                plan,
                plan.tables().values().stream()
                        .map(table -> table.comparison(db, database))
                        .toList(),
                new StreamedChanges(
                        db, follow.name(), keys, plan.tables(), reached.get().revision()));
    }

    private Map<String, SourceTable> readSources(Marker marker) {
        Map<String, SourceTable> found = SourceTable.readAll(db, keys, marker.revision());
        if (!marker.tables().equals(SourceTable.digest(found.values()))) {
            throw new JobBlockedException("the keys under " + keys.descriptions() + " are not those that capture "
                    + follow.source() + " has written; it writes them again within seconds if it runs");
        }
        return found;
    }

    /** Upgrades the record at once, because the capture may forget a loss while this follower is blocked by it. */
    private FilledTables filledTables() {
        FilledTables recorded = FilledTables.read(db, follow.name());
        FilledTables upgraded = recorded.upgraded(keys, sources);
        if (!upgraded.equals(recorded)) {
            upgraded.write(db, follow.name());
        }
        return upgraded;
    }

    private CopyPlan plan(List<Omission> omissions, FilledTables owned, AcceptedLosses accepted) throws SQLException {
        return database.transaction(
                session -> CopyPlan.read(session, follow, catalog, sources, omissions, owned.past(keys, accepted)));
    }

    @Override
    public void repair(boolean replacesForeignRows, LongConsumer compared) throws SQLException, InterruptedException {
        repair(replacesForeignRows, Set.of(), compared);
    }

    /** Repairs the copy, and can also take over the named tables, which have joined it after the first load. */
    public void repair(boolean replacesForeignRows, Set<String> named, LongConsumer compared)
            throws SQLException, InterruptedException {
        AtomicLong total = new AtomicLong();
        CopyMover reporting =
                new CopyMover(db, database, follow, keys, chunk -> compared.accept(total.addAndGet(chunk)));
        Ticker timeout = new Ticker(SetCaptureWorker.HEARTBEAT.multipliedBy(3));
        timeout.restart();
        while (true) {
            enter(catchUp(reporting, true, replacesForeignRows, named));
            if (state instanceof Streaming) {
                return;
            }
            if (timeout.isDue()) {
                throw new JobBlockedException("follower " + follow.name() + " cannot be repaired, because the prefix "
                        + keys.prefix() + " has no recent consistent state of its tables; let capture "
                        + follow.source()
                        + " run until it has finished loading");
            }
            TimeUnit.MILLISECONDS.sleep(MARKER_POLL_PAUSE.minMillis());
        }
    }

    @Override
    public Differences verify(LongConsumer compared) throws SQLException {
        return inspector.verify(own.get(), compared);
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        inspector.check(checks);
    }

    @Override
    public Condition condition() {
        State current = state;
        if (current instanceof Blocked blocked) {
            return blocked.condition();
        }
        return current instanceof Loading || (current instanceof AwaitingTables awaiting && awaiting.isFirstLoad())
                ? Condition.LOADING
                : Condition.RUNNING;
    }

    @Override
    public List<String> notes() {
        String problem = captureProblem;
        return problem.isEmpty()
                ? notes
                : Stream.concat(Stream.of(problem), notes.stream()).toList();
    }

    /** An idle capture writes a marker with each heartbeat, so only a longer time without one is lag. */
    @Override
    public Backlog measure() throws SQLException {
        return database.transaction(session -> CopyState.of(session, follow).findIfCreated(session))
                .map(row -> {
                    Duration lag = row.sinceMoved().minus(SetCaptureWorker.HEARTBEAT);
                    return new Backlog(waiting, 0, lag.isNegative() ? Duration.ZERO : lag, 0, 0)
                            .consistentAt(row.consistentMicros());
                })
                .orElse(Backlog.NONE);
    }

    @Override
    public void close() {
        if (state instanceof Streaming) {
            enter(new Behind());
        }
        inspection.expire();
    }
}
