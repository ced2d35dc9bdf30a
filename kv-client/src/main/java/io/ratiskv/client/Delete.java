package io.ratiskv.client;

/**
 * A request to delete one key or a range of keys. Immutable.
 */
public sealed interface Delete extends Op permits DeleteValue {
    /** Returns the keys. */
    KeyRange range();

    /** Returns whether the result includes the deleted entries. */
    boolean wantsPrevious();

    /** Returns a request to delete one key. */
    static Delete key(String key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to delete one key. */
    static Delete key(byte[] key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to delete one key. */
    static Delete key(Bytes key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to delete all keys with this prefix, which must not be empty. */
    static Delete prefix(String prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /** Returns a request to delete a range. */
    static Delete of(KeyRange range) {
        return new DeleteValue(range, false);
    }

    /** Includes the deleted entries in the result. */
    default Delete returningPrevious() {
        return new DeleteValue(range(), true);
    }
}
