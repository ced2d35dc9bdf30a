package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The target of a set has foreign keys and unique indexes. */
final class SetConstraintsIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @OnEachDialect
    void a_cycle_of_foreign_keys_is_loaded_extended_and_emptied(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        set.assertEqual(SHOP_TABLES);

        set.commit(
                "INSERT INTO customers VALUES (3, 'cy', NULL)",
                "INSERT INTO orders VALUES (11, 3, 0)",
                "UPDATE customers SET last_order = 11 WHERE id = 3");
        set.copy().assertEqual(SHOP_TABLES);
        set.assertVerified();

        set.commit("DELETE FROM orders", "DELETE FROM customers");
        set.copy().assertEqual(SHOP_TABLES);
    }

    @OnEachServer
    void the_cascades_of_the_source_are_captured_and_those_of_the_target_delete_nothing_more(Engine engine)
            throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);

        set.commit("UPDATE customers SET id = 5 WHERE id = 1");
        set.copy().assertEqual(SHOP_TABLES);

        set.commit(
                "INSERT INTO orders VALUES (11, 2, 1)",
                "UPDATE items SET order_id = 11 WHERE id = 100",
                "DELETE FROM orders WHERE id = 10");
        set.copy().assertEqual(SHOP_TABLES);
        assertThat(set.target.rows("SELECT id FROM items")).containsExactly("100");
    }

    @OnEachDialect
    void a_cascade_through_a_table_that_refers_to_itself_is_captured_to_any_depth(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine)
                .both("CREATE TABLE nodes (id INT PRIMARY KEY, parent INT,"
                        + " FOREIGN KEY (parent) REFERENCES nodes (id) ON DELETE CASCADE)");
        set.commit("INSERT INTO nodes VALUES (9, NULL), (8, 9), (7, 8), (6, 7), (5, 6), (4, 5), (3, 9), (2, 3)");
        set.copy();

        set.commit("DELETE FROM nodes WHERE id = 3");
        set.copy().assertEqual(List.of("nodes"));
        set.commit("DELETE FROM nodes WHERE id = 8");
        set.copy();

        assertThat(set.target.rows("SELECT id FROM nodes")).containsExactly("9");
    }

    @OnEachServer
    void unique_values_are_exchanged_shifted_and_reused(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);

        set.commit(
                "UPDATE items SET place = 0 WHERE id = 100",
                "UPDATE items SET place = 1 WHERE id = 101",
                "UPDATE items SET place = 2 WHERE id = 100",
                "UPDATE customers SET email = '' WHERE id = 1",
                "UPDATE customers SET email = 'ann' WHERE id = 2",
                "UPDATE customers SET email = 'bob' WHERE id = 1");
        set.copy().assertEqual(SHOP_TABLES);

        set.commit(
                "UPDATE items SET price = 9 WHERE id = 102",
                "DELETE FROM items WHERE id = 101",
                "UPDATE items SET place = 1 WHERE id = 100",
                "UPDATE items SET place = 2 WHERE id = 102",
                "INSERT INTO items VALUES (103, 10, 3, 3)");
        set.copy().assertEqual(SHOP_TABLES);
    }

    @OnEachDialect
    void a_cascade_into_the_key_of_a_child_needs_no_repair(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine)
                .both(
                        "CREATE TABLE films (id INT PRIMARY KEY)",
                        "CREATE TABLE roles (film INT, actor INT, PRIMARY KEY (film, actor),"
                                + " FOREIGN KEY (film) REFERENCES films (id) ON UPDATE CASCADE ON DELETE CASCADE)");
        set.commit("INSERT INTO films VALUES (1), (2), (3)", "INSERT INTO roles VALUES (1, 7), (2, 8), (3, 9)");
        set.copy();

        set.commit("UPDATE films SET id = 5 WHERE id = 1", "DELETE FROM films WHERE id = 2");

        assertThat(set.source.count("kv_changes_" + set.source.name() + " WHERE old_key IS NULL"))
                .isZero();
        set.copy().assertEqual(List.of("films", "roles"));
    }

    @Test
    void a_cascading_update_of_the_target_never_moves_a_copied_row() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both(
                        "CREATE TABLE plans (id INT PRIMARY KEY, code TEXT UNIQUE)",
                        "CREATE TABLE users (id INT PRIMARY KEY, plan TEXT REFERENCES plans (code) ON UPDATE CASCADE)");
        set.commit("INSERT INTO plans VALUES (1, 'a')", "INSERT INTO users VALUES (1, 'a')");
        set.copy().commit("UPDATE plans SET code = 'b'");
        set.copy().assertEqual(List.of("plans", "users"));

        set.commit("UPDATE plans SET code = 'old'", "INSERT INTO plans VALUES (2, 'b')", "UPDATE users SET plan = 'b'");

        assertThat(set.rejection()).contains("users_plan_fkey");
        assertThat(set.target.rows("SELECT plan FROM users")).containsExactly("b");
    }

    @Test
    void a_swap_of_unique_values_with_no_valid_order_blocks_and_suggests_a_working_alter_statement() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both(
                        "CREATE TABLE seats (id INT PRIMARY KEY, place INT NOT NULL UNIQUE)",
                        "CREATE TABLE tickets (id INT PRIMARY KEY, seat INT REFERENCES seats ON DELETE CASCADE)");
        set.commit("INSERT INTO seats VALUES (1, 1), (2, 2)", "INSERT INTO tickets VALUES (1, 1)");
        set.copy();

        set.commit("UPDATE seats SET place = -place", "UPDATE seats SET place = 3 + place");
        String problem = set.rejection();

        assertThat(problem).contains("no order", "seats_place_key");
        assertThat(set.target.rows("SELECT * FROM seats ORDER BY id")).containsExactly("1|1", "2|2");
        set.target.execute(problem.substring(problem.indexOf("ALTER TABLE")));
        set.copy().assertEqual(List.of("seats", "tickets"));
    }

    @Test
    void an_exchange_of_referenced_values_names_the_foreign_keys_whose_actions_prevent_it() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both(
                        "CREATE TABLE plans (id INT PRIMARY KEY, code INT NOT NULL UNIQUE)",
                        "CREATE TABLE users (id INT PRIMARY KEY,"
                                + " plan INT REFERENCES plans (code) ON UPDATE CASCADE ON DELETE CASCADE)");
        set.commit("INSERT INTO plans VALUES (1, 1), (2, 2)", "INSERT INTO users VALUES (1, 1)");
        set.copy().commit("UPDATE plans SET code = -code", "UPDATE plans SET code = 3 + code");

        assertThat(set.rejection()).contains("NO ACTION", "users_plan_fkey").doesNotContain("DEFERRABLE");

        set.target.execute(
                "ALTER TABLE users DROP CONSTRAINT users_plan_fkey, ADD FOREIGN KEY (plan) REFERENCES plans (code)");
        set.copyAfterMigration().assertEqual(List.of("plans", "users"));
    }

    @OnEachDialect
    void an_exchange_never_resets_the_columns_of_the_application(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        set.target.execute("ALTER TABLE items ADD own INT", "UPDATE items SET own = id");
        set.copyAfterMigration();

        set.commit(
                "UPDATE items SET price = 0 WHERE id = 100",
                "UPDATE items SET place = 4 WHERE id = 102",
                "UPDATE items SET place = 3 WHERE id = 101",
                "UPDATE items SET place = 2 WHERE id = 100");
        set.copy();
        set.commit("UPDATE items SET place = -place", "UPDATE items SET place = 6 + place");

        assertThat(set.rejection()).contains("no order", "ALTER TABLE");
        assertThat(set.target.rows("SELECT place, own FROM items ORDER BY id"))
                .containsExactly("2|100", "3|101", "4|102");
    }

    @Test
    void the_check_notes_a_cascade_into_a_table_of_the_application() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE TABLE films (id INT PRIMARY KEY)");
        set.target.execute("CREATE TABLE reviews (film INT REFERENCES films ON DELETE CASCADE)");
        set.target.execute("CREATE TABLE rentals (film INT REFERENCES films)");

        assertThat(set.sync.check(set.followSet(), List.of(set.captureSet())).notes())
                .filteredOn(note -> note.contains("deletes or changes rows"))
                .singleElement()
                .asString()
                .contains("reviews");
    }

    @OnEachDialect
    void a_violated_target_only_constraint_blocks_all_tables_and_fails_await(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine)
                .both(
                        "CREATE TABLE parents (id INT PRIMARY KEY)",
                        "CREATE TABLE children (id INT PRIMARY KEY, parent INT)");
        set.target.execute(
                "ALTER TABLE children ADD CONSTRAINT stricter FOREIGN KEY (parent) REFERENCES parents (id) ON DELETE CASCADE");
        assertThat(set.sync.check(set.followSet(), List.of(set.captureSet())).notes())
                .anyMatch(note -> note.contains("only the target has the foreign key stricter"));
        set.commit("INSERT INTO parents VALUES (1)", "INSERT INTO children VALUES (1, 1)");
        set.copy();

        set.commit("INSERT INTO parents VALUES (2)", "INSERT INTO children VALUES (2, 7)");
        assertThat(set.rejection()).contains("stricter");
        set.commit("DELETE FROM children WHERE id = 2", "DELETE FROM parents WHERE id = 1");
        Position position = set.relay();
        assertThat(set.follower().blocked()).contains("stricter");

        assertThat(set.target.rows("SELECT * FROM parents")).containsExactly("1");
        assertThat(set.target.rows("SELECT * FROM children")).containsExactly("1|1");
        assertThatThrownBy(() -> TableSync.await(set.followSet(), position, Duration.ofHours(1)))
                .isInstanceOf(PositionNotReachedException.class)
                .hasMessageContaining("stricter");
        set.commit("UPDATE children SET parent = 2");
        set.copy().assertEqual(List.of("parents", "children"));
        assertThat(set.target.rows("SELECT problem FROM kv_copies")).containsExactly("");
    }

    @OnEachDialect
    void a_row_that_a_table_of_the_application_refers_to_is_not_deleted(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        set.target.execute(
                "CREATE TABLE invoices (customer INT, CONSTRAINT billed FOREIGN KEY (customer) REFERENCES customers (id))",
                "INSERT INTO invoices VALUES (2)");
        set.copyAfterMigration();

        set.commit("DELETE FROM customers WHERE id = 2");

        assertThat(set.rejection()).contains("billed");
        assertThat(set.target.count("customers")).isEqualTo(2);
        if (!engine.isPostgres()) {
            assertThat(set.target.rows("SELECT @@foreign_key_checks")).containsExactly("1");
        }
    }
}
