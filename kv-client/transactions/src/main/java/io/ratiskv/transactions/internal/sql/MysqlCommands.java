package io.ratiskv.transactions.internal.sql;

import static io.ratiskv.transactions.internal.sql.SqlTokens.at;
import static io.ratiskv.transactions.internal.sql.SqlTokens.indexOf;

import io.ratiskv.transactions.internal.sql.SqlCommand.Kind;
import io.ratiskv.transactions.internal.sql.SqlTokens.Token;
import io.ratiskv.transactions.internal.sql.SqlTokens.TokenType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** Classifies the commands in the SQL of MySQL and MariaDB. Does not see what views and stored programs do. */
public final class MysqlCommands {
    /** MariaDB would accept it, but not restore the table together with the prepared transaction. */
    public static final SqlCommand TEMPORARY_TABLE = new SqlCommand(
            Kind.REFUSED,
            "a statement that uses a temporary table was not executed, because such a transaction cannot be prepared: use"
                    + " an ordinary table or a common table expression");

    /** Common key words and built-in functions before a parenthesis. Any other name may be a stored function. */
    private static final Set<String> NOT_STORED = Set.of(
            "all",
            "and",
            "any",
            "as",
            "avg",
            "case",
            "cast",
            "coalesce",
            "concat",
            "count",
            "distinct",
            "else",
            "exists",
            "from",
            "if",
            "ifnull",
            "in",
            "index",
            "join",
            "last_insert_id",
            "like",
            "lower",
            "max",
            "min",
            "not",
            "now",
            "on",
            "or",
            "over",
            "select",
            "sum",
            "then",
            "union",
            "upper",
            "using",
            "values",
            "when",
            "where");

    private static final Set<String> GLOBAL = Set.of("global", "persist", "persist_only");
    private static final Set<String> SESSION = Set.of("session", "local");

    private MysqlCommands() {}

    public static List<SqlCommand> of(String sql) {
        List<SqlCommand> commands = new ArrayList<>();
        for (List<Token> tokens : SqlTokens.ofMysql(sql)) {
            add(tokens, commands);
            if (at(tokens, 0).is("create") || indexOf(tokens, "begin", "not", "atomic") == 0) {
                // The rest may be the body of a stored program or of a compound statement.
                break;
            }
        }
        if (sql.contains("\\'") || sql.contains("\\\"")) {
            // The SQL mode decides where the string ends, so it may hide anything.
            commands.add(SqlCommand.QUERY);
        }
        return commands;
    }

    private static void add(List<Token> tokens, List<SqlCommand> commands) {
        switch (at(tokens, 0).text()) {
            case "begin" -> commands.add(at(tokens, 1).is("not") ? SqlCommand.PROGRAM : SqlCommand.TRANSACTION_CONTROL);
            case "start", "commit" -> commands.add(SqlCommand.TRANSACTION_CONTROL);
            case "xa" ->
                commands.add(at(tokens, 1).is("recover") ? SqlCommand.NEUTRAL : SqlCommand.TRANSACTION_CONTROL);
            case "rollback" ->
                commands.add(indexOf(tokens, "to") > 0 ? SqlCommand.SAVEPOINT : SqlCommand.TRANSACTION_CONTROL);
            case "savepoint", "release" -> commands.add(SqlCommand.SAVEPOINT);
            case "set" -> addSet(tokens, commands);
            case "use", "show", "desc", "describe" -> commands.add(SqlCommand.NEUTRAL);
            case "select", "with", "values", "table", "(" -> commands.add(query(tokens));
            case "insert", "update", "delete", "replace", "load" -> commands.add(SqlCommand.WRITE);
            case "create", "drop" ->
                commands.add(indexOf(tokens, "temporary", "table") > 0 ? TEMPORARY_TABLE : SqlCommand.WRITE);
            default -> commands.add(SqlCommand.PROGRAM);
        }
    }

    /** A query writes only by a stored function. Row locks, and the statements that WITH can precede, count as writes. */
    private static SqlCommand query(List<Token> tokens) {
        boolean mayWrite = indexOf(tokens, "update") >= 0
                || indexOf(tokens, "delete") >= 0
                || indexOf(tokens, "for", "share") >= 0
                || indexOf(tokens, "share", "mode") >= 0
                || IntStream.range(0, tokens.size()).anyMatch(i -> mayBeStoredFunction(tokens, i));
        return mayWrite ? SqlCommand.QUERY : SqlCommand.NEUTRAL;
    }

    private static boolean mayBeStoredFunction(List<Token> tokens, int index) {
        Token name = tokens.get(index);
        boolean isQualified = index >= 2 && tokens.get(index - 1).is(".");
        return name.type() != TokenType.SYMBOL
                && at(tokens, index + 1).is("(")
                && (isQualified || name.type() != TokenType.WORD || !NOT_STORED.contains(name.text()));
    }

    private static void addSet(List<Token> tokens, List<SqlCommand> commands) {
        if (at(tokens, 1).is("statement") && indexOf(tokens, "for") > 0) {
            add(tokens.subList(indexOf(tokens, "for") + 1, tokens.size()), commands);
        } else if (at(tokens, 1).is("transaction")) {
            // The server refuses any other characteristic inside a transaction.
            commands.add(tokens.size() == 4 && at(tokens, 3).is("only") ? SqlCommand.READ_ONLY : SqlCommand.NEUTRAL);
        } else if (SESSION.contains(at(tokens, 1).text()) && at(tokens, 2).is("transaction")) {
            commands.add(SqlCommand.TRANSACTION_DEFAULTS);
        } else {
            addAssignments(tokens, commands);
            if (indexOf(tokens, "(") > 0) {
                commands.add(query(tokens));
            }
        }
    }

    private static void addAssignments(List<Token> tokens, List<SqlCommand> commands) {
        boolean isGlobal = false;
        int depth = 0;
        for (int i = 0; i < tokens.size(); i++) {
            depth += tokens.get(i).is("(") ? 1 : tokens.get(i).is(")") ? -1 : 0;
            if (i > 0 && (depth > 0 || !tokens.get(i).is(","))) {
                continue;
            }
            int name = i + 1;
            String first = at(tokens, name).text();
            if (GLOBAL.contains(first) || SESSION.contains(first)) {
                // The key word also applies to the following assignments.
                isGlobal = GLOBAL.contains(first);
                name++;
            }
            boolean isOfSession = !isGlobal;
            if (at(tokens, name).is("@") && at(tokens, name + 1).is("@")) {
                boolean hasScope = at(tokens, name + 3).is(".");
                isOfSession = !hasScope || SESSION.contains(at(tokens, name + 2).text());
                name += hasScope ? 4 : 2;
            }
            boolean isAssignment =
                    at(tokens, name + 1).is("=") || at(tokens, name + 1).is(":");
            // What remains are user variables, NAMES and the like.
            boolean isVariable = isOfSession && isAssignment && at(tokens, name).type() != TokenType.SYMBOL;
            commands.add(isVariable ? variable(at(tokens, name).text().toLowerCase(Locale.ROOT)) : SqlCommand.NEUTRAL);
        }
    }

    private static SqlCommand variable(String name) {
        return switch (name) {
            case "autocommit" -> SqlCommand.TRANSACTION_CONTROL;
            case "transaction_isolation", "tx_isolation", "transaction_read_only", "tx_read_only" ->
                SqlCommand.TRANSACTION_DEFAULTS;
            default -> SqlCommand.NEUTRAL;
        };
    }
}
