package io.ratiskv.sync.internal.outbox;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.relay.Receipt;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.Remedies;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.relay.RowRetention;
import io.ratiskv.sync.internal.settings.OutboxSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.OwnTables;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the relayed rows of an outbox, and sends those again that a restored store lacks.
 *
 * <ul>
 *   <li>Each round writes the {@link Lineage} with its receipt. The transaction that completes the receipt copies the
 *       rows into the {@link RelayedTable}, with their point in the lineage.
 *   <li>Every rewind makes a repair due in the bookmark, and no round is admitted while one is. The repair starts a new
 *       branch, and makes the copies in the outbox table exactly the rows that the lineage lacks ({@link MissingRows}).
 *   <li>Rows that are pruned, or that were relayed without being kept, raise the <em>horizon</em>. A repair that finds
 *       a lineage from before the horizon records a loss ({@link RetentionRow}).
 * </ul>
 *
 * <p>The repair depends only on the state of the store and the database, so any number of processes can run it at once,
 * and the store can be restored again in the middle of it. One thread uses an instance.
 */
final class OutboxRetention implements RowRetention {
    /** Follows the reason why the tables cannot be used. */
    static final String PURPOSE = ". The outbox needs this table to send messages again after a restore of the store;"
            + " to do without that, set keep-relayed to 0";

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");
    private static final SecureRandom RANDOM = new SecureRandom();

    private record Stored(long receiptRevision, Lineage lineage) {}

    /** @param rows those that the round has sent. A row that it has dropped as a duplicate is never sent again */
    private record Round(Lineage.Point point, List<RowId> rows) {}

    private final KvClient db;
    private final Database database;
    private final String job;
    private final Bookmark bookmark;
    private final RelayTable table;
    private final RelayedTable relayed;
    private final RetentionRow row;
    private final ExpiredRows expired;

    /** The lineage that the next round continues. */
    private @Nullable Lineage admitted;

    /** The receipt that this process has last tried to commit, with {@link #admitted}. */
    private @Nullable Receipt attempted;

    private List<RowId> attemptedRows = List.of();

    private OutboxRetention(
            KvClient db,
            Database database,
            OutboxSettings outbox,
            Bookmark bookmark,
            RelayTable table,
            RetentionCap cap) {
        this.db = db;
        this.database = database;
        this.job = outbox.name();
        this.bookmark = bookmark;
        this.table = table;
        this.relayed = new RelayedTable(job, table);
        this.row = new RetentionRow(job, table.name());
        this.expired = new ExpiredRows(database, bookmark, relayed, row, outbox.retention(), cap);
    }

    /** Creates the tables if necessary and allowed. */
    static RowRetention open(
            KvClient db,
            OutboxSettings outbox,
            Bookmark bookmark,
            RelayTable table,
            CreationPolicy creation,
            RetentionCap cap)
            throws SQLException {
        Database database = new Database(outbox.pool());
        OutboxRetention retention = new OutboxRetention(db, database, outbox, bookmark, table, cap);
        Dialect dialect = database.autoCommit(Session::dialect);
        try {
            OwnTables.ensure(database, retention.relayed.name(), creation, retention.relayed.createTable(dialect));
            OwnTables.ensure(database, retention.row.table(), creation, retention.row.createTable(dialect));
        } catch (JobBlockedException e) {
            throw e.isNameTaken() ? e : new JobBlockedException(e.getMessage() + PURPOSE, e);
        }
        retention.requireLoaded();
        retention.row.createIfAbsent(database, bookmark, creation);
        return retention;
    }

    /** The tables are created when an outbox begins to keep rows, which can be long after its first start. */
    static CreationPolicy creation(KvClient db, OutboxSettings outbox) {
        return CreationPolicy.unlessKnown(
                db, outbox.createsTables(), Remedy.SEND, Remedies.TAKE_OVER, JobKeys.lineageKey(outbox.name()));
    }

    static List<String> ddl(Session session, String job, RelayTable table) throws SQLException {
        RelayedTable relayed = new RelayedTable(job, table);
        RetentionRow row = new RetentionRow(job, table.name());
        return List.of(
                relayed.createTable(session.dialect()),
                session.grantStatement(String.join(", ", RelayedTable.PRIVILEGES), relayed.name()),
                row.createTable(session.dialect()),
                session.grantStatement(String.join(", ", RetentionRow.PRIVILEGES), row.table()));
    }

