package io.ratiskv.sync.internal.outbox;

import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The table in which an outbox keeps its relayed rows. It has an <em>entry</em> for each branch of the {@link Lineage}
 * on which a row was sent; only the first entry of a row has its content. Callers that write hold the lock on the
 * bookmark, so the ids of the first entries are in the order in which the rows were relayed.
 *
 * <p>A row is sent again from a <em>copy</em> in the outbox table, whose id is derived from the first entry and is
 * negative. The relay therefore takes the copies in their order and before all other rows, and no id can collide.
 */
final class RelayedTable {
    static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "DELETE");

    /** Bounds the lists in statements, and the bodies that one statement copies. */
    static final int BATCH_ROWS_MAX = 250;

    private static final long COPY_ID_OFFSET = -1_000_000_000_000_000_000L;
    private static final String CONTENT = "destination, is_topic, message_group, body, options";
    private static final String ENTRY = "row_id, created_us, branch, revision, relayed_us";

    /** @param row as the application has inserted it */
    record Entry(long id, RowId row, Lineage.Point round, long relayedMicros) {
        /** Valid for the first entry of a row. */
        RowId copy() {
            return new RowId(id + COPY_ID_OFFSET, row.createdMicros());
        }
    }

    /** @param bytes of the body and the options; 0 unless this is the first entry of its row */
    record Size(long id, long bytes) {}

    private final RelayTable outbox;
    private final TableName name;

    RelayedTable(String job, RelayTable outbox) {
        this.outbox = outbox;
        this.name = outbox.name().sibling("kv_relayed_" + job);
    }

    TableName name() {
        return name;
    }

    String createTable(Dialect dialect) {
        return dialect.createTable(
                dialect.quote(name),
                "id " + dialect.type(Dialect.Type.SERIAL),
                "row_id BIGINT NOT NULL",
                "created_us BIGINT NOT NULL",
                "branch BIGINT NOT NULL",
                "revision BIGINT NOT NULL",
                "relayed_us BIGINT NOT NULL",
                "destination " + dialect.type(Dialect.Type.NAME),
                "is_topic BOOLEAN",
                "message_group " + dialect.type(Dialect.Type.NAME),
                "body " + dialect.type(Dialect.Type.BYTES),
                "options " + dialect.type(Dialect.Type.DOCUMENT),
                "UNIQUE (row_id, created_us, branch)",
                "UNIQUE (branch, revision, row_id, created_us)");
    }

    /** Maps rows of the outbox table to the rows that the application has inserted. Omits a copy without entries. */
    Map<RowId, RowId> originals(Session session, List<RowId> rows) throws SQLException {
        Map<RowId, RowId> originals = new HashMap<>();
        rows.stream().filter(row -> !row.isCopy()).forEach(row -> originals.put(row, row));
        List<RowId> copies = rows.stream().filter(RowId::isCopy).toList();
        for (List<RowId> part : parts(copies)) {
            List<Long> ids =
                    part.stream().map(copy -> copy.id() - COPY_ID_OFFSET).toList();
            for (Entry first : entries(session, "WHERE id IN " + list(ids))) {
                if (part.contains(first.copy())) {
                    originals.put(first.copy(), first.row());
                }
            }
        }
        return originals;
    }

    /** Returns the entries of those of the rows that have any, each row's first entry first. */
    Map<RowId, List<Entry>> entriesOf(Session session, Collection<RowId> rows) throws SQLException {
        if (rows.isEmpty()) {
            return Map.of();
        }
        Set<RowId> wanted = Set.copyOf(rows);
        // With ORDER BY, the planner could prefer a scan of the primary key.
        return entries(
                        session,
                        "WHERE row_id IN " + list(wanted.stream().map(RowId::id).toList()))
                .stream()
                .filter(entry -> wanted.contains(entry.row()))
                .sorted(Comparator.comparingLong(Entry::id))
                .collect(Collectors.groupingBy(Entry::row));
    }

    /** Records that a round contains these rows, which are in the outbox table or already have an entry. */
    void keep(Session session, List<RowId> rows, Lineage.Point round, long micros) throws SQLException {
        String values = round.branch() + ", " + round.revision() + ", " + micros;
        String insert = "INSERT INTO " + session.name(name) + " (" + ENTRY;
        for (List<RowId> part : parts(rows)) {
            Map<RowId, List<Entry>> known =
                    entriesOf(session, originals(session, part).values());
            List<RowId> fresh = part.stream()
                    .filter(row -> !row.isCopy() && !known.containsKey(row))
                    .toList();
            for (String where : RelayTable.matching(session, fresh)) {
                session.execute(insert + ", " + CONTENT + ") SELECT id, created_us, " + values + ", " + CONTENT
                        + " FROM " + session.name(outbox.name()) + where + " ORDER BY id");
            }
            String repeated = known.values().stream()
                    .filter(entries ->
                            entries.stream().noneMatch(entry -> entry.round().branch() == round.branch()))
                    .map(entries -> entries.get(0).row())
                    .map(row -> "(" + row.id() + ", " + row.createdMicros() + ", " + values + ")")
                    .collect(Collectors.joining(", "));
            if (!repeated.isEmpty()) {
                session.execute(insert + ") VALUES " + repeated);
            }
        }
    }

    /** Inserts the copies of the rows with these first entries into the outbox table, and returns how many were new. */
    int copyBack(Session session, List<Entry> firsts) throws SQLException {
        Set<RowId> waiting = waitingCopies(session, firsts);
        List<Long> ids = firsts.stream()
                .filter(first -> !waiting.contains(first.copy()))
                .map(Entry::id)
                .toList();
        if (!ids.isEmpty()) {
            session.execute("INSERT INTO " + session.name(outbox.name()) + " (id, created_us, " + CONTENT + ")"
                    + session.dialect().overridingSerial() + " SELECT id + (" + COPY_ID_OFFSET + "), created_us, "
                    + CONTENT + " FROM " + session.name(name) + " WHERE id IN " + list(ids));
        }
        return ids.size();
    }

    /** Returns those copies of the rows with these first entries that are in the outbox table. */
    Set<RowId> waitingCopies(Session session, List<Entry> firsts) throws SQLException {
        List<RowId> copies = firsts.stream().map(Entry::copy).toList();
        Set<RowId> waiting = new HashSet<>();
        for (String where : RelayTable.matching(session, copies)) {
            waiting.addAll(outbox.ids(session, where));
        }
        return waiting;
    }

    /** Returns the lowest id of a branch above this one. */
    Optional<Long> branchAfter(Session session, long branch) throws SQLException {
        return session.first(
                "SELECT branch FROM " + session.name(name) + " WHERE branch > ? ORDER BY branch LIMIT 1",
                row -> row.getLong(1),
                branch);
    }

    /** Returns the entries of the next rounds of a branch. Each round is complete, so there can be more than a batch. */
    List<Entry> roundsAfter(Session session, Lineage.Point round) throws SQLException {
        String after = "WHERE branch = " + round.branch() + " AND revision > " + round.revision();
        List<Entry> next = entries(session, after + " ORDER BY revision LIMIT " + session.rows(BATCH_ROWS_MAX));
        return next.size() < BATCH_ROWS_MAX
                ? next
                : entries(
                        session,
                        after + " AND revision <= "
                                + next.get(next.size() - 1).round().revision() + " ORDER BY revision");
    }

    /** Returns a batch of the oldest entries after this id. */
    List<Entry> oldestAfter(Session session, long id) throws SQLException {
        return entries(session, "WHERE id > " + id + " ORDER BY id LIMIT " + session.rows(BATCH_ROWS_MAX));
    }

    /** Returns the sizes of a batch of the oldest entries after this id. */
    List<Size> sizesAfter(Session session, long id) throws SQLException {
        return session.list(
                "SELECT id, " + OutboxRows.SIZE + " FROM " + session.name(name) + " WHERE id > " + id
                        + " ORDER BY id LIMIT " + session.rows(BATCH_ROWS_MAX),
                row -> new Size(row.getLong(1), row.getLong(2)));
    }

    /** Returns the id of the latest entry; 0 if there is none. */
    long latestId(Session session) throws SQLException {
        return session.number("SELECT id FROM " + session.name(name) + " ORDER BY id DESC LIMIT 1");
    }

    /** Returns the time of the latest entry; 0 if there is none. */
    long latestMicros(Session session) throws SQLException {
        return session.number("SELECT relayed_us FROM " + session.name(name) + " ORDER BY id DESC LIMIT 1");
    }

    void delete(Session session, List<Entry> entries) throws SQLException {
        for (List<Entry> part : parts(entries)) {
            session.execute(session.dialect().deleteByKey(name) + " WHERE id IN "
                    + list(part.stream().map(Entry::id).toList()));
        }
    }

    /** Deletes the entries of rows of the outbox table, so that they are never sent again. */
    void forget(Session session, List<RowId> rows) throws SQLException {
        for (List<Entry> entries :
                entriesOf(session, originals(session, rows).values()).values()) {
            delete(session, entries);
        }
    }

    private List<Entry> entries(Session session, String whereAndOrder) throws SQLException {
        return session.list(
                "SELECT id, " + ENTRY + " FROM " + session.name(name) + " " + whereAndOrder,
                row -> new Entry(
                        row.getLong(1),
                        new RowId(row.getLong(2), row.getLong(3)),
                        new Lineage.Point(row.getLong(4), row.getLong(5)),
                        row.getLong(6)));
    }

    private static String list(List<Long> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(",", "(", ")"));
    }

    static <T> List<List<T>> parts(List<T> all) {
        List<List<T>> parts = new ArrayList<>();
        for (int from = 0; from < all.size(); from += BATCH_ROWS_MAX) {
            parts.add(all.subList(from, Math.min(all.size(), from + BATCH_ROWS_MAX)));
        }
        return parts;
    }
}
