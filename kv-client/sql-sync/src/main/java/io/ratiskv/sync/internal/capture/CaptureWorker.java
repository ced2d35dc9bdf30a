package io.ratiskv.sync.internal.capture;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Range;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.VerifiableWorker;
import io.ratiskv.sync.internal.relay.BookmarkCheck;
import io.ratiskv.sync.internal.relay.Receipt;
import io.ratiskv.sync.internal.relay.ReceiptChain;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowFloor;
import io.ratiskv.sync.internal.relay.RowRelay;
import io.ratiskv.sync.internal.settings.CaptureSettings;
import io.ratiskv.sync.internal.settings.TableRef;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.Triggers;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.OwnTables;
import io.ratiskv.sync.internal.state.StoreCalls;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of a table in the store. Changes, the initial load and repairs all take one path: a change record is
 * inserted for the key, and the relay writes the row's current state.
 */
public final class CaptureWorker implements VerifiableWorker {
    private static final Duration REPAIR_POLL_INTERVAL = Duration.ofSeconds(1);

    /** A repair that is not part of a running job fails if its change records are not relayed within this time. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(10);

    /** The SQL state of a conflict that a retry resolves. */
    private static final String SERIALIZATION_FAILURE = "40001";

    private record Open(
            CapturePlan plan,
            Bookmark bookmark,
            RowRelay<ChangeTable.ChangeRecord> relay,
            String triggerProblem,
            List<String> notes) {}

    private final KvClient db;
    private final CaptureSettings capture;
    private final Database database;
    private final CaptureTriggers triggers;
    private final UntriggeredRestore restore;
    private final KeyForms forms;
    private final ContinuousComparison continuous;
    private final RowRelay.Memory memory = new RowRelay.Memory(RowFloor.ofChanges());
    private final Ticker inspection = new Ticker(INSPECTION_INTERVAL);
    private final Ticker repairPoll = new Ticker(REPAIR_POLL_INTERVAL);
    private volatile @Nullable Open open;
    private volatile boolean isRepairDue;

    /** Survives errors, so that the load of a large table does not start again after each of them. */
    private @Nullable CaptureRepair repair;

    public CaptureWorker(KvClient db, CaptureSettings capture) {
        this(db, capture, new ContinuousComparison(db, capture.name()));
    }

    public CaptureWorker(KvClient db, CaptureSettings capture, ContinuousComparison continuous) {
        this.db = db;
        this.capture = capture;
        this.database = new Database(capture.pool());
        this.triggers = new CaptureTriggers(db, database, capture);
        this.restore = new UntriggeredRestore(db, database, capture.name());
        this.forms = new KeyForms(db, capture.name(), capture.prefix());
        this.continuous = continuous;
    }

    @Override
    public Pause step() throws SQLException {
        Open current = open;
        if (inspection.isDue() || current == null) {
            current = inspect();
            repairPoll.expire();
        }
        try {
            return advance(current);
        } catch (SQLException e) {
            throw current.plan().source().explain(e, () -> plan().source());
        }
    }

    private Pause advance(Open current) throws SQLException {
        if (repair == null && current.triggerProblem().isEmpty() && repairPoll.isDue()) {
            claimRepair(current);
        }
        long start = System.nanoTime();
        RowRelay.Outcome outcome = current.relay().step();
        if (outcome == RowRelay.Outcome.REDEFINED) {
            open = null;
            // Two versions of a service with different columns take turns until one has stopped.
            return Pause.of(REPAIR_POLL_INTERVAL.toMillis());
        }
        Pause pause = current.relay().pauseAfter(outcome, System.nanoTime() - start);
        if (repair != null) {
            return continueRepair(current, repair) ? Pause.NONE : pause;
        }
        if (capture.comparesContinuously()
                && !isRepairDue
                && outcome != RowRelay.Outcome.MORE
                && current.triggerProblem().isEmpty()) {
            compare(current);
        }
        return pause;
    }

    private void compare(Open current) throws SQLException {
        TableComparison comparison = CaptureVerification.comparison(db, database, current.plan());
        continuous.step(
                comparison,
                suspects -> CaptureVerification.correct(
                        comparison, current.plan(), current.bookmark(), forms.own(suspects)));
    }

    private void requestRepair(Bookmark bookmark) throws SQLException {
        database.update(session -> {
            bookmark.requestRepair(session);
            bookmark.releaseRepair(session);
        });
        isRepairDue = true;
        repairPoll.expire();
    }

