package io.ratiskv.client;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * One attempt of a {@link Kv#transact} body. The first read fixes the revision that all reads see. Writes are buffered
 * until the body returns, and are visible to the transaction's own reads. A transaction is not thread-safe, and cannot
 * be used after the body has returned.
 */
public interface Transaction {
    /**
     * Reads a key from the snapshot. If this transaction has written the key, returns that value, with revisions and
     * version 0.
     */
    Optional<KeyValue> get(Bytes key);

    /** See {@link #get(Bytes)}. */
    default Optional<KeyValue> get(String key) {
        return get(Bytes.of(key));
    }

    /** See {@link #get(Bytes)}. */
    default Optional<KeyValue> get(byte[] key) {
        return get(Bytes.of(key));
    }

    /**
     * Reads a range from the snapshot, merged with this transaction's writes. Only the keys, limit and keysOnly of the
     * request may be set. Any change in the part of the range that was read, including a new key, causes a conflict.
     *
     * @throws InvalidArgumentException if another field is set
     */
    RangeResult range(Range range);

    /** Writes a key and detaches it from its lease. To keep the lease, use {@link #putKeepingLease}. */
    void put(Bytes key, Bytes value);

    /**
     * Like {@link #put(Bytes, Bytes)} for an existing key, but the key stays attached to its lease.
     *
     * @throws UnsupportedOperationException if the implementation does not support leases
     */
    default void putKeepingLease(Bytes key, Bytes value) {
        throw new UnsupportedOperationException("putKeepingLease");
    }

    /** See {@link #put(Bytes, Bytes)}. */
    default void put(String key, String value) {
        put(Bytes.of(key), Bytes.of(value));
    }

    /** See {@link #put(Bytes, Bytes)}. */
    default void put(byte[] key, byte[] value) {
        put(Bytes.of(key), Bytes.of(value));
    }

    /** Deletes a key when the transaction commits. */
    void delete(Bytes key);

    /** Deletes a key when the transaction commits. */
    default void delete(String key) {
        delete(Bytes.of(key));
    }

    /** Deletes a key when the transaction commits. */
    default void delete(byte[] key) {
        delete(Bytes.of(key));
    }

    /**
     * Sends a message if and only if the transaction commits. It is sent in the same revision as the transaction's
     * writes, so its consumer sees them.
     *
     * @throws UnsupportedOperationException if the implementation does not support queues
     */
    default void send(Message message) {
        throw new UnsupportedOperationException("send");
    }

    /**
     * Settles a delivery if and only if the transaction commits. The commit fails if the cluster has revoked the
     * delivery.
     *
     * @throws UnsupportedOperationException if the implementation does not support queues
     */
    default void settle(Settlement settlement) {
        throw new UnsupportedOperationException("settle");
    }

    /** Returns the revision that reads see; empty before the first read. */
    OptionalLong snapshotRevision();
}
