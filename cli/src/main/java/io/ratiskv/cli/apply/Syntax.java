package io.ratiskv.cli.apply;

import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Quota;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.protocol.units.Units;
import java.math.BigDecimal;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the values of the file. A parser throws {@link IllegalArgumentException} with the reason. */
final class Syntax {
    static final Pattern SERVICE_ACCOUNT = Pattern.compile("([a-z0-9-]+)/([a-z0-9.-]+)");

    private static final int NAME_BYTES_MAX = 255;
    private static final int KEY_BYTES_MAX = 16_384;
    private static final int PATTERN_WORDS_MAX = 32;

    /** What the YAML reader would reject or take for a variable. */
    private static final Pattern UNSAFE = Pattern.compile("[^!-~\\p{L}]|[{\\\\]|(?<=^jdbc):");

    private Syntax() {}

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E>> E oneOf(List<E> values, String text) {
        List<String> words = values.stream().map(Syntax::word).toList();
        require(words.contains(text), "'" + text + "' is not one of " + String.join(", ", words));
        return values.get(words.indexOf(text));
    }

    static long count(String text, long max) {
        require(text.matches("[1-9][0-9]*"), "'" + text + "' is not a positive whole number; write only digits");
        require(new BigDecimal(text).compareTo(BigDecimal.valueOf(max)) <= 0, "the maximum is " + max);
        return Long.parseLong(text);
    }

    static long size(String text) {
        long bytes = Units.parseBytes(text);
        require(bytes > 0, "must be more than 0");
        return bytes;
    }

    static String name(String text) {
        Bytes bytes = Quoting.unescape(text);
        String name = Quoting.asText(bytes).orElse("");
        require(
                !name.isEmpty()
                        && bytes.length() <= NAME_BYTES_MAX
                        && name.chars().noneMatch(Character::isISOControl),
                "a name must be text of 1 to " + NAME_BYTES_MAX + " bytes without control characters");
        return name;
    }

    static String pattern(String text) {
        String pattern = name(text);
        List<String> words = List.of(pattern.split("\\.", -1));
        require(words.size() <= PATTERN_WORDS_MAX, "a pattern has at most " + PATTERN_WORDS_MAX + " words");
        require(
                words.stream().allMatch(word -> word.matches("[*#]|[^*#]*")),
                "* and # stand for whole words between dots, as in order.*");
        return pattern;
    }

    static TokenSubject serviceAccount(String text) {
        Matcher parts = SERVICE_ACCOUNT.matcher(text);
        require(parts.matches(), "'" + text + "' is not NAMESPACE/NAME, in lower case");
        TokenSubject account = TokenSubject.serviceAccount(parts.group(1), parts.group(2));
        return new TokenSubject(account.issuer(), name(account.subject()));
    }

    static KeyRange range(String text) {
        String[] ends = text.split(" \\.\\. ", 2);
        if (ends.length == 2) {
            require(!ends[0].isEmpty(), "the range has no start");
            return ends[1].equals("*")
                    ? KeyRange.all().atOrAbove(key(ends[0]))
                    : KeyRange.between(key(ends[0]), key(ends[1]));
        }
        if (text.equals("*")) {
            return KeyRange.all();
        }
        return text.endsWith("*")
                ? KeyRange.prefix(key(text.substring(0, text.length() - 1)))
                : KeyRange.key(key(text));
    }

    private static Bytes key(String text) {
        require(
                !text.contains("*") && !text.contains(" "),
                "write NAME, PREFIX* or START .. END, with commas between them; within a name, write a space as \\x20"
                        + " and an asterisk as \\x2a");
        Bytes key = Quoting.unescape(text);
        require(key.length() <= KEY_BYTES_MAX, "a key has at most " + KEY_BYTES_MAX + " bytes");
        return key;
    }

    static String text(KeyRange range) {
        String start = text(range.start()).replace("*", "\\x2a");
        if (range.isSingleKey()) {
            return start;
        }
        if (range.equals(KeyRange.all())) {
            return "*";
        }
        return range.equals(KeyRange.prefix(range.start()))
                ? start + "*"
                : start + " .. "
                        + (range.isOpenEnded() ? "*" : text(range.end()).replace("*", "\\x2a"));
    }

    static String text(Quota quota) {
        return quota.resource() == Quota.Resource.BYTES
                ? Units.exactBytes(quota.limit())
                : Long.toString(quota.limit());
    }

    static String text(String name) {
        return text(Bytes.of(name));
    }

    private static String text(Bytes bytes) {
        return Quoting.asText(bytes)
                .filter(text -> Normalizer.isNormalized(text, Normalizer.Form.NFC))
                .map(text -> UNSAFE.matcher(text)
                        .replaceAll(found -> Matcher.quoteReplacement(hex(Bytes.of(found.group())))))
                .orElseGet(() -> hex(bytes));
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().withPrefix("\\x").formatHex(bytes.toArray());
    }
}