    /** pg_restore adds the primary keys after it has loaded all rows and set all sequences. */
    private void requireLoaded() throws SQLException {
        for (TableName own : List.of(relayed.name(), row.table())) {
            if (database.transaction(session -> session.dialect().describe(session, own))
                    .filter(info -> info.key().isEmpty())
                    .isPresent()) {
                throw new JobBlockedException(
                        "table " + own + " has no primary key. If a restore is in progress, the outbox"
                                + " continues after it. Otherwise create the table as 'kvctl sync ddl' shows");
            }
        }
    }

    private Stored readStore() {
        TxnResult result =
                db.txn(Txn.of(Range.key(JobKeys.receiptKey(job)).withKeysOnly(), Range.key(JobKeys.lineageKey(job))));
        return new Stored(
                result.get(0).map(KeyValue::modRevision).orElse(0L),
                result.get(1).map(Lineage::decode).orElse(Lineage.NONE));
    }

    @Override
    public boolean admits(Bookmark.State state) throws SQLException {
        Stored stored = readStore();
        RetentionRow.State kept = database.autoCommit(row::read);
        admitted = stored.lineage();
        attempted = null;
        return stored.receiptRevision() == state.revision()
                && !needsRepair(state, kept, stored.lineage())
                && kept.revision() == state.revision();
    }

    private static boolean needsRepair(Bookmark.State state, RetentionRow.State kept, Lineage lineage) {
        return state.repairsDue() > 0
                || kept.branch() == 0
                || kept.branch() != lineage.head().branch();
    }

    @Override
    public boolean isOfOtherHistory(Bookmark.State state) throws SQLException {
        // While a repair is due, no store may have the branch yet.
        long branch = database.transaction(session -> {
            Bookmark.State locked = bookmark.lock(session);
            return locked.revision() == state.revision() && locked.repairsDue() == 0
                    ? row.read(session).branch()
                    : 0L;
        });
        return branch != 0 && readStore().lineage().end(branch) == 0;
    }

    @Override
    public List<Op> operations(Receipt receipt, boolean isSent) {
        if (receipt.rows().isEmpty()) {
            return List.of();
        }
        Lineage lineage = requireNonNull(admitted, "the lineage of an admitted round");
        attempted = receipt;
        attemptedRows = isSent ? receipt.rows() : List.of();
        return List.of(put(lineage.next(lineage.head().branch(), receipt.timeMicros(), attemptedRows)));
    }

    private Put put(Bytes lineage) {
        return Put.of(Bytes.of(JobKeys.lineageKey(job)), lineage);
    }

    @Override
    public Database.Action completion(Receipt receipt, long revision) {
        Optional<Round> round = receipt.rows().isEmpty() ? Optional.empty() : roundOf(receipt, revision);
        return session -> {
            if (round.isPresent()) {
                keep(session, round.get().rows(), round.get().point(), receipt.timeMicros());
            }
            boolean isContinuous = row.read(session).revision() == receipt.previous();
            if (isContinuous && (round.isPresent() || receipt.rows().isEmpty())) {
                row.accountFor(session, revision);
            } else if (receipt.isRestart()) {
                // The store may lack the rows that were last relayed without being kept.
                row.raiseHorizon(session, receipt.timeMicros());
            }
        };
    }

    /**
     * Returns empty if a relay that keeps no rows has sent these. They have no origin, so they must not be repeated.
     */
    private Optional<Round> roundOf(Receipt receipt, long revision) {
        if (admitted != null && receipt.equals(attempted)) {
            return Optional.of(new Round(new Lineage.Point(admitted.head().branch(), revision), attemptedRows));
        }
        return Optional.of(readStore().lineage())
                .filter(lineage -> lineage.head().revision() == revision)
                .map(lineage -> new Round(lineage.head(), lineage.rows()));
    }

