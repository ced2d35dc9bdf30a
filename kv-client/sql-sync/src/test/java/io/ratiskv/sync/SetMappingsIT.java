package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Sets whose target has other names, types or columns than the source. */
final class SetMappingsIT {
    private static final String ID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11";
    private static final String HEX = "A0EEBC999C0B4EF8BB6D6BB9BD380A11";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void rows_with_a_composite_key_of_many_types_are_found() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both(
                        "CREATE TYPE mood AS ENUM ('good', 'bad')",
                        "CREATE DOMAIN code AS varchar(3) NOT NULL CHECK (VALUE <> '')",
                        "CREATE TABLE k (k mood, t code, r char(4), name text COLLATE \"C\", amount numeric(5, 2),"
                                + " at timestamptz, id uuid, hash bytea, n INT,"
                                + " PRIMARY KEY (k, t, r, name, amount, at, id, hash))")
                .copy();

        set.commit("INSERT INTO k SELECT 'bad', 'a/b', 'x', 'N' || n, 1.5, '2020-01-01', gen_random_uuid(), 'ab', n"
                + " FROM generate_series(1, 3) n");
        set.copy();
        set.commit(
                "DELETE FROM k WHERE n = 1", "UPDATE k SET k = 'good' WHERE n = 2", "UPDATE k SET n = 4 WHERE n = 3");

        set.copy().assertEqual(List.of("k"));
        assertThat(set.target.count("k")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(
            value = Engine.class,
            names = {"MARIADB", "MYSQL"})
    void names_uuids_booleans_arrays_and_times_are_mapped_from_postgresql(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine);
        set.source.execute(
                "CREATE TABLE users (id uuid PRIMARY KEY, mail text, active boolean, tags text[], grid int[], seen timestamp)",
                "INSERT INTO users VALUES ('" + ID + "', 'ann', TRUE, ARRAY['a,b', 'say \"\\\"', NULL, 'NULL'],"
                        + " '{{1,2},{3,4}}', '2026-03-29 02:30:59.987654')");
        set.target.execute("CREATE TABLE accounts (id BINARY(16) PRIMARY KEY, email TEXT, active TINYINT(1), tags JSON,"
                + " grid JSON, seen DATETIME(3))");
        set.following(follow -> follow.toTable("users", "accounts")
                .toColumn("users", "mail", "email")
                .convert(Conversion.JSON_ARRAYS));

        assertThat(set.sync.check(set.followSet(), List.of(set.captureSet())).problems())
                .singleElement()
                .asString()
                .contains("users.seen", "round-times");
        assertThat(set.rejection()).contains("column seen", "round-times");
        set.following(follow -> follow.convert("users", "seen", Conversion.ROUND_TIMES))
                .copy();

        assertThat(set.target.rows(
                        "SELECT HEX(id), email, active + 0, REPLACE(tags, ', ', ','), REPLACE(grid, ' ', ''),"
                                + " CAST(seen AS CHAR) FROM accounts"))
                .containsExactly(HEX
                        + "|ann|1|[\"a,b\",\"say \\\"\\\\\\\"\",null,\"NULL\"]|[[1,2],[3,4]]|2026-03-29 02:30:59.987");
        set.assertVerified();
        set.target.execute("UPDATE accounts SET seen = '2026-03-29 02:30:59.988'");
        assertThat(set.sync.verify(set.followSet(), compared -> {}).different()).isEqualTo(1);
        set.commit("DELETE FROM users");
        assertThat(set.copy().target.count("accounts")).isZero();
    }

