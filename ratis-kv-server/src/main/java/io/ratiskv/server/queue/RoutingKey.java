package io.ratiskv.server.queue;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A routing key, prepared for matching against patterns as in AMQP. Matching takes one step for each word of the
 * pattern and never backtracks: it tracks all prefixes of the key that the pattern has matched so far as a set of bits.
 */
final class RoutingKey {
    /** What a pattern matches before its first word: the empty prefix. */
    static final BigInteger START = BigInteger.ONE;

    private final int length;

    /** For each word, bit i is set if it stands at position i. The wildcards are present too. */
    private final Map<String, BigInteger> positions = new LinkedHashMap<>();

    /** Bits 0 to {@link #length}. */
    private final BigInteger allPrefixes;

    RoutingKey(String key) {
        List<String> words = words(key);
        length = words.size();
        positions.put("*", BigInteger.ZERO);
        positions.put("#", BigInteger.ZERO);
        for (int i = 0; i < length; i++) {
            positions.merge(words.get(i), BigInteger.ONE.shiftLeft(i), BigInteger::or);
        }
        allPrefixes = BigInteger.ONE.shiftLeft(length + 1).subtract(BigInteger.ONE);
    }

    /** Of a key or a pattern. Words may be empty; the empty text has none. */
    static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
    }

    /** The only words that a matching pattern can have. */
    Set<String> wanted() {
        return positions.keySet();
    }

    /**
     * Returns the prefixes that a pattern matches with one more word; zero if there is none.
     *
     * @param matched not zero
     */
    BigInteger after(BigInteger matched, String word) {
        return switch (word) {
            case "*" -> matched.shiftLeft(1).and(allPrefixes);
            case "#" -> allPrefixes.shiftLeft(matched.getLowestSetBit()).and(allPrefixes);
            default ->
                matched.and(positions.getOrDefault(word, BigInteger.ZERO)).shiftLeft(1);
        };
    }

    /** Whether the whole key is among these prefixes. */
    boolean isWhole(BigInteger matched) {
        return matched.testBit(length);
    }
}
