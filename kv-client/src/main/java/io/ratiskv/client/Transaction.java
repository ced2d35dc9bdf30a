package io.ratiskv.client;

import io.ratiskv.client.internal.local.ManyReads;
import io.ratiskv.client.internal.local.PeekingTransaction;
import io.ratiskv.client.internal.local.TransactionPages;
import io.ratiskv.client.internal.local.ViewMapping;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One attempt of a {@link Kv#transact} body. The first read fixes the revision that all reads see. Writes are buffered
 * until the body returns, and are visible to the transaction's own reads.
 *
 * <p>A transaction is thread-safe: each call takes effect atomically. Its threads are not isolated from each other. The
 * body must wait for them, or return a future that does, because the transaction cannot be used after its commit.
 */
public interface Transaction {
    /**
     * Reads a key from the snapshot. If this transaction has written the key, returns that value, with revisions and
     * version 0, and with the lease or expiry that the key would have if the transaction committed now.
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
     * Like {@link #get(Bytes)} for many keys, which are fetched together. The result is unmodifiable, has the order of
     * the keys, and omits those that do not exist.
     */
    Map<Bytes, KeyValue> getAll(Bytes... keys);

    /** See {@link #getAll(Bytes...)}. */
    default Map<String, KeyValue> getAll(Collection<String> keys) {
        return ManyReads.byText(getAll(ManyReads.encoded(keys)));
    }

    /**
     * Starts a {@link #get(Bytes)} without waiting. It sees exactly the writes that precede this call. Started reads
     * are sent together when a thread joins one of them or has to wait for another read, and otherwise after about a
     * millisecond.
     *
     * <p>Callbacks run on a thread that waits for a read or on a background thread, <b>possibly at the same time</b>,
     * and may block or use the transaction. Started reads can conflict like any other. The commit waits for them and
     * for all their stages. An exception of a stage that is neither joined nor handled by a later stage fails the
     * transaction.
     */
    CompletableFuture<Optional<KeyValue>> getAsync(Bytes key);

    /** See {@link #getAsync(Bytes)}. */
    default CompletableFuture<Optional<KeyValue>> getAsync(String key) {
        return getAsync(Bytes.of(key));
    }

    /** Starts a {@link #range} without waiting; see {@link #getAsync(Bytes)}. */
    CompletableFuture<RangeResult> rangeAsync(Range range);

    /** Starts a {@link #peek(Range)} without waiting; see {@link #getAsync(Bytes)}. */
    CompletableFuture<RangeResult> peekAsync(Range range);

    /**
     * Reads a range from the snapshot, merged with this transaction's writes. The request may set the keys, the limit,
     * keysOnly and an order by key, and may come from {@link Range#after}. Any change in the part of the range that was
     * returned, including a new key, causes a conflict; a change beyond the limit does not.
     *
     * @throws InvalidArgumentException if another field is set
     */
    RangeResult range(Range range);

    /**
     * Returns the entries of {@link #range} as a stream, which reads pages on demand and must be consumed within the
     * transaction. Only the pages that were read can conflict.
     */
    default Stream<KeyValue> scan(Range range) {
        return ManyReads.stream(new TransactionPages(this::range, range));
    }

    /**
     * Like {@link #range}, but a change of these keys causes no conflict. The transaction can therefore commit although
     * the result is outdated, so do not use it for a value from which a write is computed.
     */
    RangeResult peek(Range range);

    /** Like {@link #get(Bytes)}, but without conflicts; see {@link #peek(Range)}. */
    default Optional<KeyValue> peek(Bytes key) {
        return peek(Range.key(key)).entries().stream().findFirst();
    }

    /** See {@link #peek(Bytes)}. */
    default Optional<KeyValue> peek(String key) {
        return peek(Bytes.of(key));
    }

    /** Returns a view of this transaction in which every read is a {@link #peek(Range) peek}. */
    default Transaction peeking() {
        return new PeekingTransaction(this);
    }

    /** Returns a view of this transaction that converts keys and values to and from the application's types. */
    default <K, V> TypedTransaction<K, V> view(Codec<K> keys, Codec<V> values) {
        return new TypedTransaction<>(this, new ViewMapping<>(keys, values));
    }

    /**
     * Writes a key with a lease or a time to live, which starts at the commit.
     *
     * @throws InvalidArgumentException if the put requests the previous state, which {@link #get(Bytes)} returns
     */
    void put(Put put);

    /**
     * Adds to a number when the transaction commits. The key is not read, so the add causes no conflict. If it is
     * rejected, the whole commit fails with {@link OutOfBoundsException}, {@link NotANumberException} or
     * {@link OverflowException}, and the body does not run again.
     *
     * <p>The calls on one key take effect in their order. Further adds are combined with this one, and the bounds of
     * each still apply to its own sum. Reading, writing or deleting the key afterwards reads it from the snapshot to
     * compute the sum, and so can conflict. A call that finds the sum rejected throws the exception at once, and has no
     * effect, so the earlier add still fails the commit. An add to a key that the transaction has already written or
     * deleted also throws at once.
     */
    void add(Add add);

    /** Adds without bounds; see {@link #add(Add)}. */
    default void add(String key, long delta) {
        add(Add.of(key, delta));
    }

    /** Writes a key, and removes its lease or expiry. To keep that, use {@link #putKeepingLease}. */
    void put(Bytes key, Bytes value);

    /**
     * Like {@link #put(Bytes, Bytes)} for an existing key, but the key keeps its lease or expiry. If this transaction
     * has already written the key, it keeps what that write has left.
     *
     * @throws KeyNotFoundException if this transaction has deleted the key
     */
    void putKeepingLease(Bytes key, Bytes value);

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
     * Deletes all keys that are in a range when the transaction commits, except those that it writes after this call.
     * The range is not read, and so causes no conflict.
     */
    void deleteRange(KeyRange keys);

    /**
     * Sends a message if and only if the transaction commits. It is sent in the same revision as the transaction's
     * writes, so its consumer sees them.
     */
    void send(Message message);

    /**
     * Settles a delivery if and only if the transaction commits. The commit fails if the cluster has revoked the
     * delivery.
     */
    void settle(Settlement settlement);

    /** Returns the revision that reads see; empty before the first read. */
    OptionalLong snapshotRevision();
}
