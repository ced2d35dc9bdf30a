package io.ratiskv.sync.internal.outbox;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Origin;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.relay.Holds;
import io.ratiskv.sync.internal.relay.RelaySource;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.settings.OutboxSettings;
import io.ratiskv.sync.internal.settings.TableRef;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.OwnTables;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The table of an outbox: inserts messages as rows, and turns rows into messages for the relay. Thread-safe. */
public final class OutboxRows implements RelaySource<OutboxRows.Row> {
    /** Larger rows are fetched one by one, so that the query of a round returns about 8 MiB at most. */
    private static final int INLINE_BYTES_MAX = 8 * 1024;

    /** The largest body, and the largest headers with every character escaped. */
    private static final int ROW_BYTES_MAX = Message.BODY_BYTES_MAX + 7 * Message.HEADERS_BYTES_MAX;

    /** The names and the framing of a message. */
    private static final int OVERHEAD_BYTES = 600;

    /** Stands for malformed bytes, unless the text really has this character. */
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    static final String SIZE = "COALESCE(OCTET_LENGTH(body), 0) + COALESCE(OCTET_LENGTH(options), 0)";

    /** @param payload null if it is too large to be read with the row */
    record Row(
            Bytes destination,
            boolean isTopic,
            Bytes group,
            long size,
            @Nullable Payload payload) {}

    record Payload(Bytes body, Bytes options) {}

    private final Database database;
    private final Dialect dialect;
    private final RelayTable table;
    private final String databaseName;
    private final OutboxSettings outbox;
    private final Supplier<List<Op>> guards;

    private OutboxRows(
            Dialect dialect, RelayTable table, String databaseName, OutboxSettings outbox, Supplier<List<Op>> guards) {
        this.guards = guards;
        this.outbox = outbox;
        this.databaseName = databaseName;
        this.database = new Database(outbox.pool());
        this.dialect = dialect;
        this.table = table;
    }

    /** Finds the table, and creates it if necessary and allowed. Does not call the store. */
    public static OutboxRows open(Database database, OutboxSettings outbox, CreationPolicy creation)
            throws SQLException {
        Dialect dialect = database.autoCommit(Session::dialect);
        RelayTable table = new RelayTable(database.autoCommit(outbox.table()::resolve));
        OwnTables.ensure(database, table.name(), creation, createTable(dialect, table));
        TableInfo found = database.transaction(
                new TableRef(table.name().schema(), table.name().name())::describe);
        for (String column :
                List.of("id", "created_us", "destination", "is_topic", "message_group", "body", "options")) {
            if (found.column(column).isEmpty()) {
                throw new JobBlockedException("table " + table.name() + " is not an outbox, because it has no column "
                        + column + "; choose another table, or create it as 'kvctl sync ddl' shows");
            }
        }
        return new OutboxRows(dialect, table, database.autoCommit(dialect::databaseName), outbox, List::of);
    }

    OutboxRows guardedBy(Supplier<List<Op>> operations) {
        return new OutboxRows(dialect, table, databaseName, outbox, operations);
    }

    static String createTable(Dialect dialect, RelayTable table) {
        return table.createTable(
                dialect,
                "destination " + dialect.type(Dialect.Type.NAME) + " NOT NULL",
                "is_topic BOOLEAN NOT NULL DEFAULT FALSE",
                "message_group " + dialect.type(Dialect.Type.NAME) + " NOT NULL DEFAULT ''",
                "body " + dialect.type(Dialect.Type.BYTES) + " NOT NULL CHECK (OCTET_LENGTH(body) <= "
                        + Message.BODY_BYTES_MAX + ")",
                "options " + dialect.type(Dialect.Type.DOCUMENT));
    }

    public RelayTable table() {
        return table;
    }

    /** Returns whether the session is connected to the database that has this outbox. */
    public boolean isIn(Session session, Bookmark bookmark) throws SQLException {
        // A database that was created from a template has the same bookmark.
        if (!session.dialect().equals(dialect)
                || !dialect.databaseName(session).equals(databaseName)
                || !OwnTables.exists(session, table.name().sibling(Bookmark.TABLE))) {
            return false;
        }
        return bookmark.isIn(session);
    }

