package io.ratiskv.sync;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.sql.Database;
import io.ratiskv.sync.sql.Session;
import io.ratiskv.sync.sql.TableName;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the follower of a queue from inserting while a restore replaces its inbox and its table. A row in a table that
 * is about to be replaced would be lost with its acknowledged message, and one in a table that is still loading could
 * fail the restore. One thread calls {@link #examine}; the other methods are thread-safe.
 */
final class InboxContinuity {
    private final KvClient db;
    private final Database database;
    private final String job;
    private final QuietPeriod quiet;
    private volatile @Nullable Incarnations accepted;

    InboxContinuity(KvClient db, Database database, String job, QuietPeriod quiet) {
        this.db = db;
        this.database = database;
        this.job = job;
        this.quiet = quiet;
    }

    /**
     * Returns whether messages may be inserted; false if the tables have only just been replaced.
     *
     * @throws SyncException if a restore is incomplete
     */
    boolean examine(TableName table, TableName inbox) throws SQLException {
        Incarnations found = database.transaction(session -> incarnations(session, table, inbox));
        if (isAccepted(found)) {
            return true;
        }
        // pg_restore adds the primary keys after it has loaded all rows and set all sequences.
        if (database.transaction(session -> session.dialect().describe(session, inbox))
                .filter(info -> !info.key().isEmpty())
                .isEmpty()) {
            quiet.reset();
            throw new SyncException("table " + inbox + " has no primary key. If a restore is in progress, the follower"
                    + " continues after it. Otherwise make its column id the primary key");
        }
        Incarnations.Stored stored = Incarnations.read(db, job);
        Incarnations known = stored.value().orElse(found);
        long now = System.currentTimeMillis();
        boolean isInboxNew = !known.own().created().equals(found.own().created());
        boolean isTableNew = !known.table().created().equals(found.table().created());
        if (isInboxNew && !isTableNew && !Incarnations.isRecent(known.tableReplacedMillis())) {
            quiet.reset();
            throw new SyncException("table " + inbox + " has been replaced, but table " + table + " has not. If a"
                    + " restore is in progress, the follower continues when that has replaced both. Otherwise run"
                    + " 'kvctl del " + Names.incarnationsKey(job) + "'");
        }
        if ((isInboxNew || !known.table().equals(found.table())) && !quiet.hasPassed(found)) {
            return false;
        }
        Incarnations next = new Incarnations(
                found.table(),
                found.own(),
                // Once both have been replaced, the restore is complete, and another one starts from the beginning.
                isInboxNew ? 0 : isTableNew ? now : known.tableReplacedMillis(),
                isInboxNew ? now : known.ownReplacedMillis(),
                0);
        if (!next.replace(db, job, stored)) {
            return false;
        }
        quiet.reset();
        accepted = next;
        return true;
    }

    /** The result holds until the transaction ends if that has already used both tables. */
    boolean isIntact(Session session, TableName table, TableName inbox) throws SQLException {
        return isAccepted(incarnations(session, table, inbox));
    }

    private boolean isAccepted(Incarnations found) {
        Incarnations known = accepted;
        return known != null && known.table().equals(found.table()) && known.own().equals(found.own());
    }

    /** The queue no longer has the messages whose rows a restore has taken away. */
    Optional<String> note() {
        return Optional.ofNullable(accepted)
                .map(Incarnations::ownReplacedMillis)
                .filter(Incarnations::isRecent)
                .map(millis -> "the follower's tables were found replaced at "
                        + Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS)
                        + "; if they come from a backup, they lack the messages that were inserted after it");
    }

    private static Incarnations incarnations(Session session, TableName table, TableName inbox) throws SQLException {
        return Incarnations.of(
                session.dialect().incarnation(session, table), session.dialect().incarnation(session, inbox));
    }
}
