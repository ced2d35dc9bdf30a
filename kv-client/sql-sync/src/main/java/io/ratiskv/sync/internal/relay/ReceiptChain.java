package io.ratiskv.sync.internal.relay;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a job's bookmark in the database in step with its receipts in the store. After a crash, the bookmark is one
 * receipt behind. After a failover or restore of the database it can be several behind, and after a restore of the
 * store it is ahead. Every method is safe to call from any number of processes at once; one thread uses an instance.
 */
public final class ReceiptChain {
    /** After a rewind, each database transaction but the last deletes at least this many rows. */
    private static final int DELETE_ROWS_MIN = 300;

    /**
     * By default, a transaction of the store has up to 128 operations. Each transaction that is nested in it may have
     * as many as the outer one leaves unused.
     */
    private static final int NESTED_OPERATIONS_MAX = 100;

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    private enum Completion {
        NOT_MOVED,
        INTACT,
        ROWS_MISSING
    }

    private final KvClient db;
    private final Database database;
    private final String job;
    private final String prefix;
    private final Bookmark bookmark;
    private final RelayTable table;
    private final String key;
    private final RestoredRows restored;
    private final LateRows late;
    private final RowRetention retention;

    /** Saves reading the latest receipt in each round, while no other process relays. */
    private @Nullable Receipt appended;

    private long appendedRevision;

    /** The latest receipt that this instance has completed, and found all rows of. */
    private long intactRevision;

    /** @param prefix see {@link Receipt#prefix} */
    public ReceiptChain(
            KvClient db, Database database, String job, String prefix, Bookmark bookmark, RelayTable table) {
        this(db, database, job, prefix, bookmark, table, RowRetention.NONE);
    }

    public ReceiptChain(
            KvClient db,
            Database database,
            String job,
            String prefix,
            Bookmark bookmark,
            RelayTable table,
            RowRetention retention) {
        this.retention = retention;
        this.db = db;
        this.database = database;
        this.job = job;
        this.prefix = prefix;
        this.bookmark = bookmark;
        this.table = table;
        this.key = JobKeys.receiptKey(job);
        this.restored = new RestoredRows(db, database, table);
        this.late = new LateRows(db, key);
    }

    public Receipt receipt(long previous, long timeMicros, List<RowId> rows, List<RowId> witness, RestoreWatch watch) {
        return new Receipt(bookmark.identity(), prefix, previous, timeMicros, rows, witness, false, 0, watch);
    }

    /**
     * Makes sure that a restore has not brought back these rows of an outbox after they were sent.
     *
     * @param state the bookmark, read before the rows
     * @param wereHeld whether the rows belong to a held lane, which explains that later ones have been sent
     * @return the watch for their receipt; empty if they must be read again
     * @throws JobBlockedException if an operator must decide
     */
    Optional<RestoreWatch> admit(Bookmark.State state, List<RowId> rows, boolean wereHeld) throws SQLException {
        if (!retention.admits(state)) {
            reconcile(false);
            retention.catchUp();
            return Optional.empty();
        }
        Optional<RestoreWatch> admitted = admitSuspects(state, rows);
        if (admitted.isEmpty() || wereHeld) {
            return admitted;
        }
        RestoreWatch watch = admitted.get();
        RestoreWatch.Held held = watch.held();
        boolean skipsHeld = rows.get(0).id() <= held.lastId() && restored.isUnchanged(held);
        List<RowId> sent = late.sent(
                state.revision(),
                rows.stream()
                        .filter(row -> !row.isCopy())
                        .filter(row -> row.id() <= watch.sentId() && row.createdMicros() > watch.untilMicros())
                        .filter(row -> !skipsHeld || row.id() > held.lastId())
                        .toList());
        if (sent.isEmpty()) {
            return admitted;
        }
        database.update(session -> table.delete(session, sent));
        return Optional.empty();
    }

