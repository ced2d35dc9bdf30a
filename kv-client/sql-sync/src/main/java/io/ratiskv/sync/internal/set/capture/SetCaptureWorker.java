package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.Position;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.VerifiableWorker;
import io.ratiskv.sync.internal.relay.RowFloor;
import io.ratiskv.sync.internal.relay.RowRelay;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.PositionTable;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tables of a set in the store. As for a single table, changes, loads and repairs all take one path: a change
 * record is inserted for the key, and the {@link SetRelay} writes the row's current state. This class decides
 * whether a step inspects the source, relays, continues the {@link SetRepairs} or compares.
 */
public final class SetCaptureWorker implements VerifiableWorker {
    /** An idle capture takes a position at this interval, so that its followers can tell that they are current. */
    public static final Duration HEARTBEAT = Duration.ofSeconds(5);

    private static final Duration PRUNING_INTERVAL = Duration.ofSeconds(1);

    /** An attempt to create triggers delays the application's writes to the table, and the next pass. */
    private static final Duration TRIGGER_RETRY = Duration.ofSeconds(3);

    private static final Pause REDEFINED_PAUSE = Pause.of(1_000);
    private static final Pause YIELD_PAUSE = Pause.of(500);
    private static final int RESUME_ATTEMPTS = 3;

    /** A repair that is not part of a running job fails if it makes no progress for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

    private record Open(SetInstallation.Installed set, SetRelay relay, List<TableComparison> comparisons) {}

    private final KvClient db;
    private final CaptureSetSettings set;
    private final SetKeys keys;
    private final Database database;
    private final SetInstallation installation;
    private final ContinuousComparison continuous;
    private final SetRepairs repairs;
    private final SetCaptureStatus status;
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);
    private final Ticker heartbeat = new Ticker(HEARTBEAT);
    private final Ticker pruning = new Ticker(PRUNING_INTERVAL);
    private final Ticker triggerRetry = new Ticker(TRIGGER_RETRY);
    private final TableHolds holds = new TableHolds();
    private final RowFloor floor = RowFloor.ofChanges();
    private volatile @Nullable Open open;
    private volatile boolean isLoading;
    private boolean wasIdle;

    /** The positions below this one have been deleted since the job last opened its tables. */
    private long prunedPosition;

    private boolean wasRedefined;

    public SetCaptureWorker(KvClient db, CaptureSetSettings set) {
        this(db, set, new ContinuousComparison(db, set.name()));
    }

    public SetCaptureWorker(KvClient db, CaptureSetSettings set, ContinuousComparison continuous) {
        this.db = db;
        this.set = set;
        this.keys = new SetKeys(set.prefix());
        this.database = new Database(set.pool());
        this.installation = new SetInstallation(db, database, set);
        this.continuous = continuous;
        this.repairs = new SetRepairs(db, database, installation, holds);
        this.status = new SetCaptureStatus(db, database, set, keys);
    }

    @Override
    public Pause step() throws SQLException {
        try {
            Open current = open;
            if (inspection.isDue() || current == null || (lacksTriggers(current) && triggerRetry.isDue())) {
                return advance(inspect(false));
            }
            try {
                return advance(current);
            } catch (SQLException e) {
                if (!Dialect.isSetupError(e) && !Dialect.isDataError(e)) {
                    throw e;
                }
                // The statement may have been made for columns that have changed since.
                return advance(inspect(false));
            }
        } catch (SQLException | RuntimeException e) {
            status.publishIfBlocked(e);
            throw e;
        }
    }

    private static boolean lacksTriggers(Open current) {
        return current.set().omissions().stream().anyMatch(omission -> !omission.needsOperator());
    }

