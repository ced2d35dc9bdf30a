package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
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
 * Random sequences of JDBC calls leave the same rows inside a global transaction as in one transaction of a plain
 * connection, or the transaction is refused and leaves none. Each row records the schema and the settings that it was
 * written with, so a setting that an earlier program has left in the pool shows too.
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
        INSERT(24),
        INSERT_IN_FUNCTION(12),
        INSERT_BATCH(8),
        UPDATE(12),
        SELECT(8),
        FAIL(1),
        READ_METADATA(4),
        AUTO_COMMIT_OFF(4),
        END_TRANSACTION(1),
        SET_SCHEMA(6),
        SET_SEARCH_PATH(6),
        SET_ROLE(6),
        SET_LABEL(8),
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
        wrapped = JtaTransactions.of(tx).database(next.name(), POOLS.get("wrapped"));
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
        runOnPlainConnection(program);
        String expected = Databases.one(POOLS.get("plain"), rowsQuery("plain"));

        String outcome = runInTransaction(program, ending);

        Statistics.collect(outcome);
        Statistics.coverage(coverage -> {
            coverage.check("committed").percentage(percent -> percent > 20);
            coverage.check("refused").count(count -> count > 0);
        });
        assertThat(Databases.one(POOLS.get("wrapped"), rowsQuery("wrapped")))
                .isEqualTo(outcome.equals("committed") ? expected : "");
    }

    private static void runOnPlainConnection(List<Step> program) throws SQLException {
        try (Connection connection = POOLS.get("plain").getConnection()) {
            connection.setAutoCommit(false);
            new Application("plain", connection).run(program);
            if (isPostgres() && has(program, Action.FAIL)) {
                connection.rollback();
            } else {
                connection.commit();
            }
            // The pool does not undo these.
            connection.setAutoCommit(true);
            if (isPostgres()) {
                ConnectionsFixture.execute(connection, "RESET search_path");
            } else {
                connection.setCatalog("plain");
            }
        }
    }

    private static String runInTransaction(List<Step> program, Ending ending) throws SQLException {
        try {
            tx.run(t -> {
                new Application("wrapped", wrapped.getConnection()).run(program);
                switch (ending) {
                    case ONE_PHASE -> {}
                    case TWO_PHASE -> t.put("last", t.id());
                    case ROLLED_BACK -> t.rollBack("on purpose");
                }
            });
            assertThat(has(program, Action.END_TRANSACTION)).isFalse();
            return "committed";
        } catch (RolledBackException e) {
            assertThat(ending == Ending.ROLLED_BACK || (isPostgres() && has(program, Action.FAIL)))
                    .as("there is a reason for %s", e)
                    .isTrue();
            return "rolled back";
        } catch (NotPreparableException e) {
            assertThat(has(program, Action.END_TRANSACTION)
                            || (has(program, Action.SET_SCHEMA) && has(program, Action.RECONNECT)))
                    .as("there is a reason for %s", e)
                    .isTrue();
            return "refused";
        }
    }

    private static boolean has(List<Step> program, Action action) {
        return program.stream().anyMatch(step -> step.action() == action);
    }

    /** Runs a program and continues after errors, as code that catches them does. */
    private static final class Application {
        private final String database;
        private Connection connection;
        private int lastId;

        Application(String database, Connection connection) {
            this.database = database;
            this.connection = connection;
        }

        void run(List<Step> program) {
            program.forEach(step -> attempt(() -> perform(step.action(), step.number(), step.flag())));
            attempt(() -> execute(
                    isPostgres()
                            ? "RESET ROLE; RESET search_path; SET app.label = ''"
                            : "SET div_precision_increment = DEFAULT"));
        }

        private interface Call {
            void run() throws SQLException;
        }

        private static void attempt(Call call) {
            try {
                call.run();
            } catch (SQLException e) {
                Statistics.label("errors").collect(e.getSQLState());
            }
        }

        private void perform(Action action, int number, boolean flag) throws SQLException {
            boolean isWrapped = database.equals("wrapped");
            switch (action) {
                case INSERT -> execute("INSERT INTO item (id) VALUES (" + ++lastId + ")");
                case INSERT_BATCH -> insertBatch();
                case UPDATE -> execute("UPDATE item SET version = version + 1, label = DEFAULT WHERE id <= " + number);
                case SELECT -> execute("SELECT * FROM item");
                case READ_METADATA -> connection.getMetaData().getSchemas().close();
                case AUTO_COMMIT_OFF -> connection.setAutoCommit(false);
                case END_TRANSACTION -> {
                    if (isWrapped) {
                        endTransaction(number);
                    }
                }
                case RECONNECT -> {
                    if (isWrapped) {
                        connection.close();
                        connection = wrapped.getConnection();
                    }
                }
                case INSERT_IN_FUNCTION ->
                    execute((isPostgres() ? "SELECT public.add(" : "SELECT add_item(") + ++lastId + ")");
                case FAIL -> execute(flag ? "INSERT INTO item (id) VALUES (0), (0)" : "SET no_such_setting = 1");
                case SET_SCHEMA, SET_SEARCH_PATH, SET_ROLE, SET_LABEL -> {
                    if (isPostgres()) {
                        setOnPostgres(action, number, flag);
                    } else if (action == Action.SET_SCHEMA) {
                        connection.setCatalog(database + (number % 3 == 0 ? "" : "_tenant"));
                    } else {
                        execute("SET div_precision_increment = " + number);
                    }
                }
            }
        }

        private void endTransaction(int number) throws SQLException {
            switch (number % 5) {
                case 0 -> connection.commit();
                case 1 -> connection.rollback();
                case 2 -> connection.setAutoCommit(true);
                case 3 -> connection.setSavepoint();
                default -> execute("COMMIT");
            }
        }

        private void setOnPostgres(Action action, int number, boolean isLocal) throws SQLException {
            String scope = isLocal ? "SET LOCAL " : "SET ";
            String schema = number % 3 == 0 ? "public" : "tenant";
            switch (action) {
                case SET_SCHEMA -> connection.setSchema(schema);
                case SET_SEARCH_PATH -> execute(scope + "search_path = " + schema);
                case SET_ROLE -> execute(scope + "ROLE " + (number % 3 == 0 ? "NONE" : "clerk"));
                default -> execute("SELECT set_config('app.label', 'label" + number + "', " + isLocal + ")");
            }
        }

        private void execute(String sql) throws SQLException {
            ConnectionsFixture.execute(connection, sql);
        }

        private void insertBatch() throws SQLException {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO item (id) VALUES (?)")) {
                for (int i = 0; i < 2; i++) {
                    insert.setInt(1, ++lastId);
                    insert.addBatch();
                }
                insert.executeBatch();
            }
        }
    }
}
