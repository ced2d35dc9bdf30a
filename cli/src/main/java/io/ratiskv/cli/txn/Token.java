package io.ratiskv.cli.txn;

import io.ratiskv.client.Bytes;

/**
 * One token of the transaction language.
 *
 * @param text the token as entered; empty for a quoted word
 * @param bytes its meaning as a key or value
 * @param line its line, starting at 1
 */
record Token(Kind kind, String text, Bytes bytes, int line) {
    enum Kind {
        /** A bare word: a keyword, an operator, a number, a key or a value. */
        WORD,
        /** A command-line argument: a keyword where one is allowed, and otherwise a literal key or value. */
        ARGUMENT,
        /** A word in quotes, or {@code hex:} or {@code base64:}: never a keyword. */
        LITERAL,
        /** A semicolon or the end of a line. */
        BREAK,
        END
    }

    boolean is(String keyword) {
        return (kind == Kind.WORD || kind == Kind.ARGUMENT) && text.equals(keyword);
    }

    /** Describes the token for error messages. */
    String shown() {
        return switch (kind) {
            case WORD, ARGUMENT -> "'" + text + "'";
            case LITERAL -> bytes.isEmpty() ? "an empty word" : "'" + bytes + "'";
            case BREAK -> "the end of the line";
            case END -> "the end";
        };
    }
}
