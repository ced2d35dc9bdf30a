package io.ratiskv.transactions.internal.sql;

import static io.ratiskv.transactions.internal.sql.SqlTokens.at;

import io.ratiskv.transactions.internal.sql.SqlTokens.Token;
import io.ratiskv.transactions.internal.sql.SqlTokens.TokenType;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What SQL text does with rows. A procedure counts as reading and writing; the writes of a function are not visible.
 *
 * @param readsSnapshot whether it reads rows from the transaction's snapshot at level REPEATABLE READ
 */
public record RowAccess(boolean writes, boolean locks, boolean readsSnapshot) {
    private static final RowAccess NONE = new RowAccess(false, false, false);

    private static final Set<String> WRITES =
            Set.of("insert", "update", "delete", "merge", "replace", "truncate", "load");
    private static final Set<String> PROGRAMS = Set.of("call", "{", "do", "execute");
    private static final Set<String> WITHOUT_ROWS =
            Set.of("nextval", "currval", "lastval", "last_insert_id", "now", "uuid", "set_config");

    public static RowAccess of(List<String> sql, boolean isMysql) {
        return sql.stream()
                .flatMap(text -> (isMysql ? SqlTokens.ofMysql(text) : SqlTokens.ofPostgres(text, Map.of())).stream())
                .map(tokens -> ofStatement(tokens, isMysql))
                .reduce(
                        NONE,
                        (a, b) -> new RowAccess(
                                a.writes || b.writes, a.locks || b.locks, a.readsSnapshot || b.readsSnapshot));
    }

    private static RowAccess ofStatement(List<Token> tokens, boolean isMysql) {
        Token first = at(tokens, 0);
        if (PROGRAMS.contains(first.text())) {
            return new RowAccess(true, true, true);
        }
        boolean writes = WRITES.contains(first.text());
        boolean hasSource = false;
        int queries = 0;
        int locks = 0;
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            Token next = at(tokens, i + 1);
            boolean joins = (first.is("update") && token.is("from")) || (first.is("delete") && token.is("using"));
            hasSource |= joins;
            if (token.is("select") || joins) {
                queries++;
            } else if (token.is("get_lock")
                    || ((token.is("for") || token.is("key") || token.is("in"))
                            && (next.is("update") || next.is("share")))) {
                locks++;
                // The other tables of the join are not locked.
                queries += at(tokens, i + 2).is("of") && SqlTokens.indexOf(tokens, "join") >= 0 ? 1 : 0;
            } else if (token.is("(") || token.is(")")) {
                writes |= (first.is("with") || first.is("("))
                        && WRITES.stream().anyMatch(next::is)
                        && at(tokens, i + 2).type() != TokenType.SYMBOL;
            } else {
                hasSource |= token.is("from") || (next.is("(") && !WITHOUT_ROWS.contains(token.text()));
            }
        }
        // A lock covers one query, without its subqueries. MySQL also locks the rows that a write reads.
        return new RowAccess(writes, locks > 0, hasSource && queries > locks && !(isMysql && writes));
    }
}
