package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** A table with the source's types, NOT NULL and unique indexes. */
final class ExactTable extends DdlTable {
    /** The limit of 65,535 bytes, less room for NULL flags and the hidden columns of hashed indexes. */
    private static final int MYSQL_ROW_BYTES_MAX = 60_000;

    private record Unique(String name, List<DdlColumn> columns, boolean isHashed) {}

    private final List<Unique> uniques = new ArrayList<>();

    /** The columns that an index needs whole. */
    private final Set<DdlColumn> indexed = new HashSet<>();

    ExactTable(Dialect dialect, FollowSetSettings settings, SourceTable source, TableName name, List<String> problems) {
        super(dialect, settings, source, name, problems);
        indexed.addAll(key);
    }

    /** Shares the room of the primary key among its long columns. */
    void fitKey() {
        if (fitsIndex(key)) {
            return;
        }
        if (product.isPostgres()) {
            notes.add("a key of table " + source.name() + " with more than " + POSTGRES_INDEX_BYTES_MAX
                    + " bytes can block the follower");
            return;
        }
        List<DdlColumn> variable = key.stream()
                .filter(column -> column.type.isVariable())
                .sorted(Comparator.comparingLong(column -> column.type.bytes()))
                .toList();
        long room = MYSQL_INDEX_BYTES_MAX - sum(key, type -> type.isVariable() ? 0 : type.bytes());
        for (int i = 0; i < variable.size(); i++) {
            DdlColumn column = variable.get(i);
            long share = room / (variable.size() - i) / DdlType.CHARACTER_BYTES * DdlType.CHARACTER_BYTES;
            if (column.type.bytes() > share) {
                DdlType shortened = MysqlDdlTypes.sized(column.type.storage(), share);
                column.type = shortened.remark("a key has at most " + MYSQL_INDEX_BYTES_MAX + " bytes, so a value"
                        + " that does not fit into " + shortened.sql() + " blocks the follower");
            }
            room -= column.type.bytes();
        }
    }

    boolean fitsIndex(List<DdlColumn> parts) {
        return product.isPostgres()
                ? sum(parts, DdlType::bytes) <= POSTGRES_INDEX_BYTES_MAX
                : parts.size() <= MYSQL_INDEX_COLUMNS_MAX && sum(parts, DdlType::bytes) <= MYSQL_INDEX_BYTES_MAX;
    }

    /** Plans the source's unique indexes that accept every state of the source. */
    void addUniques() {
        Set<Set<DdlColumn>> seen = new HashSet<>(Set.of(Set.copyOf(key)));
        for (UniqueIndex index : source.constraints().uniques()) {
            List<DdlColumn> parts = columns(index.columns()).orElse(List.of());
            String obstacle = "";
            if (!index.isPlain() && !index.isPrimary()) {
                obstacle = "it is not a plain index on whole columns";
            } else if (parts.isEmpty()) {
                obstacle = "the job does not follow all its columns";
            } else if (!seen.add(Set.copyOf(parts))) {
                continue;
            } else if (parts.stream().anyMatch(DdlColumn::mergesValues)) {
                obstacle = "a conversion makes different values equal";
            } else if (parts.stream().anyMatch(column -> column.type.storage() == DdlType.Storage.DOCUMENT)) {
                obstacle = "the target cannot index a document";
            } else if (product.isPostgres() ? !fitsIndex(parts) : parts.size() > MYSQL_INDEX_COLUMNS_MAX) {
                obstacle = "its values can be too long for an index";
            }
            if (!obstacle.isEmpty()) {
                notes.add("the unique index " + index.name() + " of table " + source.name() + " is left out, because "
                        + obstacle);
                continue;
            }
            uniques.add(new Unique(constraintName(parts, "unique " + index.name()), parts, !fitsIndex(parts)));
            if (fitsIndex(parts)) {
                indexed.addAll(parts);
            }
        }
    }

    /** Returns the columns in the order of the index that a foreign key to them can use, if there is one. */
    Optional<List<DdlColumn>> referable(List<DdlColumn> parts) {
        List<List<DdlColumn>> indexes = new ArrayList<>(List.of(key));
        uniques.stream().filter(unique -> !unique.isHashed()).forEach(unique -> indexes.add(unique.columns()));
        return indexes.stream()
                .filter(index -> index.size() == parts.size() && index.containsAll(parts))
                .findFirst();
    }

    void index(List<DdlColumn> parts) {
        indexed.addAll(parts);
    }

    /** Moves the longest values that no index needs out of the row, until InnoDB accepts the table. */
    private void fitRow() {
        if (product.isPostgres()) {
            return;
        }
        boolean fits =
                shrink(ExactTable::rowBytes, MYSQL_ROW_BYTES_MAX) && shrink(DdlTable::pageBytes, MYSQL_PAGE_BYTES_MAX);
        if (!fits) {
            notes.add("table " + source.name() + " may exceed InnoDB's limit on the size of a row; if so, list fewer of"
                    + " its columns in the job's setting columns");
        }
    }

    private boolean shrink(ToLongFunction<DdlType> size, long limit) {
        while (sum(columns, size) > limit) {
            Optional<DdlColumn> longest = columns.stream()
                    .filter(column -> column.type.isVariable() && !indexed.contains(column))
                    .filter(column -> size.applyAsLong(column.type) > POINTER_BYTES)
                    .max(Comparator.comparingLong(column -> size.applyAsLong(column.type)));
            if (longest.isEmpty()) {
                return false;
            }
            longest.get().type = ExactTypes.large(longest.get().type);
        }
        return true;
    }

    private static long rowBytes(DdlType type) {
        return type.bytes() == DdlType.UNBOUNDED ? 12 : type.bytes() + 2;
    }

    @Override
    List<String> statements() {
        fitRow();
        // Older servers give a TIMESTAMP that is NOT NULL an automatic value.
        List<String> lines = definitions(column -> column.source.nullable()
                || column.losesZeroDates()
                || column.type.sql().startsWith("TIMESTAMP"));
        uniques.forEach(unique -> lines.add("CONSTRAINT " + dialect.quote(unique.name()) + " UNIQUE " + parts(unique)));
        return List.of(createTable(lines));
    }

    /** An index on a prefix would reject values that differ only later. */
    private String parts(Unique unique) {
        if (!unique.isHashed() || isMariadb()) {
            return "(" + names(unique.columns()) + ")" + (unique.isHashed() ? " USING HASH" : "");
        }
        return unique.columns().stream()
                .map(column -> column.type.isVariable()
                        ? "(UNHEX(SHA2(" + dialect.quote(column.name) + ", 256)))"
                        : dialect.quote(column.name))
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
