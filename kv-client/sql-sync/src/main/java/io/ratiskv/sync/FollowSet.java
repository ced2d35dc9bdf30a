package io.ratiskv.sync;

import static java.util.Objects.requireNonNull;

import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.JobNames;
import io.ratiskv.sync.internal.settings.TableSelection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Defines the follower of a {@link CaptureSet}, which keeps the set's tables in another database. Each table and column
 * goes to that of the same name; names that differ only in case and underscores match if that is unambiguous. The methods
 * name tables and columns as the source does.
 *
 * <p><b>Guarantee.</b> After the first load, every snapshot of the target equals a committed state of the source, across
 * all tables. The target may have the source's foreign keys and unique indexes. The follower owns its tables: it deletes
 * the rows that the source does not have.
 */
public final class FollowSet implements Job {
    private final String name;
    private final DataSource pool;
    private final Values values;

    /** Modified only by {@link #with}, before the new definition is published through its final field. */
    private static final class Values {
        String source = "";
        String prefix = "";
        String schema = "";
        TableSelection tables = TableSelection.ALL;
        Map<String, String> targets = new TreeMap<>();
        Map<String, List<String>> columns = new TreeMap<>();
        /** By table, and then by column. */
        Map<String, Map<String, String>> renamed = new TreeMap<>();

        Set<Conversion> everywhere = EnumSet.noneOf(Conversion.class);
        /** By table, and then by column. */
        Map<String, Map<String, Set<Conversion>>> converted = new TreeMap<>();

        boolean comparesContinuously = true;
        boolean createsTables = true;
    }

    private FollowSet(String name, DataSource pool, Values values) {
        this.name = name;
        this.pool = pool;
        this.values = values;
    }

    /**
     * Returns a follower of all tables of a set, to tables in the pool's default schema.
     *
     * @param source the name of the {@link CaptureSet}
     */
    public static FollowSet of(String name, DataSource pool, String source) {
        Values values = new Values();
        values.source = source;
        values.prefix = JobNames.defaultPrefix(source);
        return new FollowSet(JobNames.job(name), requireNonNull(pool, "pool"), values);
    }

    /** Sets the capture's prefix, if that is not the default. */
    public FollowSet prefix(String prefix) {
        return with(copy -> copy.prefix = JobNames.prefix(prefix));
    }

    /** Sets the schema of the target's tables; on MySQL and MariaDB, their database. */
    public FollowSet schema(String schemaName) {
        return with(copy -> copy.schema = JobNames.identifier("schema name", schemaName));
    }

    /** Sets the tables that are followed. The default is all tables of the set, except inboxes and fences. */
    public FollowSet tables(String... names) {
        return with(copy -> copy.tables = copy.tables.only(names));
    }

    /** Leaves out these tables. In a name, {@code *} stands for any text. */
    public FollowSet exclude(String... patterns) {
        return with(copy -> copy.tables = copy.tables.without(patterns));
    }

    /**
     * Adds columns of a table that are not written. In a column's name, {@code *} stands for any text. A name that has
     * never matched a column, or that matches a column of the key, blocks the job. A renamed column stays excluded.
     */
    public FollowSet excludeColumns(String table, String... patterns) {
        return with(copy -> copy.tables = copy.tables.withoutColumns(table, patterns));
    }

    /** Writes a table to a target table of another name. */
    public FollowSet toTable(String table, String target) {
        return with(copy -> copy.targets.put(table(table), table(target)));
    }

    /** Sets the columns of a table that are written besides its key. The default is all that the target has. */
    public FollowSet columns(String table, String... names) {
        return with(copy -> copy.columns.put(table(table), JobNames.columns(names)));
    }

    /** Writes a column to a target column of another name. */
    public FollowSet toColumn(String table, String column, String target) {
        return with(copy -> copy.renamed
                .computeIfAbsent(table(table), any -> new TreeMap<>())
                .put(column(column), column(target)));
    }

    /** Applies a conversion to all columns whose types it concerns, except those of keys. */
    public FollowSet convert(Conversion conversion) {
        return with(copy -> copy.everywhere.add(conversion));
    }

    /** Applies a conversion to one column. */
    public FollowSet convert(String table, String column, Conversion conversion) {
        return with(copy -> copy.converted
                .computeIfAbsent(table(table), any -> new TreeMap<>())
                .merge(column(column), EnumSet.of(conversion), (before, added) -> {
                    added.addAll(before);
                    return added;
                }));
    }

    /** See {@link Follow#continuousComparison}. */
    public FollowSet continuousComparison(boolean compare) {
        return with(copy -> copy.comparesContinuously = compare);
    }

    /** See {@link Follow#createTables}. The follower never creates the tables that it fills. */
    public FollowSet createTables(boolean create) {
        return with(copy -> copy.createsTables = create);
    }

    /** Returns the name of the capture, which is also {@link Position#set} of its positions. */
    public String source() {
        return values.source;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Type type() {
        return Type.FOLLOW;
    }

    /** The job needs two connections at a time while it loads. */
    @Override
    public DataSource pool() {
        return pool;
    }

    FollowSetSettings settings() {
        return new FollowSetSettings(
                name,
                pool,
                values.source,
                values.prefix,
                values.schema,
                values.tables,
                Collections.unmodifiableMap(values.targets),
                Collections.unmodifiableMap(values.columns),
                Collections.unmodifiableMap(values.renamed),
                Collections.unmodifiableSet(values.everywhere),
                Collections.unmodifiableMap(values.converted),
                values.comparesContinuously,
                values.createsTables);
    }

    private static String table(String name) {
        return JobNames.identifier("table name", name);
    }

    private static String column(String name) {
        return JobNames.identifier("column name", name);
    }

    private FollowSet with(Consumer<Values> change) {
        Values copy = new Values();
        copy.source = values.source;
        copy.prefix = values.prefix;
        copy.schema = values.schema;
        copy.tables = values.tables;
        copy.targets.putAll(values.targets);
        copy.columns.putAll(values.columns);
        values.renamed.forEach((table, columns) -> copy.renamed.put(table, new TreeMap<>(columns)));
        copy.everywhere.addAll(values.everywhere);
        values.converted.forEach((table, columns) -> copy.converted.put(table, new TreeMap<>(columns)));
        copy.comparesContinuously = values.comparesContinuously;
        copy.createsTables = values.createsTables;
        change.accept(copy);
        return new FollowSet(name, pool, copy);
    }
}