    public void insert(Connection connection, Message message, int timeoutSeconds) throws SQLException {
        boolean isTopic = !message.topic().isEmpty();
        Optional<Bytes> options = MessageOptions.encode(message);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + dialect.quote(table.name())
                + " (destination, is_topic, message_group, body, options) VALUES (?, ?, ?, ?, "
                + (options.isPresent() ? "?)" : "NULL)"))) {
            if (timeoutSeconds > 0) {
                insert.setQueryTimeout(timeoutSeconds);
            }
            setText(insert, 1, Bytes.of(isTopic ? message.topic() : message.queue()));
            insert.setBoolean(2, isTopic);
            setText(insert, 3, Bytes.of(message.group()));
            insert.setBytes(4, message.body().toArray());
            if (options.isPresent()) {
                setText(insert, 5, options.get());
            }
            insert.executeUpdate();
        }
    }

    private void setText(PreparedStatement statement, int index, Bytes text) throws SQLException {
        if (dialect.exactText(text) instanceof String string) {
            statement.setString(index, string);
        } else {
            statement.setBytes(index, text.toArray());
        }
    }

    @Override
    public String columns() {
        String isSmall = SIZE + " <= " + INLINE_BYTES_MAX;
        return "destination, is_topic, message_group, " + SIZE + ", CASE WHEN " + isSmall + " THEN body END, CASE WHEN "
                + isSmall + " THEN options END";
    }

    @Override
    public Row read(ResultSet row, int first) throws SQLException {
        long size = row.getLong(first + 3);
        return new Row(
                bytes(row, first),
                row.getBoolean(first + 1),
                bytes(row, first + 2),
                size,
                size <= INLINE_BYTES_MAX ? new Payload(bytes(row, first + 4), bytes(row, first + 5)) : null);
    }

    private static Bytes bytes(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column);
        return bytes == null ? Bytes.EMPTY : Bytes.of(bytes);
    }

    @Override
    public Batch load(List<Queued<Row>> rows, long nowMicros) throws SQLException {
        Map<RowId, Origin> origins = outbox.keepsRelayed() ? origins(rows, nowMicros) : Map.of();
        PositionHeader positions = new PositionHeader(outbox.pool());
        List<Item> items = new ArrayList<>();
        long bytes = 0;
        for (Queued<Row> queued : rows) {
            Row row = queued.content();
            bytes += row.size() + OVERHEAD_BYTES;
            if (!items.isEmpty() && bytes > BATCH_BYTES_MAX) {
                break;
            }
            if (row.size() > ROW_BYTES_MAX) {
                items.add(Item.defective("it has " + row.size() + " bytes, but a body can have at most "
                        + Message.BODY_BYTES_MAX + remedy(queued)));
                break;
            }
            Payload payload = row.payload() != null ? row.payload() : fetch(queued.id());
            if (payload == null) {
                break;
            }
            items.add(item(queued, payload, nowMicros, origins.get(queued.id()), positions));
        }
        return new Batch(items, List.of());
    }

    @Override
    public boolean loadsAhead() {
        return true;
    }

    @Override
    public List<Op> guards() {
        return guards.get();
    }

    /** A row's id and creation time identify it even if a restored or new database assigns the id again. */
    private Map<RowId, Origin> origins(List<Queued<Row>> rows, long nowMicros) throws SQLException {
        List<RowId> ids = rows.stream().map(Queued::id).toList();
        Instant repeatsUntil = Instant.ofEpochMilli(nowMicros / 1000).plus(outbox.retention());
        RelayedTable relayed = new RelayedTable(outbox.name(), table);
        Map<RowId, Origin> origins = new HashMap<>();
        database.autoCommit(session -> relayed.originals(session, ids))
                .forEach((row, original) -> origins.put(
                        row,
                        Origin.named(
                                outbox.name() + " " + original.id() + " " + original.createdMicros(), repeatsUntil)));
        return origins;
    }

    private @Nullable Payload fetch(RowId id) throws SQLException {
        return database.autoCommit(session -> session.first(
                        "SELECT body, options FROM " + session.name(table.name()) + " WHERE id = ? AND created_us = ?",
                        row -> new Payload(bytes(row, 1), bytes(row, 2)),
                        id.id(),
                        id.createdMicros()))
                .orElse(null);
    }

    private static Item item(
            Queued<Row> queued, Payload payload, long nowMicros, @Nullable Origin origin, PositionHeader positions)
            throws SQLException {
        Row row = queued.content();
        try {
            String destination = utf8("destination", row.destination());
            Message message = (row.isTopic() ? Message.toTopic(destination) : Message.to(destination))
                    .group(utf8("message_group", row.group()))
                    .body(payload.body());
            if (!payload.options().isEmpty()) {
                Duration age =
                        Duration.ofMillis(Math.max(0, nowMicros - queued.id().createdMicros()) / 1000);
                try {
                    message = MessageOptions.apply(message, payload.options(), age);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException("column options: " + e.getMessage(), e);
                }
                message = positions.resolve(message);
            }
            Message sent = origin == null ? message : origin.attachTo(message);
            return new Item(List.of(sent), row.size() + OVERHEAD_BYTES, "");
        } catch (IllegalArgumentException | InvalidRequestException e) {
            return Item.defective(e.getMessage() + remedy(queued));
        }
    }

    private static String utf8(String column, Bytes text) {
        String decoded = text.utf8();
        if (decoded.indexOf(REPLACEMENT_CHARACTER) < 0) {
            return decoded;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(text.asBuffer()).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("column " + column + " is not UTF-8", e);
        }
    }

    private static String remedy(Queued<Row> row) {
        return "; correct the row, or remove it with 'kvctl sync discard' and its id "
                + row.id().id();
    }

    @Override
    public Optional<Holds.Lane> laneOf(Queued<Row> queued, @Nullable KvException rejection) {
        Row row = queued.content();
        String sameDestination = "destination = ? AND is_topic = ?";
        Object destination = dialect.exactText(row.destination());
        Holds.Lane whole = new Holds.Lane(new Holds.Filter(sameDestination, List.of(destination, row.isTopic())), null);
        boolean isRowsFault = rejection == null
                || rejection instanceof InvalidRequestException
                || rejection instanceof ProtocolMismatchException;
        if (!isRowsFault) {
            return Optional.of(whole);
        }
        Holds.Filter part = row.group().isEmpty()
                ? new Holds.Filter("id = ?", List.of(queued.id().id()))
                : new Holds.Filter(
                        sameDestination + " AND message_group = ?",
                        List.of(destination, row.isTopic(), dialect.exactText(row.group())));
        return Optional.of(new Holds.Lane(part, whole));
    }

    @Override
    public String describe(Queued<Row> row) {
        return "row " + row.id().id() + " of " + table.name() + " for "
                + (row.content().isTopic() ? "topic '" : "queue '")
                + row.content().destination().utf8() + "'";
    }

    @Override
    public boolean isIdempotent() {
        return false;
    }
}
