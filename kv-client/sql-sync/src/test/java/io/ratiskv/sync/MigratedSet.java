package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table set whose tables are migrated at random, with two followers. The target of the first gets the migrations too.
 * The second follows only the shop's tables, which no migration touches. The jobs take random steps between any two
 * statements, and nothing tells them that the schema has changed.
 */
final class MigratedSet {
    enum Migration {
        ADD_COLUMN,
        DROP_COLUMN,
        RENAME_COLUMN,
        RETYPE_COLUMN,
        RETYPE_KEY,
        ADD_TABLE,
        ADD_SEEDED_TABLE,
        DROP_TABLE,
        RENAME_TABLE,
        SWAP_TABLES,
        ONLINE_SCHEMA_CHANGE,
        ROTATE_PARTITIONS,
        SCRATCH_TABLE,
        RESTART
    }

    private static final Pattern REMEDY = Pattern.compile("kvctl sync (repair|resume) FILE ([\\w-]+)");

    private static final Pattern TAKEOVER = Pattern.compile("--take-over (\\w+)");

    /** A follower can be blocked for a few steps, until the capture has published a migration. */
    private static final int BLOCKED_STEPS = 8;

    private static final int REMEDIES_MAX = 3;

    private record Follower(FollowSet definition, SteppedJob job, TestDatabase target) {}

    private final Random random;
    private final SyncedSet set;
    private final boolean isPostgres;
    private final Follower migrated;
    private final Follower untouched;

    /** The columns of each migrated table besides its key, which is {@code id}. */
    private final Map<String, List<String>> tables = new TreeMap<>();

    private int names;
    private int values;
    private int month = 1;

    MigratedSet(SyncFixture fixture, Engine engine, Random random) throws Exception {
        this.random = random;
        this.isPostgres = engine.isPostgres();
        this.set = SyncedSet.shop(fixture, engine);
        this.migrated = new Follower(set.followSet(), set.follower(), set.target);
        TestDatabase other = fixture.database(engine);
        other.execute(SyncedSet.SHOP);
        set.following(first -> FollowSet.of(other.name(), other.pool(), first.source()));
        this.untouched = new Follower(set.followSet(), set.follower(), other);
        set.copy();

        String events = "CREATE TABLE events (id INT, month INT, PRIMARY KEY (id, month))";
        set.target.execute(events);
        set.source.execute(
                isPostgres
                        ? events
                                + " PARTITION BY LIST (month); CREATE TABLE events_1 PARTITION OF events FOR VALUES IN (1)"
                        : events + " PARTITION BY LIST (month) (PARTITION events_1 VALUES IN (1))");
        addTable(false);
        addTable(false);
    }

    void apply(Migration migration) throws Exception {
        String table = any(List.copyOf(tables.keySet()));
        List<String> columns = tables.get(table);
        String column = any(columns);
        String name = "n" + ++names;
        String alter = "ALTER TABLE " + table;
        switch (migration) {
            case ADD_COLUMN -> {
                both(alter + " ADD " + name + " INT" + (random.nextBoolean() ? "" : " NOT NULL DEFAULT 7"));
                columns.add(name);
            }
            case DROP_COLUMN -> {
                both(alter + " ADD " + name + " INT", alter + " DROP COLUMN " + column);
                columns.set(columns.indexOf(column), name);
            }
            case RENAME_COLUMN -> {
                both(alter + " RENAME COLUMN " + column + " TO " + name);
                columns.set(columns.indexOf(column), name);
            }
            case RETYPE_COLUMN -> both(alter + retype(column, any(List.of("BIGINT", "DECIMAL(12, 2)"))));
            case RETYPE_KEY -> both(alter + retype("id", any(List.of("BIGINT", "INT"))));
            case ADD_TABLE -> addTable(false);
            case ADD_SEEDED_TABLE -> addTable(true);
            case DROP_TABLE -> {
                both("DROP TABLE " + table);
                tables.remove(table);
                addTable(false);
            }
            case RENAME_TABLE -> {
                both(alter + " RENAME TO " + name);
                tables.put(name, tables.remove(table));
            }
            case SWAP_TABLES -> {
                String other = any(tables.keySet().stream()
                        .filter(candidate -> !candidate.equals(table))
                        .toList());
                distinguishInTarget(table, other);
                both(rename(table, name, other, table, name, other));
                tables.put(table, tables.put(other, columns));
            }
            case ONLINE_SCHEMA_CHANGE -> changeOnline(table, name);
            case ROTATE_PARTITIONS -> rotatePartitions();
            case SCRATCH_TABLE -> {
                onSource(copyDefinition(table, name), "INSERT INTO " + name + " SELECT * FROM " + table);
                check();
                onSource("DROP TABLE " + name);
            }
            case RESTART ->
                Stream.of(set.capture(), migrated.job(), untouched.job()).forEach(SteppedJob::close);
        }
    }

