package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.JsonValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the rows of a delimiter-separated file, with field names from {@link CsvHeader}. Each row becomes an object of
 * strings. Blank rows and unnamed empty columns, which spreadsheets leave around a table, are skipped. One non-empty
 * column may be unnamed, like the row numbers of pandas and R; its field name is "".
 */
final class CsvRows implements RowSource {
    private final BufferedReader in;
    private final CsvParser parser;
    private final KeyMapping mapping;
    private final List<String> names;
    /** The fields that form the key and the value; empty if the whole row is needed. */
    private final Set<String> wanted;

    private CsvRows(BufferedReader in, CsvParser parser, List<String> names, KeyMapping mapping) {
        this.in = in;
        this.parser = parser;
        this.names = names;
        this.mapping = mapping;
        this.wanted = mapping.valueField().isPresent() ? mapping.fields() : Set.of();
    }

    /**
     * Opens a file with a header.
     *
     * @param separator the separator, if the user specified it
     */
    static RowSource withHeader(BufferedReader in, Optional<Character> separator, KeyMapping mapping)
            throws IOException {
        CsvHeader header = CsvHeader.find(
                in, separator, mapping.fields(), mapping.valueField().isEmpty());
        CsvParser parser = new CsvParser(in, header.separator(), header.isSpaced());
        CsvRows rows = new CsvRows(in, parser, header.names(), mapping);
        for (int i = 0; i < header.records(); i++) {
            rows.parser.record();
        }
        return rows;
    }

    /** Opens a file without a header. The fields are named 1, 2, 3 and so on. */
    static RowSource withoutHeader(BufferedReader in, char separator, KeyMapping mapping) {
        return new CsvRows(in, new CsvParser(in, separator, false), List.of(), mapping);
    }

    @Override
    public Optional<SourceRow> next() throws IOException {
        long start = parser.line();
        List<String> fields = parser.record();
        while (!fields.isEmpty() && fields.stream().map(CsvHeader::trimmed).allMatch(String::isEmpty)) {
            start = parser.line();
            fields = parser.record();
        }
        if (fields.isEmpty()) {
            return Optional.empty();
        }
        Map<String, JsonValue> row = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            String name = names.isEmpty() ? Integer.toString(i + 1) : i < names.size() ? names.get(i) : "";
            if ((name.isEmpty() && fields.get(i).isEmpty()) || !(wanted.isEmpty() || wanted.contains(name))) {
                continue;
            }
            boolean isBeyondHeader = !names.isEmpty() && i >= names.size();
            if (isBeyondHeader || row.put(name, new JsonValue.Text(fields.get(i))) != null) {
                throw new BadRowException(
                        start,
                        "field " + (i + 1) + " has no name: the header has "
                                + names.stream().filter(each -> !each.isEmpty()).count() + " fields");
            }
        }
        if (fields.size() < names.size()) {
            throw new BadRowException(start, "has " + fields.size() + " fields, but the header has " + names.size());
        }
        // Spreadsheets leave spaces around values, which would make the key hard to find.
        return mapping.map(new JsonValue.Document(row), Optional.empty(), start, CsvHeader::trimmed);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
