package io.ratiskv.transactions.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.transactions.internal.sql.SqlCommand.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MysqlCommandsTest {
    private static List<Kind> kinds(String sql) {
        return MysqlCommands.of(sql).stream().map(SqlCommand::kind).toList();
    }

    @Test
    void commands_that_end_a_transaction_are_refused() {
        assertThat(List.of(
                        "BEGIN",
                        "start transaction",
                        "/*!50000 COMMIT */",
                        "# why\nROLLBACK",
                        "SET autocommit=1",
                        "SET @a = 1, @@session.AUTOCOMMIT := 1",
                        "XA END 'x'",
                        "SELECT 1--1; COMMIT",
                        "/* /* */ COMMIT",
                        "SET STATEMENT max_statement_time = 1 FOR COMMIT",
                        "CREATE OR REPLACE TEMPORARY TABLE t (i int)"))
                .allSatisfy(sql -> assertThat(kinds(sql)).as(sql).contains(Kind.REFUSED));
    }

    @Test
    void quoted_text_comments_and_bodies_contain_no_commands() {
        assertThat(List.of(
                        "SELECT 'it''s; COMMIT'",
                        "SELECT \"; COMMIT\"",
                        "SELECT `; COMMIT`",
                        "SELECT 1 -- ; COMMIT",
                        "SELECT 1 # ; COMMIT",
                        "BEGIN NOT ATOMIC SELECT 1; BEGIN END; END"))
                .allSatisfy(sql -> assertThat(kinds(sql)).as(sql).hasSize(1).doesNotContain(Kind.REFUSED));
    }

    @Test
    void locking_reads_procedure_calls_and_unknown_commands_are_classified_as_possible_writes() {
        assertThat(List.of(
                        "SELECT * FROM t FOR UPDATE",
                        "(SELECT 1 FROM t FOR SHARE)",
                        "SELECT 1 FROM t LOCK IN SHARE MODE",
                        "WITH c AS (SELECT 1) DELETE FROM t",
                        "CALL p()",
                        "{? = call f()}",
                        "DO f()",
                        "EXECUTE s",
                        "SELECT 1 FROM t WHERE a LIKE ? ESCAPE '\\' FOR UPDATE",
                        "SET @a = (SELECT i FROM t FOR UPDATE)"))
                .allSatisfy(sql -> assertThat(kinds(sql)).as(sql).containsAnyOf(Kind.QUERY, Kind.PROGRAM));
    }

    @Test
    void a_query_may_write_only_if_it_names_a_possible_stored_function() {
        assertThat(List.of("Take (1)", "shop.sum(2)", "`max`(3)", "nextval(4)"))
                .allSatisfy(call -> assertThat(kinds("SELECT " + call)).as(call).containsExactly(Kind.QUERY));
        assertThat(kinds("SELECT COUNT(*) FROM t WHERE i IN (1)")).containsExactly(Kind.NEUTRAL);
    }

    @Test
    void savepoints_are_refused() {
        assertThat(MysqlCommands.of("SAVEPOINT a; ROLLBACK TO SAVEPOINT a; RELEASE SAVEPOINT a"))
                .containsExactly(SqlCommand.SAVEPOINT, SqlCommand.SAVEPOINT, SqlCommand.SAVEPOINT);
    }

    @Test
    void only_the_transaction_characteristics_of_the_session_cannot_be_set() {
        assertThat(kinds("SET time_zone = '+01:00', @autocommit = CONCAT('a', 'b'), @@global.autocommit = 1,"
                        + " GLOBAL c = 3, tx_read_only = 4, NAMES utf8mb4; SET ROLE clerk; USE stock"))
                .containsOnly(Kind.NEUTRAL);
        assertThat(MysqlCommands.of("SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE; SET tx_read_only = 1"))
                .containsExactly(SqlCommand.TRANSACTION_DEFAULTS, SqlCommand.TRANSACTION_DEFAULTS);
    }
}