    /** Appends a receipt without rows if the watch of an outbox has changed; see {@link RestoredRows#current}. */
    void recordWatch(long start) throws SQLException {
        Bookmark.State state = database.autoCommit(bookmark::read);
        Optional<KeyValue> latest = db.get(key).filter(entry -> entry.modRevision() == state.revision());
        if (latest.isPresent()) {
            Receipt receipt = Receipt.decode(latest.get());
            RestoreWatch watch = restored.current(latest.get(), state, start);
            if (!watch.with(receipt.watch().sentId(), watch.held()).equals(receipt.watch())) {
                appendWatch(state.revision(), receipt, watch);
            }
        }
    }

    /** If another process is faster, its receipt has a watch too. */
    private void appendWatch(long revision, Receipt latest, RestoreWatch watch) throws SQLException {
        append(revision, receipt(revision, latest.timeMicros(), List.of(), List.of(), watch), List.of());
    }

    private Optional<RestoreWatch> admitSuspects(Bookmark.State state, List<RowId> rows) throws SQLException {
        Receipt known = appended;
        if (known != null && appendedRevision == state.revision()) {
            Optional<RestoreWatch> admitted = restored.admit(restored.after(known, state.rewinds()), rows);
            if (admitted.isPresent()) {
                return admitted;
            }
        }
        Optional<KeyValue> latest = db.get(key);
        if (latest.map(KeyValue::modRevision).orElse(0L) != state.revision()) {
            reconcile(false);
            return Optional.empty();
        }
        if (latest.isEmpty()) {
            return Optional.of(restored.observe(state.rewinds()));
        }
        RestoreWatch watch = restored.after(Receipt.decode(latest.get()), state.rewinds());
        if (restored.admit(watch, rows).isEmpty()) {
            restored.clear(latest.get(), watch, rows);
        }
        return restored.admit(watch, rows);
    }

    /** Commits the operations with the receipt, if the latest receipt has the given revision, and completes it. */
    public boolean append(long latestRevision, Receipt receipt, List<Op> operations) throws SQLException {
        return append(latestRevision, receipt, operations, List.of());
    }

    /** @param guards see {@link RelaySource#guards} */
    boolean append(long latestRevision, Receipt receipt, List<Op> operations, List<Op> guards) throws SQLException {
        List<Op> all = new ArrayList<>(guards);
        for (int from = 0; from < operations.size(); from += NESTED_OPERATIONS_MAX) {
            int to = Math.min(operations.size(), from + NESTED_OPERATIONS_MAX);
            all.add(Txn.of(List.of(), operations.subList(from, to), List.of()));
        }
        all.add(Put.of(Bytes.of(key), receipt.encode()));
        all.addAll(retention.operations(receipt, !operations.isEmpty()));
        TxnResult result = StoreCalls.commit(
                db, Txn.of(List.of(Compare.modRevision(key).equalTo(latestRevision)), all, List.of()));
        if (result.succeeded()) {
            appended = receipt;
            appendedRevision = result.revision();
            if (prefix.isEmpty()) {
                late.keep(appendedRevision, receipt);
            }
            complete(receipt, result.revision());
        }
        return result.succeeded();
    }

    /** Returns the revision of the latest receipt that this instance has appended; 0 if there is none. */
    public long appendedRevision() {
        return appendedRevision;
    }

    /** Returns whether this instance has also completed that receipt, and found no sign of a rewind. */
    boolean isAppendedIntact() {
        return intactRevision == appendedRevision;
    }

    /** Moves the bookmark past a receipt and deletes its rows, unless another process has done so. */
    private void complete(Receipt receipt, long revision) throws SQLException {
        Database.Action keepRows = retention.completion(receipt, revision);
        Completion completion = database.transaction(session -> {
            if (!retention.move(session, bookmark, receipt, revision)) {
                return Completion.NOT_MOVED;
            }
            keepRows.run(session);
            boolean isIntact =
                    table.delete(session, receipt.rows()) == receipt.rows().size()
                            && table.containsAll(session, receipt.witness());
            if (!isIntact || receipt.isRestart()) {
                bookmark.countRewind(session);
            }
            return isIntact ? Completion.INTACT : Completion.ROWS_MISSING;
        });
        if (completion == Completion.INTACT) {
            intactRevision = revision;
        } else if (completion == Completion.ROWS_MISSING) {
            warnOfLostCommits();
        }
    }

