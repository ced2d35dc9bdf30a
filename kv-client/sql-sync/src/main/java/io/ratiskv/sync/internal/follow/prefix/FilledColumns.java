package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Compare;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The columns that the values of a prefix have had a field for. Without a list of columns or a capture's schema, this
 * tells a field that was removed, whose column is reset, from a column that belongs to the application.
 *
 * <p>The list is a key in the store, and only grows. A column enters it before any row gets that column's field. One
 * thread uses an instance.
 */
public final class FilledColumns {
    /** @param names empty if there is no list for the follower's prefix */
    private record Stored(Optional<List<String>> names, long revision) {}

    private final KvClient db;
    private final FollowSettings follow;
    private final String key;
    private final Set<String> names = new TreeSet<>();
    private boolean isKnown;

    public FilledColumns(KvClient db, FollowSettings follow) {
        this.db = db;
        this.follow = follow;
        this.key = JobKeys.filledKey(follow.name());
    }

    boolean contains(Column column) {
        return names.contains(column.name());
    }

    /** Returns whether no value can add a column to the list. */
    boolean isComplete(TargetTable target) {
        return !target.learnsColumns()
                || target.mapping().columns().stream()
                        .allMatch(column ->
                                contains(column) || target.mapping().key().contains(column));
    }

    /**
     * Reads the list. If there is none, derives it from the values of the table's rows. Changes nothing.
     *
     * @throws JobBlockedException if the application seems to write a column that some values fill
     */
    void load(Database database, TargetTable target) throws SQLException {
        if (target.learnsColumns() && read().names().isEmpty() && !isKnown) {
            names.addAll(survey(database, target, ownBookmark(database, target)));
            isKnown = true;
        }
    }

    /** Adds the columns that these values fill, and those that other processes have added, and stores the list. */
    void include(TargetTable target, Collection<Optional<Bytes>> values) {
        if (!isComplete(target)) {
            Set<String> found = new TreeSet<>();
            values.stream()
                    .flatMap(Optional::stream)
                    .flatMap(value -> target.mapping().filledBy(value).stream())
                    .forEach(column -> found.add(column.name()));
            store(found);
        }
    }

    /** Merges the {@linkplain #load loaded} list with the stored one, which a restore may have shortened. */
    void save(TargetTable target) {
        if (target.learnsColumns()) {
            store(Set.of());
        }
    }

    private void store(Set<String> added) {
        while (true) {
            Stored stored = read();
            Set<String> all = new TreeSet<>(names);
            all.addAll(added);
            if (stored.names().filter(known -> known.containsAll(all)).isPresent()
                    || replace(stored.revision(), List.copyOf(all))) {
                names.addAll(all);
                return;
            }
            // Another process has added a column, which can happen only once for each.
        }
    }

    private boolean replace(long revision, List<String> columns) {
        Bytes value = Json.write(Map.of("prefix", follow.prefix(), "columns", columns));
        return StoreCalls.commit(
                        db, Txn.when(Compare.modRevision(key).equalTo(revision)).then(Put.of(Bytes.of(key), value)))
                .succeeded();
    }

    private Stored read() {
        Optional<KeyValue> entry = db.get(key);
        Optional<List<String>> stored = entry.flatMap(this::decode);
        stored.ifPresent(names::addAll);
        isKnown |= stored.isPresent();
        return new Stored(stored, entry.map(KeyValue::modRevision).orElse(0L));
    }

    private Optional<List<String>> decode(KeyValue entry) {
        try {
            Map<String, Object> fields = Json.parseObject(entry.value());
            List<String> columns =
                    Json.array(fields.get("columns")).stream().map(Json::string).toList();
            return follow.prefix().equals(fields.get("prefix")) ? Optional.of(columns) : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new JobBlockedException(
                    "the key " + key + " is not the column list of a follower: " + e.getMessage() + "; delete it", e);
        }
    }

    /** Returns the bookmark if this follower has written the table from this prefix and cluster. */
    private Optional<Bookmark> ownBookmark(Database database, TargetTable target) throws SQLException {
        Optional<String> anchor = db.get(JobKeys.followerKey(follow.name())).map(KeyValue::valueText);
        return database.transaction(session -> {
            Optional<Bookmark> found =
                    Bookmark.findIfCreated(session, follow.name(), target.info().name());
            boolean isOwn = found.isPresent()
                    && anchor.equals(found.map(Bookmark::identity))
                    && found.get().read(session).definition().startsWith(target.prefixDigest());
            return isOwn ? found : Optional.<Bookmark>empty();
        });
    }

    /** A row equals its value at the bookmark, so a column that has no field there is not the follower's work. */
    private Set<String> survey(Database database, TargetTable target, Optional<Bookmark> bookmark) throws SQLException {
        record Chunk(long revision, KeyedTable.Rows rows) {}
        Set<String> filled = new TreeSet<>();
        Set<String> foreign = new TreeSet<>();
        Optional<Bytes> last = Optional.empty();
        while (!Thread.currentThread().isInterrupted()) {
            Bytes after = last.orElse(null);
            Chunk chunk = database.snapshot(
                    target.info().name(),
                    session -> new Chunk(
                            bookmark.isPresent()
                                    ? Math.abs(bookmark.get().read(session).revision())
                                    : 0,
                            readAfter(session, target, after)));
            List<Bytes> keys = chunk.rows().keys();
            if (keys.isEmpty()) {
                return filled;
            }
            StoreCalls.Visitor visitor = (rowKey, value) -> {
                KeyedTable.Row row = chunk.rows().rows().get(rowKey);
                if (row != null && value != null) {
                    List<Column> own = target.mapping().filledBy(value);
                    for (Column column : target.mapping().columns()) {
                        if (own.contains(column)) {
                            filled.add(column.name());
                        } else if (bookmark.isPresent() && target.hasValue(row, column)) {
                            foreign.add(column.name());
                        }
                    }
                }
            };
            try {
                StoreCalls.forEach(db, keys, chunk.revision(), visitor);
            } catch (CompactedException | FutureRevisionException e) {
                StoreCalls.forEach(db, keys, 0, visitor);
            }
            requireNoneShared(target, foreign.stream().filter(filled::contains).toList());
            last = Optional.of(keys.getLast());
        }
        throw new SQLTransientException(
                "interrupted while reading table " + target.info().name());
    }

    private static KeyedTable.Rows readAfter(Session session, TargetTable target, @Nullable Bytes after)
            throws SQLException {
        List<Bytes> keys = target.rows().keysAfter(session, after, target.info().key());
        return keys.isEmpty()
                ? new KeyedTable.Rows(keys, Map.of())
                : target.rows().read(session, keys);
    }

    private static void requireNoneShared(TargetTable target, List<String> shared) {
        JobBlockedException.throwIfAny(shared.stream()
                .map(column -> "column " + column + " of table " + target.info().name() + " is filled by some values of"
                        + " the prefix, but also has data in rows whose value has no field for it, which a load would"
                        + " erase. If the application writes it, list the other columns in the job's setting columns."
                        + " To have it reset, list it in columns and in optional")
                .toList());
    }
}
