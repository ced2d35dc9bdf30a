package io.ratiskv.sync.internal.outbox;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.job.PublishedStatus;
import io.ratiskv.sync.internal.job.RestorePause;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.relay.BookmarkCheck;
import io.ratiskv.sync.internal.relay.ReceiptChain;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.Remedies;
import io.ratiskv.sync.internal.relay.RowFloor;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.relay.RowRelay;
import io.ratiskv.sync.internal.relay.RowRetention;
import io.ratiskv.sync.internal.settings.OutboxSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.MessageLoss;
import io.ratiskv.sync.internal.state.OwnTables;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Relays the rows of an outbox. */
public final class OutboxWorker implements Worker {
    private final KvClient db;
    private final OutboxSettings outbox;
    private final RetentionCap cap;
    private final RestorePause restorePause;
    private final Database database;
    private final LongSupplier nanoTime;
    private final RowRelay.Memory memory = new RowRelay.Memory(RowFloor.ofOutbox());
    private final Ticker reconciliation = new Ticker(INSPECTION_INTERVAL);
    private final Ticker watch = new Ticker(INSPECTION_INTERVAL);
    private final Ticker pruning = new Ticker(INSPECTION_INTERVAL);
    private @Nullable RowRelay<OutboxRows.Row> relay;
    private RowRetention retention = RowRetention.NONE;

    private volatile Optional<String> lossOfKeptRows = Optional.empty();
    private volatile List<String> storeNotes = List.of();
    private volatile List<String> storeLosses = List.of();

    public OutboxWorker(KvClient db, OutboxSettings outbox) {
        this(db, outbox, System::nanoTime);
    }

    public OutboxWorker(KvClient db, OutboxSettings outbox, LongSupplier nanoTime) {
        this(db, outbox, nanoTime, RetentionCap.of(outbox.retention()));
    }

    public OutboxWorker(KvClient db, OutboxSettings outbox, LongSupplier nanoTime, RetentionCap cap) {
        this.db = db;
        this.nanoTime = nanoTime;
        this.cap = cap;
        this.outbox = outbox;
        this.restorePause = new RestorePause(db, outbox.name());
        this.database = new Database(outbox.pool());
    }

    @Override
    public Pause step() throws SQLException {
        RowRelay<OutboxRows.Row> current = relay != null ? relay : open();
        if (reconciliation.isDue()) {
            current.reconcile();
            retention.catchUp();
            inspect();
        }
        // After the reconciliation, so that an operator sees a loss before accepting the restore.
        restorePause.requireRunning("the outbox sends nothing");
        long start = System.nanoTime();
        RowRelay.Outcome outcome;
        try {
            outcome = current.step();
        } catch (CompactedException | FutureRevisionException e) {
            restorePause.expire();
            return Pause.NONE;
        }
        if (outcome == RowRelay.Outcome.REDEFINED) {
            throw new JobBlockedException("the bookmark of job " + outbox.name()
                    + " is not that of an outbox; choose another" + " name and table");
        }
        Pause pause = current.pauseAfter(outcome, System.nanoTime() - start);
        if ((outcome == RowRelay.Outcome.IDLE || outcome == RowRelay.Outcome.DRAINED) && watch.isDue()) {
            current.recordWatch();
        }
        if (outcome != RowRelay.Outcome.CONTENDED && pruning.isDue() && retention.prune()) {
            pruning.expire();
            return Pause.NONE;
        }
        return pause;
    }

    private RowRelay<OutboxRows.Row> open() throws SQLException {
        CreationPolicy creation = creation(db, outbox);
        inspect();
        OutboxRows rows = OutboxRows.open(database, outbox, creation).guardedBy(() -> List.of(restorePause.fence()));
        Bookmark bookmark = bookmark(rows, creation);
        if (!creation.isKnown()) {
            // There is no receipt until the first message.
            StoreCalls.commit(db, Txn.of(Put.of(JobKeys.tablesKey(outbox.name()), "")));
        }
        retention = outbox.keepsRelayed()
                ? OutboxRetention.open(db, outbox, bookmark, rows.table(), OutboxRetention.creation(db, outbox), cap)
                : new UnkeptRows(db, database, outbox.name(), bookmark);
        relay = new RowRelay<>(
                new RowRelay.Parts(database, bookmark, rows.table(), chain(rows, bookmark), ""),
                rows,
                memory,
                nanoTime);
        reconciliation.expire();
        watch.expire();
        pruning.expire();
        return relay;
    }

    /** Reads the notes that depend on the store. */
    public void inspect() {
        String job = outbox.name();
        storeLosses = MessageLoss.addTo(List.of(), db, job);
        storeNotes = outbox.keepsRelayed() || !hasKept(db, job)
                ? List.of()
                : List.of("the outbox has kept its relayed rows, but this relay's keep-relayed is 0, so a restore of"
                        + " the store can lose messages. Give every relay the same period; or, to keep no rows, drop"
                        + " the table kv_relayed_" + job + ", delete the job's row in kv_retention and the key "
                        + JobKeys.lineageKey(job));
    }

    public static boolean hasKept(Kv db, String job) {
        return !db.range(Range.key(JobKeys.lineageKey(job)).withKeysOnly())
                .entries()
                .isEmpty();
    }

