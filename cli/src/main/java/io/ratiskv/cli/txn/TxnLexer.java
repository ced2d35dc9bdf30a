package io.ratiskv.cli.txn;

import io.ratiskv.cli.text.Encoding;
import io.ratiskv.cli.text.MalformedTextException;
import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a transaction into tokens. White space separates words, {@code ;} or a line break ends a statement, and
 * {@code #} at the start of a word starts a comment.
 */
final class TxnLexer {
    /** Bounds the memory, because a short word needs many times the memory of its text. */
    private static final int TOKENS_MAX = 1_000_000;

    private final String text;
    private final List<Token> tokens = new ArrayList<>();
    private int at;
    private int line = 1;

    private TxnLexer(String text) {
        this.text = text;
    }

    static List<Token> tokens(String text) throws TxnSyntaxException {
        TxnLexer lexer = new TxnLexer(text);
        while (lexer.at < text.length()) {
            lexer.step();
            if (lexer.tokens.size() > TOKENS_MAX) {
                throw new TxnSyntaxException(lexer.line, "more than " + TOKENS_MAX + " words and separators");
            }
        }
        lexer.add(Token.Kind.END, "", Bytes.EMPTY);
        return lexer.tokens;
    }

    /**
     * Turns each command-line argument into one token, so that a value passed by a script cannot inject a step.
     * Arguments are not split at spaces and have no comments or quotes. A lone {@code ;} ends a statement. The prefixes
     * {@code hex:} and {@code base64:} are still decoded.
     */
    static List<Token> tokens(List<String> arguments) throws TxnSyntaxException {
        TxnLexer lexer = new TxnLexer("");
        for (String argument : arguments) {
            if (argument.equals(";")) {
                lexer.add(Token.Kind.BREAK, "", Bytes.EMPTY);
            } else if (argument.isEmpty()) {
                lexer.add(Token.Kind.LITERAL, "", Bytes.EMPTY);
            } else {
                lexer.word(argument, Token.Kind.ARGUMENT);
            }
        }
        lexer.add(Token.Kind.END, "", Bytes.EMPTY);
        return lexer.tokens;
    }

    private void step() throws TxnSyntaxException {
        char c = text.charAt(at);
        if (c == '\n' || c == '\r' || c == ';') {
            add(Token.Kind.BREAK, "", Bytes.EMPTY);
            boolean endsLine = c == '\n' || (c == '\r' && !text.startsWith("\r\n", at));
            line += endsLine ? 1 : 0;
            at++;
        } else if (Character.isWhitespace(c)) {
            at++;
        } else if (c == '#') {
            while (at < text.length() && text.charAt(at) != '\n' && text.charAt(at) != '\r') {
                at++;
            }
        } else if (c == '"') {
            quoted();
        } else if (c == '\'') {
            throw new TxnSyntaxException(
                    line,
                    "single quotes do not enclose a word; use double quotes, also around a word that begins with a single quote");
        } else {
            bare();
        }
    }

    private void quoted() throws TxnSyntaxException {
        int start = at + 1;
        int end = start;
        while (end < text.length() && text.charAt(end) != '"' && text.charAt(end) != '\n') {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= text.length() || text.charAt(end) != '"') {
            throw new TxnSyntaxException(line, "a quoted word is not closed on its line");
        }
        at = end + 1;
        try {
            add(Token.Kind.LITERAL, "", Quoting.unescape(text.substring(start, end)));
        } catch (MalformedTextException badEscape) {
            throw new TxnSyntaxException(line, badEscape.problem());
        }
    }

    private void bare() throws TxnSyntaxException {
        int start = at;
        while (at < text.length() && !Character.isWhitespace(text.charAt(at)) && text.charAt(at) != ';') {
            at++;
        }
        word(text.substring(start, at), Token.Kind.WORD);
    }

    private void word(String word, Token.Kind kind) throws TxnSyntaxException {
        try {
            if (word.startsWith("hex:")) {
                add(Token.Kind.LITERAL, "", Encoding.HEX.decode(word.substring(4)));
            } else if (word.startsWith("base64:")) {
                add(Token.Kind.LITERAL, "", Encoding.BASE64.decode(word.substring(7)));
            } else {
                add(kind, word, Bytes.of(word));
            }
        } catch (MalformedTextException malformed) {
            throw new TxnSyntaxException(line, malformed.problem() + "; quote a key that starts with this prefix");
        }
    }

    private void add(Token.Kind kind, String word, Bytes bytes) {
        tokens.add(new Token(kind, word, bytes, line));
    }
}
