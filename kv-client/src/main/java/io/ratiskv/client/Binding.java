package io.ratiskv.client;

/**
 * A queue's subscription to those messages of a topic whose {@linkplain Message#routingKey(String) routing keys} match
 * a pattern.
 *
 * @param pattern up to 32 words separated by dots, and up to 255 bytes. The word {@code *} matches exactly one word of
 *     a routing key, and {@code #} matches zero or more words
 */
public record Binding(String topic, String queue, String pattern) {
    /** The pattern that matches every message, including those without a routing key. */
    public static final String ALL = "#";
}