    /** Call this with the lock on the bookmark. */
    private void keep(Session session, List<RowId> rows, Lineage.Point round, long micros) throws SQLException {
        long latestMicros = row.read(session).latestMicros();
        if (relayed.latestMicros(session) != latestMicros) {
            row.raiseHorizon(session, latestMicros);
        }
        relayed.keep(session, rows, round, micros);
        row.setLatest(session, relayed.latestMicros(session));
    }

    @Override
    public void catchUp() throws SQLException {
        Bookmark.State state = database.autoCommit(bookmark::read);
        Stored stored = readStore();
        if (stored.receiptRevision() != state.revision()) {
            return;
        }
        RetentionRow.State kept = database.autoCommit(row::read);
        Optional<Lineage> lineage = needsRepair(state, kept, stored.lineage())
                ? repair(state, stored.lineage())
                : Optional.of(stored.lineage());
        if (lineage.isPresent() && kept.revision() != state.revision()) {
            skipUnkeptRows(state, lineage.get());
        }
    }

    /** Returns the new lineage; empty if another process has interfered. */
    private Optional<Lineage> repair(Bookmark.State state, Lineage found) throws SQLException {
        requireLoaded();
        Optional<Lineage> branched = database.transaction(session -> beginRepair(session, state.revision(), found))
                .flatMap(branch -> branch == found.head().branch() ? Optional.of(found) : write(state, found, branch));
        if (branched.isEmpty()) {
            return branched;
        }
        Lineage lineage = branched.get();
        // With the bookmark's revision, the entry is part of every store that has this branch.
        Lineage.Point here = new Lineage.Point(lineage.head().branch(), state.revision());
        MissingRows missing = new MissingRows(database, bookmark, table, relayed, lineage, state.revision());
        return missing.repair((session, copies) -> keep(session, copies, here, lineage.timeMicros()))
                ? branched
                : Optional.empty();
    }

    /** Returns the branch to continue on, which is the same in all processes; empty if the bookmark has moved. */
    private Optional<Long> beginRepair(Session session, long revision, Lineage found) throws SQLException {
        Bookmark.State state = bookmark.lock(session);
        if (state.revision() != revision) {
            return Optional.empty();
        }
        RetentionRow.State kept = row.read(session);
        long branch = kept.branch();
        if (branch == 0 || kept.rewinds() != state.rewinds() || state.repairsDue() == 0) {
            branch = RANDOM.nextLong(1, Long.MAX_VALUE);
            row.startBranch(session, branch, state.rewinds());
            bookmark.requestRepair(session);
        }
        if (branch != found.head().branch()) {
            // The relay may have failed between the store's commit of these rows and their deletion.
            keep(session, found.rows(), found.head(), found.timeMicros());
            table.delete(session, found.rows());
            if (found.timeMicros() < row.read(session).horizonMicros()) {
                row.recordLoss(session, found.timeMicros());
                LOG.log(Level.WARNING, "job {0}: {1}", job, row.loss(session).orElseThrow());
            }
        }
        return Optional.of(branch);
    }

    /** The store has the rows that were relayed without being kept, so its lineage must not be before the horizon. */
    private void skipUnkeptRows(Bookmark.State state, Lineage lineage) throws SQLException {
        if (write(state, lineage, lineage.head().branch()).isPresent()) {
            database.update(session -> {
                if (bookmark.lock(session).revision() == state.revision()
                        && row.read(session).revision() != state.revision()) {
                    row.raiseHorizon(
                            session, state.nowMicros() - state.sinceMoved().toMillis() * 1000);
                    row.accountFor(session, state.revision());
                }
            });
        }
    }

    /** Writes the lineage between two rounds, and returns it; empty if it or the latest receipt has changed. */
    private Optional<Lineage> write(Bookmark.State state, Lineage before, long branch) {
        String key = JobKeys.lineageKey(job);
        TxnResult result = StoreCalls.commit(
                db,
                Txn.of(
                        List.of(
                                Compare.modRevision(JobKeys.receiptKey(job)).equalTo(state.revision()),
                                Compare.modRevision(key).equalTo(before.head().revision())),
                        List.of(put(before.next(branch, state.nowMicros(), List.of())), Range.key(key)),
                        List.of()));
        return result.succeeded() ? result.get(1).map(Lineage::decode) : Optional.empty();
    }

    @Override
    public boolean prune() throws SQLException {
        return expired.deleteSome();
    }
}