    /**
     * Brings the bookmark to the latest receipt.
     *
     * @param mayRepeat whether rows may be relayed again if the receipts that would rule that out are gone
     * @throws JobBlockedException if an operator must decide
     */
    public void reconcile(boolean mayRepeat) throws SQLException {
        // In this order, only a rewind makes the bookmark older than the receipt's predecessor.
        Optional<KeyValue> latest = db.get(key);
        Bookmark.State state = database.autoCommit(bookmark::read);
        long latestRevision = latest.map(KeyValue::modRevision).orElse(0L);
        Receipt receipt = latest.map(Receipt::decode).orElse(null);
        if (receipt != null) {
            requireOwn(receipt);
        }
        if (state.revision() == latestRevision) {
            return;
        }
        if (receipt != null && receipt.previous() == state.revision()) {
            discardUpTo(receipt.discardedMicros());
            complete(receipt, latestRevision);
        } else if (receipt == null || state.revision() > latestRevision || retention.isOfOtherHistory(state)) {
            // If other processes have merely continued in the meantime, the comparison fails.
            if (restart(latestRevision, state, 0, 0)) {
                LOG.log(
                        Level.WARNING,
                        "job {0}: the store is older than the database, as after a restore of the store. What was"
                                + " relayed after its backup is lost there; a capture repairs its keys, and an outbox"
                                + " that keeps relayed rows sends them again",
                        job);
            }
        } else if (deleteRelayedRows(state.revision(), latest.orElseThrow())) {
            if (database.transaction(session -> skipTo(session, state.revision(), latestRevision))) {
                warnOfLostCommits();
                if (prefix.isEmpty()) {
                    // The history has reached the restored bookmark, so the other rows of its backup were not sent.
                    RestoreWatch watch = restored.after(receipt, state.rewinds() + 1);
                    long sentUntil = Math.max(watch.untilMicros(), receipt.timeMicros());
                    appendWatch(latestRevision, receipt, watch.until(sentUntil, Long.MAX_VALUE));
                }
            }
        } else if (mayRepeat || rowsUpTo(receipt.timeMicros(), 1).isEmpty()) {
            if (restart(latestRevision, state, 0, receipt.timeMicros())) {
                warnOfLostCommits();
            }
        } else {
            throw RestoredRows.inDoubt("the database has returned to an earlier state", table);
        }
    }

    private boolean skipTo(Session session, long from, long to) throws SQLException {
        boolean moved = bookmark.move(session, from, to);
        if (moved) {
            bookmark.countRewind(session);
        }
        return moved;
    }

    static String otherDatabase(String job) {
        return "the name " + job + " belongs to a job of another database; choose another name. If this database"
                + " replaces that one, " + Remedies.TAKE_OVER;
    }

    private void requireOwn(Receipt receipt) {
        if (!receipt.identity().equals(bookmark.identity())) {
            throw JobBlockedException.nameTaken(otherDatabase(job)).offering(Remedy.SEND);
        }
        if (!receipt.prefix().equals(prefix)) {
            throw new JobBlockedException("job " + job + " has so far written to the prefix " + receipt.prefix()
                            + "; to let it" + " replace the keys under " + prefix
                            + " instead, run 'kvctl sync resume' with --send")
                    .offering(Remedy.SEND);
        }
    }

    /**
     * Deletes the rows of all receipts after the bookmark, latest first. No relay can commit meanwhile, because the
     * bookmark is not at the latest receipt.
     *
     * @return false if the chain ends before it reaches the bookmark
     */
    private boolean deleteRelayedRows(long bookmarkRevision, KeyValue latest) throws SQLException {
        List<RowId> rows = new ArrayList<>();
        KeyValue entry = latest;
        while (true) {
            Receipt receipt = Receipt.decode(entry);
            rows.addAll(receipt.rows());
            discardUpTo(receipt.discardedMicros());
            boolean isComplete = receipt.previous() == bookmarkRevision;
            Optional<KeyValue> earlier = isComplete
                    ? Optional.empty()
                    : StoreCalls.previous(db, entry).filter(previous -> previous.modRevision() == receipt.previous());
            if (earlier.isEmpty() || rows.size() >= DELETE_ROWS_MIN) {
                database.update(session -> table.delete(session, rows));
                rows.clear();
            }
            if (earlier.isEmpty()) {
                return isComplete;
            }
            entry = earlier.get();
        }
    }

