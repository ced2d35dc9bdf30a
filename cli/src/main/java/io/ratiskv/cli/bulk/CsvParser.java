package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.TextInput;
import java.io.IOException;
import java.io.PushbackReader;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses delimiter-separated text into records (RFC 4180). A quoted field may contain separators, line breaks and
 * doubled quotes. LF, CR and CRLF all end a line. A space after a separator belongs to the field, unless the file
 * always has one there.
 */
final class CsvParser {
    /** Bounds the memory for a record, because a short field needs many times the memory of its text. */
    private static final int FIELDS_MAX = 500_000;

    private static final int END = -1;

    private final PushbackReader in;
    private final char separator;
    private final boolean skipsSpaces;
    private long line = 1;
    private long recordChars;
    private boolean spaced;

    /**
     * Creates a parser.
     *
     * @param skipsSpaces whether spaces after a separator are ignored
     */
    CsvParser(Reader in, char separator, boolean skipsSpaces) {
        this.in = new PushbackReader(in, 1);
        this.separator = separator;
        this.skipsSpaces = skipsSpaces;
    }

    /** Returns whether every separator in the last record was followed by a space. */
    boolean isSpaced() {
        return spaced;
    }

    /** Returns the line on which the next record starts. */
    long line() {
        return line;
    }

    /** Returns the fields of the next record, or an empty list at the end of the file. */
    List<String> record() throws IOException {
        List<String> fields = new ArrayList<>();
        recordChars = 0;
        int c = in.read();
        if (c == END) {
            return fields;
        }
        in.unread(c);
        int spaces = 0;
        do {
            if (fields.size() == FIELDS_MAX) {
                throw new BadRowException(line, "a row has more than " + FIELDS_MAX + " fields");
            }
            StringBuilder field = new StringBuilder();
            c = in.read();
            if (skipsSpaces && !fields.isEmpty() && c == ' ') {
                spaces++;
                while (c == ' ') {
                    c = in.read();
                }
            }
            c = c == '"' ? quoted(field) : bare(c, field);
            fields.add(field.toString());
        } while (c == separator);
        spaced = spaces > 0 && spaces == fields.size() - 1;
        if (c == '\r') {
            c = in.read();
            if (c != '\n' && c != END) {
                in.unread(c);
                c = '\n';
            }
        }
        if (c != '\n' && c != END) {
            throw new BadRowException(
                    line, "a closing quote is followed by '" + (char) c + "' instead of '" + separator + "'");
        }
        line++;
        return fields;
    }

    private int bare(int c, StringBuilder field) throws IOException {
        int next = c;
        while (next != separator && next != '\n' && next != '\r' && next != END) {
            append((char) next, field);
            next = in.read();
        }
        return next;
    }

    private int quoted(StringBuilder field) throws IOException {
        long start = line;
        while (true) {
            int c = in.read();
            if (c == END) {
                throw new BadRowException(start, "a quoted field is not closed before the end of the file");
            }
            if (c == '"') {
                c = in.read();
                if (c != '"') {
                    return c;
                }
            }
            line += c == '\n' ? 1 : 0;
            if (recordChars >= TextInput.CHARS_MAX) {
                throw new BadRowException(
                        start,
                        "a quoted field that starts here is not closed within " + TextInput.CHARS_MAX + " characters");
            }
            append((char) c, field);
        }
    }

    private void append(char c, StringBuilder field) throws BadRowException {
        if (++recordChars > TextInput.CHARS_MAX) {
            throw new BadRowException(line, "a row is longer than " + TextInput.CHARS_MAX + " characters");
        }
        field.append(c);
    }
}
