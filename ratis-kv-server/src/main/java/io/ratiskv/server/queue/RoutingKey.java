package io.ratiskv.server.queue;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A routing key, prepared for matching against patterns as in AMQP. Matching takes one step for each word of the
 * pattern and never backtracks: it tracks all prefixes of the key that the pattern has matched so far as a set of bits.
 */
final class RoutingKey {
    private final int length;

    /** For each word, bit i is set if it stands at position i. */
    private final Map<String, BigInteger> positions = new LinkedHashMap<>();

    /** Bits 0 to {@link #length}. */
    private final BigInteger allPrefixes;

    RoutingKey(String key) {
        List<String> words = words(key);
        length = words.size();
        for (int i = 0; i < length; i++) {
            positions.merge(words.get(i), BigInteger.ONE.shiftLeft(i), BigInteger::or);
        }
        allPrefixes = BigInteger.ONE.shiftLeft(length + 1).subtract(BigInteger.ONE);
    }

    /** Of a key or a pattern. Words may be empty; the empty text has none. */
    static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
    }

    boolean matches(List<String> pattern) {
        BigInteger matched = BigInteger.ONE;
        for (String word : pattern) {
            matched = switch (word) {
                case "*" -> matched.shiftLeft(1).and(allPrefixes);
                case "#" -> allPrefixes.shiftLeft(matched.getLowestSetBit()).and(allPrefixes);
                default ->
                    matched.and(positions.getOrDefault(word, BigInteger.ZERO)).shiftLeft(1);
            };
            if (matched.signum() == 0) {
                return false;
            }
        }
        return matched.testBit(length);
    }
}
