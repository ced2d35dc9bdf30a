package io.ratiskv.client;

/**
 * A key with its value and metadata at some revision.
 *
 * @param value the value; empty if only keys were requested
 * @param createRevision the revision at which the key was most recently created
 * @param modRevision the revision at which the key was last written
 * @param version the number of writes since the key was created, starting at 1
 * @param lease the lease that the key is attached to; 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

    /** Returns the key decoded as UTF-8. */
    public String keyText() {
        return key.utf8();
    }

    /** Returns the value decoded as UTF-8. */
    public String valueText() {
        return value.utf8();
    }
}