    /** Reads the table's definition, creates what is missing, and requests a repair if anything has changed. */
    private Open inspect() throws SQLException {
        // A capture that is refused must not leave triggers, whose change records nothing would delete.
        requireEmptyPrefixIfNew();
        CapturedColumns columns = CapturedColumns.read(db, capture);
        // After a key column was renamed, the application's writes need new triggers even if the capture is blocked.
        Optional<SeenTable> seen = SeenTable.read(db, capture.name());
        Installed installed = install(creation(), seen, columns);
        CapturePlan plan = installed.plan();
        Bookmark bookmark = installed.bookmark();
        ReceiptChain chain = chain(installed);
        chain.startIfNew();
        String definition = plan.definition();
        RowRelay<ChangeTable.ChangeRecord> relay = new RowRelay<>(
                new RowRelay.Parts(database, bookmark, plan.changes().table(), chain, definition),
                new CapturedRows(database, plan, capture.topic(), () -> {
                    requestRepair(bookmark);
                    inspection.expire();
                }),
                memory,
                System::nanoTime);
        relay.reconcile();
        columns.requireKept(plan);
        record(columns, plan);
        if (forms.include(plan.source().keys())) {
            requestRepair(bookmark);
        }
        SourceSchema.of(capture.name(), plan.source()).publish(db);
        if (!database.autoCommit(bookmark::read).definition().equals(definition)) {
            database.update(session -> {
                if (!bookmark.lock(session).definition().equals(definition)) {
                    bookmark.define(session, definition);
                    bookmark.requestRepair(session);
                    bookmark.releaseRepair(session);
                }
            });
        } else if (seen.isPresent() && !seen.get().layout().equals(plan.layout()) && !plan.lacksTriggers()) {
            requestRepair(bookmark);
        }
        // Without its triggers, the table may be one that a restore has just begun to load.
        if (seen.isEmpty() || (!plan.lacksTriggers() && !seen.get().equals(SeenTable.of(plan)))) {
            SeenTable.of(plan).write(db, capture.name());
        }
        if (repair != null && !repair.isFor(plan)) {
            repair = null;
        }
        Open opened = new Open(plan, bookmark, relay, installed.triggerProblem(), installed.notes());
        open = opened;
        return opened;
    }

    private void record(CapturedColumns columns, CapturePlan plan) throws SQLException {
        if (!columns.replace(plan) && !CapturedColumns.read(db, capture).matches(plan)) {
            throw new SQLTransientException(
                    "another process has just changed the columns of capture " + capture.name(), SERIALIZATION_FAILURE);
        }
    }

    private record Installed(CapturePlan plan, Bookmark bookmark, String triggerProblem, List<String> notes) {}

    /** @param seen empty to accept a table that has been replaced */
    private Installed install(CreationPolicy creation, Optional<SeenTable> seen, CapturedColumns columns)
            throws SQLException {
        CapturePlan plan = plan();
        TableName changes = plan.changes().table().name();
        OwnTables.ensure(
                database,
                changes,
                creation,
                plan.changes().createTable(plan.source().dialect()));
        Bookmark bookmark = Bookmark.open(database, capture.name(), changes, creation);
        // A dump of PostgreSQL adds the key after the rows, and new change records could take the ids of those.
        if (database.transaction(new TableRef(changes.schema(), changes.name())::describe)
                .key()
                .isEmpty()) {
            throw new JobBlockedException("table " + changes + " has no primary key. If a restore is in progress, the"
                    + " capture continues after it; otherwise add the primary key (id)");
        }
        triggers.requireNoRestore(plan, seen, columns);
        restore.requireNone(plan, seen);
        // The layout includes the change table, which may be new.
        CaptureTriggers.Outcome outcome = triggers.ensure(creation.isKnown() ? plan : plan());
        return new Installed(outcome.plan(), bookmark, outcome.problem(), outcome.notes());
    }

    private CreationPolicy creation() {
        return CreationPolicy.unlessKnown(
                db,
                capture.createsTables(),
                Remedy.SEND,
                "run 'kvctl sync resume FILE " + capture.name() + " --send', but not during a restore; the capture"
                        + " then replaces the keys under its prefix",
                JobKeys.receiptKey(capture.name()));
    }

    private CapturePlan plan() throws SQLException {
        return CapturePlan.read(database, capture);
    }

