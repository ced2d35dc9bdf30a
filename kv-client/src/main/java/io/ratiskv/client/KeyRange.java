package io.ratiskv.client;

import io.ratiskv.client.internal.local.EmptyPrefix;

import static java.util.Objects.requireNonNull;

/**
 * A single key, or the keys from {@code start} (inclusive) to {@code end} (exclusive).
 *
 * @param start the first key
 * @param end the exclusive upper bound; empty for the single key {@code start}; one zero byte for no upper bound
 */
public record KeyRange(Bytes start, Bytes end) {
    static final Bytes TO_THE_LAST = Bytes.of(new byte[] {0});

    public KeyRange {
        requireNonNull(start, "start");
        requireNonNull(end, "end");
    }

    /** Returns the range of a single key. */
    public static KeyRange key(String key) {
        return key(Bytes.of(key));
    }

    /** Returns the range of a single key. */
    public static KeyRange key(byte[] key) {
        return key(Bytes.of(key));
    }

    /** Returns the range of a single key. */
    public static KeyRange key(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /** See {@link #prefix(Bytes)}. */
    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.of(prefix));
    }

    /** See {@link #prefix(Bytes)}. */
    public static KeyRange prefix(byte[] prefix) {
        return prefix(Bytes.of(prefix));
    }

    /**
     * Returns the range of keys that start with {@code prefix}. With an empty prefix, it can be read and watched like
     * {@link #all}, but a delete, a grant or a protection throws {@link InvalidArgumentException}.
     */
    public static KeyRange prefix(Bytes prefix) {
        return prefix.isEmpty() ? new KeyRange(EmptyPrefix.BOUND, EmptyPrefix.BOUND) : new KeyRange(prefix, prefix.prefixEnd());
    }

    /** See {@link #between(Bytes, Bytes)}. */
    public static KeyRange between(String start, String end) {
        return between(Bytes.of(start), Bytes.of(end));
    }

    /** See {@link #between(Bytes, Bytes)}. */
    public static KeyRange between(byte[] start, byte[] end) {
        return between(Bytes.of(start), Bytes.of(end));
    }

    /**
     * Returns the range from {@code start} (inclusive) to {@code end} (exclusive).
     *
     * @throws InvalidArgumentException if {@code end} is not greater than {@code start}
     */
    public static KeyRange between(Bytes start, Bytes end) {
        if (start.compareTo(end) >= 0) {
            throw new InvalidArgumentException("range.end", "the end " + end + " is not after the start " + start);
        }
        return new KeyRange(start, end);
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(TO_THE_LAST, TO_THE_LAST);
    }

    /** See {@link #atOrAbove(Bytes)}. */
    public KeyRange atOrAbove(String key) {
        return atOrAbove(Bytes.of(key));
    }

    /**
     * Returns the part of this range that consists of {@code key} and greater keys.
     *
     * @param key a whole key, including the prefix of the range
     * @throws InvalidArgumentException if the whole range is below the key
     */
    public KeyRange atOrAbove(Bytes key) {
        if (key.compareTo(start) <= 0) {
            return this;
        }
        if (!contains(key)) {
            throw new InvalidArgumentException(
                    "range.start", "all of " + this + " is below " + key + "; pass a whole key within the range");
        }
        return new KeyRange(key, end);
    }

    /** See {@link #below(Bytes)}. */
    public KeyRange below(String key) {
        return below(Bytes.of(key));
    }

    /**
     * Returns the part of this range that consists of the keys less than {@code key}.
     *
     * @param key a whole key, including the prefix of the range
     * @throws InvalidArgumentException if no part of the range is below the key
     */
    public KeyRange below(Bytes key) {
        if (key.compareTo(start) <= 0 || key.equals(TO_THE_LAST)) {
            throw new InvalidArgumentException(
                    "range.end", "no part of " + this + " is below " + key + "; pass a whole key within the range");
        }
        return contains(key) ? new KeyRange(start, key) : this;
    }

    /** Returns whether the range is the single key {@code start}. */
    public boolean isSingleKey() {
        return end.isEmpty();
    }

    /** Returns whether the range has no upper bound. */
    public boolean isOpenEnded() {
        return end.equals(TO_THE_LAST);
    }

    /** Returns whether the key is in the range. */
    public boolean contains(Bytes key) {
        if (isSingleKey()) {
            return key.equals(start);
        }
        return key.compareTo(start) >= 0 && (isOpenEnded() || key.compareTo(end) < 0);
    }
}
