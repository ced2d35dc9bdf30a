package io.ratiskv.cli.bulk;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects the header and the separator of a delimiter-separated file. Spreadsheets use commas, semicolons or tabs
 * depending on the locale, and tables often have title lines above them. The header is the first record that contains
 * all field names given by the user, under any of the candidate separators.
 *
 * @param isSpaced whether every separator is followed by a space
 * @param records the number of records to skip: the titles and the header itself
 */
record CsvHeader(char separator, boolean isSpaced, List<String> names, int records) {
    /** Maximum number of lines searched for the header. */
    private static final int LINES_MAX = 20;

    private static final int PREVIEW_CHARS = 1 << 16;
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    /**
     * Finds the header without consuming any input.
     *
     * @param given the separator, if the user specified it
     * @param wanted field names that the header must contain
     * @param wantsAll whether the other fields are needed as well
     */
    static CsvHeader find(BufferedReader in, Optional<Character> given, Set<String> wanted, boolean wantsAll)
            throws IOException {
        String preview = preview(in);
        if (preview.isBlank()) {
            throw new BadRowException(
                    1, "the file is empty; it must start with a line of field names (or use --no-header)");
        }
        List<Character> separators = given.map(List::of).orElse(SEPARATORS);
        CsvHeader best = null;
        for (char separator : separators) {
            CsvHeader found = find(preview, separator, wanted);
            if (found != null && (best == null || found.records < best.records)) {
                best = found;
            }
        }
        if (best == null) {
            String first =
                    preview.lines().filter(line -> !line.isBlank()).findFirst().orElse("");
            throw new BadRowException(
                    1,
                    "none of the first " + LINES_MAX + " lines has the fields " + String.join(", ", wanted)
                            + " (case-sensitive), separated by commas, semicolons, tabs or |. The first line is: "
                            + (first.length() > 80 ? first.substring(0, 80) + "…" : first)
                            + " (--separator, --no-header)");
        }
        best.check(wanted, wantsAll);
        return best;
    }

    /** Returns the next characters without consuming them. */
    static String preview(BufferedReader in) throws IOException {
        in.mark(PREVIEW_CHARS);
        char[] buffer = new char[PREVIEW_CHARS];
        int length = 0;
        for (int count = 0; count >= 0 && length < buffer.length; length += Math.max(0, count)) {
            count = in.read(buffer, length, buffer.length - length);
        }
        in.reset();
        return new String(buffer, 0, length);
    }

    private static @org.jspecify.annotations.Nullable CsvHeader find(String preview, char separator, Set<String> wanted)
            throws IOException {
        CsvParser parser = new CsvParser(new StringReader(preview), separator, true);
        for (int records = 1; parser.line() <= LINES_MAX; records++) {
            List<String> fields;
            try {
                fields = parser.record();
            } catch (BadRowException cutOff) {
                // The preview ends within this record, or this is the wrong separator.
                return null;
            }
            if (fields.isEmpty()) {
                return null;
            }
            List<String> names = fields.stream().map(CsvHeader::trimmed).toList();
            if (names.containsAll(wanted) && names.stream().anyMatch(name -> !name.isEmpty())) {
                return new CsvHeader(separator, parser.isSpaced(), names, records);
            }
        }
        return null;
    }

    /** Strips white space, including non-breaking spaces. */
    static String trimmed(String name) {
        return name.replace('\u00a0', ' ').strip();
    }

    private void check(Set<String> wanted, boolean wantsAll) throws BadRowException {
        Set<String> seen = new HashSet<>();
        List<String> twice = new ArrayList<>();
        names.stream()
                .filter(name -> wantsAll ? !name.isEmpty() : wanted.contains(name))
                .filter(name -> !seen.add(name))
                .forEach(twice::add);
        if (!twice.isEmpty()) {
            throw new BadRowException(
                    records,
                    "several columns are named '" + twice.get(0) + "': rename all but one"
                            + (wanted.contains(twice.get(0)) ? ", because it is part of the key or the value" : ""));
        }
    }
}