    private ReceiptChain chain(Installed installed) {
        return new ReceiptChain(
                db,
                database,
                capture.name(),
                capture.prefix(),
                installed.bookmark(),
                installed.plan().changes().table());
    }

    private void requireEmptyPrefixIfNew() {
        StoreCalls.requireEmptyPrefixIfNew(
                db, capture.name(), capture.prefix(), "run 'kvctl sync resume' with --send to replace them");
    }

    private void claimRepair(Open current) throws SQLException {
        isRepairDue = database.autoCommit(current.bookmark()::read).repairsDue() > 0;
        if ((isRepairDue || !capture.repairInterval().isZero())
                && database.transaction(session -> current.bookmark().claimRepair(session, capture.repairInterval()))) {
            startRepair(current);
        }
    }

    private CaptureRepair startRepair(Open current) throws SQLException {
        repair = new CaptureRepair(
                CaptureVerification.comparison(db, database, current.plan()),
                current.plan(),
                forms,
                database.autoCommit(current.bookmark()::read));
        return repair;
    }

    /** Returns false if the repair waits for the relay. */
    private boolean continueRepair(Open current, CaptureRepair running) throws SQLException {
        CaptureRepair.Progress progress = running.advance(current.bookmark(), current.relay());
        if (progress == CaptureRepair.Progress.DONE) {
            repair = null;
            repairPoll.expire();
        }
        return progress != CaptureRepair.Progress.WAITING_FOR_RELAY;
    }

    @Override
    public Differences verify(LongConsumer progress) throws SQLException {
        CapturedColumns columns = CapturedColumns.read(db, capture);
        CapturePlan plan = plan();
        columns.requireKept(plan);
        return CaptureVerification.run(db, database, capture.name(), plan, progress);
    }

    @Override
    public void repair(boolean replacesForeignRows, LongConsumer progress) throws SQLException, InterruptedException {
        Open current = inspect();
        if (!current.triggerProblem().isEmpty()) {
            throw new JobBlockedException(current.triggerProblem());
        }
        CaptureRepair running = startRepair(current);
        Ticker timeout = new Ticker(DRAIN_TIMEOUT);
        timeout.restart();
        while (repair != null) {
            RowRelay.Outcome outcome = current.relay().step();
            if (outcome == RowRelay.Outcome.REDEFINED) {
                throw new JobBlockedException(
                        "a process runs capture " + capture.name() + " with other columns, or the table"
                                + " has just changed; use the same definition, and repair again");
            }
            if (continueRepair(current, running)) {
                progress.accept(running.compared());
                timeout.restart();
            } else if (timeout.isDue()) {
                throw new JobBlockedException(
                        "the waiting changes of capture " + capture.name() + " were not relayed within "
                                + DRAIN_TIMEOUT.toMinutes() + " minutes; repair again when its lag is lower");
            } else {
                TimeUnit.MILLISECONDS.sleep(
                        current.relay().pauseAfter(outcome, 0).minMillis());
            }
        }
    }

    public void resume() throws SQLException {
        CapturedColumns columns = CapturedColumns.read(db, capture);
        Installed installed = install(CreationPolicy.of(capture.createsTables()), Optional.empty(), columns);
        // An operator who decides on another database or prefix has not been told of a lost column yet.
        if (db.get(JobKeys.receiptKey(capture.name()))
                .map(Receipt::decode)
                .filter(receipt ->
                        receipt.identity().equals(installed.bookmark().identity())
                                && receipt.prefix().equals(capture.prefix()))
                .isPresent()) {
            record(columns, installed.plan());
            for (String column : columns.lost(installed.plan())) {
                System.getLogger("io.ratiskv.sync")
                        .log(
                                Level.WARNING,
                                "capture {0} continues without column {1}, which keeps its last values in the tables of"
                                        + " the followers that do not list it and may read the schema",
                                capture.name(),
                                column);
            }
        }
        if (db.get(JobKeys.receiptKey(capture.name()))
                .filter(receipt -> !Receipt.decode(receipt).prefix().equals(capture.prefix()))
                .isPresent()) {
            forms.doubtOtherForms();
        }
        ReceiptChain chain = chain(installed);
        chain.startIfNew();
        chain.resume(true, false);
        if (!capture.usesTriggers()) {
            // This accepts a table that has been replaced. The empty layout requests a repair.
            new SeenTable(installed.plan().incarnation().created(), "").write(db, capture.name());
        }
        if (CaptureTriggers.mayBeRestoring(installed.plan(), SeenTable.read(db, capture.name()))) {
            throw new JobBlockedException(installed.triggerProblem());
        }
        // The new definition stops the processes that still have the previous prefix.
        inspect();
    }

