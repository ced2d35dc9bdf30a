package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.capture.ChangeTable;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Session;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The change table of a set. It is a {@link ChangeTable} whose change records also have the <em>tag</em> of their
 * table. A change record without keys is a <em>request</em> to repair that table, and stays until the repair has
 * recorded every difference.
 */
record SetChanges(RelayTable table) {
    private static final int TAG_DIGITS = 12;

    record ChangeRecord(RowId id, String tag, ChangeTable.ChangeRecord keys) {}

    /** Unlike the name, this is safe in the text of a trigger. */
    static String tagOf(String table) {
        return Digests.of(table, TAG_DIGITS);
    }

    String createTable(Dialect dialect) {
        return table.createTable(dialect, "tag CHAR(" + TAG_DIGITS + ") NOT NULL", "old_key TEXT", "new_key TEXT");
    }

    /** Returns the change records from this id on, of the tables that have none of these tags. */
    List<ChangeRecord> from(Session session, long id, Set<String> skipped, int limit) throws SQLException {
        String condition = "id >= " + id + String.join("", Collections.nCopies(skipped.size(), " AND tag <> ?"));
        return select(session, condition, limit, skipped.toArray());
    }

    /**
     * Returns the change record with the highest id, other than a request, which a repair deletes without a receipt.
     */
    List<RowId> last(Session session) throws SQLException {
        return table.ids(session, "WHERE old_key IS NOT NULL OR new_key IS NOT NULL ORDER BY id DESC LIMIT 1");
    }

    /** Returns the change records of a table, including its requests. */
    List<ChangeRecord> of(Session session, String tag, int limit) throws SQLException {
        return select(session, "tag = ?", limit, tag);
    }

    List<RowId> requests(Session session, String tag, int limit) throws SQLException {
        return table.ids(session, "WHERE tag = ? AND old_key IS NULL AND new_key IS NULL LIMIT " + limit, tag);
    }

    /** Returns whether a table that has none of these tags is to be repaired. */
    boolean hasRequests(Session session, Set<String> skipped) throws SQLException {
        String condition = "old_key IS NULL AND new_key IS NULL" + " AND tag <> ?".repeat(skipped.size());
        return !select(session, condition, 1, skipped.toArray()).isEmpty();
    }

    void request(Session session, Collection<String> tags) throws SQLException {
        if (!tags.isEmpty()) {
            session.update(
                    "INSERT INTO " + session.name(table.name()) + " (tag) VALUES (?)" + ", (?)".repeat(tags.size() - 1),
                    tags.toArray());
        }
    }

    /** Inserts a change record for each key under a table's folder, whether or not a row can have it. */
    void record(Session session, CapturedTable source, List<Bytes> keys) throws SQLException {
        if (!keys.isEmpty()) {
            int folder = source.rows().keys().prefix().length();
            session.update(
                    "INSERT INTO " + session.name(table.name()) + " (tag, new_key) VALUES (?, ?)"
                            + ", (?, ?)".repeat(keys.size() - 1),
                    keys.stream()
                            .flatMap(key -> Stream.of(
                                    source.tag(),
                                    Json.write(key.utf8().substring(folder)).utf8()))
                            .toArray());
        }
    }

    Set<Bytes> keysOf(ChangeRecord record, CapturedTable source) {
        return new ChangeTable(table, source.rows().keys()).keysOf(record.keys());
    }

    private List<ChangeRecord> select(Session session, String condition, int limit, Object... parameters)
            throws SQLException {
        return session.list(
                "SELECT id, created_us, tag, " + ChangeTable.COLUMNS + " FROM " + session.name(table.name()) + " WHERE "
                        + condition + " ORDER BY id LIMIT " + session.rows(limit),
                row -> new ChangeRecord(
                        new RowId(row.getLong(1), row.getLong(2)), row.getString(3), ChangeTable.read(row, 4)),
                parameters);
    }
}
