package io.ratiskv.sync.internal.outbox;

import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobRow;
import io.ratiskv.sync.internal.state.MessageLoss;
import io.ratiskv.sync.internal.state.OwnTables;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Optional;

/**
 * An outbox's row in {@code kv_retention}, which records how far its {@link RelayedTable} is complete, and whether a
 * restore went back further than that. It is in the database because a restore of the store must not undo it.
 */
final class RetentionRow {
    static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "UPDATE");

    /**
     * @param branch the branch of the {@link Lineage} that the next rounds belong to; 0 at first
     * @param rewinds the bookmark's count when that branch was chosen
     * @param revision the last receipt that is accounted for. It falls behind the bookmark if rows are not kept
     * @param latestMicros the time of the latest entry, which reveals that the table was emptied or replaced
     * @param horizonMicros all rows that were relayed after this time are kept
     */
    record State(long branch, long rewinds, long revision, long latestMicros, long horizonMicros) {}

    private final String job;
    private final TableName table;

    RetentionRow(String job, TableName outbox) {
        this.job = job;
        this.table = outbox.sibling("kv_retention");
    }

    TableName table() {
        return table;
    }

    String createTable(Dialect dialect) {
        return dialect.createTable(
                dialect.quote(table),
                "name VARCHAR(40) PRIMARY KEY",
                "branch BIGINT NOT NULL DEFAULT 0",
                "rewinds BIGINT NOT NULL DEFAULT 0",
                "revision BIGINT NOT NULL DEFAULT 0",
                "latest_us BIGINT NOT NULL DEFAULT 0",
                "horizon_us BIGINT NOT NULL DEFAULT 0",
                "lost_after_us BIGINT NOT NULL DEFAULT 0",
                "lost_until_us BIGINT NOT NULL DEFAULT 0");
    }

    /** The lock on the bookmark keeps other processes from inserting it too. */
    void createIfAbsent(Database database, Bookmark bookmark, CreationPolicy creation) throws SQLException {
        database.update(session -> {
            bookmark.lock(session);
            if (find(session).isEmpty()) {
                if (creation.isKnown()) {
                    throw creation.refusal("the row of job " + job + " in " + table);
                }
                session.update("INSERT INTO " + session.name(table) + " (name) VALUES (?)", job);
            }
        });
    }

    State read(Session session) throws SQLException {
        return find(session)
                .orElseThrow(() -> new SQLTransientConnectionException(
                        "the row of job " + job + " in " + table + " has been deleted"));
    }

    private Optional<State> find(Session session) throws SQLException {
        return new JobRow(table, job)
                .select(
                        session,
                        "branch, rewinds, revision, latest_us, horizon_us",
                        "",
                        row -> new State(
                                row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5)));
    }

    void startBranch(Session session, long branch, long rewinds) throws SQLException {
        set(session, "branch = " + branch + ", rewinds = " + rewinds);
    }

    void accountFor(Session session, long revision) throws SQLException {
        set(session, "revision = " + revision);
    }

    void setLatest(Session session, long micros) throws SQLException {
        set(session, "latest_us = " + micros);
    }

    void raiseHorizon(Session session, long micros) throws SQLException {
        set(session, "horizon_us = GREATEST(horizon_us, " + micros + ")");
    }

    /** Records that a store lacks the rows since this time, up to the horizon. An earlier loss remains included. */
    void recordLoss(Session session, long afterMicros) throws SQLException {
        // MySQL assigns from left to right, so this order matters.
        set(
                session,
                "lost_after_us = CASE WHEN lost_until_us = 0 THEN " + afterMicros + " ELSE LEAST(lost_after_us, "
                        + afterMicros + ") END, lost_until_us = horizon_us");
    }

    void acceptLoss(Session session) throws SQLException {
        if (OwnTables.exists(session, table)) {
            set(session, "lost_after_us = 0, lost_until_us = 0");
        }
    }

    /** Describes the loss that no operator has accepted yet. */
    Optional<String> loss(Session session) throws SQLException {
        if (!OwnTables.exists(session, table)) {
            return Optional.empty();
        }
        return session.first(
                "SELECT lost_after_us, lost_until_us FROM " + session.name(table)
                        + " WHERE name = ? AND lost_until_us > 0",
                row -> new MessageLoss(row.getLong(1), row.getLong(2))
                        .describe(job, "the store was restored to a point before the oldest kept row"),
                job);
    }

    private void set(Session session, String assignments) throws SQLException {
        new JobRow(table, job).update(session, assignments, "TRUE");
    }
}
