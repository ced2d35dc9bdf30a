package io.ratiskv.sync.internal.sql;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The family of a column's type. Each kind has a <em>canonical text</em>, which is the same on all databases and in all
 * time zones, and a JSON form. The conversions throw {@link IllegalArgumentException} for values of another kind.
 */
public enum Kind {
    INTEGER,
    DECIMAL,
    FLOAT,
    DOUBLE,
    BOOLEAN,
    TEXT,
    UUID,
    /** The canonical text is hexadecimal, and the JSON form is Base64. */
    BINARY,
    DATE,
    TIME,
    /** A date and time without a zone. */
    TIMESTAMP,
    /** A point in time, written in UTC. */
    INSTANT,
    /** The JSON form is a string with the document, which keeps SQL's NULL apart from JSON's null. */
    JSON,
    /** A type that is copied as the server's text, such as an enum, an array or a network address. */
    OTHER,
    UNSUPPORTED;

    /** Bounds the text that an exponent expands to. PostgreSQL allows 1,000 digits in a declared precision. */
    private static final int EXPONENT_MAX = 20_000;

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final String TIME_REGEX = "(-?\\d{2,3}:\\d\\d)(:\\d\\d)?(?:\\.(\\d{1,6})\\d*)?";
    private static final Pattern TIME_TEXT = Pattern.compile(TIME_REGEX);
    private static final Pattern DATE_TEXT = Pattern.compile("\\d{4,7}-\\d\\d-\\d\\d( BC)?|-?infinity");
    private static final Pattern TIMESTAMP_TEXT =
            Pattern.compile("(\\d{4,6}-\\d\\d-\\d\\d)(?:[T ]([\\d:.]+))?(Z|[+-]\\d\\d:\\d\\d)?( BC)?");

    /** Returns whether a column of this kind can be part of a key. */
    public boolean isKeyKind() {
        return switch (this) {
            case INTEGER, DECIMAL, TEXT, UUID, BINARY, DATE, TIMESTAMP, INSTANT -> true;
            case FLOAT, DOUBLE, BOOLEAN, TIME, JSON, OTHER, UNSUPPORTED -> false;
        };
    }

    /** Converts the server's text, or a text that an application wrote. */
    public String canonical(String text) {
        return switch (this) {
            case INTEGER -> integer(text);
            case DECIMAL -> isFinite(text) ? decimal(text).toPlainString() : text;
            // Unlike Double.toString, this has the same result on every JDK.
            case FLOAT -> NumberOutput.toString(single(text), true);
            case DOUBLE -> NumberOutput.toString(floating(text), true);
            case BOOLEAN -> bool(text);
            case UUID -> matching(UUID_TEXT, text, "a UUID").group().toLowerCase(Locale.ROOT);
            case BINARY -> HexFormat.of().formatHex(HexFormat.of().parseHex(text));
            case DATE -> matching(DATE_TEXT, text, "a date").group();
            case TIME -> time(text);
            case TIMESTAMP -> timestamp(text, "");
            case INSTANT -> timestamp(text, "Z");
            case TEXT, JSON, OTHER, UNSUPPORTED -> text;
        };
    }

    /** Like {@link #canonical}, but equal decimals have the same text whatever their scale. */
    public String keyText(String text) {
        return this == DECIMAL && isFinite(text)
                ? decimal(text).stripTrailingZeros().toPlainString()
                : canonical(text);
    }

    /** Returns the JSON form of a canonical text. */
    public Object toJson(String canonical) {
        return switch (this) {
            case INTEGER, FLOAT, DOUBLE -> isFinite(canonical) ? new Json.Numeral(canonical) : canonical;
            case BOOLEAN -> Boolean.valueOf(canonical);
            case BINARY -> Base64.getEncoder().encodeToString(HexFormat.of().parseHex(canonical));
            case DECIMAL, TEXT, UUID, DATE, TIME, TIMESTAMP, INSTANT, JSON, OTHER, UNSUPPORTED -> canonical;
        };
    }

    /** Returns the canonical text of a JSON value other than null, which may come from a column of another kind. */
    public String fromJson(Object json) {
        String text = json instanceof String string ? string : Json.write(json).utf8();
        if (this == BINARY) {
            return bytes(Json.string(json));
        }
        if (this == INTEGER && json instanceof Boolean flag) {
            return flag ? "1" : "0";
        }
        if (this != FLOAT && this != DOUBLE) {
            return canonical(text);
        }
        // Rounding to a float here would hide that the column cannot hold the value.
        String rounded = DOUBLE.canonical(text);
        if (!isFinite(text) || decimal(text).compareTo(decimal(rounded)) == 0) {
            return rounded;
        }
        BigDecimal given = decimal(text);
        BigDecimal error = given.subtract(new BigDecimal(floating(text))).abs();
        // Decimals are exact, whereas a JSON number stands for the nearest double if that has all its digits.
        if (json instanceof String ? error.signum() != 0 : error.compareTo(given.ulp()) >= 0) {
            throw new IllegalArgumentException("the number has more digits than a floating-point number keeps");
        }
        return rounded;
    }

