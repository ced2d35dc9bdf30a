package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.system.Service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Migrates the tables of one service, and their copies in the schema {@code mirror} of the other, while the load writes
 * to them. As in separate teams, the source is migrated first. One thread migrates; any may call {@link #write}.
 */
final class Schema {
    private static final int TABLES_MAX = 4;
    private static final int COLUMNS_MAX = 4;
    private static final int LOAD_ROWS = 200;
    private static final List<String> TYPES = List.of("INT", "BIGINT", "DECIMAL(18,0)");

    final Database source;
    final Database target;
    private final Service service;
    private final Map<String, String> fixedTables;
    private final Runnable createCopies;
    private final Journal journal;

    /** The columns of each table that migrations change, without the key {@code id}. */
    private final Map<String, List<String>> tables = new ConcurrentSkipListMap<>();

    /** Is odd while the source and the target differ. */
    private final AtomicInteger version = new AtomicInteger();

    private final AtomicInteger values = new AtomicInteger(10_000);
    private int names;
    private int month = 2;

    /**
     * @param fixedTables the column lists of the copied tables that keep their definitions
     * @param createCopies creates the tables that the target lacks
     */
    Schema(
            Service service,
            Database source,
            Database target,
            Map<String, String> fixedTables,
            Runnable createCopies,
            Journal journal) {
        this.service = service;
        this.source = source;
        this.target = target;
        this.fixedTables = fixedTables;
        this.createCopies = createCopies;
        this.journal = journal;
    }

    void create() {
        createTable();
        createTable();
        createCopies.run();
    }

    /** Returns the column list of each copied table. */
    Map<String, String> copied() {
        Map<String, String> all = new TreeMap<>(fixedTables);
        tables.forEach((table, columns) -> all.put(table, "id, " + String.join(", ", columns)));
        return all;
    }

    /** The response to a write, and the evidence if the other service's read has missed the write. */
    record Write(Response response, Optional<String> staleRead) {}

    /** Changes or deletes some row. */
    Write write(Random random) {
        Map.Entry<String, List<String>> table = pick(random, List.copyOf(tables.entrySet()));
        int value = random.nextInt(5) == 0 ? 0 : values.incrementAndGet();
        return write(table.getKey(), pick(random, table.getValue()), random.nextInt(LOAD_ROWS), value);
    }

    private Write write(String table, String column, int id, int value) {
        int before = version.get();
        Response response = service.post("/catalog/" + table + "/" + column + "/" + id + "/" + value);
        String expected = value == 0 ? "[]" : "[" + value + "]";
        boolean isJudged = response.isOk() && before % 2 == 0 && version.get() == before;
        return new Write(
                response,
                Optional.of("%s wrote %s to %s.%s in row %d, and %s then read %s"
                                .formatted(source.name(), expected, table, column, id, target.name(), response.body()))
                        .filter(evidence -> isJudged && !response.body().equals(expected)));
    }

    void addColumn(Random random) {
        String table = anyTable(random);
        String column = newName("c");
        migrate(table, column, () -> {
            if (columns(table).size() == COLUMNS_MAX) {
                drop(table, columns(table).get(0), true);
            }
            add(table, column);
        });
    }

    /** The target keeps the column half of the time, as the manual allows. */
    void dropColumn(Random random) {
        String table = anyTable(random);
        if (columns(table).size() == 1) {
            migrate(table, columns(table).get(0), () -> add(table, newName("c")));
        }
        migrate(table, columns(table).get(1), () -> drop(table, columns(table).get(0), random.nextBoolean()));
    }

    void renameColumn(Random random) {
        String table = anyTable(random);
        String old = pick(random, columns(table));
        String column = newName("c");
        migrate(table, column, () -> {
            onBoth("ALTER TABLE %s RENAME COLUMN " + old + " TO " + column, table);
            tables.put(
                    table,
                    columns(table).stream().map(c -> c.equals(old) ? column : c).toList());
        });
    }

    /** The generated copy has wider types, so it needs no change. */
    void changeType(Random random) {
        String table = anyTable(random);
        String column = pick(random, columns(table));
        String change = source.isPostgres() ? " ALTER COLUMN %s TYPE %s" : " MODIFY %s %s NOT NULL DEFAULT 1";
        migrate(
                table,
                column,
                () -> run(source, "ALTER TABLE " + table + change.formatted(column, pick(random, TYPES))));
    }

    void addTable(Random random) {
        if (tables.size() == TABLES_MAX) {
            dropTable(random);
        }
        String table = createTable();
        // The load may already use the table; its reads fail until the copy exists.
        migrate(table, columns(table).get(0), createCopies);
    }

    void renameTable(Random random) {
        String old = anyTable(random);
        String table = newName(source.name() + "_t");
        migrate(table, columns(old).get(0), () -> {
            run(source, "ALTER TABLE " + old + " RENAME TO " + table);
            run(target, "ALTER TABLE mirror." + old + " RENAME TO " + (target.isPostgres() ? "" : "mirror.") + table);
            tables.put(table, columns(old));
            tables.remove(old);
        });
    }

    /** Rebuilds a table through a copy, as migration tools do for changes that ALTER TABLE cannot make. */
    void recreateTable(Random random) {
        String table = anyTable(random);
        String copy = newName("tmp_");
        String script = "CREATE TABLE %2$s " + (source.isPostgres() ? "(LIKE %1$s INCLUDING ALL)" : "LIKE %1$s")
                + "; INSERT INTO %2$s SELECT * FROM %1$s; DROP TABLE %1$s; ALTER TABLE %2$s RENAME TO %1$s";
        migrate(table, columns(table).get(0), () -> run(source, script.formatted(table, copy)));
    }

    void dropTable(Random random) {
        if (tables.size() == 1) {
            addTable(random);
        }
        String old = anyTable(random);
        tables.remove(old);
        String other = anyTable(random);
        migrate(other, columns(other).get(0), () -> onBoth("DROP TABLE %s", old));
    }

    /**
     * Does the monthly upkeep of PostgreSQL's table {@code visits}: drops the partition that was detached last month,
     * detaches the oldest one, attaches the one that was loaded last month, and loads the next.
     */
    void rotatePartitions(Random random) {
        int now = ++month;
        String table = anyTable(random);
        migrate(table, columns(table).get(0), () -> {
            run(
                    source,
                    "CREATE TABLE visits_%1$d (LIKE visits INCLUDING ALL); INSERT INTO visits_%1$d VALUES (1, %1$d)"
                            .formatted(now + 1));
            run(source, "ALTER TABLE visits ATTACH PARTITION visits_%1$d FOR VALUES IN (%1$d)".formatted(now));
            run(source, "DROP TABLE IF EXISTS visits_" + (now - 3));
            run(source, "ALTER TABLE visits DETACH PARTITION visits_" + (now - 2));
        });
    }

    /** Runs the steps, and then uses the column at once, as the application's next version would. */
    private void migrate(String table, String column, Runnable steps) {
        version.incrementAndGet();
        try {
            steps.run();
        } finally {
            version.incrementAndGet();
        }
        Write write = write(table, column, LOAD_ROWS + version.get(), values.incrementAndGet());
        journal.detail("the first write after the migration: " + write.response());
        write.staleRead().ifPresent(evidence -> {
            throw new Finding("wrong result: " + Books.READ_YOUR_WRITES + ": right after a migration, " + evidence);
        });
    }

    private String createTable() {
        String table = newName(source.name() + "_t");
        List<String> columns = List.of(newName("c"), newName("c"));
        run(
                source,
                ("CREATE TABLE %1$s (id INT PRIMARY KEY, %2$s INT NOT NULL DEFAULT 1, %3$s INT NOT NULL DEFAULT 1);"
                                + " INSERT INTO %1$s VALUES (1, 2, 3), (2, 3, 4)")
                        .formatted(table, columns.get(0), columns.get(1)));
        tables.put(table, columns);
        return table;
    }

    private void add(String table, String column) {
        run(
                source,
                "ALTER TABLE %1$s ADD COLUMN %2$s INT NOT NULL DEFAULT 1; UPDATE %1$s SET %2$s = id WHERE id > 50"
                        .formatted(table, column));
        run(target, "ALTER TABLE mirror." + table + " ADD COLUMN " + column + " BIGINT");
        List<String> columns = new ArrayList<>(columns(table));
        columns.add(column);
        tables.put(table, columns);
    }

    private void drop(String table, String column, boolean inTarget) {
        tables.put(table, columns(table).stream().filter(c -> !c.equals(column)).toList());
        run(source, "ALTER TABLE " + table + " DROP COLUMN " + column);
        if (inTarget) {
            run(target, "ALTER TABLE mirror." + table + " DROP COLUMN " + column);
        }
    }

    private void onBoth(String statement, String table) {
        run(source, statement.formatted(table));
        run(target, statement.formatted("mirror." + table));
    }

    private void run(Database database, String script) {
        journal.note(database.name() + ": " + script);
        database.migrate(script);
    }

    private List<String> columns(String table) {
        return tables.getOrDefault(table, List.of());
    }

    private String anyTable(Random random) {
        return pick(random, List.copyOf(tables.keySet()));
    }

    private String newName(String prefix) {
        return prefix + ++names;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
