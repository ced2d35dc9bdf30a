package io.ratiskv.cli.text;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words like a shell. White space separates words, {@code '...'} quotes any text, {@code "..."} and
 * a backslash protect the following characters, and {@code #} at the start of a word starts a comment. Nothing is
 * expanded.
 */
public final class Words {
    /** Many times the words of a transaction whose lists all have the greatest length that a member can allow. */
    private static final int WORDS_MAX = 50_000;

    private final String line;
    private final List<String> words = new ArrayList<>();
    private int at;

    private Words(String line) {
        this.line = line;
    }

    /**
     * Splits the line.
     *
     * @throws MalformedTextException if a quote is not closed, or if there are too many words
     */
    public static List<String> of(String line) {
        Words cut = new Words(line);
        while (cut.skipSpace()) {
            if (cut.words.size() == WORDS_MAX) {
                throw new MalformedTextException("the line has more than " + WORDS_MAX + " words");
            }
            cut.words.add(cut.word());
        }
        return cut.words;
    }

    /** A word that {@link #of} reads back as this text. */
    public static String quote(String text) {
        return text.matches("[A-Za-z0-9_./:=@%+,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private boolean skipSpace() {
        while (at < line.length() && Character.isWhitespace(line.charAt(at))) {
            at++;
        }
        return at < line.length() && line.charAt(at) != '#';
    }

    private String word() {
        StringBuilder word = new StringBuilder();
        while (at < line.length() && !Character.isWhitespace(line.charAt(at))) {
            char c = line.charAt(at++);
            switch (c) {
                case '\'' -> {
                    int end = line.indexOf('\'', at);
                    word.append(line, at, closed(end, c));
                    at = end + 1;
                }
                case '"' -> quoted(word);
                case '\\' -> {
                    if (at < line.length()) {
                        word.append(line.charAt(at++));
                    }
                }
                default -> word.append(c);
            }
        }
        return word.toString();
    }

    private void quoted(StringBuilder word) {
        while (at < line.length() && line.charAt(at) != '"') {
            // As in a shell, a backslash within quotes is literal unless it precedes a quote or a backslash.
            if (line.startsWith("\\\"", at) || line.startsWith("\\\\", at)) {
                at++;
            }
            word.append(line.charAt(at++));
        }
        closed(at < line.length() ? at : -1, '"');
        at++;
    }

    private static int closed(int end, char quote) {
        if (end < 0) {
            throw new MalformedTextException("a quote (" + quote + ") is not closed on its line");
        }
        return end;
    }
}
