package io.ratiskv.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A key with its value and metadata at some revision.
 *
 * @param value the value; empty if only keys were requested
 * @param createRevision the revision at which the key was most recently created
 * @param modRevision the revision at which the key was last written
 * @param version the number of writes since the key was created, starting at 1
 * @param lease the lease that the key is attached to; 0 for none
 * @param expiresAt when the key's {@linkplain Put#withTtl time to live} ends, by the clock of the leader that set it
 */
public record KeyValue(
        Bytes key,
        Bytes value,
        long createRevision,
        long modRevision,
        long version,
        long lease,
        Optional<Instant> expiresAt) {

    /** Creates an entry without a time to live. */
    public KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
        this(key, value, createRevision, modRevision, version, lease, Optional.empty());
    }

    /** Returns the key decoded as UTF-8. */
    public String keyText() {
        return key.utf8();
    }

    /** Returns the value decoded as UTF-8. */
    public String valueText() {
        return value.utf8();
    }
}
