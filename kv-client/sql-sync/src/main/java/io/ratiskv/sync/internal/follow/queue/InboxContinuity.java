package io.ratiskv.sync.internal.follow.queue;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.follow.Incarnations;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the follower of a queue from inserting while a restore replaces its inbox and its table. A row in a table that
 * is about to be replaced would be lost with its acknowledged message, and one in a table that is still loading could
 * fail the restore. One thread calls {@link #examine}; the other methods are thread-safe.
 *
 * <p>In the catalog of MySQL and MariaDB, a rebuild of the inbox looks like its restore. So each examination inserts a
 * <em>heartbeat</em> row, which a rebuild keeps and an earlier dump lacks.
 */
public final class InboxContinuity {
    /** A dump that was made seconds ago has the heartbeat too. Its restore gets this long to replace the table. */
    public static final Duration REBUILD_WAIT = Duration.ofMinutes(1);

    /** An older heartbeat proves nothing. This allows for one examination that has waited for a lock. */
    private static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(45);

    private record Heartbeat(String row, long nanos) {}

    private final KvClient db;
    private final Database database;
    private final String job;
    private final InsertedMessages inserted;
    private final LongSupplier nanoTime;
    private final QuietPeriod quiet;
    private final QuietPeriod rebuild;
    private volatile @Nullable Incarnations accepted;
    private @Nullable Heartbeat heartbeat;

    /** The latest inbox that was found to have the heartbeat. */
    private @Nullable Incarnation rebuilt;

    InboxContinuity(
            KvClient db,
            Database database,
            String job,
            InsertedMessages inserted,
            Duration quietPeriod,
            LongSupplier nanoTime) {
        this.db = db;
        this.database = database;
        this.job = job;
        this.inserted = inserted;
        this.nanoTime = nanoTime;
        this.quiet = new QuietPeriod(quietPeriod, nanoTime);
        this.rebuild = new QuietPeriod(REBUILD_WAIT, nanoTime);
    }

    /**
     * Returns whether messages may be inserted; false if the tables have only just been replaced.
     *
     * @throws JobBlockedException if a restore is incomplete, or has lost rows
     */
    boolean examine(TableName table, InboxTable inbox) throws SQLException {
        Incarnations found = database.transaction(session -> incarnations(session, table, inbox));
        if (isAccepted(found)) {
            requireMessages(inbox);
        } else if (!accept(found, table, inbox)) {
            return false;
        }
        if (found.own().countsRebuilds()) {
            beat(inbox, found.own());
        }
        return true;
    }

    private boolean accept(Incarnations found, TableName table, InboxTable inbox) throws SQLException {
        // pg_restore adds the primary keys after it has loaded all rows and set all sequences.
        if (database.transaction(session -> session.dialect().describe(session, inbox.name()))
                .filter(info -> !info.key().isEmpty())
                .isEmpty()) {
            quiet.reset();
            throw new JobBlockedException(
                    "table " + inbox.name() + " has no primary key. If a restore is in progress, the"
                            + " follower continues after it. Otherwise make its column id the primary key");
        }
        Incarnations.Stored stored = Incarnations.read(db, job);
        Incarnations known = stored.value().orElse(found);
        boolean isInboxNew = !known.own().created().equals(found.own().created());
        boolean isTableNew = !known.table().created().equals(found.table().created());
        requireMessages(inbox);
        boolean isQuiet = quiet.hasPassed(found);
        if (isInboxNew && !isTableNew) {
            if (!isRebuilt(inbox, found.own())) {
                quiet.reset();
                throw new JobBlockedException("table " + inbox.name() + " has been replaced, but table " + table
                                + " has not since. If a restore is in progress, the follower continues when that has replaced"
                                + " it. Otherwise, also if the restore has loaded that table first, "
                                + InsertedMessages.remedy(job))
                        .offering(Remedy.DISCARD);
            }
            if (!rebuild.hasPassed(found)) {
                return false;
            }
        }
        if ((isInboxNew || !known.table().equals(found.table())) && !isQuiet) {
            return false;
        }
        long tableReplacedMillis =
                isInboxNew ? 0 : isTableNew ? System.currentTimeMillis() : known.tableReplacedMillis();
        Incarnations next = new Incarnations(found.table(), found.own(), tableReplacedMillis, 0, 0);
        if (!next.replace(db, job, stored)) {
            return false;
        }
        quiet.reset();
        rebuild.reset();
        accepted = next;
        return true;
    }

    private void requireMessages(InboxTable inbox) throws SQLException {
        List<InsertedMessages.Witness> witnesses = inserted.witnesses();
        database.update(session -> inserted.requireKept(session, inbox, witnesses));
    }

    private void beat(InboxTable inbox, Incarnation expected) throws SQLException {
        Heartbeat previous = heartbeat;
        heartbeat = database.transaction(session -> {
                    // The lock of this read keeps the inbox from being replaced after the check.
                    session.any("SELECT 1 FROM " + session.name(inbox.name()) + " LIMIT 0");
                    if (!session.dialect().incarnation(session, inbox.name()).equals(expected)) {
                        return Optional.ofNullable(previous);
                    }
                    if (previous != null) {
                        inbox.delete(session, previous.row());
                    }
                    return Optional.of(new Heartbeat(inbox.insertPlaceholder(session), nanoTime.getAsLong()));
                })
                .orElse(null);
    }

    private boolean isRebuilt(InboxTable inbox, Incarnation found) throws SQLException {
        Heartbeat last = heartbeat;
        if (last != null
                && nanoTime.getAsLong() - last.nanos() < HEARTBEAT_AGE_MAX.toNanos()
                && database.transaction(session -> inbox.has(session, last.row()))) {
            rebuilt = found;
        }
        return found.equals(rebuilt);
    }

    /** Accepts the tables as they are, also if they lack the rows of acknowledged messages. */
    void acceptAsFound(TableName table, InboxTable inbox) throws SQLException {
        inserted.acceptLoss(inbox);
        Incarnations found = database.transaction(session -> incarnations(session, table, inbox));
        if (!found.replace(db, job, Incarnations.read(db, job))) {
            throw new SQLTransientException("a process of follower " + job + " has just examined its tables", "40001");
        }
    }

    /** The result holds until the transaction ends if that has already used both tables. */
    boolean isIntact(Session session, TableName table, InboxTable inbox) throws SQLException {
        return isAccepted(incarnations(session, table, inbox));
    }

    private boolean isAccepted(Incarnations found) {
        Incarnations known = accepted;
        return known != null
                && known.table().equals(found.table())
                && known.own().equals(found.own());
    }

    /** The table is the application's, which may rebuild, rotate or restore it. The follower cannot read it. */
    Optional<String> note() {
        return Optional.ofNullable(accepted)
                .map(Incarnations::tableReplacedMillis)
                .filter(Incarnations::isRecent)
                .map(millis -> "the follower's table was found rebuilt or replaced at "
                        + Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS)
                        + ", without its inbox; if it comes from a backup, it lacks the rows that were inserted since");
    }

    private static Incarnations incarnations(Session session, TableName table, InboxTable inbox) throws SQLException {
        return Incarnations.of(
                session.dialect().incarnation(session, table), session.dialect().incarnation(session, inbox.name()));
    }
}
