package io.ratiskv.cli.bulk;

import com.fasterxml.jackson.core.JsonToken;
import io.ratiskv.cli.text.JsonReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;

/**
 * Reads the rows of a JSON file: a sequence of objects, an array of objects, or an object of objects. The last two may
 * be nested at a path of field names. Only one row is held in memory at a time.
 */
final class JsonRows implements RowSource {
    private enum Shape {
        LINES,
        ARRAY,
        OBJECT
    }

    private final Reader in;
    private final JsonReader json;
    private final RowMapper mapping;
    private final Shape shape;
    /** Number of objects that enclose the rows. */
    private final int depth;

    private boolean done;

    private JsonRows(Reader in, JsonReader json, RowMapper mapping, Shape shape, int depth) {
        this.in = in;
        this.json = json;
        this.mapping = mapping;
        this.shape = shape;
        this.depth = depth;
    }

    /** Reads a sequence of objects. An array of objects is also accepted. */
    static RowSource lines(Reader in, RowMapper mapping) throws IOException {
        JsonReader json = new JsonReader(in);
        return new JsonRows(in, json, mapping, json.take(JsonToken.START_ARRAY) ? Shape.ARRAY : Shape.LINES, 0);
    }

    /**
     * Reads an array or an object of rows. At the top level, a sequence of objects is also accepted.
     *
     * @param at slash-separated field names that lead to the rows; empty if the rows are at the top level
     */
    static RowSource document(BufferedReader in, String at, RowMapper mapping) throws IOException {
        if (at.isEmpty() && isSeveral(in)) {
            return lines(in, mapping);
        }
        JsonReader json = new JsonReader(in);
        List<String> names = at.isEmpty() ? List.of() : List.of(at.split("/"));
        for (String name : names) {
            enter(json, name);
        }
        boolean array = json.take(JsonToken.START_ARRAY);
        if (!array) {
            json.expect(JsonToken.START_OBJECT);
        }
        return new JsonRows(in, json, mapping, array ? Shape.ARRAY : Shape.OBJECT, names.size());
    }

    @Override
    public Optional<SourceRow> next() throws IOException {
        while (!done && !atEnd()) {
            Optional<String> name = shape == Shape.OBJECT ? json.nextField() : Optional.empty();
            long line = json.line();
            Optional<SourceRow> row = mapping.map(json.value(), name, line);
            if (row.isPresent()) {
                return row;
            }
        }
        done = true;
        return Optional.empty();
    }

    @Override
    public List<String> notes() {
        return mapping.notes();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private boolean atEnd() throws IOException {
        if (shape == Shape.LINES) {
            return json.atEnd();
        }
        if (json.take(shape == Shape.ARRAY ? JsonToken.END_ARRAY : JsonToken.END_OBJECT)) {
            leave();
            return true;
        }
        return false;
    }

    /** Returns whether a second object follows the first. Many tools write JSON lines to files named {@code .json}. */
    private static boolean isSeveral(BufferedReader in) throws IOException {
        JsonReader json = new JsonReader(new StringReader(CsvHeader.preview(in)));
        try {
            json.skip();
            return json.peek() == JsonToken.START_OBJECT;
        } catch (JsonReader.MalformedJsonException longerThanThePreview) {
            return false;
        }
    }

    /** Advances to the value of the given field of the next object, skipping the fields before it. */
    private static void enter(JsonReader json, String wanted) throws IOException {
        json.expect(JsonToken.START_OBJECT);
        while (json.peek() == JsonToken.FIELD_NAME) {
            if (json.nextField().orElseThrow().equals(wanted)) {
                return;
            }
            json.skip();
        }
        throw new BadRowException(json.line(), "there is no '" + wanted + "' in the JSON object (--at)");
    }

    /** Reads to the end of the file, so that a second array or a truncated file is detected. */
    private void leave() throws IOException {
        for (int i = 0; i < depth; i++) {
            while (json.nextField().isPresent()) {
                json.skip();
            }
        }
        json.expectEnd();
    }
}
