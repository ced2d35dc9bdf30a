package io.ratiskv.sync.internal.follow.queue;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Notices that the database has lost rows whose messages the follower of a queue has acknowledged, through a restore or a
 * failover. Each acknowledgement stores a <em>witness</em>: the id of a row that its transaction has inserted into
 * the inbox. It replaces the witnesses that existed before the transaction began, because a database that has the
 * later commit also has the earlier ones. Thread-safe.
 */
final class InsertedMessages {
    /** There is about one for each process. A commit has room for their deletion beside its acknowledgements. */
    private static final int WITNESSES_MAX = 20;

    private static final Duration RENEWAL_AGE = Duration.ofDays(1);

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

    InsertedMessages(KvClient db, Database database, String job) {
        this.db = db;
        this.database = database;
        this.job = job;
        this.prefix = JobKeys.witnessesPrefix(job);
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
            throw new JobBlockedException("the key " + entry.keyText() + " does not contain a time; delete it", e);
        }
    }

    /**
     * @param witnesses read before the session's transaction began
     * @throws JobBlockedException if the inbox lacks one
     */
    void requireKept(Session session, InboxTable inbox, List<Witness> witnesses) throws SQLException {
        for (Witness witness : witnesses) {
            if (!inbox.has(session, witness.row())) {
                throw new JobBlockedException(
                                "the database has lost rows whose messages were acknowledged, as in a restore"
                                        + " or a failover: table " + inbox.name() + " lacks a row that it had at "
                                        + witness.written()
                                        + (witness.isOlderThan(InboxTable.RETENTION)
                                                ? " (if the follower was stopped since then, the cleanup of the inbox"
                                                        + " can be the only cause; likewise if the store was restored to that"
                                                        + " time, but its waiting messages may then be inserted a second time)"
                                                : "")
                                        + ". The queue no longer has these messages. To continue, " + remedy(job)
                                        + ". Once no message"
                                        + " is waiting, senders can repeat those whose rows are missing; any other would be inserted twice")
                        .offering(Remedy.DISCARD);
            }
        }
    }

    static String remedy(String job) {
        return "run 'kvctl sync resume FILE " + job + " --discard', but not during a restore";
    }

    /** Call this after the commit of the row, with the transaction that acknowledges its messages. */
    void record(Transaction acknowledgement, String row, List<Witness> earlier) {
        earlier.forEach(witness -> acknowledgement.delete(prefix + witness.row()));
        acknowledgement.put(prefix + row, now());
    }

    /** Where there is no witness, makes the latest message of the inbox one. It can be another follower's. */
    void adopt(InboxTable inbox) throws SQLException {
        if (witnesses().isEmpty()) {
            database.transaction(session -> {
                        Optional<String> row = inbox.latestMessage(session);
                        return row.isPresent() && inbox.renew(session, row.get()) ? row : Optional.<String>empty();
                    })
                    .ifPresent(row -> StoreCalls.commit(db, Txn.of(put(row))));
        }
    }

    private Put put(String row) {
        return Put.of(prefix + row, now());
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Keeps the cleanup of the inbox from deleting the rows of the witnesses while no message arrives. */
    void renew(InboxTable inbox) throws SQLException {
        for (Witness witness : witnesses()) {
            if (witness.isOlderThan(RENEWAL_AGE)
                    && database.transaction(session -> inbox.renew(session, witness.row()))) {
                StoreCalls.commit(
                        db,
                        Txn.when(Compare.modRevision(prefix + witness.row()).greaterThan(0))
                                .then(put(witness.row())));
            }
        }
    }

    /** Forgets the witnesses that the inbox lacks. */
    void acceptLoss(InboxTable inbox) throws SQLException {
        for (Witness witness : witnesses()) {
            if (!database.transaction(session -> inbox.has(session, witness.row()))) {
                StoreCalls.commit(db, Txn.of(Delete.key(prefix + witness.row())));
            }
        }
        adopt(inbox);
    }
}