    /** Writes every table, waits for a position in both copies, and compares them with the source by plain SQL. */
    void check() throws Exception {
        for (Map.Entry<String, List<String>> table : tables.entrySet()) {
            write(table.getKey(), table.getValue());
        }
        set.commit("INSERT INTO events VALUES (" + ++values + ", " + month + ")");
        Position position = checkUntouched();
        for (int remedies = 0; ; remedies++) {
            String problem = follow(migrated, position);
            if (problem.isEmpty()) {
                break;
            }
            assertThat(remedies).as("the remedies have not helped: %s", problem).isLessThan(REMEDIES_MAX);
            applyRemedy(problem);
        }
        assertEqual(
                migrated,
                Stream.of(SHOP_TABLES, tables.keySet(), Set.of("events")).flatMap(all -> all.stream()));
    }

    private Position checkUntouched() throws SQLException {
        set.commit("UPDATE orders SET total = " + ++values, "UPDATE items SET price = " + values + " WHERE id = 100");
        Position position = set.sync.position(set.captureSet());
        assertThat(follow(untouched, position))
                .as("the problem of the follower of untouched tables")
                .isEmpty();
        assertEqual(untouched, SHOP_TABLES.stream());
        return position;
    }

    private void write(String table, List<String> columns) throws SQLException {
        int id = ++values;
        String assignments = columns.stream().map(name -> name + " = " + id).collect(Collectors.joining(", "));
        set.commit(
                "INSERT INTO " + table + " (id) VALUES (" + id + ")",
                "UPDATE " + table + " SET " + assignments + " WHERE id = " + id + " OR id % 3 = " + random.nextInt(3),
                "DELETE FROM " + table + " WHERE id < " + id + " AND id % 7 = " + random.nextInt(7));
    }

    /** Steps until the follower has reached the position, or a job stays blocked. Returns its problem in that case. */
    private String follow(Follower follower, Position position) {
        List<String> problems = new ArrayList<>();
        eventually(() -> {
            String problem = step(set.capture()) + step(follower.job());
            boolean isReached = hasReached(follower, position);
            if (isReached || problem.isEmpty()) {
                problems.clear();
            } else {
                problems.add(problem);
            }
            assertThat(isReached || problems.size() >= BLOCKED_STEPS)
                    .as(
                            "the position is reached, or a job is blocked; the follower is %s",
                            follower.job().condition())
                    .isTrue();
        });
        return problems.isEmpty() ? "" : problems.get(problems.size() - 1);
    }

    private static boolean hasReached(Follower follower, Position position) throws SQLException, InterruptedException {
        try {
            TableSync.await(follower.definition(), position, Duration.ZERO);
            return true;
        } catch (PositionNotReachedException e) {
            return false;
        }
    }

    /** Takes a step as a running job does, and returns the problem if the job is blocked. */
    private static String step(SteppedJob job) throws InterruptedException {
        Worker.Condition condition;
        try {
            job.step();
            condition = job.condition();
        } catch (SQLException | RuntimeException e) {
            job.close();
            condition = JobMonitor.conditionOf(e);
        }
        return condition.state() == JobStatus.State.BLOCKED ? condition.problem() : "";
    }

    private void applyRemedy(String problem) throws Exception {
        Matcher remedy = REMEDY.matcher(problem);
        assertThat(remedy.find()).as("a command in: %s", problem).isTrue();
        Job job = Stream.of(set.captureSet(), migrated.definition())
                .filter(candidate -> candidate.name().equals(remedy.group(2)))
                .findFirst()
                .orElseThrow();
        if (remedy.group(1).equals("repair")) {
            set.sync.takeOver(
                    (FollowSet) job,
                    TAKEOVER.matcher(problem)
                            .results()
                            .map(table -> table.group(1))
                            .toList(),
                    compared -> {});
        } else {
            set.sync.resume(job, job instanceof FollowSet ? TableSync.RowsInDoubt.DISCARD : TableSync.RowsInDoubt.SEND);
        }
        // A running job would notice the remedy with its next attempt.
        Stream.of(set.capture(), migrated.job()).forEach(SteppedJob::close);
    }

    private void assertEqual(Follower follower, Stream<String> names) throws SQLException {
        for (String table : names.toList()) {
            String query = "SELECT * FROM " + table + " ORDER BY id";
            assertThat(follower.target().rows(query))
                    .as("table %s after the wait", table)
                    .isEqualTo(set.source.rows(query));
        }
    }

