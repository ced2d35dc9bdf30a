package io.ratiskv.spring.internal.sync;

import io.ratiskv.spring.KvPositionException;
import io.ratiskv.spring.KvPositions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of position headers, with the highest position of each source. It does not use {@code kv-sql-sync}, so that
 * a service without that library can pass positions on. Not thread-safe.
 */
final class PositionList {
    static final int ITEMS_MAX = 32;
    static final int HEADER_CHARACTERS_MAX = 4_096;

    private static final String OPEN = ".open";
    private static final String SET = "[a-z0-9][a-z0-9_-]{0,39}";
    private static final Pattern POSITION = Pattern.compile("(" + SET + "\\.[0-9a-f]{8})\\.([1-9][0-9]{0,17})");

    /** The second form is the placeholder of an outbox, which its relay has not replaced. */
    private static final Pattern MISSING = Pattern.compile("(" + SET + ")(?:\\.open|@[\\w.*%+-]*)");

    private final Map<String, Long> numbersBySource = new TreeMap<>();

    /** The sets with writes that no position includes. */
    private final Set<String> open = new TreeSet<>();

    /** The messages of its exceptions do not repeat the header, because they go to logs and responses. */
    PositionList add(String header) {
        if (header.length() > HEADER_CHARACTERS_MAX) {
            throw malformed("has more than " + HEADER_CHARACTERS_MAX + " characters");
        }
        for (String item : header.split(",", -1)) {
            Matcher position = POSITION.matcher(item.strip());
            Matcher missing = MISSING.matcher(item.strip());
            if (position.matches()) {
                numbersBySource.merge(position.group(1), Long.parseLong(position.group(2)), Math::max);
            } else if (missing.matches()) {
                open.add(missing.group(1));
            } else if (!item.isBlank()) {
                throw malformed("is not a list of positions such as shop.3f2a9c1e.1798581234567890");
            }
        }
        if (numbersBySource.size() + open.size() > ITEMS_MAX) {
            throw malformed("has positions of more than " + ITEMS_MAX + " sets");
        }
        return this;
    }

    void addOpen(String set) {
        add(set + OPEN);
    }

    PositionList copy() {
        PositionList copy = new PositionList();
        copy.numbersBySource.putAll(numbersBySource);
        copy.open.addAll(open);
        return copy;
    }

    boolean isOpen(String set) {
        return open.contains(set);
    }

    /** Returns more than one position if several databases have a set of this name. */
    List<String> of(String set) {
        return positions().filter(position -> position.startsWith(set + ".")).toList();
    }

    /** Returns the value of the header, which may be empty. */
    String text() {
        return Stream.concat(positions(), open.stream().map(set -> set + OPEN)).collect(Collectors.joining(","));
    }

    private Stream<String> positions() {
        return numbersBySource.entrySet().stream().map(entry -> entry.getKey() + "." + entry.getValue());
    }

    private static KvPositionException malformed(String problem) {
        return new KvPositionException(
                KvPositionException.Reason.MALFORMED, "the header " + KvPositions.HEADER + " " + problem, null);
    }
}
