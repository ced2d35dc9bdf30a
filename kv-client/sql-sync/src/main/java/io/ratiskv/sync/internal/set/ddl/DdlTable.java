package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** A table that {@link SetDdl} plans within the limits of the target's product. */
abstract sealed class DdlTable permits WideTable, ExactTable {
    /** InnoDB's limit with the DYNAMIC row format. */
    static final int MYSQL_INDEX_BYTES_MAX = 3_072;

    /** A B-tree's limit of 2,704 bytes, less room for headers. */
    static final int POSTGRES_INDEX_BYTES_MAX = 2_600;

    static final int MYSQL_INDEX_COLUMNS_MAX = 16;

    /** InnoDB's limit of 8,126 bytes for the part of a row that stays in its page, less room for headers. */
    static final int MYSQL_PAGE_BYTES_MAX = 7_900;

    /** InnoDB keeps a value in the page if its column allows no more bytes than this. */
    private static final int INLINE_BYTES_MAX = 255;

    /** What InnoDB counts for a value that it can move out of the page. */
    static final int POINTER_BYTES = 41;

    private static final int POSTGRES_NAME_BYTES_MAX = 63;
    private static final int MYSQL_NAME_CHARACTERS_MAX = 64;
    private static final int NAME_DIGITS = 8;
    private static final Set<String> SYSTEM_COLUMNS = Set.of("tableoid", "xmin", "cmin", "xmax", "cmax", "ctid");

    final SourceTable source;
    final TableName name;
    final List<DdlColumn> columns;
    final List<String> notes = new ArrayList<>();

    final Dialect dialect;
    final SetDialect product;
    final List<DdlColumn> key;

    DdlTable(Dialect dialect, FollowSetSettings settings, SourceTable source, TableName name, List<String> problems) {
        Set<String> fields = CopiedTable.fields(settings, source, problems, notes);
        this.dialect = dialect;
        this.product = SetDialect.of(dialect);
        this.source = source;
        this.name = name;
        this.columns = source.columns().stream()
                .filter(column -> fields.contains(column.name()))
                .map(column -> new DdlColumn(settings, source, column))
                .toList();
        this.key = columns(source.key()).orElse(List.of());
        requireFields(
                "to-columns",
                TableSelection.setting(settings.renamed(), source.name()).map(m -> m.keySet()),
                problems);
        requireFields(
                "convert-columns",
                TableSelection.setting(settings.converted(), source.name()).map(m -> m.keySet()),
                problems);
    }

    private void requireFields(String setting, Optional<Set<String>> names, List<String> problems) {
        names.orElse(Set.of()).stream()
                .filter(field -> columns(List.of(field)).isEmpty())
                .forEach(field -> problems.add("the job's setting " + setting + " names " + source.name() + "." + field
                        + ", which it does not follow; correct the name, or remove it"));
    }

    /** Returns the columns for these of the source; empty unless the job follows all of them. */
    Optional<List<DdlColumn>> columns(List<String> names) {
        List<DdlColumn> found = names.stream()
                .flatMap(field -> source.column(field).stream())
                .flatMap(field -> columns.stream().filter(column -> column.source.equals(field)))
                .toList();
        return found.size() == names.size() ? Optional.of(found) : Optional.empty();
    }

    /** Adds the names that the target would reject or shorten. */
    void checkNames(List<String> problems) {
        nameDefect(name.name())
                .ifPresent(defect -> problems.add("the name of table " + name.name() + " " + defect
                        + "; give it another one in the job's setting to-tables"));
        Set<String> used = new HashSet<>();
        for (DdlColumn column : columns) {
            Optional<String> defect = nameDefect(column.name);
            if (product.isPostgres() && SYSTEM_COLUMNS.contains(column.name)) {
                defect = Optional.of("is that of a system column");
            } else if (!used.add(product.isPostgres() ? column.name : column.name.toLowerCase(Locale.ROOT))) {
                defect = Optional.of("is that of another column");
            }
            defect.ifPresent(reason -> problems.add("the name " + column.name + " for column " + column + " " + reason
                    + "; give it another one in the job's setting to-columns"));
        }
    }

    private Optional<String> nameDefect(String wanted) {
        if (product.isPostgres()) {
            return Optional.of("has more than " + POSTGRES_NAME_BYTES_MAX + " bytes")
                    .filter(defect -> bytes(wanted) > POSTGRES_NAME_BYTES_MAX);
        }
        boolean isValid = wanted.length() <= MYSQL_NAME_CHARACTERS_MAX
                && !wanted.endsWith(" ")
                && wanted.codePoints().allMatch(Character::isBmpCodePoint);
        return isValid ? Optional.empty() : Optional.of("is not valid on " + product.product());
    }

    static long pageBytes(DdlType type) {
        return type.sql().startsWith("LONG") || type.bytes() > INLINE_BYTES_MAX
                ? POINTER_BYTES
                : type.bytes() + (type.isVariable() ? 1 : 0);
    }

    static long sum(List<DdlColumn> parts, ToLongFunction<DdlType> size) {
        return parts.stream().mapToLong(column -> size.applyAsLong(column.type)).sum();
    }

    /** Returns a name that is valid on all products, and unique in the schema whichever tables are added later. */
    String constraintName(List<DdlColumn> parts, String identity) {
        String readable = (name.name() + "_"
                        + parts.stream().map(column -> column.name).collect(Collectors.joining("_")))
                .replaceAll("[^\\p{L}\\p{N}]|[^\\x{0}-\\x{ffff}]", "_");
        while (bytes(readable) > POSTGRES_NAME_BYTES_MAX - NAME_DIGITS - 1) {
            readable = readable.substring(0, readable.length() - 1);
        }
        return readable + "_" + Digests.of(name.name() + "\0" + identity, NAME_DIGITS);
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns the statements that create the table and its indexes. */
    abstract List<String> statements();

    /** Returns a modifiable list with the definitions of the columns and the key. */
    List<String> definitions(Predicate<DdlColumn> isNullable) {
        List<String> lines = new ArrayList<>();
        for (DdlColumn column : columns) {
            // Without NULL, older servers make a TIMESTAMP NOT NULL.
            lines.add(dialect.quote(column.name) + " " + column.type.sql()
                    + (!isNullable.test(column) ? " NOT NULL" : product.isPostgres() ? "" : " NULL"));
        }
        lines.add("PRIMARY KEY (" + names(key) + ")");
        return lines;
    }

    String createTable(List<String> lines) {
        String options = product.isPostgres()
                ? ""
                : " ENGINE=InnoDB ROW_FORMAT=DYNAMIC DEFAULT CHARSET=utf8mb4 COLLATE="
                        + (isMariadb() ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin");
        return "CREATE TABLE IF NOT EXISTS " + dialect.quote(name) + " (\n    " + String.join(",\n    ", lines) + "\n)"
                + options;
    }

    boolean isMariadb() {
        return product.product().equals("MariaDB");
    }

    String names(List<DdlColumn> parts) {
        return parts.stream().map(column -> dialect.quote(column.name)).collect(Collectors.joining(", "));
    }
}
