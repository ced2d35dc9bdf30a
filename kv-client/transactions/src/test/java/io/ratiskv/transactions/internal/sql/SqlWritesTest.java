package io.ratiskv.transactions.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlWritesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | SELECT replace(a, 'update', '') FROM t",
                "false | SELECT a FROM t FOR NO KEY UPDATE",
                "false | SELECT nextval('s')",
                "false | WITH c AS (SELECT max(replace(a, b, c)) FROM t) SELECT * FROM c",
                "true  | /* first */ DELETE FROM t",
                "true  | SELECT 1; INSERT INTO t SELECT sum(b) FROM u",
                "true  | WITH c AS (UPDATE t SET a = 1 RETURNING a) SELECT * FROM c",
                "true  | WITH c AS (SELECT 1) UPDATE t SET a = 1",
                "true  | /*! DELETE FROM t */",
                "true  | {call withdraw(1)}"
            })
    void writes_are_recognized_in_either_dialect(boolean writes, String sql) {
        assertThat(SqlWrites.isWrite(sql)).isEqualTo(writes);
    }
}
