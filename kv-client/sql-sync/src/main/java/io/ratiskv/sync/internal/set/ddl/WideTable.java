package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table with wider types than the source's, and plain indexes. Every state of the copy is a state of the source, so a
 * constraint besides the key would add nothing, but would block the follower once the source relaxes it.
 */
final class WideTable extends DdlTable {
    /** The limit of 64 includes the primary key. */
    private static final int MYSQL_INDEXES_MAX = 63;

    /** @param isUnique whether the source has few duplicates in it */
    private record Index(List<DdlColumn> columns, boolean isUnique) {}

    WideTable(Dialect dialect, FollowSetSettings settings, SourceTable source, TableName name, List<String> problems) {
        super(dialect, settings, source, name, problems);
    }

    /** @param available see {@link PostgresDdlTypes#available} */
    void chooseTypes(Set<String> available) {
        for (DdlColumn column : columns) {
            column.type = product.isPostgres()
                    ? PostgresDdlTypes.of(column, available)
                    : MysqlDdlTypes.of(column, product.product());
        }
        if (!product.isPostgres()) {
            fitKey();
            fitRow();
        } else if (!source.product().equals(product.product()) && sum(key, DdlType::bytes) > POSTGRES_INDEX_BYTES_MAX) {
            notes.add("a key of table " + source.name() + " with more than " + POSTGRES_INDEX_BYTES_MAX
                    + " bytes can block the follower");
        }
    }

    /** Gives each variable column of the key the room that it needs if possible, and an equal share of the rest. */
    private void fitKey() {
        List<DdlColumn> variable = key.stream()
                .filter(column -> column.type.isVariable())
                .sorted(Comparator.comparingLong(column -> column.type.bytes()))
                .toList();
        long room = MYSQL_INDEX_BYTES_MAX - sum(key, type -> type.isVariable() ? 0 : type.bytes());
        long spare = Math.max(0, room - sum(variable, DdlType::bytes));
        for (int i = 0; i < variable.size(); i++) {
            DdlColumn column = variable.get(i);
            DdlType needed = column.type;
            long share = spare > 0
                    ? needed.bytes() + spare / variable.size() / DdlType.CHARACTER_BYTES * DdlType.CHARACTER_BYTES
                    : Math.min(
                            needed.bytes(),
                            room / (variable.size() - i) / DdlType.CHARACTER_BYTES * DdlType.CHARACTER_BYTES);
            DdlType sized = MysqlDdlTypes.sized(needed.storage(), share);
            column.type = sized.remark(
                    share >= needed.bytes()
                            ? needed.remark()
                            : "a key has at most " + MYSQL_INDEX_BYTES_MAX
                                    + " bytes, so a value that does not fit into " + sized.sql()
                                    + " blocks the follower");
            room -= share;
        }
    }

    /** In a table with hundreds of columns, InnoDB has room for short values only if their types are short too. */
    private void fitRow() {
        for (DdlColumn column : columns) {
            if (!column.isKey && column.type.isVariable() && column.type.bytes() < POINTER_BYTES && !fitsPage()) {
                column.type = MysqlDdlTypes.sized(column.type.storage(), column.type.bytes())
                        .remark("the row has no room for a longer value than the source allows now");
            }
        }
        if (!fitsPage()) {
            notes.add("table " + source.name() + " may exceed InnoDB's limit on the size of a row; if so, name some of"
                    + " its columns in the job's setting exclude-columns");
        }
    }

    private boolean fitsPage() {
        return sum(columns, DdlTable::pageBytes) <= MYSQL_PAGE_BYTES_MAX;
    }

    @Override
    List<String> statements() {
        List<String> lines = definitions(column -> !column.isKey);
        if (product.isPostgres()) {
            return Stream.concat(
                            Stream.of(createTable(lines)), indexes().stream().map(this::postgresIndex))
                    .toList();
        }
        indexes().stream().limit(MYSQL_INDEXES_MAX).map(this::mysqlIndex).forEach(lines::add);
        return List.of(createTable(lines));
    }

    /** Returns an index for each unique index and foreign key of the source that the primary key does not serve. */
    private List<Index> indexes() {
        Map<List<DdlColumn>, Index> indexes = new LinkedHashMap<>();
        for (UniqueIndex unique : source.constraints().uniques()) {
            columns(unique.columns()).ifPresent(parts -> indexes.putIfAbsent(parts, new Index(parts, true)));
        }
        for (ForeignKey foreign : source.constraints().foreignKeys()) {
            columns(foreign.columns()).ifPresent(parts -> indexes.putIfAbsent(parts, new Index(parts, false)));
        }
        return indexes.values().stream()
                .filter(index -> Collections.indexOfSubList(key, index.columns()) != 0)
                .filter(index ->
                        index.columns().stream().noneMatch(column -> column.type.storage() == DdlType.Storage.DOCUMENT))
                .toList();
    }

    /** A B-tree rejects long values. A hash index does not, but is slow with the duplicates of a foreign key. */
    private String postgresIndex(Index index) {
        Optional<DdlColumn> hashed = index.columns().stream()
                .filter(column -> index.isUnique() && column.type.isVariable())
                .max(Comparator.comparingLong((DdlColumn column) -> column.type.bytes())
                        .thenComparingInt(index.columns()::indexOf));
        return "CREATE INDEX IF NOT EXISTS " + indexName(index.columns()) + " ON " + dialect.quote(name)
                + (hashed.isPresent() ? " USING hash (" : " (")
                + names(hashed.map(List::of).orElse(index.columns())) + ")";
    }

    private String mysqlIndex(Index index) {
        List<DdlColumn> parts =
                index.columns().stream().limit(MYSQL_INDEX_COLUMNS_MAX).toList();
        long prefix = MYSQL_INDEX_BYTES_MAX / DdlType.CHARACTER_BYTES / parts.size();
        return parts.stream()
                .map(column ->
                        dialect.quote(column.name) + (needsPrefix(column.type, prefix) ? "(" + prefix + ")" : ""))
                .collect(Collectors.joining(", ", "INDEX " + indexName(index.columns()) + " (", ")"));
    }

    private static boolean needsPrefix(DdlType type, long characters) {
        return type.sql().startsWith("LONG") || type.bytes() > characters * DdlType.CHARACTER_BYTES;
    }

    private String indexName(List<DdlColumn> parts) {
        return dialect.quote(constraintName(parts, names(parts)));
    }
}
