package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.Position;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.CaptureVerification;
import io.ratiskv.sync.internal.capture.ChangeTable;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.VerifiableWorker;
import io.ratiskv.sync.internal.relay.BookmarkCheck;
import io.ratiskv.sync.internal.relay.Receipt;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.relay.RowRelay;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.PositionTable;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.SetTrigger;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.OwnTables;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tables of a set in the store. As for a single table, changes, loads and repairs all take one path: a change
 * record is inserted for the key, and the {@link SetRelay} writes the row's current state.
 */
public final class SetCaptureWorker implements VerifiableWorker {
    /** An idle capture takes a position at this interval, so that its followers can tell that they are current. */
    public static final Duration HEARTBEAT = Duration.ofSeconds(5);

    private static final Duration PRUNING_INTERVAL = Duration.ofSeconds(1);

    /** An attempt to create triggers delays the application's writes to the table, and the next pass. */
    private static final Duration TRIGGER_RETRY = Duration.ofSeconds(3);

    private static final int OMISSION_NOTES_MAX = 20;
    private static final Pause REDEFINED_PAUSE = Pause.of(1_000);
    private static final Pause YIELD_PAUSE = Pause.of(500);
    private static final int REQUESTS_PAGE = 500;
    private static final int RESUME_ATTEMPTS = 3;

    /** A repair that is not part of a running job fails if it makes no progress for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

    private record Open(SetInstallation.Installed set, SetRelay relay, List<TableComparison> comparisons) {}

    /** The repair of one table, which deletes its request when it has recorded every difference. */
    private static final class Repair {
        final CapturedTable table;
        final RowId request;
        final TableComparison.Scan scan;
        List<Bytes> unrecorded = List.of();

        Repair(CapturedTable table, RowId request, TableComparison.Scan scan) {
            this.table = table;
            this.request = request;
            this.scan = scan;
        }
    }