    /** Only rows that were created before the latest receipt can have been relayed. */
    private List<RowId> rowsUpTo(long micros, int limit) throws SQLException {
        return database.transaction(
                session -> table.ids(session, "WHERE created_us <= ? ORDER BY id LIMIT " + limit, micros));
    }

    private long discardUpTo(long micros) throws SQLException {
        if (micros <= 0) {
            return 0;
        }
        long discarded = 0;
        while (true) {
            List<RowId> rows = rowsUpTo(micros, DELETE_ROWS_MIN);
            if (rows.isEmpty()) {
                return discarded;
            }
            discarded += database.transaction(session -> table.delete(session, rows));
        }
    }

    /** @param doubtMicros rows of an outbox up to this time are in doubt if a restore has yet to load them */
    private boolean restart(long latestRevision, Bookmark.State state, long discardedMicros, long doubtMicros)
            throws SQLException {
        // Completing the receipt counts a rewind.
        RestoreWatch watch =
                prefix.isEmpty() ? restored.observe(state.rewinds() + 1).until(doubtMicros, 0) : RestoreWatch.NONE;
        return append(
                latestRevision,
                new Receipt(
                        bookmark.identity(),
                        prefix,
                        state.revision(),
                        state.nowMicros(),
                        List.of(),
                        List.of(),
                        true,
                        discardedMicros,
                        watch),
                retention.restartOperations(state));
    }

    /**
     * Starts the chain again if it needs an operator's decision, and otherwise does nothing.
     *
     * @return the number of discarded rows
     */
    public long resume(boolean mayRepeat, boolean discardsRowsInDoubt) throws SQLException {
        try {
            requireNoDecision(mayRepeat);
            return 0;
        } catch (JobBlockedException undecided) {
            KeyValue latest = db.get(key).orElseThrow(() -> undecided);
            Receipt receipt = Receipt.decode(latest);
            if (discardsRowsInDoubt && !receipt.identity().equals(bookmark.identity())) {
                // The receipt says nothing about the rows of this database.
                throw undecided;
            }
            Bookmark.State state = database.autoCommit(bookmark::read);
            long discardedMicros = 0;
            if (discardsRowsInDoubt) {
                discardedMicros = state.revision() == latest.modRevision()
                        ? restored.after(receipt, state.rewinds()).untilMicros()
                        : receipt.timeMicros();
            }
            long discarded = discardUpTo(discardedMicros);
            if (!restart(latest.modRevision(), state, discardedMicros, discardedMicros)) {
                // A running relay has found no rows in doubt any more, or the other database's relay still runs.
                requireNoDecision(mayRepeat);
            }
            return discarded;
        }
    }

    private void requireNoDecision(boolean mayRepeat) throws SQLException {
        reconcile(mayRepeat);
        Bookmark.State state = database.autoCommit(bookmark::read);
        Optional<KeyValue> latest = db.get(key).filter(entry -> entry.modRevision() == state.revision());
        if (!mayRepeat && latest.isPresent()) {
            restored.clear(latest.get(), restored.after(Receipt.decode(latest.get()), state.rewinds()), List.of());
        }
    }

    /** Writes the first receipt of a job that has none. */
    public void startIfNew() throws SQLException {
        if (db.get(key).isEmpty()) {
            Bookmark.State state = database.autoCommit(bookmark::read);
            if (state.revision() == 0) {
                append(0, receipt(0, state.nowMicros(), List.of(), List.of(), RestoreWatch.NONE), List.of());
            }
        }
    }

    private void warnOfLostCommits() {
        LOG.log(
                Level.WARNING,
                "job {0}: the database has lost commits, as after a failover or restore. Nothing is sent twice, and"
                        + " messages of the lost transactions stay sent; a capture repairs its keys",
                job);
    }
}
