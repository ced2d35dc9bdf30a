package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Group;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import net.jqwik.api.lifecycle.BeforeProperty;
import net.jqwik.api.statistics.Statistics;
import org.springframework.util.FileSystemUtils;

/**
 * Random sequences of JDBC calls leave the same rows inside a transaction as on plain connections, or the
 * transaction is refused and leaves none. Each row records the schema and the settings that it was written
 * with.
 */
@SuppressWarnings("ClassCanBeStatic") // jqwik runs only groups that are inner classes
@PropertyDefaults(shrinking = ShrinkingMode.FULL) // Bounded shrinking keeps writing rows during the next property.
final class JdbcEquivalenceIT {
    private static final String TABLES = """
            CREATE TABLE public.item (id int PRIMARY KEY, version int DEFAULT 0, writer text DEFAULT current_user,
                label text DEFAULT coalesce(current_setting('app.label', true), ''));
            CREATE SCHEMA tenant;
            CREATE TABLE tenant.item (LIKE public.item INCLUDING ALL);
            CREATE FUNCTION public.add(key int) RETURNS void LANGUAGE plpgsql
                AS 'BEGIN INSERT INTO item (id) VALUES (key); END';
            GRANT USAGE ON SCHEMA tenant TO clerk;
            GRANT ALL ON public.item, tenant.item TO clerk
            """;
    private static final String ROWS = "SELECT coalesce(string_agg(row, ' ' ORDER BY row), '') FROM ("
            + "SELECT 'public' || i::text AS row FROM public.item i UNION ALL SELECT 'tenant' || i::text FROM tenant.item i) rows";

    /** MySQL has no schemas within a database, so the tenant is a second database. */
    private static final List<String> MYSQL_TABLES = List.of(
            "CREATE TABLE item (id int PRIMARY KEY, version int DEFAULT 0, label int)",
            "CREATE TRIGGER labels BEFORE INSERT ON item FOR EACH ROW SET NEW.label = @@div_precision_increment",
            "CREATE FUNCTION add_item(n int) RETURNS int DETERMINISTIC BEGIN INSERT INTO item (id) VALUES (n); RETURN n; END");

    private static DatabaseTarget target;
    private static Path directory;
    private static EmbeddedMember member;
    private static Databases databases;
    private static KvClient db;
    private static Transactions tx;
    private static final Map<String, HikariDataSource> POOLS = new HashMap<>();
    private static DataSource wrapped;

    enum Action {
        INSERT(8),
        INSERT_IN_FUNCTION(4),
        INSERT_BATCH(2),
        UPDATE(4),
        SELECT(3),
        FAIL(1),
        READ_METADATA(1),
        AUTO_COMMIT_OFF(6),
        AUTO_COMMIT_ON(2),
        COMMIT(8),
        ROLLBACK(3),
        SAVEPOINT(3),
        ROLLBACK_TO_SAVEPOINT(3),
        SET_SCHEMA(3),
        SET_SEARCH_PATH(2),
        SET_ROLE(2),
        SET_LABEL(3),
        SET_READ_ONLY(1),
        SET_ISOLATION(1),
        RECONNECT(4);

        private final int weight;

        Action(int weight) {
            this.weight = weight;
        }
    }

    /** @param flag chooses between two variants of the action */
    record Step(Action action, int number, boolean flag) {}

    enum Ending {
        ONE_PHASE,
        TWO_PHASE,
        ROLLED_BACK
    }

    @BeforeContainer
    static void start() throws Exception {
        directory = Files.createTempDirectory("jdbc-equivalence");
        member = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(member.endpoint()).build();
    }

    private static void use(DatabaseTarget next) throws Exception {
        if (next == target) {
            return;
        }
        closeDatabases();
        if (next == DatabaseTarget.POSTGRESQL) {
            databases = new Databases("plain", "wrapped");
            databases.server().execute("CREATE ROLE clerk");
        } else {
            databases = new Databases(next, "plain", "wrapped", "plain_tenant", "wrapped_tenant");
        }
        target = next;
        for (String name : List.of("plain", "wrapped")) {
            if (isPostgres()) {
                Databases.execute(databases.pool(name), TABLES);
            } else {
                for (String schema : List.of(name, name + "_tenant")) {
                    Databases.execute(databases.asSuperuser(schema), MYSQL_TABLES.toArray(String[]::new));
                    databases
                            .server()
                            .execute("GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE ON " + schema + ".* TO shop");
                }
            }
            POOLS.put(name, DatabaseFixture.hikari(databases.pool(name), 3));
        }
        tx = Transactions.of(db, "shop");
        wrapped = FrontEnd.DEPRECATED.database(tx, next.name(), POOLS.get("wrapped"));
    }