    private Open inspect(boolean isAccepting) throws SQLException {
        SetInstallation.Installed installed = installation.install(isAccepting);
        Open before = open;
        inspection.restart();
        triggerRetry.restart();
        wasIdle = false;
        if (before != null && before.set().definition().equals(installed.definition()) && isSame(before, installed)) {
            return before;
        }
        holds.retain(Set.of());
        Open opened = new Open(
                installed,
                new SetRelay(db, database, installed, keys, holds, floor, new ColumnRepairs(db, set.name())),
                installed.plan().captured().stream().map(repairs::comparison).toList());
        repairs.abandonIfRedefined(opened.relay());
        open = opened;
        return opened;
    }

    private static boolean isSame(Open before, SetInstallation.Installed installed) {
        return before.set().bookmark().identity().equals(installed.bookmark().identity())
                && before.set().plan().version().isSame(installed.plan().version())
                && before.set().omissions().equals(installed.omissions())
                && before.set().notes().equals(installed.notes());
    }

    private Pause advance(Open current) throws SQLException {
        SetRelay relay = current.relay();
        PositionTable positions = current.set().plan().positions();
        if (heartbeat.isDue()) {
            database.autoCommit(positions::take);
        }
        floor.raise(database, current.set().plan().changes().table(), isLoading);
        Optional<Position> before = relay.markerPosition();
        long began = System.nanoTime();
        SetRelay.Pass pass = wasIdle && relay.isIdle() ? SetRelay.Pass.of(RowRelay.Outcome.IDLE) : relay.pass();
        long slowNanos = floor.isSlow() ? System.nanoTime() - began : 0;
        wasIdle = false;
        if (pass.outcome() == RowRelay.Outcome.REDEFINED) {
            // Two versions of a service with different tables take turns until one has stopped.
            boolean isMigrated = !database.transaction(current.set().plan().version()::isCurrent);
            Pause pause = wasRedefined && !isMigrated ? REDEFINED_PAUSE : Pause.NONE;
            wasRedefined = !isMigrated;
            inspection.expire();
            return pause;
        }
        if (pass.outcome() == RowRelay.Outcome.CONTENDED) {
            return relay.hasYielded() ? YIELD_PAUSE : RowRelay.pauseAfter(pass.outcome(), 0, 0);
        }
        wasRedefined &= pass.outcome() != RowRelay.Outcome.IDLE;
        isLoading = pass.isRewound() || !pass.requests().isEmpty();
        wasIdle = !isLoading && pass.outcome() == RowRelay.Outcome.IDLE;
        Optional<Position> markerPosition = relay.markerPosition();
        boolean isAwaited = markerPosition.isPresent() && !markerPosition.equals(before);
        if (isAwaited) {
            heartbeat.restart();
            if (pruning.isDue()) {
                prunedPosition = database.transaction(
                        session -> positions.deleteBetween(session, prunedPosition, markerPosition.get()));
            }
        }
        if (isLoading) {
            repairs.step(current.set(), relay, pass, this::reopensForInspection);
            return Pause.NONE;
        }
        if (pass.outcome() != RowRelay.Outcome.MORE
                && relay.omissions().equals(current.set().omissions())) {
            repairs.abandon();
            compare(current);
        }
        // While writers take positions, a reader is likely to wait, so changes are not held back to batch them.
        return RowRelay.pauseAfter(pass.outcome(), isAwaited ? 1 : Math.max(1, pass.records()), slowNanos);
    }

    private void compare(Open current) throws SQLException {
        if (set.comparesContinuously()) {
            List<CapturedTable> tables = current.set().plan().captured();
            continuous.step(
                    current.comparisons(), index -> repairs.isComparable(tables.get(index)), (index, suspects) -> {
                        SetCaptureVerification verification = new SetCaptureVerification(
                                db,
                                database,
                                current.set().plan(),
                                current.set().bookmark());
                        int different = verification.countUnexplained(tables.get(index), suspects);
                        if (different > 0) {
                            repairs.request(
                                    current.set().plan(),
                                    List.of(tables.get(index).tag()));
                        }
                        return different;
                    });
        }
    }

    /** Makes the next step inspect the source, if that is due. */
    private boolean reopensForInspection() {
        boolean isDue = inspection.isDue();
        if (isDue) {
            open = null;
        }
        return isDue;
    }

