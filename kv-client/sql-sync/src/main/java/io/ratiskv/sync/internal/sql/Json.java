package io.ratiskv.sync.internal.sql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.ratiskv.client.Bytes;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts between JSON and plain values: {@link Map}, {@link List}, {@link String}, {@link Boolean}, {@link Numeral}
 * and {@link Null}. Writing also accepts {@link Long} and {@link Integer}.
 */
public final class Json {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** A number, kept as text so that no digit is lost. */
    public record Numeral(String text) {}

    /** JSON's {@code null}. */
    public enum Null {
        NULL
    }

    private Json() {}

    /** @throws IllegalArgumentException if the bytes are not exactly one JSON value */
    public static Object parse(Bytes json) {
        try (JsonParser parser = FACTORY.createParser(json.toArray())) {
            if (parser.nextToken() == null) {
                throw new IllegalArgumentException("it is empty instead of JSON");
            }
            Object value = read(parser);
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("it contains more than one JSON value");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("it is not valid JSON: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("it is not valid JSON: " + e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException if the bytes are not a JSON object */
    public static Map<String, Object> parseObject(Bytes json) {
        return object(parse(json));
    }

    /** @throws IllegalArgumentException if the value is not an object */
    public static Map<String, Object> object(Object value) {
        if (!(value instanceof Map<?, ?> fields)) {
            throw new IllegalArgumentException("it is not a JSON object");
        }
        Map<String, Object> typed = new LinkedHashMap<>();
        fields.forEach((name, field) -> typed.put((String) name, field));
        return typed;
    }

    /** @throws IllegalArgumentException if the value is not an array */
    public static List<?> array(@Nullable Object value) {
        if (value instanceof List<?> elements) {
            return elements;
        }
        throw new IllegalArgumentException("expected a JSON array");
    }

    /** @throws IllegalArgumentException if the value is not a string */
    public static String string(@Nullable Object value) {
        if (value instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException("expected a JSON string");
    }

    /** @throws IllegalArgumentException if the value is not an integer of 64 bits */
    public static long integer(@Nullable Object value) {
        if (value instanceof Numeral number) {
            return Long.parseLong(number.text());
        }
        throw new IllegalArgumentException("expected a JSON number");
    }

    private static Object read(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, Object> fields = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                fields.put(name, read(parser));
            }
            return fields;
        }
        if (token == JsonToken.START_ARRAY) {
            List<Object> elements = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                elements.add(read(parser));
            }
            return elements;
        }
        if (token.isNumeric()) {
            return new Numeral(parser.getText());
        }
        if (token.isBoolean()) {
            return parser.getBooleanValue();
        }
        return token == JsonToken.VALUE_NULL ? Null.NULL : parser.getText();
    }

    /** Returns compact JSON in UTF-8. The same value always has the same bytes. */
    public static Bytes write(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = FACTORY.createGenerator(text)) {
            write(generator, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.of(text.toString());
    }

    private static void write(JsonGenerator generator, Object value) throws IOException {
        switch (value) {
            case Map<?, ?> fields -> {
                generator.writeStartObject();
                for (Map.Entry<?, ?> field : fields.entrySet()) {
                    generator.writeFieldName((String) field.getKey());
                    write(generator, field.getValue());
                }
                generator.writeEndObject();
            }
            case List<?> elements -> {
                generator.writeStartArray();
                for (Object element : elements) {
                    write(generator, element);
                }
                generator.writeEndArray();
            }
            case Numeral number -> generator.writeNumber(number.text());
            case Number number -> generator.writeNumber(number.longValue());
            case Boolean flag -> generator.writeBoolean(flag);
            case Null _ -> generator.writeNull();
            case null, default -> generator.writeString((String) value);
        }
    }

    /** Compares values regardless of the order of fields and the notation of numbers. */
    static boolean equivalent(@Nullable Object a, @Nullable Object b) {
        return equivalent(a, b, false);
    }

    /** @param rounds whether fractions may differ in the last bits of a double, as after MySQL has parsed them */
    static boolean equivalent(@Nullable Object a, @Nullable Object b, boolean rounds) {
        if (a instanceof Map<?, ?> left && b instanceof Map<?, ?> right) {
            return left.size() == right.size()
                    && left.entrySet().stream()
                            .allMatch(field -> equivalent(field.getValue(), right.get(field.getKey()), rounds));
        }
        if (a instanceof List<?> left && b instanceof List<?> right) {
            return left.size() == right.size()
                    && IntStream.range(0, left.size()).allMatch(i -> equivalent(left.get(i), right.get(i), rounds));
        }
        if (a instanceof Numeral left && b instanceof Numeral right) {
            BigDecimal x = new BigDecimal(left.text());
            BigDecimal y = new BigDecimal(right.text());
            return x.compareTo(y) == 0
                    || (rounds
                            && x.scale() != 0
                            && y.scale() != 0
                            && Math.abs(x.doubleValue() - y.doubleValue()) <= 4 * Math.ulp(x.doubleValue()));
        }
        return Objects.equals(a, b);
    }
}
