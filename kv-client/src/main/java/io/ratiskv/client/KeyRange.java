package io.ratiskv.client;

import static io.ratiskv.client.KeyRangeValue.TO_THE_LAST;

import io.ratiskv.client.internal.local.EmptyPrefix;

/**
 * A single key, or the keys from {@code start} (inclusive) to {@code end} (exclusive).
 */
public sealed interface KeyRange permits KeyRangeValue {
    /** Returns the first key. */
    Bytes start();

    /** Returns the exclusive upper bound; empty for the single key {@code start}; one zero byte for no upper bound. */
    Bytes end();

    /** Returns the range with exactly this {@link #start} and {@link #end}, which are not checked. */
    static KeyRange of(Bytes start, Bytes end) {
        return new KeyRangeValue(start, end);
    }

    /** Returns the range of a single key. */
    static KeyRange key(String key) {
        return key(Bytes.of(key));
    }

    /** Returns the range of a single key. */
    static KeyRange key(byte[] key) {
        return key(Bytes.of(key));
    }

    /** Returns the range of a single key. */
    static KeyRange key(Bytes key) {
        return new KeyRangeValue(key, Bytes.EMPTY);
    }

    /** See {@link #prefix(Bytes)}. */
    static KeyRange prefix(String prefix) {
        return prefix(Bytes.of(prefix));
    }

    /** See {@link #prefix(Bytes)}. */
    static KeyRange prefix(byte[] prefix) {
        return prefix(Bytes.of(prefix));
    }

    /**
     * Returns the range of keys that start with {@code prefix}. With an empty prefix, it can be read and watched like
     * {@link #all}, but a delete, a grant or a protection throws {@link InvalidArgumentException}.
     */
    static KeyRange prefix(Bytes prefix) {
        return prefix.isEmpty()
                ? new KeyRangeValue(EmptyPrefix.BOUND, EmptyPrefix.BOUND)
                : new KeyRangeValue(prefix, prefix.prefixEnd());
    }

    /** See {@link #between(Bytes, Bytes)}. */
    static KeyRange between(String start, String end) {
        return between(Bytes.of(start), Bytes.of(end));
    }

    /** See {@link #between(Bytes, Bytes)}. */
    static KeyRange between(byte[] start, byte[] end) {
        return between(Bytes.of(start), Bytes.of(end));
    }

    /**
     * Returns the range from {@code start} (inclusive) to {@code end} (exclusive).
     *
     * @throws InvalidArgumentException if {@code end} is not greater than {@code start}
     */
    static KeyRange between(Bytes start, Bytes end) {
        if (start.compareTo(end) >= 0) {
            throw new InvalidArgumentException("range.end", "the end " + end + " is not after the start " + start);
        }
        return new KeyRangeValue(start, end);
    }

    /** Returns the range of all keys. */
    static KeyRange all() {
        return new KeyRangeValue(TO_THE_LAST, TO_THE_LAST);
    }

    /** See {@link #atOrAbove(Bytes)}. */
    default KeyRange atOrAbove(String key) {
        return atOrAbove(Bytes.of(key));
    }

    /**
     * Returns the part of this range that consists of {@code key} and greater keys.
     *
     * @param key a whole key, including the prefix of the range
     * @throws InvalidArgumentException if the whole range is below the key
     */
    default KeyRange atOrAbove(Bytes key) {
        if (key.compareTo(start()) <= 0) {
            return this;
        }
        if (!contains(key)) {
            throw new InvalidArgumentException(
                    "range.start", "all of " + this + " is below " + key + "; pass a whole key within the range");
        }
        return new KeyRangeValue(key, end());
    }

    /** See {@link #below(Bytes)}. */
    default KeyRange below(String key) {
        return below(Bytes.of(key));
    }

    /**
     * Returns the part of this range that consists of the keys less than {@code key}.
     *
     * @param key a whole key, including the prefix of the range
     * @throws InvalidArgumentException if no part of the range is below the key
     */
    default KeyRange below(Bytes key) {
        if (key.compareTo(start()) <= 0 || key.equals(TO_THE_LAST)) {
            throw new InvalidArgumentException(
                    "range.end", "no part of " + this + " is below " + key + "; pass a whole key within the range");
        }
        return contains(key) ? new KeyRangeValue(start(), key) : this;
    }

    /** Returns whether the range is the single key {@code start}. */
    default boolean isSingleKey() {
        return end().isEmpty();
    }

    /** Returns whether the range has no upper bound. */
    default boolean isOpenEnded() {
        return end().equals(TO_THE_LAST);
    }

    /** Returns whether the key is in the range. */
    default boolean contains(Bytes key) {
        if (isSingleKey()) {
            return key.equals(start());
        }
        return key.compareTo(start()) >= 0 && (isOpenEnded() || key.compareTo(end()) < 0);
    }
}
