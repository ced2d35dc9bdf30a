package io.ratiskv.server.mvcc;

import static io.ratiskv.server.mvcc.KeyInterval.isBefore;

/**
 * A key range [from, to) in which no key exists.
 *
 * @param since no key of the range exists at this revision or a later one
 * @param rows an estimate of the deleted rows in it, which is the work that skipping it saves
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record EmptyRange(byte[] from, byte[] to, long since, int rows) {
    /** This object, its entry in a map, and the headers of its arrays. */
    private static final int OVERHEAD_BYTES = 112;

    boolean contains(byte[] key) {
        return !isBefore(key, from) && isBefore(key, to);
    }

    /** Joins this range with one that begins at its end. */
    EmptyRange followedBy(EmptyRange next) {
        return new EmptyRange(from, next.to, Math.max(since, next.since), rows + next.rows);
    }

    int sizeBytes() {
        return OVERHEAD_BYTES + from.length + to.length;
    }
}
