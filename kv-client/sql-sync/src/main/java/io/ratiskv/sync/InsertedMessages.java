package io.ratiskv.sync;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.sql.Database;
import io.ratiskv.sync.sql.Session;
import io.ratiskv.sync.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the database has lost rows whose messages the follower of a queue has acknowledged, through a restore or a
 * failover. After each transaction, the store gets a <em>witness</em>: the id of a row that the transaction has inserted
 * into the inbox. It replaces the witnesses that existed before the transaction began, because a database that has the
 * later commit also has the earlier ones. Thread-safe.
 */
final class InsertedMessages {
    /** There is about one for each process. With their deletion, a commit stays below the store's limit. */
    private static final int WITNESSES_MAX = 100;

    private static final Duration RENEWAL_AGE = Duration.ofDays(1);

    /** From this age, a cleanup may have deleted the row. */
    private static final Duration EXPIRY_AGE = InboxTable.RETENTION.minusDays(1);

    /** @param written when the row was inserted or renewed */
    record Witness(String row, Instant written) {
        boolean isOlderThan(Duration age) {
            return written.plus(age).isBefore(Instant.now());
        }
    }

    private final KvClient db;
    private final Database database;
    private final String job;
    private final String prefix;

    /** A witness for which the store had no space. */
    private final AtomicReference<@Nullable Txn> postponed = new AtomicReference<>();

    InsertedMessages(KvClient db, Database database, String job) {
        this.db = db;
        this.database = database;
        this.job = job;
        this.prefix = Names.witnessesPrefix(job);
    }

    List<Witness> witnesses() {
        return db.range(Range.prefix(prefix).limit(WITNESSES_MAX)).entries().stream()
                .map(this::decode)
                .toList();
    }

    private Witness decode(KeyValue entry) {
        try {
            return new Witness(entry.keyText().substring(prefix.length()), Instant.parse(entry.valueText()));
        } catch (DateTimeParseException e) {
            throw new SyncException("the key " + entry.keyText() + " does not contain a time; delete it", e);
        }
    }

    /**
     * @param witnesses read before the session's transaction began
     * @param isInboxNew whether a restore explains a missing row better than a cleanup does
     * @throws SyncException if the inbox lacks one
     */
    void requireKept(Session session, InboxTable inbox, List<Witness> witnesses, boolean isInboxNew)
            throws SQLException {
        for (Witness witness : witnesses) {
            if ((isInboxNew || !witness.isOlderThan(EXPIRY_AGE)) && !inbox.has(session, witness.row())) {
                throw new SyncException("the database has lost rows whose messages were acknowledged: table "
                        + inbox.name() + " lacks a row that it had at " + witness.written() + ". After a restore or a"
                        + " failover, the queue no longer has the messages since the backup, so have their senders"
                        + " repeat them. To continue without them, " + remedy(job));
            }
        }
    }

    static String remedy(String job) {
        return "run 'kvctl sync resume FILE " + job + " --discard', but not during a restore";
    }

    /** Call this between the commit of the row and the acknowledgement. */
    void record(String row, List<Witness> earlier) {
        List<Op> operations = new ArrayList<>(List.of(put(row)));
        earlier.stream()
                .filter(witness -> !witness.row().equals(row))
                .forEach(witness -> operations.add(Delete.key(prefix + witness.row())));
        commit(Txn.of(operations.toArray(Op[]::new)));
    }

    private void commit(Txn txn) {
        try {
            Store.commit(db, txn);
        } catch (QuotaExceededException e) {
            // The follower must keep draining its queue, which may be what fills the store.
            postponed.set(txn);
        }
    }

    void recordPostponed() {
        Txn txn = postponed.getAndSet(null);
        if (txn != null) {
            commit(txn);
        }
    }

    private Put put(String row) {
        return Put.of(prefix + row, Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /** Keeps the cleanup of the inbox from deleting the rows of the witnesses while no message arrives. */
    void renew(TableName table) throws SQLException {
        InboxTable inbox = new InboxTable(table);
        for (Witness witness : witnesses()) {
            if (witness.isOlderThan(RENEWAL_AGE)
                    && database.transaction(session -> inbox.renew(session, witness.row()))) {
                Store.commit(
                        db,
                        Txn.when(Compare.modRevision(prefix + witness.row()).greaterThan(0))
                                .then(put(witness.row())));
            }
        }
    }

    /** Forgets the witnesses that the inbox lacks. */
    void acceptLoss(TableName table) throws SQLException {
        InboxTable inbox = new InboxTable(table);
        for (Witness witness : witnesses()) {
            if (!database.transaction(session -> OwnTables.exists(session, table) && inbox.has(session, witness.row()))) {
                Store.commit(db, Txn.of(Delete.key(prefix + witness.row())));
            }
        }
    }
}
