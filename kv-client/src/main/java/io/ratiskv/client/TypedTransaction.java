package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.TypedKv.Entry;
import io.ratiskv.client.internal.local.UpdateLock;
import io.ratiskv.client.internal.local.ViewMapping;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A view of a {@link Transaction} that uses the application's types for keys and values. Get one from
 * {@link TypedKv#in} or {@link Transaction#view}. It can be used only where and while its transaction can.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TypedTransaction<K, V> {
    private final Transaction tx;
    private final ViewMapping<K, V> mapping;

    TypedTransaction(Transaction tx, ViewMapping<K, V> mapping) {
        this.tx = tx;
        this.mapping = mapping;
    }

    /** Returns the key's value; empty if it does not exist. */
    public Optional<V> get(K key) {
        return tx.get(mapping.key(key)).map(mapping::value);
    }

    /** Returns the key's value with its modification revision, which is 0 if this transaction has written it. */
    public Optional<Entry<K, V>> entry(K key) {
        return tx.get(mapping.key(key)).map(found -> TypedKv.entryOf(mapping, found));
    }

    /** Reads many keys together; see {@link Transaction#getAll(Bytes...)}. */
    public Map<K, V> getAll(Collection<? extends K> keys) {
        return mapping.getAll(keys, tx::getAll);
    }

    /** Starts a {@link #get} without waiting; see {@link Transaction#getAsync(Bytes)}. */
    public CompletableFuture<Optional<V>> getAsync(K key) {
        return tx.getAsync(mapping.key(key)).thenApply(found -> found.map(mapping::value));
    }

    /**
     * Replaces a key's value, and keeps its lease or expiry. An add that the transaction makes to the key while the
     * function runs is applied to the new value.
     *
     * @param change must not return null, or wait for an update by another thread of the transaction
     * @return the new value; empty if the key does not exist, in which case nothing is written
     */
    public Optional<V> update(K key, UnaryOperator<V> change) {
        return modify(key, found -> found.map(entry -> replace(key, entry, change)));
    }

    /** Like {@link #update(Object, UnaryOperator)}, but creates an absent key as if it had held {@code initial}. */
    public V update(K key, V initial, UnaryOperator<V> change) {
        return modify(key, found -> {
            if (found.isPresent()) {
                return replace(key, found.get(), change);
            }
            // The function gets a copy, because it may modify its argument and run again.
            V value = changed(
                    mapping.values().decode(mapping.values().encode(initial).clone()), change);
            put(key, value);
            return value;
        });
    }

    private V replace(K key, KeyValue found, UnaryOperator<V> change) {
        V value = changed(mapping.value(found), change);
        putKeepingLease(key, value);
        return value;
    }

    private V changed(V value, UnaryOperator<V> change) {
        return requireNonNull(change.apply(value), "the function of an update returned null; the key is unchanged");
    }

    /** Excludes the transaction's other threads between a read and the write that follows from it. */
    private <T> T modify(K key, Function<Optional<KeyValue>, T> write) {
        Bytes stored = mapping.key(key);
        // Fills the cache, so that the other threads do not wait for a fetch.
        tx.get(stored);
        return UpdateLock.run(tx, () -> write.apply(tx.get(stored)));
    }

    /** Writes a key, and replaces its lease or expiry with the view's time to live, or with none. */
    public void put(K key, V value) {
        Put put = mapping.put(key, value);
        if (put.ttl().isPresent()) {
            tx.put(put);
        } else {
            tx.put(put.key(), put.value());
        }
    }

    /** Writes a key with a {@linkplain Put#withTtl time to live}, which starts at the commit. */
    public void put(K key, V value, Duration ttl) {
        tx.put(mapping.put(key, value).withTtl(ttl));
    }

    /** Writes an existing key, which keeps its lease or expiry. */
    public void putKeepingLease(K key, V value) {
        tx.putKeepingLease(mapping.key(key), Bytes.of(mapping.values().encode(value)));
    }

    /** Reads the key, writes {@code value} if it does not exist, and returns whether it did so. */
    public boolean putIfAbsent(K key, V value) {
        return modify(key, found -> {
            if (found.isEmpty()) {
                put(key, value);
            }
            return found.isEmpty();
        });
    }

    /** Like {@link #putIfAbsent(Object, Object)}, with a time to live that starts at the commit. */
    public boolean putIfAbsent(K key, V value, Duration ttl) {
        Put.checkTtl("put.ttl", Optional.of(ttl));
        return new TypedTransaction<>(tx, mapping.withTtl(ttl)).putIfAbsent(key, value);
    }

    /** Adds to a number, without reading it; see {@link Transaction#add(Add)} and {@link TypedKv#add}. */
    public void add(K key, long delta) {
        tx.add(mapping.add(key, delta));
    }

    /** Deletes a key, without reading it. */
    public void delete(K key) {
        tx.delete(mapping.key(key));
    }

    /** Deletes a range, without reading it; see {@link Transaction#deleteRange}. */
    public void deleteRange(KeyRange keys) {
        tx.deleteRange(mapping.deleted(keys));
    }

    /** Returns the entries of a range; see {@link Transaction#scan}. */
    public Stream<Entry<K, V>> scan(Range range) {
        return tx.scan(RangeValue.storedBy(range, mapping)).map(found -> TypedKv.entryOf(mapping, found));
    }

    /** Reads one page, whose size is the limit of the range. See {@link Range#afterCursor}. */
    public Page<Entry<K, V>> page(Range range) {
        return TypedKv.pageOf(mapping, range, tx.range(RangeValue.storedBy(range, mapping)));
    }

    /** Starts a {@link #page} without waiting; see {@link Transaction#getAsync(Bytes)}. */
    public CompletableFuture<Page<Entry<K, V>>> pageAsync(Range range) {
        return tx.rangeAsync(RangeValue.storedBy(range, mapping))
                .thenApply(found -> TypedKv.pageOf(mapping, range, found));
    }
}