    private final KvClient db;
    private final CaptureSetSettings set;
    private final SetKeys keys;
    private final Database database;
    private final SetInstallation installation;
    private final ContinuousComparison continuous;
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);
    private final Ticker heartbeat = new Ticker(HEARTBEAT);
    private final Ticker pruning = new Ticker(PRUNING_INTERVAL);
    private final Ticker triggerRetry = new Ticker(TRIGGER_RETRY);
    private final TableHolds holds = new TableHolds();
    private volatile @Nullable Open open;
    private volatile boolean isLoading;
    private boolean wasIdle;
    private boolean wasRedefined;
    private long compared;

    /** Survives errors, so that the load of a large table does not start again after each of them. */
    private @Nullable Repair repair;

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
            publishIfBlocked(e);
            throw e;
        }
    }

    private static boolean lacksTriggers(Open current) {
        return current.set().omissions().stream().anyMatch(omission -> !omission.needsOperator());
    }

    /** Followers pass the cause on to the readers that wait for a position. The next commit deletes it. */
    private void publishIfBlocked(Exception cause) {
        Condition condition = JobMonitor.conditionOf(cause);
        try {
            if (condition.state() == JobStatus.State.BLOCKED && isOwner(cause)) {
                Bytes problem = Bytes.of("capture " + set.name() + " is blocked: " + condition.problem());
                if (!StoreCalls.at(db, keys.problem(), 0).map(KeyValue::value).equals(Optional.of(problem))) {
                    StoreCalls.commit(db, Txn.of(Put.of(keys.problem(), problem)));
                }
            }
        } catch (KvException | JobBlockedException e) {
            cause.addSuppressed(e);
        }
    }

    private boolean isOwner(Exception cause) {
        return !(cause instanceof JobBlockedException blocked && blocked.isNameTaken())
                && db.get(JobKeys.receiptKey(set.name()))
                        .filter(receipt -> Receipt.decode(receipt).prefix().equals(keys.prefix()))
                        .isPresent();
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
                new SetRelay(db, database, installed, keys, holds, new ColumnRepairs(db, set.name())),
                installed.plan().captured().stream().map(this::comparison).toList());
        if (repair != null && !opened.relay().table(repair.table.tag()).equals(Optional.of(repair.table))) {
            repair = null;
        }
        open = opened;
        return opened;
    }

    private static boolean isSame(Open before, SetInstallation.Installed installed) {
        return before.set().bookmark().identity().equals(installed.bookmark().identity())
                && before.set().plan().version().isSame(installed.plan().version())
                && before.set().omissions().equals(installed.omissions())
                && before.set().notes().equals(installed.notes());
    }

    private TableComparison comparison(CapturedTable table) {
        return CaptureVerification.comparison(
                db, database, table.rows(), table.info().key());
    }

    private Pause advance(Open current) throws SQLException {
        SetRelay relay = current.relay();
        PositionTable positions = current.set().plan().positions();
        if (heartbeat.isDue()) {
            database.autoCommit(positions::take);
        }
        Optional<Position> before = relay.markerPosition();
        SetRelay.Pass pass = wasIdle && relay.isIdle() ? SetRelay.Pass.of(RowRelay.Outcome.IDLE) : relay.pass();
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
                database.update(session -> positions.deleteBelow(session, markerPosition.get()));
            }
        }
        if (isLoading) {
            continueRepairs(current, pass);
            return Pause.NONE;
        }
        if (pass.outcome() != RowRelay.Outcome.MORE
                && relay.omissions().equals(current.set().omissions())) {
            repair = null;
            compare(current);
        }
        // While writers take positions, a reader is likely to wait, so changes are not held back to batch them.
        return RowRelay.pauseAfter(pass.outcome(), isAwaited ? 1 : Math.max(1, pass.records()), 0);
    }

    private void compare(Open current) throws SQLException {
        if (set.comparesContinuously()) {
            List<CapturedTable> tables = current.set().plan().captured();
            continuous.step(current.comparisons(), index -> isComparable(tables.get(index)), (index, suspects) -> {
                SetCaptureVerification verification = new SetCaptureVerification(
                        db, database, current.set().plan(), current.set().bookmark());
                int different = verification.countUnexplained(tables.get(index), suspects);
                if (different > 0) {
                    request(current, List.of(tables.get(index).tag()));
                }
                return different;
            });
        }
    }

    /** A table that has no changes is no omission, although it is locked. */
    private boolean isComparable(CapturedTable table) throws SQLException {
        boolean isReadable = isReadable(table);
        holds.retain(Set.of());
        return isReadable;
    }

    /** A comparison would wait long for a lock, and the other tables with it. */
    private boolean isReadable(CapturedTable table) throws SQLException {
        return database.transaction(session -> {
            TableHolds.limitLockWaits(session);
            try {
                // PostgreSQL rejects a cached statement whose result has changed its types.
                session.any("SELECT 1 FROM (SELECT "
                        + table.rows().values().columns().stream()
                                .map(column -> session.dialect().quote(column.name()))
                                .collect(Collectors.joining(", "))
                        + " FROM " + session.name(table.info().name()) + " LIMIT 0) probe");
                return true;
            } catch (SQLException e) {
                holds.hold(table, e);
                session.connection().rollback();
                return false;
            }
        });
    }

    private void request(Open current, List<String> tags) throws SQLException {
        database.update(session -> current.set().plan().changes().request(session, tags));
    }

    private static List<String> allTags(Open current) {
        return current.set().plan().captured().stream().map(CapturedTable::tag).toList();
    }

    /** Compares one chunk. The next pass moves its change records. */
    private void continueRepairs(Open current, SetRelay.Pass pass) throws SQLException {
        SetChanges changes = current.set().plan().changes();
        if (pass.isRewound()) {
            Bookmark bookmark = current.set().bookmark();
            installation.continuePositions(current.set().plan().positions(), bookmark);
            database.update(session -> {
                long due = bookmark.lock(session).repairsDue();
                if (due > 0) {
                    changes.request(session, allTags(current));
                    bookmark.completeRepair(session, due);
                }
            });
            repair = null;
            return;
        }
        if (repair == null || !pass.requests().contains(repair.table.tag())) {
            // Several processes are then likely to repair different tables.
            List<String> tags = List.copyOf(pass.requests());
            repair = start(current, tags.get(ThreadLocalRandom.current().nextInt(tags.size())));
        }
        Repair running = repair;
        if (running == null || !isReadable(running.table)) {
            return;
        }
        while (running.unrecorded.isEmpty() && !running.scan.isDone()) {
            long before = running.scan.compared();
            running.unrecorded = running.scan.next();
            compared += running.scan.compared() - before;
            if (running.scan.compared() - before == KeyedTable.KEYS_MAX) {
                break;
            }
        }
        database.update(session -> {
            changes.record(session, running.table, running.unrecorded);
            if (running.scan.isDone()) {
                changes.table().delete(session, List.of(running.request));
            }
        });
        running.unrecorded = List.of();
        if (running.scan.isDone()) {
            repair = null;
        }
    }

    /** Several requests are replaced by a new one, which no repair that has already begun will delete. */
    private @Nullable Repair start(Open current, String tag) throws SQLException {
        SetChanges changes = current.set().plan().changes();
        CapturedTable table = current.relay().table(tag).orElseThrow();
        while (true) {
            List<RowId> requests = database.transaction(session -> changes.requests(session, tag, REQUESTS_PAGE));
            if (requests.size() <= 1) {
                return requests.isEmpty()
                        ? null
                        : new Repair(table, requests.get(0), comparison(table).scan(0));
            }
            database.update(session -> {
                if (changes.table().delete(session, requests) > 0) {
                    changes.request(session, List.of(tag));
                }
            });
            if (inspection.isDue()) {
                // A trigger that no longer fits its table requests a repair with every write.
                open = null;
                return null;
            }
        }
    }

    @Override
    public Differences verify(LongConsumer progress) throws SQLException {
        Map<String, SourceTable> known = SourceTable.readAll(db, keys, 0);
        SetPlan plan = installation.plan(known);
        Bookmark bookmark = database.transaction(session -> Bookmark.findIfCreated(
                        session, set.name(), plan.changes().table().name()))
                .orElseThrow(() -> new JobBlockedException("capture " + set.name() + " has never run; start it first"));
        List<Omission> omissions = new ArrayList<>(installation.omissions(plan, known));
        // Only a pass finds an oversized row.
        Marker.latest(db, keys).stream()
                .flatMap(marker -> marker.omissions().stream())
                .filter(omission -> omission.cause() == Omission.Cause.BLOCKED && plan.vouchesFor(omission.table()))
                .forEach(omissions::add);
        return new SetCaptureVerification(db, database, plan, bookmark).run(set.name(), known, omissions, progress);
    }

    @Override
    public void repair(boolean replacesForeignRows, LongConsumer progress) throws SQLException, InterruptedException {
        Open first = inspect(false);
        request(first, allTags(first));
        SetPlan plan = first.set().plan();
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
                        .filter(omission -> isHeld(omission, published::containsKey)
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
            long before = compared;
            TimeUnit.MILLISECONDS.sleep(step().minMillis());
            if (compared > before) {
                progress.accept(compared);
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

    /**
     * Returns whether an omission needs the capture's operator even if no follower uses it, because keys can be read
     * directly.
     */
    private boolean isHeld(Omission omission, Predicate<String> isPublished) {
        return set.tables().included().isEmpty()
                ? omission.cause() == Omission.Cause.BLOCKED && isPublished.test(omission.table())
                : omission.needsOperator() && omission.columns().isEmpty();
    }

    @Override
    public Condition condition() {
        Open current = open;
        if (isLoading || current == null) {
            return isLoading ? Condition.LOADING : Condition.RUNNING;
        }
        return current.relay().omissions().stream()
                .filter(omission -> isHeld(omission, current.set().described()::containsKey))
                .findFirst()
                .map(omission -> new Condition(JobStatus.State.HOLDING, omission.reason()))
                .orElse(Condition.RUNNING);
    }

    @Override
    public List<String> notes() {
        Open current = open;
        if (current == null) {
            return List.of();
        }
        List<Omission> omissions = current.relay().omissions();
        Stream<String> reasons = omissions.stream()
                .sorted(Comparator.comparing((Omission omission) -> omission.cause() != Omission.Cause.BLOCKED))
                .limit(OMISSION_NOTES_MAX)
                .map(Omission::reason);
        Stream<String> rest = omissions.size() > OMISSION_NOTES_MAX
                ? Stream.of(omissions.size() - OMISSION_NOTES_MAX + " more tables are not current in the store")
                : Stream.empty();
        return Stream.concat(current.set().notes().stream(), Stream.concat(reasons, rest))
                .toList();
    }

    @Override
    public Backlog measure() throws SQLException {
        Backlog backlog = database.transaction(session -> {
            RelayTable table = ChangeTable.of(set.name(), SchemaCatalog.ownTable(session, set.schema(), ""));
            return OwnTables.exists(session, table.name())
                    ? RowRelay.measure(
                            session,
                            Bookmark.findIfCreated(session, set.name(), table.name()),
                            table,
                            new RowRelay.Memory())
                    : Backlog.NONE;
        });
        try {
            Optional<Marker> marker = Marker.latest(db, keys);
            long held = marker.map(Marker::omissions).orElse(List.of()).stream()
                    .filter(omission -> isHeld(
                            omission,
                            table -> StoreCalls.at(db, keys.description(table), 0)
                                    .isPresent()))
                    .count();
            return new Backlog(backlog.waiting(), held, backlog.lag(), backlog.rewinds(), backlog.duplicates())
                    .consistentAt(marker.map(Marker::timeMicros).orElse(0L));
        } catch (KvException e) {
            // The job's state reports the store's failure, and the backlog matters most then.
            return backlog;
        }
    }

    /** Returns the tables as the capture would publish them, by name. Does not call the store. */
    public static Map<String, SourceTable> describe(CaptureSetSettings set) throws SQLException {
        return new Database(set.pool())
                .transaction(session -> planAlone(session, set).descriptions(Map.of()));
    }

    private static SetPlan planAlone(Session session, CaptureSetSettings set) throws SQLException {
        SchemaCatalog catalog = new SchemaCatalog(set.schema());
        catalog.refresh(session);
        // Without the store, the triggers tell which tables a capture that has run knows.
        Set<String> known =
                SetDialect.of(session.dialect())
                        .installedTriggers(session, set.name(), catalog.schema())
                        .values()
                        .stream()
                        .map(SetTrigger.Found::table)
                        .collect(Collectors.toSet());
        return SetPlan.read(session, set, catalog, known, Map.of(), false);
    }

    public static List<String> ddl(CaptureSetSettings set) throws SQLException {
        return new Database(set.pool()).transaction(session -> {
            SetPlan plan = planAlone(session, set);
            RelayTable changes = plan.changes().table();
            List<String> statements = new ArrayList<>(Bookmark.ddl(session, changes.name()));
            statements.add(plan.changes().createTable(session.dialect()));
            statements.add(changes.grant(session));
            statements.add(plan.positions().createTable(session.dialect()));
            statements.add(session.grantStatement(
                    String.join(", ", PositionTable.PRIVILEGES),
                    plan.positions().table()));
            for (CapturedTable table : plan.tables().values()) {
                statements.add(session.grantStatement(
                        session.dialect().capturePrivileges(), table.info().name()));
            }
            plan.triggers().forEach(trigger -> statements.addAll(plan.statements(trigger)));
            plan.obsoleteTriggers().forEach(trigger -> statements.add(trigger.drop()));
            return statements;
        });
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        String job = set.name();
        boolean creates = set.createsTables();
        checks.ownKeys(job);
        checks.permitted(job, "read on the prefix " + keys.prefix(), Range.prefix(keys.prefix()));
        checks.permitted(job, "write on the prefix " + keys.prefix(), Delete.prefix(keys.prefix()));
        boolean isPermitted = checks.problems().isEmpty();
        Map<String, SourceTable> known = isPermitted ? SourceTable.readAll(db, keys, 0) : Map.of();
        SetPlan plan = installation.plan(known);
        plan.notes().forEach(checks::note);
        plan.storageNote().ifPresent(checks::note);
        TableName changes = plan.changes().table().name();
        checks.ownTable(changes, creates, "new_key", RelayTable.PRIVILEGES);
        checks.ownTable(plan.positions().table(), creates, "number", PositionTable.PRIVILEGES);
        BookmarkCheck.run(checks, job, changes, creates);
        for (CapturedTable table : plan.tables().values()) {
            checks.privileges(
                    table.info().name(),
                    table.rows().values().columns().stream().map(Column::name).toList(),
                    "SELECT");
        }
        List<Omission> required = new ArrayList<>();
        for (Omission omission : installation.omissions(plan, known)) {
            boolean isNew = !known.isEmpty()
                    && !known.containsKey(omission.table())
                    && set.tables().included().isEmpty();
            if (isNew || omission.cause() == Omission.Cause.GONE) {
                checks.note(omission.reason());
            } else {
                required.add(omission);
            }
        }
        SetInstallation.summary(required.stream()).forEach(checks::add);
        if (isPermitted) {
            installation.requireEmptyPrefixIfNew();
        }
    }

    @Override
    public void close() {
        installation.forgetLocks();
        open = null;
    }
}
