package io.ratiskv.jepsen.history;

/** A request of the phantom workload, which inserts a key into a range if the same transaction finds room in it. */
public sealed interface PhantomRequest {
    /** Which range. */
    String range();

    /**
     * Counts the keys of the range and puts one more in if there are fewer than its limit.
     *
     * @param range its name
     * @param key what would be put in; unique in a history
     */
    record Claim(String range, String key) implements PhantomRequest {}

    /**
     * Reads the range.
     *
     * @param range its name
     */
    record Count(String range) implements PhantomRequest {}
}
