package io.ratiskv.transactions.internal.sql;

import static io.ratiskv.transactions.internal.sql.SqlTokens.at;

import io.ratiskv.transactions.internal.sql.SqlTokens.Token;
import io.ratiskv.transactions.internal.sql.SqlTokens.TokenType;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Recognizes SQL text that changes rows. A procedure counts as a write; the writes of a function are not visible. */
public final class SqlWrites {
    private static final Set<String> WRITES =
            Set.of("insert", "update", "delete", "merge", "replace", "truncate", "load");
    private static final Set<String> PROGRAMS = Set.of("call", "{", "do", "execute");

    private SqlWrites() {}

    /** Either dialect counts, because the kind of server is not known outside a global transaction. */
    public static boolean isWrite(String sql) {
        return SqlTokens.ofMysql(sql).stream().anyMatch(SqlWrites::isWrite)
                || SqlTokens.ofPostgres(sql).stream().anyMatch(SqlWrites::isWrite);
    }

    private static boolean isWrite(List<Token> tokens) {
        Token first = at(tokens, 0);
        if (!first.is("with") && !first.is("(")) {
            return PROGRAMS.contains(first.text()) || WRITES.contains(first.text());
        }
        // A word that a symbol follows is a function or a column.
        return IntStream.range(0, tokens.size())
                .anyMatch(i -> (tokens.get(i).is("(") || tokens.get(i).is(")"))
                        && WRITES.stream().anyMatch(at(tokens, i + 1)::is)
                        && at(tokens, i + 2).type() != TokenType.SYMBOL);
    }
}
