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

/** Classifies the commands in PostgreSQL's SQL. Does not see what functions, procedures and triggers do. */
public final class PostgresCommands {
    private static final Set<String> TRANSACTION_DEFAULTS =
            Set.of("default_transaction_isolation", "default_transaction_read_only", "default_transaction_deferrable");

    private static final SqlCommand RESET_ALL = new SqlCommand(
            Kind.REFUSED, "RESET ALL is not supported inside a distributed transaction: reset each setting by name");

    private PostgresCommands() {}

    public static List<SqlCommand> of(String sql) {
        List<SqlCommand> commands = new ArrayList<>();
        boolean isInFunctionBody = false;
        for (List<Token> tokens : SqlTokens.ofPostgres(sql)) {
            if (isInFunctionBody) {
                isInFunctionBody = !at(tokens, 0).is("end");
            } else if (at(tokens, 0).is("create")) {
                commands.add(SqlCommand.WRITE);
                int body = indexOf(tokens, "begin", "atomic");
                isInFunctionBody = body >= 0 && !at(tokens, body + 2).is("end");
            } else {
                commands.add(command(tokens));
                addFunctionCalls(tokens, commands);
            }
        }
        return commands;
    }

    private static SqlCommand command(List<Token> tokens) {
        return switch (at(tokens, 0).text()) {
            case "begin", "start", "commit", "end", "abort" -> SqlCommand.TRANSACTION_CONTROL;
            case "rollback" -> indexOf(tokens, "to") > 0 ? SqlCommand.SAVEPOINT : SqlCommand.TRANSACTION_CONTROL;
            case "prepare" -> at(tokens, 1).is("transaction") ? SqlCommand.TRANSACTION_CONTROL : SqlCommand.QUERY;
            case "savepoint", "release" -> SqlCommand.SAVEPOINT;
            case "set", "reset" -> set(tokens);
            case "show" -> SqlCommand.NEUTRAL;
            case "insert", "update", "delete", "merge", "truncate", "alter", "drop", "notify", "listen", "unlisten" ->
                SqlCommand.WRITE;
            default -> SqlCommand.QUERY;
        };
    }

    private static SqlCommand set(List<Token> tokens) {
        int name = at(tokens, 1).is("local") || at(tokens, 1).is("session") ? 2 : 1;
        if (at(tokens, name).is(".") || at(tokens, name + 1).is(".")) {
            // A setting of the application or of an extension.
            return SqlCommand.NEUTRAL;
        }
        if (at(tokens, name).is("all")) {
            return RESET_ALL;
        }
        return at(tokens, name).is("characteristics") || isTransactionDefault(at(tokens, name))
                ? SqlCommand.TRANSACTION_DEFAULTS
                : SqlCommand.NEUTRAL;
    }

    private static boolean isTransactionDefault(Token setting) {
        return TRANSACTION_DEFAULTS.contains(setting.text().toLowerCase(Locale.ROOT));
    }

    private static void addFunctionCalls(List<Token> tokens, List<SqlCommand> commands) {
        for (int i = 0; i < tokens.size(); i++) {
            if (!at(tokens, i + 1).is("(")) {
                continue;
            }
            Token name = at(tokens, i + 2);
            if (tokens.get(i).is("pg_notify")) {
                // The server shows no trace of a notification before the commit.
                commands.add(SqlCommand.WRITE);
            } else if (tokens.get(i).is("set_config")
                    && name.type() == TokenType.CONSTANT
                    && isTransactionDefault(name)) {
                commands.add(SqlCommand.TRANSACTION_DEFAULTS);
            }
        }
    }
}
