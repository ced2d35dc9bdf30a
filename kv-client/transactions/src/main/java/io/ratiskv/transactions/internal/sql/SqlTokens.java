package io.ratiskv.transactions.internal.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits SQL into statements and tokens by the lexical rules of PostgreSQL or of MySQL, so that comments and quoted
 * text are never mistaken for commands. Accepts any input: reporting syntax errors is left to the server.
 */
final class SqlTokens {
    enum TokenType {
        /** A key word, an unquoted identifier or a number, in lower case. */
        WORD,
        QUOTED_IDENTIFIER,
        /** A string constant. */
        CONSTANT,
        SYMBOL
    }

    record Token(TokenType type, String text) {
        /** Whether this is the key word or the symbol. */
        boolean is(String expected) {
            return (type == TokenType.WORD || type == TokenType.SYMBOL) && text.equals(expected);
        }
    }

    private static final Token END = new Token(TokenType.SYMBOL, ";");

    /** MySQL executes what such a comment contains. */
    private static final Pattern EXECUTABLE_COMMENT = Pattern.compile("/\\*M?!\\d*");

    private final boolean isMysql;
    private final String sql;
    private int position;
    private boolean isInExecutableComment;

    private SqlTokens(boolean isMysql, String sql) {
        this.isMysql = isMysql;
        this.sql = sql;
    }

    /** Returns the tokens of each statement that is not empty. */
    static List<List<Token>> ofPostgres(String sql) {
        return new SqlTokens(false, sql).statements();
    }

    /** As {@link #ofPostgres}, for the default SQL mode, in which a backslash escapes a quote. */
    static List<List<Token>> ofMysql(String sql) {
        return new SqlTokens(true, sql).statements();
    }

    static int indexOf(List<Token> tokens, String... words) {
        for (int start = 0; start < tokens.size(); start++) {
            int matched = 0;
            while (matched < words.length && at(tokens, start + matched).is(words[matched])) {
                matched++;
            }
            if (matched == words.length) {
                return start;
            }
        }
        return -1;
    }

    static Token at(List<Token> tokens, int index) {
        return index < tokens.size() ? tokens.get(index) : END;
    }

    private List<List<Token>> statements() {
        List<List<Token>> statements = new ArrayList<>();
        List<Token> tokens = new ArrayList<>();
        while (isMysql ? skipToMysqlToken() : skipToToken()) {
            Token token = token();
            if (token.is(";")) {
                tokens = new ArrayList<>();
            } else {
                if (tokens.isEmpty()) {
                    statements.add(tokens);
                }
                tokens.add(token);
            }
        }
        return statements;
    }

    private boolean skipToToken() {
        while (position < sql.length()) {
            if (sql.charAt(position) <= ' ') {
                position++;
            } else if (sql.startsWith("--", position)) {
                while (position < sql.length() && sql.charAt(position) != '\n' && sql.charAt(position) != '\r') {
                    position++;
                }
            } else if (sql.startsWith("/*", position)) {
                skipBlockComment();
            } else {
                return true;
            }
        }
        return false;
    }

    private boolean skipToMysqlToken() {
        while (position < sql.length()) {
            if (sql.charAt(position) <= ' ') {
                position++;
            } else if (sql.charAt(position) == '#'
                    || (sql.startsWith("--", position)
                            && (position + 2 == sql.length() || sql.charAt(position + 2) <= ' '))) {
                skipPast("\n");
            } else if (isInExecutableComment && sql.startsWith("*/", position)) {
                isInExecutableComment = false;
                position += 2;
            } else if (sql.startsWith("/*", position)) {
                Matcher executable = EXECUTABLE_COMMENT.matcher(sql).region(position, sql.length());
                if (executable.lookingAt()) {
                    isInExecutableComment = true;
                    position = executable.end();
                } else {
                    position += 2;
                    skipPast("*/");
                }
            } else {
                return true;
            }
        }
        return false;
    }

    private void skipPast(String end) {
        int index = sql.indexOf(end, position);
        position = index < 0 ? sql.length() : index + end.length();
    }

    private void skipBlockComment() {
        int depth = 0;
        do {
            int change = sql.startsWith("/*", position) ? 1 : sql.startsWith("*/", position) ? -1 : 0;
            depth += change;
            position += change == 0 ? 1 : 2;
        } while (depth > 0 && position < sql.length());
    }

    private Token token() {
        int start = position;
        char first = sql.charAt(position++);
        if (first == '\'' || (first == '"' && isMysql)) {
            return new Token(TokenType.CONSTANT, quoted(first, isMysql));
        }
        if (first == (isMysql ? '`' : '"')) {
            return new Token(TokenType.QUOTED_IDENTIFIER, quoted(first, false));
        }
        if (!isMysql && (first == 'e' || first == 'E') && skip('\'')) {
            return new Token(TokenType.CONSTANT, quoted('\'', true));
        }
        if (!isMysql && first == '$') {
            return dollarQuoted(start);
        }
        if (!isWordPart(first) && first != '$') {
            return new Token(TokenType.SYMBOL, String.valueOf(first));
        }
        while (position < sql.length() && (isWordPart(sql.charAt(position)) || sql.charAt(position) == '$')) {
            position++;
        }
        return new Token(TokenType.WORD, sql.substring(start, position).toLowerCase(Locale.ROOT));
    }

    private static boolean isWordPart(char c) {
        return c == '_' || c > 127 || Character.isLetterOrDigit(c);
    }

    private boolean skip(char expected) {
        boolean isNext = position < sql.length() && sql.charAt(position) == expected;
        if (isNext) {
            position++;
        }
        return isNext;
    }

    private String quoted(char quote, boolean hasBackslashEscapes) {
        StringBuilder text = new StringBuilder();
        while (position < sql.length()) {
            char c = sql.charAt(position++);
            if (c == quote && !skip(quote)) {
                break;
            }
            boolean isEscape = hasBackslashEscapes && c == '\\' && position < sql.length();
            text.append(isEscape ? sql.charAt(position++) : c);
        }
        return text.toString();
    }

    private Token dollarQuoted(int start) {
        while (position < sql.length() && isWordPart(sql.charAt(position))) {
            position++;
        }
        if (!skip('$')) {
            return new Token(TokenType.SYMBOL, "$");
        }
        String tag = sql.substring(start, position);
        int end = sql.indexOf(tag, position);
        String text = sql.substring(position, end < 0 ? sql.length() : end);
        position = end < 0 ? sql.length() : end + tag.length();
        return new Token(TokenType.CONSTANT, text);
    }
}
