package io.ratiskv.sync;

import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.sql.Database;
import io.ratiskv.sync.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Relays the rows of an outbox. */
final class OutboxWorker implements Worker {
    private final KvClient db;
    private final OutboxTable outbox;
    private final Database database;
    private final Relay.Memory memory = new Relay.Memory();
    private final Ticker reconciliation = new Ticker(INSPECTION_INTERVAL);
    private final Ticker watch = new Ticker(INSPECTION_INTERVAL);
    private @Nullable Relay<OutboxRows.Row> relay;

    OutboxWorker(KvClient db, OutboxTable outbox) {
        this.db = db;
        this.outbox = outbox;
        this.database = new Database(outbox.pool());
    }

    @Override
    public Pause step() throws SQLException {
        if (relay == null) {
            Creation creation = creation(db, outbox);
            OutboxRows rows = OutboxRows.open(database, outbox, creation);
            Bookmark bookmark = bookmark(rows, creation);
            if (!creation.isKnown()) {
                // There is no receipt until the first message.
                Store.commit(db, Txn.of(Put.of(Names.tablesKey(outbox.name()), "")));
            }
            relay = new Relay<>(
                    new Relay.Parts(database, bookmark, rows.table(), chain(rows, bookmark), ""), rows, memory);
            reconciliation.expire();
            watch.expire();
        }
        if (reconciliation.isDue()) {
            relay.reconcile();
        }
        long start = System.nanoTime();
        Relay.Outcome outcome = relay.step();
        if (outcome == Relay.Outcome.REDEFINED) {
            throw new SyncException("the bookmark of job " + outbox.name() + " is not that of an outbox; choose another"
                    + " name and table");
        }
        Pause pause = relay.pauseAfter(outcome, System.nanoTime() - start);
        if ((outcome == Relay.Outcome.IDLE || outcome == Relay.Outcome.DRAINED) && watch.isDue()) {
            relay.recordWatch();
        }
        return pause;
    }

    static Creation creation(Kv db, OutboxTable outbox) {
        return Creation.unlessKnown(
                db,
                outbox.createsTables(),
                Remedies.TAKE_OVER,
                Names.receiptKey(outbox.name()),
                Names.tablesKey(outbox.name()));
    }

    private Bookmark bookmark(OutboxRows rows, Creation creation) throws SQLException {
        return Bookmark.open(database, outbox.name(), rows.table().name(), creation);
    }

    private ReceiptChain chain(OutboxRows rows, Bookmark bookmark) {
        return new ReceiptChain(db, database, outbox.name(), "", bookmark, rows.table());
    }

    @Override
    public Condition condition() {
        return Condition.of(memory.holds());
    }

    @Override
    public Backlog measure() throws SQLException {
        return database.transaction(session -> {
            RelayTable table = new RelayTable(outbox.tableRef().resolve(session));
            if (!OwnTables.exists(session, table.name())) {
                return Backlog.NONE;
            }
            return Relay.measure(session, Bookmark.findIfCreated(session, outbox.name(), table.name()), table, memory);
        });
    }

    static List<String> ddl(OutboxTable outbox) throws SQLException {
        return new Database(outbox.pool()).autoCommit(session -> {
            RelayTable table = new RelayTable(outbox.tableRef().resolve(session));
            List<String> statements = new ArrayList<>(Bookmark.ddl(session, table.name()));
            statements.add(OutboxRows.createTable(session.dialect(), table));
            statements.add(table.grant(session));
            return statements;
        });
    }

    @Override
    public void check(Checks checks) throws SQLException {
        checks.ownKeys(outbox.name());
        TableName table = database.autoCommit(outbox.tableRef()::resolve);
        checks.ownTable(table, outbox.createsTables(), "created_us", RelayTable.PRIVILEGES);
        checks.bookmark(outbox.name(), table, outbox.createsTables());
        if (checks.problems().isEmpty()) {
            Bookmark.requireIfKnown(database, outbox.name(), table, creation(db, outbox));
        }
    }

    long resume(boolean discards) throws SQLException {
        Creation creation = discards ? creation(db, outbox) : Creation.of(outbox.createsTables());
        OutboxRows rows = OutboxRows.open(database, outbox, creation);
        return chain(rows, bookmark(rows, creation)).resume(false, discards);
    }

    /** Returns whether the row existed. */
    boolean discard(long id) throws SQLException {
        RelayTable table =
                OutboxRows.open(database, outbox, creation(db, outbox)).table();
        return database.transaction(session -> table.delete(session, table.ids(session, "WHERE id = ?", id))) > 0;
    }

    @Override
    public void close() {
        relay = null;
    }
}