    @Test
    void bytes_flags_documents_and_zero_dates_are_mapped_to_postgresql() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.MYSQL, Engine.POSTGRESQL);
        set.source.execute(
                "CREATE TABLE users (id BINARY(16) PRIMARY KEY, active TINYINT(1), tags JSON, born DATE, photo BLOB)",
                "SET SESSION sql_mode = ''",
                "INSERT INTO users VALUES (X'" + HEX + "', 2, '[\"a b\", null]', '0000-00-00', X'00FF')");
        set.target.execute(
                "CREATE TABLE users (id uuid PRIMARY KEY, active boolean, tags text[], born date, photo bytea)");

        assertThat(set.rejection()).contains("column active", "nonzero-to-true");
        set.following(follow -> follow.convert(Conversion.NONZERO_TO_TRUE));
        assertThat(set.rejection()).contains("column born", "zero-dates-to-null");
        set.following(follow -> follow.convert(Conversion.ZERO_DATES_TO_NULL)).copy();

        assertThat(set.target.rows("SELECT id, active, tags, born, encode(photo, 'hex') FROM users"))
                .containsExactly(ID + "|t|{\"a b\",NULL}|null|00ff");
        set.assertVerified();
        set.commit("UPDATE users SET active = 0, born = '2000-10-10'");
        assertThat(set.copy().target.rows("SELECT active, born FROM users")).containsExactly("f|2000-10-10");
    }

    @Test
    void excluded_columns_are_not_copied_and_new_columns_are() throws Exception {
        SyncedSet set = withSecrets();
        set.both("ALTER TABLE users ADD city text").commit("UPDATE users SET city = 'Rome'");

        set.copyAfterMigration().assertVerified();

        assertThat(stored(set)).contains("note", "Rome").doesNotContain("hash");
        assertThat(set.target.rows("SELECT * FROM users")).containsExactly("1|ann|null|null|Rome");
    }

    @ParameterizedTest
    @CsvSource({"users, nmae, matches no column", "usres, name, table usres", "users, i*, part of the key"})
    void an_exclusion_that_is_misspelled_or_covers_the_key_blocks_a_new_capture_and_a_follower(
            String table, String column, String problem) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE TABLE users (id int PRIMARY KEY, name text)");
        CaptureSet correct = set.captureSet();

        set.capturing(capture -> capture.excludeColumns(table, column));
        assertThat(set.capture().blocked()).contains(problem);

        set.capturing(capture -> correct).following(follow -> follow.excludeColumns(table, column));
        assertThat(set.rejection()).contains(problem);
    }

    @Test
    void a_misspelled_exclusion_in_a_running_capture_blocks_the_followers_of_its_table() throws Exception {
        SyncedSet set = withSecrets().capturing(capture -> capture.excludeColumns("users", "nmae"));

        assertThat(set.rejection()).contains("users.nmae", "matches no column");
    }

    @Test
    void excluded_columns_can_be_dropped_and_later_columns_are_still_copied() throws Exception {
        SyncedSet set = withSecrets();
        set.both("ALTER TABLE users DROP password, DROP remarks").copyAfterMigration();

        set.capturing(restarted -> restarted).following(restarted -> restarted);
        set.both("ALTER TABLE users ADD city text DEFAULT 'Oslo'").commit("UPDATE users SET city = 'Rome'");

        assertThat(set.copyAfterMigration().target.rows("SELECT * FROM users")).containsExactly("1|ann|Rome");
    }

    @Test
    void renamed_columns_stay_excluded_and_notes_name_them() throws Exception {
        SyncedSet set = withSecrets();
        set.both("ALTER TABLE users RENAME password TO secret").copyAfterMigration();
        set.both("ALTER TABLE users RENAME secret TO token").copyAfterMigration();
        set.both("ALTER TABLE users RENAME remarks TO comments").relay();
        set.sync.resume(set.captureSet(), TableSync.RowsInDoubt.SEND);
        set.commit("UPDATE users SET name = 'bob'");

        set.copyAfterMigration();

        assertThat(stored(set)).contains("bob").doesNotContain("hash");
        assertThat(set.target.rows("SELECT * FROM users")).containsExactly("1|bob|null|null");
        assertThat(set.capture().notes()).anyMatch(note -> note.contains("[token]"));
        assertThat(set.follower().notes()).anyMatch(note -> note.contains("[comments]"));
    }

    /** The capture excludes one column, and the follower another. */
    private SyncedSet withSecrets() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE TABLE users (id int PRIMARY KEY, name text, password text, remarks text)");
        set.commit("INSERT INTO users VALUES (1, 'ann', 'hash', 'note')");
        return set.capturing(capture -> capture.excludeColumns("USERS", "password"))
                .following(follow -> follow.excludeColumns("users", "rem*"))
                .copy();
    }

    private String stored(SyncedSet set) {
        return fixture.db()
                .get("tables/" + set.captureSet().name() + "/users/1")
                .orElseThrow()
                .value()
                .utf8();
    }

    @Test
    void an_array_is_not_approved_for_a_set_column_and_its_rejection_names_the_table() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.MARIADB);
        set.source.execute(
                "CREATE TABLE films (id int PRIMARY KEY, features text[])", "INSERT INTO films VALUES (1, '{a,b}')");
        set.target.execute("CREATE TABLE films (id INT PRIMARY KEY, features SET('a', 'b'))");

        assertThat(set.sync.check(set.followSet(), List.of(set.captureSet())).problems())
                .singleElement()
                .asString()
                .contains("cannot hold an array");
        assertThat(set.rejection()).contains("films", "features");
    }
}
