package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Creates the target from {@link TableSync#targetSchema}, and follows extreme values with only its grants. */
final class SetDdlIT {
    private static final String UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11";
    private static final String NUMBER = "123456789012345678901234567890.1234567890123456789012345678901234567890";

    /** Each has a type, and an extreme value of it. */
    private static final List<String> POSTGRES_COLUMNS = List.of(
            "smallint = -32768",
            "integer = 2147483647",
            "bigint = 9223372036854775807",
            "numeric = " + NUMBER,
            "numeric = 'NaN'",
            "numeric(12,2) = -9999999999.99",
            "numeric(80,40) = " + NUMBER,
            "real = 3.4028235e38",
            "double precision = 0.30000000000000004",
            "boolean = TRUE",
            "text = repeat('\ud83d\ude00', 20000)",
            "varchar(3) = '\ud83d\ude00a '",
            "varchar(20000) = repeat('\ud83d\ude00', 20000)",
            "char(5) = 'a'",
            "uuid = '" + UUID + "'",
            "bytea = decode(repeat('00ff', 40000), 'hex')",
            "date = '9999-12-31'",
            "time = '24:00:00'",
            "time(3) = '01:02:03.456'",
            "timestamp = '0001-01-01 00:00:00.000001'",
            "timestamp(0) = '2026-03-29 02:30:00'",
            "timestamptz = '2999-01-01 00:00:00.999999+02'",
            "json = '{\"a\": 1, \"a\": 1e400}'",
            "jsonb = '[" + NUMBER + "]'",
            "integer[] = '[0:1]={1,NULL}'",
            "text[] = ARRAY['a,b', NULL]",
            "mood = 'so, so'",
            "mood[] = ARRAY[CAST('so, so' AS mood)]",
            "code = 'abcd'",
            "amount = 1.5",
            "count = 7",
            "inet = '10.0.0.1'",
            "cidr = '10.0.0.0/8'",
            "macaddr = '08:00:2b:01:02:03'",
            "macaddr8 = '08:00:2b:01:02:03:04:05'",
            "xml = '<a>b</a>'",
            "int4multirange = '{[1,2),[5,6)}'",
            "interval = '1 year 2 hours'",
            "timetz = '10:00+02'",
            "bit(3) = B'101'",
            "varbit = B'10'",
            "tsvector = 'a:1 b:2'",
            "point = '(0.1,1e300)'",
            "polygon = '((0,0),(1,1),(1,0))'",
            "box[] = '{(1,1),(0,0);(2,2),(1,1)}'",
            "money = 12.34",
            "tsquery = 'a & !b'",
            "pair = ROW(NULL, NULL)",
            "interval day to second(2) = '1 day 0.25 seconds'",
            "tstzrange = '[2000-01-01,)'");

    private static final List<String> MYSQL_COLUMNS = List.of(
            "TINYINT(1) = 127",
            "TINYINT UNSIGNED = 255",
            "SMALLINT UNSIGNED = 65535",
            "MEDIUMINT UNSIGNED = 16777215",
            "INT(5) UNSIGNED ZEROFILL = 4294967295",
            "BIGINT = -9223372036854775808",
            "BIGINT UNSIGNED = 18446744073709551615",
            "YEAR = 2155",
            "BIT(1) = 1",
            "BIT(64) = 18446744073709551615",
            "DECIMAL(65,30) = 12345678901234567890123456789012345.123456789012345678901234567891",
            "FLOAT = 1.1",
            "DOUBLE = 0.30000000000000004",
            "CHAR(2) = '\ud83d\ude00'",
            "VARCHAR(3) = 'a  '",
            "TINYTEXT = REPEAT('a', 255)",
            "TEXT CHARACTER SET latin1 = REPEAT('\u00e4', 65535)",
            "LONGTEXT = 'a'",
            "BINARY(16) = X'00FF'",
            "VARBINARY(3) = X'000000'",
            "BLOB = REPEAT(X'FF', 65535)",
            "LONGBLOB = ''",
            "DATE = '9999-12-31'",
            "TIME(6) = '-838:59:58.999999'",
            "DATETIME(6) = '1000-01-01 00:00:00.000001'",
            "TIMESTAMP(3) NULL = '2038-01-01 00:00:00.123'",
            "JSON = '{\"a\": 18446744073709551615, \"b\": \"\\\\u0000\", \"c\": 0.1}'",
            "ENUM('a''); --', '\ud83d\ude00') = '\ud83d\ude00'",
            "POINT = ST_GeomFromText('POINT(0.30000000000000004 2)', 4326)",
            "GEOMETRYCOLLECTION = ST_GeomFromText('GEOMETRYCOLLECTION(LINESTRING(0 0,1 1))')",
            "SET('a', 'b') = 'a,b'");

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @OnEachServer
    void every_type_of_postgresql_is_followed_without_loss(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine);
        set.source.execute(
                "CREATE TYPE mood AS ENUM ('so, so')",
                "CREATE TYPE pair AS (a point, b text)",
                "CREATE DOMAIN code AS varchar(4)",
                "CREATE DOMAIN amount AS numeric(5,2)",
                "CREATE DOMAIN count AS integer");
        fill(set, POSTGRES_COLUMNS);

        follow(set);

        assertThat(set.target.rows("SELECT c3 FROM everything WHERE id = 1")).containsExactly(NUMBER);
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, POSTGRESQL",
        "MARIADB, POSTGRESQL",
        "MYSQL, MARIADB",
        "MARIADB, MYSQL",
        "MYSQL, MYSQL",
        "MARIADB, MARIADB"
    })
    void every_type_of_mysql_and_mariadb_is_followed_without_loss(Engine from, Engine to) throws Exception {
        SyncedSet set = new SyncedSet(fixture, from, to);
        set.source.execute("ALTER DATABASE CHARACTER SET utf8mb4");
        fill(set, MYSQL_COLUMNS);
        if (from == Engine.MARIADB) {
            set.source.execute(
                    "CREATE TABLE hosts (id UUID PRIMARY KEY, address INET6)",
                    "INSERT INTO hosts VALUES ('" + UUID + "', '::ffff:10.0.0.1')");
        }

        follow(set);

        assertThat(set.target.rows("SELECT c6 FROM everything WHERE id = 1")).containsExactly("18446744073709551615");
    }

    @OnEachDialect
    void unique_indexes_and_foreign_keys_become_plain_indexes(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine);
        String longName = "t".repeat(62);
        set.source.execute(SyncedSet.SHOP);
        set.source.execute(
                "CREATE TABLE tags (tenant text, name text, url text UNIQUE, code varchar(9) UNIQUE,"
                        + " PRIMARY KEY (tenant, name))",
                "CREATE UNIQUE INDEX lower_url ON tags (lower(url))",
                "CREATE TABLE prices (at timestamptz, size numeric, id uuid, PRIMARY KEY (at, size, id))",
                "CREATE TABLE uses (id smallint PRIMARY KEY, name text, tenant text, customer bigint REFERENCES customers,"
                        + " at timestamptz, size numeric, price uuid, FOREIGN KEY (at, size, price) REFERENCES prices,"
                        + " FOREIGN KEY (name, tenant) REFERENCES tags (name, tenant))",
                "CREATE TABLE " + longName + "1 (id int PRIMARY KEY, n int UNIQUE CONSTRAINT same REFERENCES uses)",
                "CREATE TABLE " + longName + "2 (id int PRIMARY KEY, n int UNIQUE CONSTRAINT same REFERENCES uses)",
                "CREATE TABLE wide (id int PRIMARY KEY, " + repeated(60, "varchar(60)", "a") + ", "
                        + repeated(20, "varchar(2000)", "b") + ")",
                "CREATE TABLE flags (id int PRIMARY KEY, " + repeated(500, "char(1)", "a") + ")");
        set.commit(
                "INSERT INTO customers VALUES (1, 'ann', NULL), (2, 'Ann', NULL), (3, 'ann ', NULL)",
                "INSERT INTO orders VALUES (10, 1, 6)",
                "UPDATE customers SET last_order = 10",
                "INSERT INTO tags VALUES ('t', 'a', repeat('x', 2000) || '1', 'e'), ('t', 'A', repeat('x', 2000) || '2',"
                        + " '\u00e9'), ('t', 'a ', NULL, 'e ')",
                "INSERT INTO prices VALUES ('2100-01-01 00:00:00.5Z', 1.50, '" + UUID + "')",
                "INSERT INTO uses SELECT 1, 'A', 't', 1, at, 1.5, id FROM prices",
                "INSERT INTO wide VALUES (1" + ", repeat('\ud83d\ude00', 60)".repeat(60)
                        + ", repeat('\ud83d\ude00', 2000)".repeat(20) + ")");

        TargetSchema schema = follow(set);

        String script = String.join("\n", schema.statements());
        assertThat(script).doesNotContain("FOREIGN KEY", "UNIQUE").contains("tags_url_", "uses_customer_");
        set.commit(
                "ALTER TABLE tags DROP CONSTRAINT tags_url_key",
                "DROP INDEX lower_url",
                "UPDATE tags SET url = (SELECT string_agg(md5(CAST(n AS text)), '') FROM generate_series(1, 500) n)");
        set.copyAfterMigration().assertVerified();
    }

    @OnEachDialect
    void the_target_accepts_what_the_source_sends_after_it_has_relaxed_its_schema(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine);
        set.source.execute(
                "CREATE TYPE mood AS ENUM ('sad')",
                "CREATE TABLE users (id smallint, code varchar(2), name varchar(2) NOT NULL, credit numeric(3,1),"
                        + " seen timestamp(0), mood mood, boss int, PRIMARY KEY (id, code))",
                "INSERT INTO users VALUES (1, 'a', 'a', 1.5, NULL, 'sad', 7)");
        set.target.execute(engine.isPostgres() ? "CREATE TYPE mood AS ENUM ('sad')" : "DO 0");
        follow(set);

        set.source.execute(
                "ALTER TYPE mood ADD VALUE 'glad'",
                "ALTER TABLE users ALTER id TYPE bigint, ALTER code TYPE varchar(99), ALTER name TYPE text,"
                        + " ALTER name DROP NOT NULL, ALTER credit TYPE numeric(20,1), ALTER seen TYPE timestamp",
                "INSERT INTO users VALUES (5000000000, repeat('c', 99), repeat('n', 70000), 1234567890123.5,"
                        + " '2000-01-01 00:00:00.123456', 'glad', 1), (2, 'b', NULL, NULL, NULL, NULL, NULL)");

        set.copyAfterMigration().assertVerified();
        assertThat(set.target.count("users")).isEqualTo(3);
    }

    @Test
    void check_reports_the_constraints_of_a_target_that_can_block_the_follower() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL);
        set.source.execute(
                "CREATE TABLE users (id int PRIMARY KEY, boss int, mail text)",
                "CREATE UNIQUE INDEX some_mails ON users (mail) WHERE id > 9",
                "ALTER TABLE users ADD FOREIGN KEY (boss) REFERENCES users NOT VALID");
        set.target.execute(
                "CREATE TABLE users (id int PRIMARY KEY, boss int REFERENCES users, mail text UNIQUE, fax text NOT NULL)");

        Readiness found = set.sync.check(set.followSet(), List.of(set.captureSet()));

        assertThat(found.problems()).singleElement().asString().contains("column fax", "the next new row");
        assertThat(String.join("\n", found.notes()))
                .contains(
                        "only the target has the foreign key",
                        "only the target has the unique index",
                        "once the source relaxes");
    }

    @Test
    void a_type_that_the_target_has_is_kept_and_follows_a_change_of_its_attributes() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE TYPE pair AS (a point, b text)");
        fill(set, List.of("pair = ROW(point(1, 2), 'x')", "circle = '<(1,2),3>'"));
        follow(set);
        set.commit("UPDATE everything SET c1 = '<(5,5),3>'");
        assertThat(set.copy().target.rows("SELECT (c0).b, center(c1) FROM everything WHERE id = 1"))
                .containsExactly("x|(5,5)");

        set.both("ALTER TYPE pair ADD ATTRIBUTE c int").copyAfterMigration().assertVerified();

        // The operator = would compare only the areas.
        set.target.execute("UPDATE everything SET c1 = '<(6,6),3>' WHERE id = 1");
        assertThat(set.sync.verify(set.followSet(), compared -> {}).different()).isEqualTo(1);
    }

    @OnEachDialect
    void an_enum_in_a_key_is_scanned_in_the_order_of_its_labels_and_can_lose_a_label(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine);
        String labels = "ENUM ('z', 'it''s', '1', 'a')";
        if (engine.isPostgres()) {
            set.source.execute("CREATE TYPE mood AS " + labels);
        }
        set.source.execute(
                "CREATE TABLE votes (mood " + (engine.isPostgres() ? "mood" : labels)
                        + ", id INT, PRIMARY KEY (mood, id))",
                Stream.of("z", "it''s", "1", "a")
                        .flatMap(label -> IntStream.range(0, 300).mapToObj(id -> "('" + label + "', " + id + ")"))
                        .collect(Collectors.joining(", ", "INSERT INTO votes VALUES ", "")));

        follow(set);
        assertThat(set.target.count("votes")).isEqualTo(1_200);

        set.commit("DELETE FROM votes WHERE mood = 'a' AND id > 0");
        assertThat(set.copy().target.count("votes")).isEqualTo(901);
        if (engine.isPostgres()) {
            set.source.execute("ALTER TYPE mood RENAME VALUE 'a' TO 'b'");
            assertThat(set.copyAfterMigration().target.rows("SELECT mood FROM votes WHERE mood IN ('a', 'b')"))
                    .containsExactly("b");
        }
    }

    @OnEachServer
    void the_settings_are_honored_and_a_second_script_adds_only_a_new_table(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.MARIADB, engine);
        set.source.execute(
                "CREATE TABLE users (id INT UNSIGNED PRIMARY KEY, mail VARCHAR(9) UNIQUE, secret INT UNIQUE,"
                        + " born DATE NOT NULL, active TINYINT(1) UNIQUE)",
                "CREATE TABLE sessions (id INT PRIMARY KEY)",
                "CREATE TABLE logins (id INT PRIMARY KEY, session INT REFERENCES sessions (id),"
                        + " mail VARCHAR(9) REFERENCES users (mail))",
                "SET STATEMENT sql_mode = '' FOR INSERT INTO users VALUES (1, 'ann', 1, '0000-00-00', 1),"
                        + " (2, 'bob', 2, '2000-01-01', 2)",
                "INSERT INTO logins VALUES (1, NULL, 'ANN')");
        set.following(SetDdlIT::configured);
        set.relay();

        TargetSchema first = TableSync.targetSchema(set.followSet(), List.of(), fixture::db);
        runScript(set, first);
        set.copy().assertVerified();

        assertThat(set.target.rows("SELECT id, email, born FROM buyers ORDER BY id"))
                .containsExactly("1|ann|null", "2|bob|2000-01-01");
        assertThat(String.join("\n", first.statements())).doesNotContain("sessions", "secret", "FOREIGN KEY");

        set.source.execute(
                "CREATE TABLE carts (id INT PRIMARY KEY, owner INT UNSIGNED REFERENCES users (id))",
                "INSERT INTO carts VALUES (1, 2)");
        TargetSchema second = TableSync.targetSchema(set.followSet(), List.of(set.captureSet()), fixture::db);
        runScript(set, second);
        set.copyAfterMigration().assertVerified();

        assertThat(second.statements())
                .filteredOn(sql -> !sql.startsWith("GRANT") && !sql.contains("kv_copies"))
                .isNotEmpty()
                .allMatch(sql -> sql.contains("carts"));
        assertThat(set.target.count("carts")).isEqualTo(1);
    }

    private static FollowSet configured(FollowSet follow) {
        return follow.exclude("sess*")
                .toTable("users", "buyers")
                .columns("users", "mail", "born", "active")
                .toColumn("users", "mail", "email")
                .convert(Conversion.ZERO_DATES_TO_NULL)
                .convert(Conversion.NONZERO_TO_TRUE);
    }

    @ParameterizedTest
    @CsvSource({"MYSQL", "MARIADB"})
    void arrays_become_json_with_all_their_digits_on_request(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine);
        fill(set, List.of("text[] = ARRAY['a']", "numeric[] = ARRAY[" + NUMBER + "]"));
        set.following(follow -> follow.convert(Conversion.JSON_ARRAYS));

        assertThat(create(set).statements()).anyMatch(sql -> sql.contains("`c0` JSON"));
        set.copy();

        assertThat(set.target.rows("SELECT c0, c1 FROM everything WHERE id = 1"))
                .containsExactly("[\"a\"]|[" + NUMBER + "]");
    }

    @Test
    @Tag("soak")
    void a_text_with_a_unique_prefix_may_be_longer_than_an_index_entry() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.MARIADB, Engine.POSTGRESQL);
        set.source.execute(
                "CREATE TABLE links (id INT PRIMARY KEY, url TEXT, UNIQUE (url(191)))",
                "INSERT INTO links SELECT 1, GROUP_CONCAT(SHA2(seq, 512)) FROM seq_1_to_100");

        follow(set);
    }

    @Test
    void names_that_the_target_cannot_have_are_refused_until_the_job_changes_them() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.MARIADB, Engine.POSTGRESQL);
        String longName = "c".repeat(64);
        set.source.execute(
                "CREATE TABLE boxes (id INT PRIMARY KEY, xmin INT, " + longName + " INT)",
                "INSERT INTO boxes VALUES (1, 2, 3)");

        assertThatThrownBy(() -> TableSync.targetSchema(set.followSet(), List.of(), fixture::db))
                .hasMessageContaining("has never run");
        assertThatThrownBy(() -> create(set))
                .isInstanceOf(SyncException.class)
                .hasMessageContainingAll("boxes.xmin is that of a system column", "more than 63 bytes", "to-columns");

        create(set.following(follow -> follow.toColumn("boxes", "xmin", "x").toColumn("boxes", longName, "y")));
        assertThat(set.copy().target.rows("SELECT id, x, y FROM boxes")).containsExactly("1|2|3");
    }

    @OnEachDialect
    void a_table_is_generated_again_after_a_change_of_key_that_has_removed_duplicates(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine);
        set.commit(
                "CREATE TABLE tags (id INT PRIMARY KEY, name VARCHAR(9))",
                "INSERT INTO tags VALUES (1, 'a'), (2, 'a')");
        create(set);
        set.copy().commit("DELETE FROM tags WHERE id = 2", "ALTER TABLE tags DROP id, ADD PRIMARY KEY (name)");
        assertThat(set.rejection()).contains("drop it and run the output of");

        set.target.execute("DROP TABLE tags");
        create(set);

        set.copy().assertEqual(List.of("tags"));
    }

    @OnEachDialect
    void the_exact_style_has_the_types_and_constraints_of_the_source(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine);
        set.source.execute(SyncedSet.SHOP);
        set.commit("INSERT INTO customers VALUES (1, 'ann', NULL)", "INSERT INTO orders VALUES (10, 1, 6)");
        set.source.execute("CREATE TABLE sizes (id SMALLINT PRIMARY KEY, d DECIMAL(5, 2), t TIME(3))");

        runScript(
                set,
                TableSync.targetSchema(
                        set.followSet(), List.of(set.captureSet()), fixture::db, TargetSchema.Style.EXACT));

        set.copy().assertVerified();
        String tables = " WHERE table_name NOT LIKE 'kv%' AND table_schema = "
                + (engine.isPostgres() ? "current_schema" : "DATABASE()");
        for (String query : List.of(
                "SELECT table_name, column_name, data_type, character_maximum_length, numeric_precision,"
                        + " datetime_precision, is_nullable FROM information_schema.columns",
                "SELECT table_name, constraint_type FROM information_schema.table_constraints")) {
            assertThat(set.target.rows(query + tables))
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(set.source.rows(query + tables));
        }
    }

    /** Creates a table with a row of the values, and a row of NULLs. */
    private static void fill(SyncedSet set, List<String> columns) throws SQLException {
        set.source.execute(
                IntStream.range(0, columns.size())
                        .mapToObj(i -> "c" + i + " " + columns.get(i).split(" = ", -1)[0])
                        .collect(Collectors.joining(", ", "CREATE TABLE everything (id INT PRIMARY KEY, ", ")")),
                columns.stream()
                        .map(column -> column.split(" = ", -1)[1])
                        .collect(Collectors.joining(", ", "INSERT INTO everything VALUES (1, ", ")")),
                "INSERT INTO everything (id) VALUES (2)");
    }

    private static String repeated(int count, String type, String prefix) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i + " " + type).collect(Collectors.joining(", "));
    }

    /** Creates the target for a user without other privileges, and copies the source. */
    private TargetSchema follow(SyncedSet set) throws SQLException {
        set.following(owner -> FollowSet.of(owner.name(), set.target.newLimitedPool(), owner.source())
                .createTables(false));
        TargetSchema schema = create(set);
        set.copy().assertVerified();
        return schema;
    }

    /** The owner must be able to read the tables for the assertions, and only on PostgreSQL may it grant privileges. */
    private static void runScript(SyncedSet set, TargetSchema schema) throws SQLException {
        if (set.target.engine().isPostgres()) {
            set.target.execute(schema.statements().toArray(String[]::new));
        } else {
            set.target.executeAsAdministrator(schema.statements());
        }
    }

    private TargetSchema create(SyncedSet set) throws SQLException {
        List<Job> capture = List.of(set.captureSet());
        TargetSchema schema = TableSync.targetSchema(set.followSet(), capture, () -> {
            throw new AssertionError("the capture's database describes the source");
        });
        runScript(set, schema);
        Readiness found = set.sync.check(set.followSet(), capture);
        assertThat(found.problems()).isEmpty();
        assertThat(found.notes()).noneMatch(note -> note.contains("everything"));
        return schema;
    }
}
