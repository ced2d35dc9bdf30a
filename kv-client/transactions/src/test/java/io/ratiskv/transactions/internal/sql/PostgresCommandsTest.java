package io.ratiskv.transactions.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PostgresCommandsTest {
    private static String classify(String sql) {
        return PostgresCommands.of(sql).stream()
                .map(command -> command.kind().name())
                .collect(Collectors.joining(", "));
    }

    @Test
    void commands_that_end_a_transaction_or_change_its_defaults_are_refused() {
        assertThat(List.of(
                        "COMMIT",
                        " commit and chain;",
                        "/* a /* nested */ comment */ END",
                        "-- comment\nROLLBACK",
                        "abort",
                        "BEGIN",
                        "START TRANSACTION",
                        "PREPARE TRANSACTION 'x'"))
                .allSatisfy(sql -> assertThat(classify(sql)).isEqualTo("REFUSED"));
        assertThat(List.of(
                        "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY",
                        "SET default_transaction_isolation = 'serializable'",
                        "SET LOCAL \"Default_Transaction_Read_Only\" = on",
                        "RESET ALL"))
                .allSatisfy(sql -> assertThat(classify(sql)).isEqualTo("REFUSED"));
        assertThat(classify("DELETE FROM t WHERE a = '\\';COMMIT")).isEqualTo("WRITE, REFUSED");
    }

    @Test
    void quoted_text_and_comments_contain_no_commands() {
        assertThat(List.of(
                        "SELECT 'it''s; COMMIT'",
                        "SELECT E'\\'; COMMIT'",
                        "SELECT 1 AS \"; COMMIT\"",
                        "DO $body$ BEGIN PERFORM $$;$$; END $body$",
                        "SELECT 1 -- ; COMMIT",
                        "SELECT 'not closed; COMMIT",
                        "SELECT 1 /* not closed; COMMIT",
                        "PREPARE plan AS SELECT $1"))
                .allSatisfy(sql -> assertThat(classify(sql)).isEqualTo("QUERY"));
    }

    @Test
    void the_end_of_a_function_body_is_not_a_commit() {
        assertThat(classify("CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; SELECT 2; END; END"))
                .isEqualTo("WRITE, REFUSED");
    }

    @Test
    void other_settings_are_permitted() {
        assertThat(List.of(
                        "SET LOCAL ROLE clerk",
                        "SET SESSION characteristics.\"Tenant\" TO 'a'",
                        "RESET search_path",
                        "SET SESSION AUTHORIZATION b",
                        "SET TRANSACTION READ ONLY"))
                .allSatisfy(sql -> assertThat(classify(sql)).isEqualTo("NEUTRAL"));
    }

    @Test
    void functions_that_notify_or_change_the_transaction_defaults_are_recognized() {
        assertThat(classify("SELECT pg_notify('a', ?), set_config('app.a', 'b', false)"))
                .isEqualTo("QUERY, WRITE");
        assertThat(classify("SELECT pg_catalog.set_config('default_transaction_read_only', 'on', false)"))
                .isEqualTo("QUERY, REFUSED");
    }

    @Test
    void savepoints_are_refused() {
        assertThat(PostgresCommands.of("SAVEPOINT A; ROLLBACK WORK TO SAVEPOINT a; RELEASE \"B\""))
                .containsExactly(SqlCommand.SAVEPOINT, SqlCommand.SAVEPOINT, SqlCommand.SAVEPOINT);
    }
}
