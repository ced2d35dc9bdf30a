package io.ratiskv.sync.internal.relay;

import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.IdCounter;
import io.ratiskv.sync.internal.sql.RowPairs;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A table that a {@link RowRelay} empties. Its rows have the columns {@code id} and {@code created_us}. */
public record RelayTable(TableName name) {
    public static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "DELETE");

    /** Bounds the cost of a status report. */
    private static final int COUNT_MAX = 1_000_000;

    public String createTable(Dialect dialect, String... furtherColumns) {
        List<String> columns = new ArrayList<>(List.of(
                "id " + dialect.type(Dialect.Type.SERIAL),
                "created_us BIGINT NOT NULL DEFAULT (" + dialect.nowMicros() + ")"));
        columns.addAll(List.of(furtherColumns));
        return dialect.createTable(dialect.quote(name), columns.toArray(String[]::new));
    }

    public List<String> grants(Session session) throws SQLException {
        List<String> grants = new ArrayList<>(List.of(session.grantStatement(String.join(", ", PRIVILEGES), name)));
        IdCounter.grant(session, name).ifPresent(grants::add);
        return grants;
    }

    /** Deletes exactly these rows, and returns how many existed. */
    public int delete(Session session, List<RowId> rows) throws SQLException {
        int deleted = 0;
        for (String where : matching(session, rows)) {
            deleted += session.execute(session.dialect().deleteByKey(name) + where);
        }
        return deleted;
    }

    boolean containsAll(Session session, List<RowId> rows) throws SQLException {
        long found = 0;
        for (String where : matching(session, rows)) {
            found += session.number("SELECT COUNT(*) FROM " + session.name(name) + where);
        }
        return found == rows.size();
    }

    /** Returns WHERE clauses that together select exactly these rows. Ids can repeat, as they do after a restore. */
    public static List<String> matching(Session session, List<RowId> rows) {
        List<String> clauses = new ArrayList<>();
        SortedMap<Long, Long> part = new TreeMap<>();
        for (RowId row : rows) {
            if (part.size() == RowPairs.statementMax(session.dialect()) || part.containsKey(row.id())) {
                clauses.add(" WHERE " + RowPairs.condition(session.dialect(), part));
                part.clear();
            }
            part.put(row.id(), row.createdMicros());
        }
        if (!part.isEmpty()) {
            clauses.add(" WHERE " + RowPairs.condition(session.dialect(), part));
        }
        return clauses;
    }

    /** Returns the ids of the rows that match, in the given order and up to its limit. */
    public List<RowId> ids(Session session, String whereAndOrder, Object... parameters) throws SQLException {
        return session.list(
                "SELECT id, created_us FROM " + session.name(name) + " " + whereAndOrder,
                row -> new RowId(row.getLong(1), row.getLong(2)),
                parameters);
    }

    public long count(Session session, Holds.Filter filter) throws SQLException {
        return session.number(
                "SELECT COUNT(*) FROM (SELECT created_us FROM " + session.name(name) + " WHERE " + filter.condition()
                        + " ORDER BY id LIMIT " + session.rows(COUNT_MAX) + ") counted",
                filter.parameters().toArray());
    }

    /** Returns the age of the row with the lowest id from this one on; zero if there is none. */
    public Duration oldestAge(Session session, long start) throws SQLException {
        long micros = session.number("SELECT " + session.dialect().nowMicros() + " - created_us FROM "
                + session.name(name) + " WHERE id >= " + start + " ORDER BY id LIMIT 1");
        return Duration.ofMillis(Math.max(0, micros) / 1000);
    }
}