    @Override
    public Differences verify(LongConsumer progress) throws SQLException {
        return SetCaptureVerification.verify(db, database, set, installation, progress);
    }

    @Override
    public void repair(boolean replacesForeignRows, LongConsumer progress) throws SQLException, InterruptedException {
        SetPlan plan = inspect(false).set().plan();
        repairs.request(plan, SetRepairs.allTags(plan));
        Set<String> unreadable = new HashSet<>();
        stepUntil(progress, () -> {
            holds.current().forEach((tag, omission) -> {
                if (omission.needsOperator()) {
                    unreadable.add(tag);
                }
            });
            return !database.transaction(session -> plan.changes().hasRequests(session, unreadable));
        });
        Position end = database.autoCommit(plan.positions()::take);
        stepUntil(
                progress,
                () -> Marker.latest(db, keys)
                        .filter(marker -> marker.position().number() >= end.number())
                        .isPresent());
        Map<String, SourceTable> published = SourceTable.readAll(db, keys, 0);
        List<Omission> omissions =
                Marker.latest(db, keys).map(Marker::omissions).orElse(List.of());
        requireNone(
                "has repaired its other tables",
                omissions.stream()
                        .filter(omission -> status.isHeld(omission, published::containsKey)
                                || unreadable.contains(SetChanges.tagOf(omission.table()))
                                || (!omission.needsOperator()
                                        && published.containsKey(omission.table())
                                        && !plan.vouchesFor(omission.table()))));
    }

    @FunctionalInterface
    private interface Goal {
        boolean isReached() throws SQLException;
    }

    private void stepUntil(LongConsumer progress, Goal goal) throws SQLException, InterruptedException {
        Ticker timeout = new Ticker(STALL_TIMEOUT);
        timeout.restart();
        while (!goal.isReached()) {
            long before = repairs.compared();
            TimeUnit.MILLISECONDS.sleep(step().minMillis());
            if (repairs.compared() > before) {
                progress.accept(repairs.compared());
                timeout.restart();
            } else if (timeout.isDue()) {
                throw new JobBlockedException("the repair of capture " + set.name() + " has made no progress for "
                        + STALL_TIMEOUT.toMinutes() + " minutes; see its status");
            }
        }
    }

    /** Accepts the source as it is, and then runs the action, even if some tables still cannot be captured. */
    public void resume(Runnable onAccepted) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                SetInstallation.Installed installed = inspect(true).set();
                onAccepted.run();
                requireNone(
                        "has resumed its other tables",
                        installed.omissions().stream()
                                .filter(omission -> installed.described().containsKey(omission.table())));
                return;
            } catch (SQLTransientException e) {
                // The running capture reacts to the new triggers, and can commit first.
                if (attempt == RESUME_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void requireNone(String outcome, Stream<Omission> omissions) {
        List<String> reasons = SetInstallation.summary(omissions);
        if (!reasons.isEmpty()) {
            throw new JobBlockedException(
                    "capture " + set.name() + " " + outcome + ", but " + String.join(". Also, ", reasons));
        }
    }

    @Override
    public Condition condition() {
        Open current = open;
        if (isLoading || current == null) {
            return isLoading ? Condition.LOADING : Condition.RUNNING;
        }
        return status.condition(current.set(), current.relay().omissions());
    }

    @Override
    public List<String> notes() {
        Open current = open;
        return current == null
                ? List.of()
                : Stream.concat(
                                SetCaptureStatus.notes(
                                        current.set(), current.relay().omissions())
                                        .stream(),
                                floor.notes().stream())
                        .toList();
    }

    @Override
    public Backlog measure() throws SQLException {
        return status.measure(floor);
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        SetCaptureSetup.check(db, set, installation, checks);
    }

    @Override
    public void close() {
        installation.forgetLocks();
        floor.reset();
        prunedPosition = 0;
        open = null;
    }
}