    /**
     * Returns what followers up to release 0.8 may have stored for a value that {@link #fromJson} rejects: the nearest
     * double for a fraction, and Base64 without its surplus bits. Empty for all other values.
     */
    public Optional<Object> approximation(Object json) {
        if (this == BINARY && json instanceof String text) {
            String exact = Base64.getEncoder().encodeToString(decodeBase64(text));
            return exact.startsWith(text) ? Optional.empty() : Optional.of(exact);
        }
        if ((this == FLOAT || this == DOUBLE)
                && json instanceof Json.Numeral number
                && decimal(number.text()).scale() != 0) {
            String rounded = DOUBLE.canonical(number.text());
            return ValueComparison.holds(DOUBLE, rounded, json)
                    ? Optional.empty()
                    : Optional.of(DOUBLE.toJson(rounded));
        }
        return Optional.empty();
    }

    private static byte[] decodeBase64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("it is not Base64", e);
        }
    }

    /** The decoder alone also takes text whose last character has surplus bits, and drops them. */
    private static String bytes(String base64) {
        byte[] bytes = decodeBase64(base64);
        if (!Base64.getEncoder().encodeToString(bytes).startsWith(base64)) {
            throw new IllegalArgumentException("it is not Base64");
        }
        return HexFormat.of().formatHex(bytes);
    }

    static boolean isFinite(String number) {
        return !number.equals("NaN") && !number.equals("Infinity") && !number.equals("-Infinity");
    }

    static BigDecimal decimal(String text) {
        if (text.length() > 10 * EXPONENT_MAX) {
            throw new IllegalArgumentException("the number has too many digits");
        }
        BigDecimal number;
        try {
            number = new BigDecimal(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("it is not a number", e);
        }
        if (Math.abs((long) number.scale()) > EXPONENT_MAX) {
            throw new IllegalArgumentException("the exponent is out of range");
        }
        return number;
    }

    private static String integer(String text) {
        try {
            return decimal(text).toBigIntegerExact().toString();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("it is not an integer", e);
        }
    }

    private static double floating(String text) {
        if (isFinite(text) && Double.isInfinite(decimal(text).doubleValue())) {
            throw new IllegalArgumentException("the number is out of range");
        }
        return Double.parseDouble(text);
    }

    /** Rounding to a double first would change a few floats, such as 7.038531e-26. */
    private static float single(String text) {
        if (isFinite(text) && Float.isInfinite(decimal(text).floatValue())) {
            throw new IllegalArgumentException("the number is out of range");
        }
        return Float.parseFloat(text);
    }

    private static String bool(String text) {
        return switch (text) {
            case "true", "1" -> "true";
            case "false", "0" -> "false";
            default -> throw new IllegalArgumentException("it is not true, false, 1 or 0");
        };
    }

    /** Digits beyond microseconds, which no supported database stores, are dropped. */
    private static String time(String text) {
        Matcher time = matching(TIME_TEXT, text, "a time");
        String fraction = Objects.requireNonNullElse(time.group(3), "").replaceFirst("0+$", "");
        return time.group(1)
                + Objects.requireNonNullElse(time.group(2), ":00")
                + (fraction.isEmpty() ? "" : "." + fraction);
    }

    /** Works on the text where it can, because java.time rejects MySQL's zero dates. */
    private static String timestamp(String text, String zone) {
        if (text.equals("infinity") || text.equals("-infinity")) {
            return text;
        }
        Matcher parts = matching(TIMESTAMP_TEXT, text, "a timestamp");
        String local = parts.group(1) + "T" + time(Objects.requireNonNullElse(parts.group(2), "00:00"));
        String offset = parts.group(3);
        if (offset == null || offset.equals("Z")) {
            return local + zone + Objects.requireNonNullElse(parts.group(4), "");
        }
        try {
            return timestamp(OffsetDateTime.parse(local + offset).toInstant().toString(), zone);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("it is not a timestamp", e);
        }
    }

    private static Matcher matching(Pattern pattern, String text, String expected) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("it is not " + expected);
        }
        return matcher;
    }
}
