package io.ratiskv.client;

import io.ratiskv.client.internal.local.EmptyPrefix;

import static java.util.Objects.requireNonNull;

/**
 * A request to delete one key or a range of keys. Immutable.
 *
 * @param wantsPrevious whether the result includes the deleted entries
 */
public record Delete(KeyRange range, boolean wantsPrevious) implements Op {

    public Delete {
        requireNonNull(range, "range");
        EmptyPrefix.refuse(range, "delete.prefix", "delete");
    }

    /** Returns a request to delete one key. */
    public static Delete key(String key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to delete one key. */
    public static Delete key(byte[] key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to delete one key. */
    public static Delete key(Bytes key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to delete all keys with this prefix, which must not be empty. */
    public static Delete prefix(String prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /** Returns a request to delete a range. */
    public static Delete of(KeyRange range) {
        return new Delete(range, false);
    }

    /** Includes the deleted entries in the result. */
    public Delete returningPrevious() {
        return new Delete(range, true);
    }
}
