package io.ratiskv.sync.internal.follow.queue;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** The statements on the inbox of a queue's follower that {@link JdbcInbox} does not have. They need no UPDATE. */
record InboxTable(TableName name) {
    /** Longer than a redelivery can take, as {@link JdbcInbox#forget} recommends. */
    static final Duration RETENTION = Duration.ofDays(7);

    /** {@link JdbcInbox#forget} deletes the old rows with this prefix. */
    private static final String MESSAGE = "message/";

    private static final String ORIGIN = MESSAGE + "origin-";
    private static final String FOLLOWER = "follower/";

    static String rowOf(long messageId) {
        return MESSAGE + messageId;
    }

    boolean has(Session session, String row) throws SQLException {
        return session.any("SELECT 1 FROM " + session.name(name) + " WHERE id = ?", id(session, row));
    }

    /** Reads the whole table. */
    Optional<String> latestMessage(Session session) throws SQLException {
        // Only the ids of placeholders and origins have hyphens.
        return session.first(
                "SELECT id FROM " + session.name(name) + " WHERE id LIKE '" + MESSAGE + "%' AND id NOT LIKE '%-%'"
                        + " ORDER BY changed_ms DESC LIMIT 1",
                row -> Bytes.of(row.getBytes(1)).utf8());
    }

    /** Returns the number with which a follower has last masked the ids of its messages. */
    Optional<String> idMask(Session session, String job) throws SQLException {
        return session.first(
                "SELECT answer FROM " + session.name(name) + " WHERE id = ?",
                row -> row.getString(1),
                id(session, FOLLOWER + job));
    }

    void recordIdMask(Database database, String job, String mask) throws SQLException {
        try {
            database.update(session -> {
                delete(session, FOLLOWER + job);
                session.update(
                        "INSERT INTO " + session.name(name) + " (id, state, answer, changed_ms)"
                                + " VALUES (?, 'DONE', ?, ?)",
                        id(session, FOLLOWER + job),
                        mask,
                        System.currentTimeMillis());
            });
        } catch (SQLException e) {
            // Another process may have inserted the row first.
            if (!database.transaction(session -> idMask(session, job)).equals(Optional.of(mask))) {
                throw e;
            }
        }
    }

    /** Inserts a row that belongs to no message, and returns its id. */
    String insertPlaceholder(Session session) throws SQLException {
        String row = MESSAGE + UUID.randomUUID();
        insert(session, row);
        return row;
    }

    /** Returns false if the row does not exist. */
    boolean renew(Session session, String row) throws SQLException {
        boolean exists = delete(session, row);
        if (exists) {
            insert(session, row);
        }
        return exists;
    }

    /** Keeps the known origins of these messages for longer, for which {@link JdbcInbox} would need UPDATE. */
    void renewOrigins(Session session, List<ReceivedMessage> messages) throws SQLException {
        Map<String, Long> until = new HashMap<>();
        messages.stream()
                .flatMap(message -> message.origin().stream())
                .forEach(origin ->
                        until.merge(ORIGIN + origin.id(), origin.repeatsUntil().toEpochMilli(), Math::max));
        if (until.isEmpty()) {
            return;
        }
        // The ids of origins are hexadecimal.
        String table = session.name(name);
        List<String> outdated = session
                .list(
                        "SELECT id, changed_ms FROM " + table + " WHERE id IN ('" + String.join("', '", until.keySet())
                                + "')",
                        row -> Map.entry(Bytes.of(row.getBytes(1)).utf8(), row.getLong(2)))
                .stream()
                .filter(row -> row.getValue() < until.getOrDefault(row.getKey(), 0L))
                .map(Map.Entry::getKey)
                .toList();
        if (!outdated.isEmpty()) {
            session.execute(
                    session.dialect().deleteByKey(name) + " WHERE id IN ('" + String.join("', '", outdated) + "')");
            session.execute("INSERT INTO " + table + " (id, state, changed_ms) VALUES "
                    + outdated.stream()
                            .map(id -> "('" + id + "', 'DONE', " + until.get(id) + ")")
                            .collect(Collectors.joining(", ")));
        }
    }

    boolean delete(Session session, String row) throws SQLException {
        return session.update("DELETE FROM " + session.name(name) + " WHERE id = ?", id(session, row)) > 0;
    }

    private void insert(Session session, String row) throws SQLException {
        session.update(
                "INSERT INTO " + session.name(name) + " (id, state, changed_ms) VALUES (?, 'DONE', ?)",
                id(session, row),
                System.currentTimeMillis());
    }

    private static Object id(Session session, String row) {
        return session.dialect().exactText(Bytes.of(row));
    }
}
