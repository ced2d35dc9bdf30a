package io.ratiskv.sync.internal.set;

import io.ratiskv.sync.Position;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.OwnTables;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The table {@code kv_positions} of a source, in which writers take {@linkplain Position positions} after their commits.
 *
 * <p>A new position exceeds all that its writer can see. A snapshot whose highest position is at least as high therefore
 * shows a row that the writer did not see, so it began later, and includes the writer's commit. This holds whatever the
 * clock does. The clock only keeps a restored database from repeating the positions that it has lost.
 */
public record PositionTable(TableName table, String set) {
    public static final String NAME = "kv_positions";
    public static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "UPDATE", "DELETE");
    private static final int IDENTITY_DIGITS = 8;

    /** Positions collect while the capture is stopped. */
    private static final int DELETED_MAX = 20_000;

    /** A position is inserted a moment after its number was chosen. */
    private static final long LATE_MICROS = 5_000_000;

    public String createTable(Dialect dialect) {
        return dialect.createTable(
                dialect.quote(table),
                "name VARCHAR(40) NOT NULL",
                "number BIGINT NOT NULL",
                "source VARCHAR(49) NOT NULL",
                "PRIMARY KEY (name, number)");
    }

    /** Returns the value of {@link Position#source} for the database with this bookmark. */
    public String source(Bookmark bookmark) {
        return set + "." + bookmark.identity().substring(0, IDENTITY_DIGITS);
    }

    public Optional<Position> highest(Session session) throws SQLException {
        return session.first(query(session, "number"), row -> new Position(row.getString(1), row.getLong(2)), set);
    }

    /**
     * Takes a position. It counts once the session's transaction has committed.
     *
     * @throws JobBlockedException if the capture has never run
     */
    public Position take(Session session) throws SQLException {
        return insert(session, next(session).orElseThrow(this::neverRun));
    }

    /**
     * Takes a position for an application, in auto-commit mode.
     *
     * @param schema empty for the connection's default
     */
    public static Position takeFor(Session session, String set, String schema) throws SQLException {
        PositionTable positions = new PositionTable(SchemaCatalog.ownTable(session, schema, NAME), set);
        try {
            return positions.take(session);
        } catch (SQLException e) {
            if (Dialect.isSetupError(e) && !OwnTables.exists(session, positions.table())) {
                throw positions.neverRun();
            }
            throw e;
        }
    }

    /** Makes sure that the next position has this source, and at least this number. */
    public void start(Session session, Position least) throws SQLException {
        Optional<Position> highest = highest(session);
        if (highest.filter(found -> found.source().equals(least.source()) && found.number() + 1 >= least.number())
                .isEmpty()) {
            long next = next(session)
                    .map(Position::number)
                    .orElse(session.number("SELECT " + session.dialect().nowMicros()));
            insert(session, new Position(least.source(), Math.max(next, least.number())));
        }
    }

    /**
     * Deletes the oldest of the positions that this one has made unnecessary.
     *
     * @param start the result of the previous call, which skips the deleted rows that an old snapshot keeps; or 0
     */
    public long deleteBetween(Session session, long start, Position highest) throws SQLException {
        String rows = " FROM " + session.name(table) + " WHERE name = ? AND number >= ? AND number < ?";
        long from = Math.min(start, highest.number()) - LATE_MICROS;
        long limit = session.number(
                "SELECT number" + rows + " ORDER BY number LIMIT 1 OFFSET " + DELETED_MAX, set, from, highest.number());
        long end = limit == 0 ? highest.number() : limit;
        session.update("DELETE" + rows, set, from, end);
        return end;
    }

    private JobBlockedException neverRun() {
        return new JobBlockedException(
                "capture " + set + " has never run in this database, or the user cannot see its table " + table
                        + "; start it first, or grant the privileges");
    }

    private Optional<Position> next(Session session) throws SQLException {
        return session.first(
                query(session, "GREATEST(number + 1, " + session.dialect().nowMicros() + ") AS next_number"),
                row -> new Position(row.getString(1), row.getLong(2)),
                set);
    }

    private String query(Session session, String number) {
        return "SELECT source, " + number + " FROM " + session.name(table)
                + " WHERE name = ? ORDER BY number DESC LIMIT 1";
    }

    /** If another writer has just taken the same number, its row serves both. */
    private Position insert(Session session, Position position) throws SQLException {
        session.update(
                "INSERT INTO " + session.name(table) + " (name, number, source) VALUES (?, ?, ?)"
                        + SetDialect.of(session.dialect()).skipExisting("name"),
                set,
                position.number(),
                position.source());
        return position;
    }
}
