package io.ratiskv.cli.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads {@link JsonValue}s from Jackson's streaming parser, one at a time, so that a file of any length needs memory
 * for only one row. It limits the size of a value, rejects duplicate field names, and reports errors with their line.
 * The caller closes the input. Not thread-safe.
 */
public final class JsonReader {
    /** Each level of a value costs a stack frame. */
    private static final int DEPTH_MAX = 200;
    /**
     * Memory limit of one value, counted as its characters plus {@link #PART_COST} per element or field. A value with
     * many small parts needs many times the memory of its text.
     */
    private static final int VALUE_COST_MAX = 80 * 1024 * 1024;

    private static final int PART_COST = 80;

    private static final JsonFactory JACKSON = JsonFactory.builder()
            // An object of rows has millions of different names, which the symbol table would retain.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(TextInput.CHARS_MAX)
                    .maxNameLength(TextInput.CHARS_MAX)
                    .maxNumberLength(TextInput.CHARS_MAX)
                    .build())
            .build();

    private final JsonParser parser;
    /** Whether the parser's current token has been peeked but not consumed. */
    private boolean peeked;

    private long cost;

    public JsonReader(Reader in) throws IOException {
        this.parser = JACKSON.createParser(in);
    }

    /** Thrown when the input is not valid JSON or exceeds a limit. The message gives the line. */
    public static final class MalformedJsonException extends IOException {
        private static final long serialVersionUID = 1;

        MalformedJsonException(long line, String problem) {
            super("line " + line + ": " + problem);
        }
    }

    /** Parses a text that holds exactly one value. */
    public static JsonValue parse(String text) throws IOException {
        JsonReader reader = new JsonReader(new StringReader(text));
        JsonValue value = reader.value();
        reader.expectEnd();
        return value;
    }

    /** Returns the next token without consuming it, or {@link JsonToken#NOT_AVAILABLE} at the end of the input. */
    public JsonToken peek() throws IOException {
        if (!peeked) {
            try {
                parser.nextToken();
            } catch (JsonProcessingException e) {
                throw malformed(e);
            }
            peeked = true;
        }
        return parser.hasCurrentToken() ? parser.currentToken() : JsonToken.NOT_AVAILABLE;
    }

    /** Returns the line on which the next token starts, counting from 1. */
    public long line() throws IOException {
        return (atEnd() ? parser.currentLocation() : parser.currentTokenLocation()).getLineNr();
    }

    public boolean atEnd() throws IOException {
        return peek() == JsonToken.NOT_AVAILABLE;
    }

    /** Consumes the next token if it is the given one. */
    public boolean take(JsonToken wanted) throws IOException {
        peeked = peek() != wanted;
        return !peeked;
    }

    /** Consumes the next token, which must be the given bracket. */
    public void expect(JsonToken bracket) throws IOException {
        if (!take(bracket)) {
            throw unexpected("'" + bracket.asString() + "'");
        }
    }

    public void expectEnd() throws IOException {
        if (!atEnd()) {
            throw unexpected("the end of the input");
        }
    }

    /** Within an object, consumes the next field name. At the end of the object, consumes it and returns empty. */
    public Optional<String> nextField() throws IOException {
        if (take(JsonToken.FIELD_NAME)) {
            return Optional.of(text());
        }
        expect(JsonToken.END_OBJECT);
        return Optional.empty();
    }

    /** Skips the next value, which may be of any size. */
    public void skip() throws IOException {
        take(peek());
        try {
            parser.skipChildren();
        } catch (JsonProcessingException e) {
            throw malformed(e);
        }
    }

    /** Reads the next value, which must exist. */
    public JsonValue value() throws IOException {
        cost = 0;
        return value(0);
    }

    private JsonValue value(int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new MalformedJsonException(line(), "nested deeper than " + DEPTH_MAX + " levels");
        }
        cost += PART_COST;
        if (cost > VALUE_COST_MAX) {
            throw new MalformedJsonException(
                    line(),
                    "a row has more than " + VALUE_COST_MAX / PART_COST
                            + " parts, or an equivalent amount of text, which no member accepts");
        }
        if (take(JsonToken.START_OBJECT)) {
            return document(depth);
        }
        if (take(JsonToken.START_ARRAY)) {
            List<JsonValue> elements = new ArrayList<>();
            while (!take(JsonToken.END_ARRAY)) {
                elements.add(value(depth + 1));
            }
            return new JsonValue.Array(elements);
        }
        JsonToken scalar = peek();
        if (!scalar.isScalarValue()) {
            throw unexpected("a value");
        }
        take(scalar);
        if (scalar == JsonToken.VALUE_STRING) {
            return new JsonValue.Text(text());
        }
        return scalar.isNumeric() ? new JsonValue.Numeral(text()) : new JsonValue.Word(text());
    }

    private JsonValue document(int depth) throws IOException {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        for (Optional<String> name = nextField(); name.isPresent(); name = nextField()) {
            if (fields.containsKey(name.get())) {
                throw new MalformedJsonException(line(), "an object has the field '" + name.get() + "' twice");
            }
            fields.put(name.get(), value(depth + 1));
        }
        return new JsonValue.Document(fields);
    }

    /** Returns the text of the token that was just consumed. For a number, these are its original digits. */
    private String text() throws IOException {
        try {
            String text = parser.getText();
            cost += text.length();
            // UTF-8 would replace it with a question mark.
            if (text.codePoints().anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
                throw new MalformedJsonException(
                        parser.currentLocation().getLineNr(), "a string contains an unpaired surrogate");
            }
            return text;
        } catch (JsonProcessingException e) {
            throw malformed(e);
        }
    }

    private MalformedJsonException unexpected(String wanted) throws IOException {
        String found =
                atEnd() ? "the end of the input" : peek() == JsonToken.VALUE_STRING ? "a string" : "'" + text() + "'";
        return new MalformedJsonException(line(), "expected " + wanted + " but found " + found);
    }

    /** Removes the references to Jackson's own API from its message, since users cannot act on them. */
    private MalformedJsonException malformed(JsonProcessingException e) {
        JsonLocation at = e.getLocation() == null ? parser.currentLocation() : e.getLocation();
        String problem = String.valueOf(e.getOriginalMessage())
                .replaceAll("\\[Source: [^;]*; line: (\\d+)[^]]*]", "line $1")
                .replaceAll(", from `StreamRead[^`]*`|: enable `Json.*| \\(not recognized as one since Feature .*", "");
        return new MalformedJsonException(at.getLineNr(), problem);
    }
}
