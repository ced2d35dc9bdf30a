package io.ratiskv.sync.internal.set.copy;

import io.ratiskv.sync.Position;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobRow;
import io.ratiskv.sync.internal.state.OwnTables;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The row of a set's follower in the table {@code kv_copies} of its target. It commits with the copied rows and tells
 * which state of the source they are, so a reader needs only this database to wait for a {@link Position}.
 */
public record CopyState(TableName table, String job) {
    static final String NAME = "kv_copies";
    public static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "UPDATE");
    private static final int PROBLEM_CHARACTERS_MAX = 2_000;

    /**
     * @param identity a random value that tells this database from another one with a follower of the same name
     * @param source empty until the first load has ended, and the next three are 0 until then
     * @param number that of the latest position that the copy includes
     * @param revision that of the {@link Marker} that the copy equals
     * @param consistentMicros the source's time of that marker
     * @param definition a digest of the tables and mappings that the copy was made with
     * @param problem why the capture or the follower is blocked; empty if neither is
     */
    public record Row(
            String identity,
            String source,
            long number,
            long revision,
            long consistentMicros,
            String definition,
            String problem,
            Duration sinceMoved) {
        public boolean isAt(Marker marker) {
            return revision == marker.revision() && consistentMicros == marker.timeMicros();
        }
    }

    public static CopyState of(Session session, FollowSetSettings follow) throws SQLException {
        return new CopyState(SchemaCatalog.ownTable(session, follow.schema(), NAME), follow.name());
    }

    public String createTable(Dialect dialect) {
        return dialect.createTable(
                dialect.quote(table),
                "name VARCHAR(40) PRIMARY KEY",
                "identity CHAR(36) NOT NULL",
                "source VARCHAR(49) NOT NULL DEFAULT ''",
                "number BIGINT NOT NULL DEFAULT 0",
                "revision BIGINT NOT NULL DEFAULT 0",
                "consistent_us BIGINT NOT NULL DEFAULT 0",
                "moved_us BIGINT NOT NULL DEFAULT 0",
                "definition VARCHAR(64) NOT NULL DEFAULT ''",
                "problem VARCHAR(" + PROBLEM_CHARACTERS_MAX + ") NOT NULL DEFAULT ''");
    }

    /** Returns the row, and creates it and its table if the job is new. */
    public Row open(Database database, CreationPolicy creation) throws SQLException {
        OwnTables.ensure(database, table, creation, database.autoCommit(session -> createTable(session.dialect())));
        Optional<Row> existing = database.autoCommit(this::find);
        if (existing.isPresent()) {
            return existing.get();
        }
        if (creation.isKnown()) {
            throw creation.refusal("the row of job " + job + " in table " + table);
        }
        return database.transaction(session -> {
            session.update(
                    "INSERT INTO " + session.name(table) + " (name, identity, moved_us) VALUES (?, ?, "
                            + session.dialect().nowMicros() + ")"
                            + SetDialect.of(session.dialect()).skipExisting("name"),
                    job,
                    UUID.randomUUID().toString());
            return read(session);
        });
    }

    public Optional<Row> findIfCreated(Session session) throws SQLException {
        return OwnTables.exists(session, table) ? find(session) : Optional.empty();
    }

    public Optional<Row> find(Session session) throws SQLException {
        return select(session, "");
    }

    public Row read(Session session) throws SQLException {
        return find(session).orElseThrow(this::deleted);
    }

    /** Reads the row, and keeps other processes from writing the copy until the transaction ends. */
    public Row lock(Session session) throws SQLException {
        return select(session, " FOR UPDATE").orElseThrow(this::deleted);
    }

    public void move(Session session, Marker marker, String definition) throws SQLException {
        new JobRow(table, job)
                .update(
                        session,
                        "source = ?, number = ?, revision = ?, consistent_us = ?, definition = ?, problem = '', moved_us = "
                                + session.dialect().nowMicros(),
                        "TRUE",
                        marker.position().source(),
                        marker.position().number(),
                        marker.revision(),
                        marker.timeMicros(),
                        definition);
    }

    public void report(Session session, String problem) throws SQLException {
        String text = problem.replace('\0', ' ')
                .codePoints()
                .limit(PROBLEM_CHARACTERS_MAX)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        session.update(
                "UPDATE " + session.name(table) + " SET problem = ? WHERE name = ? AND problem <> ?", text, job, text);
    }

    private Optional<Row> select(Session session, String suffix) throws SQLException {
        return new JobRow(table, job)
                .select(
                        session,
                        "identity, source, number, revision, consistent_us, definition, problem, "
                                + session.dialect().nowMicros() + " - moved_us",
                        suffix,
                        row -> new Row(
                                row.getString(1),
                                row.getString(2),
                                row.getLong(3),
                                row.getLong(4),
                                row.getLong(5),
                                row.getString(6),
                                row.getString(7),
                                Duration.ofMillis(Math.max(0, row.getLong(8)) / 1000)));
    }

    private SQLException deleted() {
        return new SQLTransientConnectionException("the row of job " + job + " in " + table + " has been deleted");
    }
}
