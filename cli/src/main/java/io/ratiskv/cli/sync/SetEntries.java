package io.ratiskv.cli.sync;

import io.ratiskv.cli.yaml.YamlMapping;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.FollowSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the entries of the sections {@code capture-sets} and {@code follow-sets}. */
final class SetEntries {
    private static final String DATABASE = "database";
    private static final String SOURCE = "source";
    private static final String PREFIX = "prefix";
    private static final String SCHEMA = "schema";
    private static final String TABLES = "tables";
    private static final String EXCLUDE = "exclude";
    private static final String COLUMNS = "columns";
    private static final String EXCLUDE_COLUMNS = "exclude-columns";
    private static final String KEYS = "keys";
    private static final String TO_TABLES = "to-tables";
    private static final String TO_COLUMNS = "to-columns";
    private static final String CONVERT = "convert";
    private static final String CONVERT_COLUMNS = "convert-columns";
    private static final String COMPARISON = "continuous-comparison";
    private static final String CREATE_TABLES = "create-tables";

    /** Applies the setting for one name of a mapping to a definition. */
    private interface Setter<T> {
        T set(T definition, YamlMapping mapping, String name);
    }

    private SetEntries() {}

    static YamlMapping allowForCapture(YamlMapping entry) {
        return entry.allow(
                DATABASE, SCHEMA, TABLES, EXCLUDE, COLUMNS, EXCLUDE_COLUMNS, KEYS, PREFIX, COMPARISON, CREATE_TABLES);
    }

    static YamlMapping allowForFollower(YamlMapping entry) {
        return entry.allow(
                DATABASE,
                SOURCE,
                PREFIX,
                SCHEMA,
                TABLES,
                EXCLUDE,
                COLUMNS,
                EXCLUDE_COLUMNS,
                TO_TABLES,
                TO_COLUMNS,
                CONVERT,
                CONVERT_COLUMNS,
                COMPARISON,
                CREATE_TABLES);
    }

    static FileJob capture(String name, YamlMapping entry, DatabasePool database) {
        CaptureSet set = YamlMapping.checked(entry.place(), "capture", () -> CaptureSet.of(name, database));
        set = entry.apply(set, SCHEMA, entry::text, set::schema);
        set = entry.apply(set, TABLES, entry::names, set::tables);
        set = entry.apply(set, EXCLUDE, entry::names, set::exclude);
        set = each(set, entry, COLUMNS, (to, tables, table) -> to.columns(table, names(tables, table)));
        set = each(set, entry, EXCLUDE_COLUMNS, (to, tables, table) -> to.excludeColumns(table, names(tables, table)));
        set = each(set, entry, KEYS, (to, tables, table) -> to.key(table, names(tables, table)));
        set = entry.apply(set, PREFIX, entry::text, set::toPrefix);
        set = entry.apply(set, COMPARISON, entry::flag, set::continuousComparison);
        set = entry.apply(set, CREATE_TABLES, entry::flag, set::createTables);
        return new FileJob(set, database, entry.place(), tables(entry), prefix(entry, name));
    }

    static FileJob follower(String name, YamlMapping entry, DatabasePool database) {
        String source = entry.required(SOURCE);
        YamlMapping.checked(entry.place(SOURCE), SOURCE, () -> CaptureSet.of(source, database));
        if (source.equals(name)) {
            throw entry.place(SOURCE).error("the follower has the name of its source; give each job its own name");
        }
        FollowSet set = YamlMapping.checked(entry.place(), "follower", () -> FollowSet.of(name, database, source));
        set = entry.apply(set, PREFIX, entry::text, set::prefix);
        set = entry.apply(set, SCHEMA, entry::text, set::schema);
        set = entry.apply(set, TABLES, entry::names, set::tables);
        set = entry.apply(set, EXCLUDE, entry::names, set::exclude);
        set = each(set, entry, COLUMNS, (to, tables, table) -> to.columns(table, names(tables, table)));
        set = each(set, entry, EXCLUDE_COLUMNS, (to, tables, table) -> to.excludeColumns(table, names(tables, table)));
        set = each(set, entry, TO_TABLES, (to, tables, table) -> to.toTable(table, tables.required(table)));
        set = each(set, entry, TO_COLUMNS, SetEntries::renameColumns);
        for (Conversion conversion : conversions(entry, CONVERT)) {
            set = set.convert(conversion);
        }
        set = each(set, entry, CONVERT_COLUMNS, SetEntries::convertColumns);
        set = entry.apply(set, COMPARISON, entry::flag, set::continuousComparison);
        set = entry.apply(set, CREATE_TABLES, entry::flag, set::createTables);
        return new FileJob(set, database, entry.place(), tables(entry), prefix(entry, source));
    }

