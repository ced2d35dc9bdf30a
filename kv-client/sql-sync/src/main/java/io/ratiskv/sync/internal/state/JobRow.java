package io.ratiskv.sync.internal.state;

import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads and updates a job's row in a table whose primary key is {@code name}. Each round updates such a row, and
 * PostgreSQL keeps all its versions for an old snapshot. A lookup by equality would visit them all, oldest first, so
 * these statements scan the index backwards, and stop at the first version that is visible.
 */
public record JobRow(TableName table, String job) {
    private static final String NEWEST = " WHERE name BETWEEN ? AND ?";
    private static final String BACKWARDS = " ORDER BY name DESC LIMIT 1";

    /** @param suffix a locking clause, or empty */
    public <T> Optional<T> select(Session session, String columns, String suffix, Session.Reader<T> reader)
            throws SQLException {
        String select = "SELECT " + columns + " FROM " + session.name(table);
        return isPostgres(session)
                ? session.first(select + NEWEST + BACKWARDS + suffix, reader, job, job)
                : session.first(select + " WHERE name = ?" + suffix, reader, job);
    }

    /**
     * Returns whether the row exists and satisfies the condition.
     *
     * @param values the parameters of the assignments, and then those of the condition
     */
    public boolean update(Session session, String assignments, String condition, Object... values) throws SQLException {
        String update = "UPDATE " + session.name(table) + " SET " + assignments + " WHERE " + condition;
        List<Object> parameters = new ArrayList<>(List.of(values));
        parameters.add(job);
        if (isPostgres(session)) {
            List<Object> twice = new ArrayList<>(parameters);
            twice.add(job);
            String newest = " AND ctid = (SELECT ctid FROM " + session.name(table) + NEWEST + BACKWARDS + ")";
            // This misses a row that another transaction is updating.
            if (session.update(update + newest, twice.toArray()) > 0) {
                return true;
            }
        }
        return session.update(update + " AND name = ?", parameters.toArray()) > 0;
    }

    private static boolean isPostgres(Session session) {
        return SetDialect.of(session.dialect()).isPostgres();
    }
}
