package io.ratiskv.sync;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.sql.Database;
import io.ratiskv.sync.sql.Incarnation;
import io.ratiskv.sync.sql.Session;
import io.ratiskv.sync.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the follower of a queue from inserting while a restore replaces its inbox and its table. A row in a table that
 * is about to be replaced would be lost with its acknowledged message, and one in a table that is still loading could
 * fail the restore. One thread calls {@link #examine}; the other methods are thread-safe.
 */
final class InboxContinuity {
    /** How long a restore gets to replace the table, if the inbox may also just have been rebuilt. */
    static final Duration REBUILD_WAIT = Duration.ofMinutes(1);

    /** A table that was replaced longer before the inbox has had a migration, not a restore. */
    private static final Duration RESTORE_GAP_MAX = Duration.ofMinutes(10);

    /** In the inbox, the id of a message follows this. */
    private static final String MESSAGE_ROW = "message/";

    /** Equals no table, so that every process knows that the inbox has lost rows. */
    private static final Incarnation RESTORED = new Incarnation("restored", "");

    /** A row of the inbox. A rebuild keeps it, and an earlier backup lacks it. */
    private record Witness(long id, long millis) {}

    private final KvClient db;
    private final Database database;
    private final String job;
    private final QuietPeriod quiet;
    private final QuietPeriod rebuild;
    private volatile @Nullable Incarnations accepted;
    private volatile @Nullable Witness witness;

    InboxContinuity(KvClient db, Database database, String job, Duration quietPeriod, LongSupplier nanoTime) {
        this.db = db;
        this.database = database;
        this.job = job;
        this.quiet = new QuietPeriod(quietPeriod, nanoTime);
        this.rebuild = new QuietPeriod(REBUILD_WAIT, nanoTime);
    }

    /** Records that the inbox has committed the message with this id. */
    void received(long id) {
        witness = new Witness(id, System.currentTimeMillis());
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
        if (isInboxNew && !isTableNew && now - known.tableReplacedMillis() > RESTORE_GAP_MAX.toMillis()) {
            if (!found.own().countsRebuilds() || known.own().equals(RESTORED) || lacksWitness(inbox)) {
                // If another process gets ahead, the next examination reads its record.
                Incarnations.of(known.table(), RESTORED).replace(db, job, stored);
                quiet.reset();
                throw new SyncException("table " + inbox + " has been replaced, but table " + table + " has not. If a"
                        + " restore is in progress, the follower continues when that has replaced both. Otherwise run"
                        + " 'kvctl del " + Names.incarnationsKey(job) + "'");
            }
            boolean isQuiet = quiet.hasPassed(found);
            if (!rebuild.hasPassed(found) || !isQuiet) {
                return false;
            }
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
        rebuild.reset();
        witness = null;
        accepted = next;
        return true;
    }

    /** The inbox forgets old rows, so only a recent witness counts. */
    private boolean lacksWitness(TableName inbox) throws SQLException {
        Witness known = witness;
        return known != null
                && Incarnations.isRecent(known.millis())
                && !database.transaction(session -> session.any(
                        "SELECT 1 FROM " + session.name(inbox) + " WHERE id = ?", MESSAGE_ROW + known.id()));
    }

    /** The result holds until the transaction ends if that has already used both tables. */
    boolean isIntact(Session session, TableName table, TableName inbox) throws SQLException {
        return isAccepted(incarnations(session, table, inbox));
    }

    private boolean isAccepted(Incarnations found) {
        Incarnations known = accepted;
        return known != null
                && known.table().equals(found.table())
                && known.own().equals(found.own());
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