    private static FollowSet renameColumns(FollowSet set, YamlMapping tables, String table) {
        return each(set, tables, table, (to, columns, column) -> to.toColumn(table, column, columns.required(column)));
    }

    private static FollowSet convertColumns(FollowSet set, YamlMapping tables, String table) {
        return each(set, tables, table, (to, columns, column) -> {
            FollowSet converted = to;
            for (Conversion conversion : conversions(columns, column)) {
                converted = converted.convert(table, column, conversion);
            }
            return converted;
        });
    }

    /** Applies all entries of an optional mapping, and adds the line of one that the definition rejects. */
    private static <T> T each(T definition, YamlMapping parent, String key, Setter<T> setter) {
        if (!parent.has(key)) {
            return definition;
        }
        YamlMapping mapping = parent.mapping(key, YamlMapping.shown(key));
        if (mapping.keys().isEmpty()) {
            throw parent.place(key)
                    .error(YamlMapping.shown(key) + " has no entries; indent them below it, or remove it");
        }
        T result = definition;
        for (String name : mapping.dataKeys()) {
            T before = result;
            result = YamlMapping.checked(mapping.place(name), key, () -> setter.set(before, mapping, name));
        }
        return result;
    }

    private static String[] names(YamlMapping mapping, String key) {
        return mapping.names(key).orElseGet(() -> new String[0]);
    }

    private static List<Conversion> conversions(YamlMapping mapping, String key) {
        return Stream.of(names(mapping, key))
                .map(typed -> Stream.of(Conversion.values())
                        .filter(conversion -> word(conversion).equals(typed))
                        .findFirst()
                        .orElseThrow(() -> mapping.place(key)
                                .error("unknown conversion " + YamlMapping.shown(typed) + "; the conversions are "
                                        + Stream.of(Conversion.values())
                                                .map(SetEntries::word)
                                                .collect(Collectors.joining(", ")))))
                .toList();
    }

    private static String word(Conversion conversion) {
        return conversion.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static Optional<String> prefix(YamlMapping entry, String capture) {
        return Optional.of(entry.text(PREFIX).orElse("tables/" + capture + "/"));
    }

    private static FileTables tables(YamlMapping entry) {
        List<String> included = List.of(names(entry, TABLES));
        Set<String> named = new HashSet<>(included);
        Stream.of(COLUMNS, EXCLUDE_COLUMNS, KEYS, TO_TABLES, TO_COLUMNS, CONVERT_COLUMNS)
                .filter(entry::has)
                .forEach(key -> named.addAll(entry.mapping(key, key).keys()));
        Map<String, String> targets = new HashMap<>();
        if (entry.has(TO_TABLES)) {
            YamlMapping tables = entry.mapping(TO_TABLES, TO_TABLES);
            for (String table : tables.keys()) {
                String target = tables.required(table);
                if (targets.containsValue(target)) {
                    throw tables.place(table).error("two tables are written to " + target + "; give each its own");
                }
                targets.put(table, target);
            }
        }
        return new FileTables(entry.text(SCHEMA).orElse(""), included, List.of(names(entry, EXCLUDE)), named, targets);
    }
}