    private static boolean isPostgres() {
        return target == DatabaseTarget.POSTGRESQL;
    }

    private static void closeDatabases() throws Exception {
        if (target != null) {
            target = null;
            tx.close();
            POOLS.values().forEach(HikariDataSource::close);
            databases.close();
        }
    }

    @AfterContainer
    static void stop() throws Exception {
        closeDatabases();
        db.close();
        member.close();
        FileSystemUtils.deleteRecursively(directory);
    }

    private static String rowsQuery(String database) {
        return isPostgres()
                ? ROWS
                : "SELECT COALESCE(GROUP_CONCAT(r ORDER BY r), '') FROM (SELECT CONCAT_WS('/', 'public', id, version, label) AS r FROM "
                        + database + ".item UNION ALL SELECT CONCAT_WS('/', 'tenant', id, version, label) FROM "
                        + database + "_tenant.item) items";
    }

    @Provide
    Arbitrary<List<Step>> programs() {
        List<Tuple.Tuple2<Integer, Action>> weighted = new ArrayList<>();
        for (Action action : Action.values()) {
            weighted.add(Tuple.of(action.weight, action));
        }
        return Combinators.combine(
                        Arbitraries.frequency(weighted),
                        Arbitraries.of(1, 2, 3, 4, 5, 6, 7, 8),
                        Arbitraries.of(false, true))
                .as(Step::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(40)
                .withSizeDistribution(RandomDistribution.uniform());
    }

    // A server starts before its property: a skip inside the property would only discard one try.
    @Group
    @Tag("shortened")
    final class OnPostgresql {
        @BeforeProperty
        void start() throws Exception {
            use(DatabaseTarget.POSTGRESQL);
        }

        @Example
        void a_rollback_to_a_savepoint_after_the_commit_does_not_abort_the_next_statement() throws Exception {
            List<Step> program = Stream.of(
                            Action.AUTO_COMMIT_OFF,
                            Action.SAVEPOINT,
                            Action.COMMIT,
                            Action.ROLLBACK_TO_SAVEPOINT,
                            Action.INSERT,
                            Action.COMMIT)
                    .map(action -> new Step(action, 1, false))
                    .toList();
            Databases.execute(POOLS.get("wrapped"), "DELETE FROM item", "DELETE FROM tenant.item");

            assertThat(runInTransaction(program, Ending.TWO_PHASE)).isEqualTo("committed");
            assertThat(Databases.one(POOLS.get("wrapped"), ROWS)).startsWith("public(1,");
        }

        @Property(tries = 300, seed = "20261226")
        void a_program_leaves_the_same_rows_or_is_refused(@ForAll("programs") List<Step> program, @ForAll Ending ending)
                throws Exception {
            compare(program, ending);
        }
    }

    @Group
    @Tag("shortened")
    final class OnMysql {
        @BeforeProperty
        void start() throws Exception {
            use(DatabaseTarget.MYSQL);
        }

        @Property(tries = 300, seed = "20261228")
        void a_program_leaves_the_same_rows_or_is_refused(@ForAll("programs") List<Step> program, @ForAll Ending ending)
                throws Exception {
            compare(program, ending);
        }
    }

    @Group
    @Tag("soak")
    final class OnMariadb {
        @BeforeProperty
        void start() throws Exception {
            use(DatabaseTarget.MARIADB);
        }

        @Property(tries = 300, seed = "20261229")
        void a_program_leaves_the_same_rows_or_is_refused(@ForAll("programs") List<Step> program, @ForAll Ending ending)
                throws Exception {
            compare(program, ending);
        }
    }

    private static void compare(List<Step> program, Ending ending) throws Exception {
        for (Map.Entry<String, HikariDataSource> pool : POOLS.entrySet()) {
            String tenant = isPostgres() ? "tenant" : pool.getKey() + "_tenant";
            Databases.execute(pool.getValue(), "DELETE FROM item", "DELETE FROM " + tenant + ".item");
        }
        Application plain = new Application(POOLS.get("plain"), true);
        plain.run(program);
        String expected = Databases.one(POOLS.get("plain"), rowsQuery("plain"));

        String outcome = runInTransaction(program, ending);

        Statistics.collect(outcome);
        Statistics.coverage(coverage -> {
            coverage.check("committed").percentage(percent -> percent > 20);
            coverage.check("uncommitted writes").count(count -> count > 0);
        });
        assertThat(Databases.one(POOLS.get("wrapped"), rowsQuery("wrapped")))
                .isEqualTo(outcome.equals("committed") ? expected : "");
        if (outcome.equals("committed")) {
            assertThat(plain.hasDroppedRows)
                    .as("closing a connection dropped rows")
                    .isFalse();
        } else if (outcome.equals("uncommitted writes")) {
            assertThat(plain.hasLeftStatementsOpen)
                    .as("the refusal has a reason")
                    .isTrue();
        }
    }

    private static String runInTransaction(List<Step> program, Ending ending) throws SQLException {
        try {
            tx.run(t -> {
                new Application(wrapped, false).run(program);
                switch (ending) {
                    case ONE_PHASE -> {}
                    case TWO_PHASE -> t.put("last", t.id());
                    case ROLLED_BACK -> t.rollBack("on purpose");
                }
            });
            return "committed";
        } catch (RolledBackException e) {
            assertThat(e).hasMessageContaining("on purpose");
            return "rolled back";
        } catch (NotPreparableException e) {
            assertThat(e).hasMessageContaining("neither committed nor rolled back");
            return "uncommitted writes";
        } catch (SQLException e) {
            if (!isIsolationRefused(e)) {
                throw e;
            }
            return "isolation level";
        }
    }

    private static boolean isIsolationRefused(SQLException e) {
        return e.getMessage().contains("ask for it at first");
    }

    /** Runs a program and continues after errors, as code that catches them does. */
    private static final class Application {
        private final DataSource source;
        private final boolean isPlain;
        /** Includes those of earlier local transactions. */
        private final List<Savepoint> savepoints = new ArrayList<>();

        private Connection connection;
        private boolean hasOpenStatements;
        private boolean hasLeftStatementsOpen;
        private boolean hasDroppedRows;

        Application(DataSource source, boolean isPlain) {
            this.source = source;
            this.isPlain = isPlain;
        }

        void run(List<Step> program) throws SQLException {
            connection = source.getConnection();
            for (Step step : program) {
                if (step.action() == Action.RECONNECT) {
                    close(step.flag());
                    connection = source.getConnection();
                    continue;
                }
                try {
                    if (isPostgres()) {
                        perform(step.action(), step.number(), step.flag());
                    } else {
                        performOnMysql(step.action(), step.number(), step.flag());
                    }
                } catch (SQLException e) {
                    if (isIsolationRefused(e)) {
                        throw e;
                    }
                }
            }
            close(program.size() % 2 == 0);
        }

        private void performOnMysql(Action action, int number, boolean flag) throws SQLException {
            String schema = (isPlain ? "plain" : "wrapped") + (number % 3 == 0 ? "" : "_tenant");
            switch (action) {
                case INSERT_IN_FUNCTION -> execute("SELECT add_item(" + number + ")");
                case FAIL -> execute(flag ? "INSERT INTO item (id) VALUES (20), (20)" : "SET no_such_setting = 1");
                case SET_SCHEMA -> connection.setCatalog(schema);
                case SET_LABEL -> execute("SET div_precision_increment = " + number);
                case COMMIT, ROLLBACK, ROLLBACK_TO_SAVEPOINT -> {
                    // In auto-commit mode, MySQL's driver reports an error for which the pool closes the connection.
                    if (!connection.getAutoCommit()) {
                        perform(action, number, flag);
                    }
                }
                case SAVEPOINT -> { // MariaDB's driver omits commits and rollbacks until a table was used.
                    execute("SELECT * FROM item");
                    // JDBC requires an error in auto-commit mode, but these drivers return an unusable savepoint.
                    if (!connection.getAutoCommit()) {
                        perform(action, number, flag);
                    }
                }
                // The two drivers differ in whether they enforce it, and in what they remember of USE.
                case SET_READ_ONLY, SET_SEARCH_PATH, SET_ROLE -> insertBatch(number);
                default -> perform(action, number, flag);
            }
        }

        private void perform(Action action, int number, boolean flag) throws SQLException {
            String scope = flag ? "SET LOCAL " : "SET ";
            String schema = number % 3 == 0 ? "public" : "tenant";
            switch (action) {
                case INSERT -> execute("INSERT INTO item (id) VALUES (" + number + ")");
                case INSERT_IN_FUNCTION -> execute("SELECT public.add(" + number + ")");
                case INSERT_BATCH -> insertBatch(number);
                case UPDATE -> execute("UPDATE item SET version = version + 1, label = DEFAULT WHERE id <= " + number);
                case SELECT -> execute("SELECT * FROM item");
                case FAIL -> execute(flag ? "SELECT 1 / 0" : "SET no_such_setting = 1");
                case READ_METADATA -> connection.getMetaData().getSchemas().close();
                case AUTO_COMMIT_OFF -> connection.setAutoCommit(false);
                case AUTO_COMMIT_ON -> {
                    hasOpenStatements = false;
                    connection.setAutoCommit(true);
                }
                case COMMIT -> {
                    hasOpenStatements = false;
                    connection.commit();
                }
                case ROLLBACK -> {
                    hasOpenStatements = false;
                    connection.rollback();
                }
                case SAVEPOINT -> savepoints.add(connection.setSavepoint());
                case ROLLBACK_TO_SAVEPOINT -> {
                    if (!savepoints.isEmpty()) {
                        connection.rollback(savepoints.get(flag ? savepoints.size() - 1 : number % savepoints.size()));
                    }
                }
                case SET_SCHEMA -> connection.setSchema(schema);
                case SET_SEARCH_PATH -> execute(scope + "search_path = " + schema);
                case SET_ROLE -> execute(scope + "ROLE " + (number % 3 == 0 ? "NONE" : "clerk"));
                case SET_LABEL -> setLabel("label" + number, flag);
                case SET_READ_ONLY -> connection.setReadOnly(flag);
                case SET_ISOLATION ->
                    connection.setTransactionIsolation(
                            flag ? Connection.TRANSACTION_REPEATABLE_READ : Connection.TRANSACTION_READ_COMMITTED);
                case RECONNECT -> throw new AssertionError(action);
            }
        }

        private void execute(String sql) throws SQLException {
            hasOpenStatements = !connection.getAutoCommit();
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }

        private void insertBatch(int first) throws SQLException {
            hasOpenStatements = !connection.getAutoCommit();
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO item (id) VALUES (?)")) {
                for (int id = first + 7; id <= first + 8; id++) {
                    insert.setInt(1, id);
                    insert.addBatch();
                }
                insert.executeBatch();
            }
        }

        private void setLabel(String label, boolean isLocal) throws SQLException {
            hasOpenStatements = !connection.getAutoCommit();
            try (PreparedStatement select = connection.prepareStatement("SELECT set_config(?, ?, ?)")) {
                select.setString(1, "app.label");
                select.setString(2, label);
                select.setBoolean(3, isLocal);
                select.execute();
            }
        }

        private void close(boolean rollsBack) throws SQLException {
            try (Connection closing = connection) {
                if (rollsBack && !closing.getAutoCommit()) {
                    hasOpenStatements = false;
                    closing.rollback();
                }
                if (isPlain) {
                    hasLeftStatementsOpen |= hasOpenStatements;
                    hasDroppedRows |= !closing.getAutoCommit() && rollBackDropsRows();
                    // The pool does not undo SET, and each connection must start like a new one.
                    closing.setAutoCommit(true);
                    if (isPostgres()) {
                        execute("RESET ROLE; RESET search_path; SET app.label = ''");
                    } else {
                        closing.setCatalog("plain");
                        execute("SET div_precision_increment = DEFAULT");
                    }
                }
            }
            hasOpenStatements = false;
            savepoints.clear();
        }

        private boolean rollBackDropsRows() throws SQLException {
            String before;
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(rowsQuery("plain"))) {
                rows.next();
                before = rows.getString(1);
            } catch (SQLException e) {
                assertThat(e.getSQLState())
                        .as("an earlier error aborted the transaction")
                        .isEqualTo("25P02");
                before = null;
            }
            connection.rollback();
            return before != null && !before.equals(Databases.one(source, rowsQuery("plain")));
        }
    }
}