    public static CreationPolicy creation(Kv db, OutboxSettings outbox) {
        return CreationPolicy.unlessKnown(
                db,
                outbox.createsTables(),
                Remedy.SEND,
                Remedies.TAKE_OVER,
                JobKeys.receiptKey(outbox.name()),
                JobKeys.tablesKey(outbox.name()));
    }

    private Bookmark bookmark(OutboxRows rows, CreationPolicy creation) throws SQLException {
        return Bookmark.open(database, outbox.name(), rows.table().name(), creation);
    }

    private ReceiptChain chain(OutboxRows rows, Bookmark bookmark) {
        return new ReceiptChain(db, database, outbox.name(), "", bookmark, rows.table(), retention);
    }

    @Override
    public List<String> losses() {
        return Stream.concat(lossOfKeptRows.stream(), storeLosses.stream()).toList();
    }

    @Override
    public List<String> notes() {
        return Stream.of(
                        lossOfKeptRows.stream().toList(),
                        storeNotes,
                        storeLosses,
                        cap.notes(),
                        memory.floor().notes())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public Condition condition() {
        return memory.holds().condition();
    }

    @Override
    public Backlog measure() throws SQLException {
        return database.transaction(session -> {
            RelayTable table = new RelayTable(outbox.table().resolve(session));
            if (!OwnTables.exists(session, table.name())) {
                return Backlog.NONE;
            }
            if (outbox.keepsRelayed()) {
                lossOfKeptRows = retentionRow(table.name()).loss(session);
            }
            return RowRelay.measure(
                    session, Bookmark.findIfCreated(session, outbox.name(), table.name()), table, memory);
        });
    }

    private RetentionRow retentionRow(TableName table) {
        return new RetentionRow(outbox.name(), table);
    }

    public static List<String> ddl(OutboxSettings outbox) throws SQLException {
        return new Database(outbox.pool()).autoCommit(session -> {
            RelayTable table = new RelayTable(outbox.table().resolve(session));
            List<String> statements = new ArrayList<>(Bookmark.ddl(session, table.name()));
            statements.add(OutboxRows.createTable(session.dialect(), table));
            statements.addAll(table.grants(session));
            if (outbox.keepsRelayed()) {
                statements.addAll(OutboxRetention.ddl(session, outbox.name(), table));
            }
            return statements;
        });
    }

    @Override
    public void check(SetupChecks checks) throws SQLException {
        checks.ownKeys(outbox.name());
        TableName table = database.autoCommit(outbox.table()::resolve);
        checks.ownTable(table, outbox.createsTables(), "created_us", RelayTable.PRIVILEGES);
        BookmarkCheck.run(checks, outbox.name(), table, outbox.createsTables());
        if (outbox.keepsRelayed()) {
            checkRetention(checks, table);
        }
        if (checks.problems().isEmpty()) {
            inspect();
            Bookmark.requireIfKnown(database, outbox.name(), table, creation(db, outbox));
            if (outbox.keepsRelayed()) {
                lossOfKeptRows = database.transaction(retentionRow(table)::loss);
            }
            notes().forEach(checks::note);
        }
    }

    private void checkRetention(SetupChecks checks, TableName table) throws SQLException {
        TableName relayed = new RelayedTable(outbox.name(), new RelayTable(table)).name();
        SetupChecks own = new SetupChecks(db, database);
        own.ownTable(relayed, outbox.createsTables(), "row_id", RelayedTable.PRIVILEGES);
        own.ownTable(retentionRow(table).table(), outbox.createsTables(), "revision", RetentionRow.PRIVILEGES);
        own.problems().forEach(problem -> checks.add(problem + OutboxRetention.PURPOSE));
    }

    public long resume(boolean discards) throws SQLException {
        CreationPolicy creation = discards ? creation(db, outbox) : CreationPolicy.of(outbox.createsTables());
        OutboxRows rows = OutboxRows.open(database, outbox, creation);
        Bookmark bookmark = bookmark(rows, creation);
        retention = outbox.keepsRelayed()
                ? OutboxRetention.open(
                        db, outbox, bookmark, rows.table(), CreationPolicy.of(outbox.createsTables()), cap)
                : new UnkeptRows(db, database, outbox.name(), bookmark);
        long discarded = chain(rows, bookmark).resume(false, discards);
        if (discards) {
            if (outbox.keepsRelayed()) {
                database.update(retentionRow(rows.table().name())::acceptLoss);
            }
            PublishedStatus.acceptLoss(db, outbox.name());
        }
        return discarded;
    }

    /** Returns whether the row existed. */
    public boolean discard(long id) throws SQLException {
        RelayTable table =
                OutboxRows.open(database, outbox, creation(db, outbox)).table();
        return database.transaction(session -> {
            List<RowId> rows = table.ids(session, "WHERE id = ?", id);
            if (outbox.keepsRelayed()) {
                new RelayedTable(outbox.name(), table).forget(session, rows);
            }
            return table.delete(session, rows) > 0;
        });
    }

    @Override
    public void close() {
        relay = null;
        memory.floor().reset();
    }
}
