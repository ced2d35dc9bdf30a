package io.ratiskv.protocol.settings;

import io.ratiskv.protocol.units.InvalidQuantityException;
import io.ratiskv.protocol.units.Units;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses and prints the values of a setting. Bounds are inclusive.
 *
 * @param accepts describes the values and their bounds
 * @param parser throws {@link IllegalArgumentException} with a message that completes the sentence "key = value ..."
 */
public record ValueType<T>(String accepts, Function<String, T> parser, Function<T, String> printer) {
    /** A flag without a value means true. */
    public static final ValueType<Boolean> BOOLEAN = of("true or false", ValueType::bool);

    /** A name that is safe in a file name, a Raft peer id, a log line and a shell word. */
    public static final ValueType<String> NAME = of("name", ValueType::name);

    /** A path, which is made absolute. */
    public static final ValueType<Path> PATH = of("path", ValueType::path);

    public static <T> ValueType<T> of(String accepts, Function<String, T> parser) {
        return new ValueType<>(accepts, parser, String::valueOf);
    }

    public static ValueType<Integer> count(int min, int max) {
        ValueType<Long> number = of("number", ValueType::number);
        ValueType<Long> wide = between(number, String.valueOf(min), String.valueOf(max));
        return of(wide.accepts, wide.parser.andThen(Long::intValue));
    }

    /** A size in bytes, written as a plain number or with KiB, MiB, GiB or TiB. */
    public static ValueType<Long> bytes(String min, String max) {
        return between(new ValueType<Long>("size", quantity(Units::parseBytes), Units::exactBytes), min, max);
    }

    /** A duration, written with ms, s, m, h or d. */
    public static ValueType<Duration> duration(String min, String max) {
        return between(
                new ValueType<Duration>("duration", quantity(Units::parseDuration), Units::exactDuration), min, max);
    }

    /** One of the constants of an enum, written in kebab case. */
    public static <E extends Enum<E>> ValueType<E> choice(Class<E> type) {
        List<E> constants = List.of(type.getEnumConstants());
        String words = constants.stream().map(ValueType::word).collect(Collectors.joining(" or "));
        Function<String, E> parser = text -> constants.stream()
                .filter(constant -> word(constant).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("is not " + words));
        return new ValueType<>(words, parser, ValueType::word);
    }

    public T parse(String text) {
        return parser.apply(text);
    }

    /** Returns the type of a comma-separated list of these values. */
    public ValueType<List<T>> list() {
        return new ValueType<>(
                accepts,
                text -> Stream.of(text.split(",", -1))
                        .map(String::trim)
                        .map(parser)
                        .toList(),
                values -> values.stream().map(printer).collect(Collectors.joining(",")));
    }

    ValueType<Optional<T>> optional() {
        return new ValueType<>(
                accepts,
                parser.andThen(Optional::of),
                value -> value.map(printer).orElse(""));
    }

    private static <T extends Comparable<T>> ValueType<T> between(ValueType<T> type, String min, String max) {
        Function<String, T> parser = text -> {
            T value = type.parse(text);
            if (value.compareTo(type.parse(min)) < 0 || value.compareTo(type.parse(max)) > 0) {
                throw new IllegalArgumentException("must be between " + min + " and " + max);
            }
            return value;
        };
        return new ValueType<>(type.accepts + ", " + min + " to " + max, parser, type.printer);
    }

    /** Omits the text from the parser's message, because the report of an invalid setting already quotes it. */
    private static <T> Function<String, T> quantity(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (InvalidQuantityException e) {
                throw new IllegalArgumentException(e.problem(), e);
            }
        };
    }

    private static Long number(String text) {
        try {
            return Long.valueOf(text.replace("_", ""));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("is not a whole number", e);
        }
    }

    private static boolean bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("is neither true nor false");
        };
    }

    private static String name(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw new IllegalArgumentException("is not a name: 1 to 64 letters, digits, dots, underscores or hyphens,"
                    + " the first a letter or digit");
        }
        return text;
    }

    private static Path path(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("is empty");
        }
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("is not a path: " + e.getReason(), e);
        }
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
