package io.ratiskv.sync.internal.set;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Constraints;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a captured table of a set. The capture publishes it, and followers convert from its types and compare their
 * tables with it.
 *
 * @param product see {@link SetDialect#product}
 * @param columns the captured ones, which include those of the key
 * @param constraints those that hold for all rows and involve only captured columns; the schemas in their table names are empty
 * @param created see {@link Incarnation#created}
 * @param stamp changes whenever the table's keys may have become wrong without a change record
 * @param history is not part of the {@link #digest}, which followers of release 0.4 compute without it
 * @param lost the captured columns that no longer exist, until an operator accepts that; not part of the digest either
 * @param storage see {@link SchemaCatalog.Version#storageOf}; not part of the digest either
 */
public record SourceTable(
        String name,
        String product,
        List<Column> columns,
        List<String> key,
        Constraints constraints,
        String created,
        String stamp,
        ColumnHistory history,
        List<String> lost,
        String storage) {
    private static final int DIGEST_DIGITS = 32;
    private static final int PAGE_KEYS_MAX = 100;

    /** Returns the value of {@link Marker#tables}. */
    public static String digest(Collection<SourceTable> tables) {
        return Digests.of(
                tables.stream()
                        .map(table -> Json.write(table.definition()).utf8())
                        .sorted()
                        .toList()
                        .toString(),
                DIGEST_DIGITS);
    }

    /** Returns the published tables by name, at a revision or at the latest if that is 0. */
    public static Map<String, SourceTable> readAll(Kv db, SetKeys keys, long revision) {
        Map<String, SourceTable> tables = new TreeMap<>();
        Bytes from = Bytes.of(keys.descriptions());
        Bytes end = from.prefixEnd();
        long at = revision;
        while (true) {
            RangeResult page = db.range(
                    Range.of(KeyRange.between(from, end)).limit(PAGE_KEYS_MAX).atRevision(at));
            page.entries().stream().map(SourceTable::decode).forEach(table -> tables.put(table.name(), table));
            if (!page.more()) {
                return tables;
            }
            at = at == 0 ? page.revision() : at;
            from = page.entries().get(page.entries().size() - 1).key().next();
        }
    }

    public SourceTable withoutStamp() {
        return new SourceTable(name, product, columns, key, constraints, created, "", history, lost, storage);
    }

    public SourceTable withLost(List<String> names) {
        return new SourceTable(name, product, columns, key, constraints, created, stamp, history, names, storage);
    }

    /** Returns whether rows may have been removed or exchanged without a change record since the other description. */
    public boolean hasOtherStorageThan(SourceTable other) {
        return !storage.isEmpty() && !other.storage.isEmpty() && !storage.equals(other.storage);
    }

    public Optional<Column> column(String wanted) {
        return TableSelection.find(columnNames(), wanted)
                .map(found -> columns.get(columnNames().indexOf(found)));
    }

    public List<String> columnNames() {
        return columns.stream().map(Column::name).toList();
    }

    public Bytes encode() {
        Map<String, Object> fields = definition();
        if (!lost.isEmpty()) {
            // The stored form lists a lost column among the columns too.
            fields.put("lost", lost);
            fields.put(
                    "columns",
                    Stream.concat(columns.stream(), lost.stream().map(columns.get(0)::named))
                            .map(SourceTable::encode)
                            .toList());
        }
        if (!history.equals(ColumnHistory.NONE)) {
            fields.put("excluded", history.excluded());
            fields.put(
                    "former", history.former().stream().map(SourceTable::encode).toList());
        }
        if (!storage.isEmpty()) {
            fields.put("storage", storage);
        }
        return Json.write(fields);
    }

    private Map<String, Object> definition() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("product", product);
        fields.put("columns", columns.stream().map(SourceTable::encode).toList());
        fields.put("key", key);
        fields.put(
                "unique",
                constraints.uniques().stream().map(SourceTable::encode).toList());
        fields.put(
                "foreign",
                constraints.foreignKeys().stream().map(SourceTable::encode).toList());
        fields.put("created", created);
        fields.put("stamp", stamp);
        return fields;
    }

    private static Map<String, Object> encode(ColumnHistory.Former column) {
        return new TreeMap<>(Map.of("name", column.name(), "successors", column.successors()));
    }

    private static Map<String, Object> encode(Column column) {
        return new TreeMap<>(Map.of(
                "name", column.name(),
                "type", column.type(),
                "kind", column.kind().name(),
                "size", column.size(),
                "scale", column.scale(),
                "folds", column.folds(),
                "nullable", column.nullable()));
    }

    private static Map<String, Object> encode(UniqueIndex index) {
        return new TreeMap<>(Map.of(
                "name",
                index.name(),
                "columns",
                index.columns(),
                "primary",
                index.isPrimary(),
                "plain",
                index.isPlain()));
    }

    private static Map<String, Object> encode(ForeignKey key) {
        return new TreeMap<>(Map.of(
                "name", key.name(),
                "columns", key.columns(),
                "parent", key.parent().name(),
                "parent_columns", key.parentColumns(),
                "on_delete", key.onDelete().name(),
                "on_update", key.onUpdate().name()));
    }

    private static SourceTable decode(KeyValue entry) {
        try {
            Map<String, Object> fields = Json.parseObject(entry.value());
            String name = Json.string(fields.get("name"));
            List<String> lost = strings(fields.getOrDefault("lost", List.of()));
            return new SourceTable(
                    name,
                    Json.string(fields.get("product")),
                    objects(fields.get("columns"))
                            .map(SourceTable::decodeColumn)
                            .filter(column -> !lost.contains(column.name()))
                            .toList(),
                    strings(fields.get("key")),
                    new Constraints(
                            objects(fields.get("unique"))
                                    .map(SourceTable::decodeIndex)
                                    .toList(),
                            objects(fields.get("foreign"))
                                    .map(key -> decodeForeignKey(name, key))
                                    .toList()),
                    Json.string(fields.get("created")),
                    Json.string(fields.get("stamp")),
                    fields.containsKey("former") ? decodeHistory(fields) : ColumnHistory.NONE,
                    lost,
                    Json.string(fields.getOrDefault("storage", "")));
        } catch (IllegalArgumentException e) {
            throw new JobBlockedException(
                    "the key " + entry.keyText() + " does not describe a captured table (" + e.getMessage()
                            + "); delete it, and the capture writes it again",
                    e);
        }
    }

    private static ColumnHistory decodeHistory(Map<String, Object> fields) {
        return new ColumnHistory(
                strings(fields.get("excluded")),
                objects(fields.get("former"))
                        .map(column -> new ColumnHistory.Former(
                                Json.string(column.get("name")), strings(column.get("successors"))))
                        .toList());
    }

    private static Column decodeColumn(Map<String, Object> fields) {
        return published(
                Json.string(fields.get("name")),
                Json.string(fields.get("type")),
                Kind.valueOf(Json.string(fields.get("kind"))),
                Json.integer(fields.get("size")),
                (int) Json.integer(fields.get("scale")),
                Boolean.TRUE.equals(fields.get("folds")),
                Boolean.TRUE.equals(fields.get("nullable")));
    }

    /** Returns a column as it is after publication, without what does not concern a follower. */
    public static Column published(Column column) {
        return published(
                column.name(),
                column.type(),
                column.kind(),
                column.size(),
                column.scale(),
                column.folds(),
                column.nullable());
    }

    private static Column published(
            String name, String type, Kind kind, long size, int scale, boolean folds, boolean nullable) {
        return new Column(name, type, kind, size, scale, folds, nullable, false, false);
    }

    private static UniqueIndex decodeIndex(Map<String, Object> fields) {
        return new UniqueIndex(
                Json.string(fields.get("name")),
                strings(fields.get("columns")),
                Boolean.TRUE.equals(fields.get("primary")),
                Boolean.TRUE.equals(fields.get("plain")));
    }

    private static ForeignKey decodeForeignKey(String table, Map<String, Object> fields) {
        return new ForeignKey(
                Json.string(fields.get("name")),
                new TableName("", table),
                strings(fields.get("columns")),
                new TableName("", Json.string(fields.get("parent"))),
                strings(fields.get("parent_columns")),
                ForeignKey.Action.valueOf(Json.string(fields.get("on_delete"))),
                ForeignKey.Action.valueOf(Json.string(fields.get("on_update"))));
    }

    private static Stream<Map<String, Object>> objects(@Nullable Object json) {
        return Json.array(json).stream().map(Json::object);
    }

    private static List<String> strings(@Nullable Object json) {
        return Json.array(json).stream().map(Json::string).toList();
    }
}
