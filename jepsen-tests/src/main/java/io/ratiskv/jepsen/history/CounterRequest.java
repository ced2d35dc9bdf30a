package io.ratiskv.jepsen.history;

/**
 * A request to a counter. The response is the counter's value immediately afterwards, which may be unknown for an add.
 */
public sealed interface CounterRequest {
    /** Which counter. */
    String key();

    /**
     * Adds.
     *
     * @param key of the counter
     * @param delta not zero
     */
    record Add(String key, long delta) implements CounterRequest {}

    /**
     * Reads the value.
     *
     * @param key the counter
     */
    record Read(String key) implements CounterRequest {}
}
