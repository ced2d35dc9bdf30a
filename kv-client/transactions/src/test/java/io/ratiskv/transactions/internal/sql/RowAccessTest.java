package io.ratiskv.transactions.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowAccessTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | true  | true  | SELECT replace(a, 'update', '') FROM t",
                "false | false | false | SELECT a FROM t FOR NO KEY UPDATE",
                "false | false | false | SELECT a FROM t LOCK IN SHARE MODE",
                "false | true  | true  | SELECT (SELECT sum(b) FROM u) FROM t FOR UPDATE",
                "false | false | false | SELECT nextval('s')",
                "false | true  | true  | SELECT balance(1)",
                "false | true  | true  | WITH c AS (SELECT max(replace(a, b, c)) FROM t) SELECT * FROM c",
                "true  | false | false | /* first */ DELETE FROM t",
                "true  | false | true  | INSERT INTO t SELECT sum(b) FROM u",
                "true  | false | true  | WITH c AS (UPDATE t SET a = 1 RETURNING a) SELECT * FROM c",
                "true  | false | true  | UPDATE t SET a = u.b FROM u",
                "false | false | false | SELECT GET_LOCK('a', 1)",
                "false | true  | true  | SELECT b FROM t JOIN u USING (id) FOR UPDATE OF t",
                "true  | true  | true  | {call withdraw(1)}"
            })
    void writes_and_reads_of_the_snapshot_are_recognized(
            boolean writes, boolean readsOnMysql, boolean readsOnPostgres, String sql) {
        assertThat(RowAccess.of(List.of(sql), true))
                .returns(writes, RowAccess::writes)
                .returns(readsOnMysql, RowAccess::readsSnapshot);
        assertThat(RowAccess.of(List.of(sql), false))
                .returns(writes, RowAccess::writes)
                .returns(readsOnPostgres, RowAccess::readsSnapshot);
    }
}