    /** Migrates both sides in either order. The follower of the untouched tables must not need the second. */
    private void both(String... statements) throws Exception {
        List<TestDatabase> sides = new ArrayList<>(List.of(set.source, set.target));
        Collections.shuffle(sides, random);
        migrate(sides.get(0), statements);
        if (random.nextBoolean()) {
            checkUntouched();
        }
        migrate(sides.get(1), statements);
    }

    private void onSource(String... statements) throws Exception {
        migrate(set.source, statements);
    }

    private void migrate(TestDatabase side, String... statements) throws Exception {
        for (String statement : statements) {
            side.execute(statement);
            for (int steps = random.nextInt(4); steps > 0; steps--) {
                step(random.nextBoolean() ? set.capture() : migrated.job());
            }
        }
    }

    private void addTable(boolean isSeeded) throws Exception {
        String table = "t" + ++names;
        String create = "CREATE TABLE " + table + " (id INT PRIMARY KEY, a INT, b INT)";
        if (isSeeded) {
            // The follower could otherwise insert these rows before the target's migration does.
            set.target.execute(create, "INSERT INTO " + table + " VALUES (-1, 1, 1), (-2, 2, 2)");
            onSource(create, "INSERT INTO " + table + " VALUES (-1, 1, 1), (-2, 2, 2)");
        } else {
            both(create);
        }
        tables.put(table, new ArrayList<>(List.of("a", "b")));
    }

    /** On MySQL and MariaDB, a follower tells two equal tables apart only by the second in which each was created. */
    private void distinguishInTarget(String table, String other) throws Exception {
        String times = "SELECT DISTINCT create_time FROM information_schema.tables WHERE table_schema = DATABASE()"
                + " AND table_name IN ('" + table + "', '" + other + "')";
        if (isPostgres || set.target.rows(times).size() == 2) {
            return;
        }
        eventually(() -> {
            set.target.execute("ALTER TABLE " + table + " FORCE");
            assertThat(set.target.rows(times)).hasSize(2);
        });
        check();
    }

    /** Adds a column as gh-ost and pt-online-schema-change do, with a filled copy that replaces the table. */
    private void changeOnline(String table, String column) throws Exception {
        boolean isGhost = random.nextBoolean();
        String copy = "_" + table + (isGhost ? "_gho" : "_new");
        String old = "_" + table + (isGhost ? "_del" : "_old");
        onSource(copyDefinition(table, copy), "ALTER TABLE " + copy + " ADD " + column + " INT");
        check();
        onSource("INSERT INTO " + copy + " SELECT t.*, NULL FROM " + table + " t", rename(table, old, copy, table));
        migrate(set.target, "ALTER TABLE " + table + " ADD " + column + " INT");
        tables.get(table).add(column);
        if (random.nextBoolean()) {
            check();
        }
        onSource("DROP TABLE " + old);
    }

    /** On MySQL and MariaDB, the rows of a dropped partition fire no trigger, so the application deletes them first. */
    private void rotatePartitions() throws Exception {
        String old = "events_" + month;
        String next = "events_" + (month + 1);
        String bounds = " VALUES IN (" + (month + 1) + ")";
        if (isPostgres) {
            onSource(copyDefinition("events", next), "INSERT INTO " + next + " VALUES (0, " + (month + 1) + ")");
            check();
            onSource(
                    "ALTER TABLE events ATTACH PARTITION " + next + " FOR" + bounds,
                    "ALTER TABLE events DETACH PARTITION " + old);
            month++;
            check();
            onSource("DROP TABLE " + old);
        } else {
            onSource(
                    "ALTER TABLE events ADD PARTITION (PARTITION " + next + bounds + ")",
                    "DELETE FROM events WHERE month = " + month++,
                    "ALTER TABLE events DROP PARTITION " + old);
        }
    }

    private String retype(String column, String type) {
        return isPostgres ? " ALTER " + column + " TYPE " + type : " MODIFY " + column + " " + type;
    }

    private String copyDefinition(String table, String copy) {
        return "CREATE TABLE " + copy + (isPostgres ? " (LIKE " + table + " INCLUDING ALL)" : " LIKE " + table);
    }

    /** Returns one atomic statement for pairs of an old and a new name. */
    private String rename(String... pairs) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < pairs.length; i += 2) {
            parts.add(
                    isPostgres
                            ? "ALTER TABLE " + pairs[i] + " RENAME TO " + pairs[i + 1]
                            : pairs[i] + " TO " + pairs[i + 1]);
        }
        return isPostgres ? String.join("; ", parts) : "RENAME TABLE " + String.join(", ", parts);
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
