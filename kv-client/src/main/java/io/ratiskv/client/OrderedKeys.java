package io.ratiskv.client;

import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Builds readable keys from several parts, which the store sorts by the first part, then by the second, and so on.
 * {@code OrderedKeys.of("orders", "New York", 12)} is {@code orders#New%20York#b12}. The format never changes.
 *
 * <ul>
 *   <li>Text sorts by code point. The characters up to {@code %}, which include the separator, are percent-encoded. A
 *       {@link UUID}, a {@link Boolean} and the name of an enum constant are text.
 *   <li>A {@code long}, {@code int}, {@code short} or {@code byte} sorts by value. A letter counts its digits:
 *       {@code a7}, {@code b12}. A negative number begins with a letter from {@code Z} downwards and the nines'
 *       complement of its digits: {@code Y87-12}.
 *   <li>An {@link Instant} or {@link LocalDate} in the years 0 to 9999 sorts by time, as ISO 8601 text of fixed length.
 * </ul>
 *
 * <p>A key does not record the types of its parts, so use one of these kinds for each position.
 */
public final class OrderedKeys {
    /** Less than every character of an encoded part, so that a part sorts before its extensions. A slash is not. */
    private static final String SEPARATOR = "#";

    private static final char ESCAPE = '%';
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final DateTimeFormatter NANOSECONDS =
            new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);

    private OrderedKeys() {}

    /**
     * Returns the key of these parts.
     *
     * @throws InvalidArgumentException if there is no part, or one is null, is malformed text, or has an unsupported
     *     type or year
     */
    public static String of(Object... parts) {
        if (parts.length == 0) {
            throw new InvalidArgumentException("parts", "must not be empty");
        }
        StringBuilder key = new StringBuilder(encode(parts[0]));
        for (int i = 1; i < parts.length; i++) {
            key.append(SEPARATOR).append(encode(parts[i]));
        }
        return key.toString();
    }

    /** Returns the prefix of all keys that begin with exactly these parts and have more. */
    public static String prefix(Object... parts) {
        return of(parts) + SEPARATOR;
    }

    /**
     * Returns a part that is not a number, counted from 0, in the form that its type can parse.
     *
     * @throws InvalidArgumentException if the key has no such part
     */
    public static String text(String key, int index) {
        String part = part(key, index);
        StringBuilder text = new StringBuilder();
        int from = 0;
        for (int at = part.indexOf(ESCAPE); at >= 0; at = part.indexOf(ESCAPE, from)) {
            if (at + 2 >= part.length()
                    || !HexFormat.isHexDigit(part.charAt(at + 1))
                    || !HexFormat.isHexDigit(part.charAt(at + 2))) {
                throw missing("text", key, index);
            }
            text.append(part, from, at).append((char) HexFormat.fromHexDigits(part, at + 1, at + 3));
            from = at + 3;
        }
        return text.append(part, from, part.length()).toString();
    }

    /**
     * Returns a part that is a number, counted from 0.
     *
     * @throws InvalidArgumentException if the key has no such part
     */
    public static long number(String key, int index) {
        String part = part(key, index);
        long number;
        try {
            number = Long.parseLong(part.isEmpty() ? part : part.substring(Math.max(1, part.indexOf('-'))));
        } catch (NumberFormatException e) {
            throw missing("number", key, index);
        }
        if (!encodeNumber(number).equals(part)) {
            throw missing("number", key, index);
        }
        return number;
    }

    private static String part(String key, int index) {
        String[] parts = key.split(SEPARATOR, -1);
        if (index < 0 || index >= parts.length) {
            throw missing("part", key, index);
        }
        return parts[index];
    }

    private static InvalidArgumentException missing(String kind, String key, int index) {
        return new InvalidArgumentException("key", key + " has no " + kind + " at index " + index);
    }

    private static String encode(@Nullable Object part) {
        if (part instanceof Long || part instanceof Integer || part instanceof Short || part instanceof Byte) {
            return encodeNumber(((Number) part).longValue());
        }
        if (part instanceof CharSequence || part instanceof UUID || part instanceof Boolean) {
            return escape(String.valueOf(part));
        }
        if (part instanceof Enum<?> constant) {
            return escape(constant.name());
        }
        if (part instanceof Instant || part instanceof LocalDate) {
            String time = part instanceof Instant instant ? NANOSECONDS.format(instant) : String.valueOf(part);
            if (!Character.isDigit(time.charAt(0))) {
                throw new InvalidArgumentException("parts", "a year must be from 0 to 9999, got " + time);
            }
            return time;
        }
        throw new InvalidArgumentException(
                "parts",
                "must be text, integers, booleans, enums, UUIDs, Instants or LocalDates, got "
                        + (part == null ? "null" : part.getClass().getTypeName()));
    }

    private static String encodeNumber(long number) {
        String decimal = Long.toString(number);
        if (number >= 0) {
            return (char) ('a' + decimal.length() - 1) + decimal;
        }
        StringBuilder part = new StringBuilder().append((char) ('Z' - (decimal.length() - 2)));
        decimal.chars().skip(1).forEach(digit -> part.append('9' - digit));
        return part.append(decimal).toString();
    }

    private static String escape(String text) {
        if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            throw new InvalidArgumentException("parts", "half of a surrogate pair cannot be encoded, got " + text);
        }
        StringBuilder part = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ESCAPE) {
                part.append(ESCAPE).append(HEX.toHexDigits((byte) c));
            } else {
                part.append(c);
            }
        }
        return part.toString();
    }
}