    @Override
    public Condition condition() {
        Open current = open;
        if (current != null && !current.triggerProblem().isEmpty()) {
            return new Condition(JobStatus.State.BLOCKED, current.triggerProblem());
        }
        Optional<String> doubt = forms.problem();
        if (doubt.isPresent()) {
            return new Condition(JobStatus.State.BLOCKED, doubt.get());
        }
        Condition relaying = memory.holds().condition();
        return isRepairDue && relaying.problem().isEmpty() ? Condition.LOADING : relaying;
    }

    @Override
    public List<String> notes() {
        Open current = open;
        return current == null
                ? List.of()
                : Stream.of(current.notes(), forms.notes(), memory.floor().notes())
                        .flatMap(List::stream)
                        .toList();
    }

    @Override
    public Backlog measure() throws SQLException {
        return database.transaction(session -> {
            RelayTable table = ChangeTable.of(capture.name(), capture.table().resolve(session));
            if (!OwnTables.exists(session, table.name())) {
                return Backlog.NONE;
            }
            return RowRelay.measure(
                    session, Bookmark.findIfCreated(session, capture.name(), table.name()), table, memory);
        });
    }

    public static List<String> ddl(CaptureSettings capture) throws SQLException {
        return new Database(capture.pool()).transaction(session -> {
            CapturePlan plan = CapturePlan.read(session, capture);
            RelayTable changes = plan.changes().table();
            List<String> statements = new ArrayList<>(Bookmark.ddl(session, changes.name()));
            statements.add(plan.changes().createTable(session.dialect()));
            statements.addAll(changes.grants(session));
            statements.add(session.grantStatement(
                    capture.usesTriggers() ? session.dialect().capturePrivileges() : "SELECT",
                    plan.info().name()));
            plan.triggers().ifPresent(triggers -> {
                statements.addAll(triggers.freeingNames());
                statements.addAll(triggers.statements());
            });
            return statements;
        });
    }

    public static List<String> ddlBeforeMigration(CaptureSettings capture) throws SQLException {
        return CapturePlan.read(new Database(capture.pool()), capture)
                .triggers()
                .map(Triggers::beforeMigration)
                .orElse(List.of());
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        String job = capture.name();
        checks.ownKeys(job);
        checks.permitted(job, "read on the prefix " + capture.prefix(), Range.prefix(capture.prefix()));
        checks.permitted(job, "write on the prefix " + capture.prefix(), Delete.of(KeyRange.prefix(capture.prefix())));
        if (!capture.topic().isEmpty()) {
            checks.permitted(job, "send on the topic " + capture.topic(), Message.toTopic(capture.topic()));
        }
        boolean isPermitted = checks.problems().isEmpty();
        TableName changes = ChangeTable.of(job, database.autoCommit(capture.table()::resolve))
                .name();
        checks.ownTable(changes, capture.createsTables(), "new_key", RelayTable.PRIVILEGES);
        BookmarkCheck.run(checks, job, changes, capture.createsTables());
        CapturePlan plan = plan();
        checks.privileges(
                plan.info().name(),
                Stream.concat(plan.info().key().stream(), plan.source().values().columns().stream())
                        .map(Column::name)
                        .toList(),
                "SELECT");
        triggers.check(plan, checks);
        if (isPermitted) {
            requireEmptyPrefixIfNew();
            db.get(JobKeys.receiptKey(job))
                    .map(receipt -> Receipt.decode(receipt).prefix())
                    .filter(previous -> !previous.equals(capture.prefix()))
                    .ifPresent(previous -> checks.add("job " + job + " has so far written to the prefix " + previous
                            + "; to let it replace the keys under " + capture.prefix()
                            + " instead, run 'kvctl sync resume' with --send"));
            CapturedColumns columns = CapturedColumns.read(db, capture);
            columns.requireKept(plan());
            if (checks.problems().isEmpty()) {
                triggers.requireNoRestore(plan, SeenTable.read(db, job), columns);
            }
        }
    }

    @Override
    public void close() {
        open = null;
        memory.floor().reset();
    }
}
