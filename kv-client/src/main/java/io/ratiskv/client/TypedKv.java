package io.ratiskv.client;

import io.ratiskv.client.internal.local.Fenced;
import io.ratiskv.client.internal.local.LabeledBody;
import io.ratiskv.client.internal.local.TypedWatch;
import io.ratiskv.client.internal.local.ViewMapping;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A view of a {@link Kv} that uses the application's types for keys and values. It is immutable and thread-safe if its
 * codecs are.
 *
 * <p>Each call is a separate commit, and so is refused in the body of {@link Kv#transact}. Use {@link #in} there.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class TypedKv<K, V> {
    private final Kv kv;
    private final ViewMapping<K, V> mapping;

    TypedKv(Kv kv, ViewMapping<K, V> mapping) {
        this.kv = kv;
        this.mapping = mapping;
    }

    /**
     * A key with its value and modification revision.
     *
     * @param modRevision the revision at which the key was last written
     * @param expiresAt see {@link KeyValue#expiresAt}
     */
    public record Entry<K, V>(K key, V value, long modRevision, Optional<Instant> expiresAt) {}

    /**
     * Returns a view that stores its keys under a prefix, which follows that of this view. Its keys, ranges and cursors
     * omit the prefix, so {@link Range#all} selects the whole view. End the prefix with a separator. If it is
     * empty, the whole view cannot be deleted.
     */
    public TypedKv<K, V> withPrefix(String prefix) {
        return new TypedKv<>(kv, mapping.withPrefix(Bytes.of(prefix)));
    }

    /**
     * Returns a view whose writes have this {@linkplain Put#withTtl time to live} unless they specify another. An
     * {@code update} applies it only when it creates the key.
     */
    public TypedKv<K, V> withTtl(Duration ttl) {
        Put.checkTtl("put.ttl", Optional.of(ttl));
        return new TypedKv<>(kv, mapping.withTtl(ttl));
    }

    /**
     * Returns a view with the same codecs, prefix and time to live whose calls are part of a transaction.
     *
     * @throws IllegalStateException if this view has a fencing token that the transaction lacks
     */
    public TypedTransaction<K, V> in(Transaction tx) {
        if (!Fenced.of(tx).containsAll(Fenced.of(kv))) {
            throw new IllegalStateException("the view has a fencing token that the transaction lacks, so its writes"
                    + " would not be checked; start the transaction with db.withFences(token).transact(...)");
        }
        return new TypedTransaction<>(tx, mapping);
    }

    /** Reads many keys at one revision; see {@link Kv#getAll(Bytes...)}. */
    public Map<K, V> getAll(Collection<? extends K> keys) {
        return mapping.getAll(keys, kv::getAll);
    }

    /**
     * Atomically replaces a key's value, in a {@linkplain Kv#transact transaction}. The key keeps its lease or expiry.
     *
     * @param change runs again after a conflict, and must neither return null nor call the client
     * @return the new value; empty if the key does not exist, in which case nothing is written
     */
    public Optional<V> update(K key, UnaryOperator<V> change) {
        return kv.transact(new LabeledBody<>(change.getClass(), tx -> in(tx).update(key, change)));
    }

    /** Like {@link #update(Object, UnaryOperator)}, but creates an absent key as if it had held {@code initial}. */
    public V update(K key, V initial, UnaryOperator<V> change) {
        return kv.transact(new LabeledBody<>(change.getClass(), tx -> in(tx).update(key, initial, change)));
    }

    /** Returns the key's value; empty if it does not exist. */
    public Optional<V> get(K key) {
        return kv.get(mapping.key(key)).map(mapping::value);
    }

    /** Returns the key's value together with the revision that {@link #compareAndSet} takes. */
    public Optional<Entry<K, V>> entry(K key) {
        return kv.get(mapping.key(key)).map(found -> entryOf(mapping, found));
    }

    /** Writes a key, and returns the revision that the write created. */
    public long put(K key, V value) {
        return kv.put(mapping.put(key, value)).revision();
    }

    /** Writes a key with a {@linkplain Put#withTtl time to live}, and returns the revision that the write created. */
    public long put(K key, V value, Duration ttl) {
        return kv.put(mapping.put(key, value).withTtl(ttl)).revision();
    }

    /** Writes {@code value} with a time to live if the key does not exist, and returns whether it did so. */
    public boolean putIfAbsent(K key, V value, Duration ttl) {
        return withTtl(ttl).putIfAbsent(key, value);
    }

    /** Writes {@code value} if the key does not exist, and returns whether it did so. */
    public boolean putIfAbsent(K key, V value) {
        return compareAndSet(key, 0, value);
    }

    /**
     * Writes {@code value} if the key's modification revision is {@code modRevision}, and returns whether it did so.
     * The key keeps its lease or expiry, unless the view has a {@linkplain #withTtl time to live}.
     */
    public boolean compareAndSet(K key, long modRevision, V value) {
        Put put = mapping.put(key, value);
        if (put.ttl().isEmpty()) {
            return kv.compareAndSet(put.key(), modRevision, put.value()).succeeded();
        }
        Compare unchanged = Compare.modRevision(KeyRange.key(put.key())).equalTo(modRevision);
        return kv.txn(Txn.when(unchanged).then(put)).succeeded();
    }

    /**
     * Atomically adds to a number, and returns the sum; see {@link Kv#add(Add)}. The view's time to live applies if
     * this creates the key.
     *
     * @throws InvalidArgumentException if the codec of the values does not read {@linkplain Codec#DECIMAL decimal text}
     */
    public long add(K key, long delta) {
        return kv.add(mapping.add(key, delta)).value();
    }

    /**
     * Watches keys of this view; see {@link KvClient#watch(Watch, WatchListener)}. The range of the watch omits the
     * prefix, so {@link KeyRange#all} selects the whole view.
     *
     * @throws UnsupportedOperationException if this is a view of a custom {@link Kv} that is not a client
     */
    public WatchHandle watch(Watch watch, TypedWatchListener<K, V> listener) {
        Watch stored = mapping.prefix().isEmpty() ? watch : watch.over(mapping.stored(watch.keys()));
        WatchListener decoding = new TypedWatch<>(mapping, listener);
        if (kv instanceof KvClient client) {
            return client.watch(stored, decoding);
        }
        if (kv instanceof TypedWatch.Source view) {
            return view.watch(stored, decoding);
        }
        throw new UnsupportedOperationException("watch");
    }

    /** Deletes a key, and returns whether it existed. */
    public boolean delete(K key) {
        return kv.delete(mapping.key(key)).deleted() > 0;
    }

    /** Returns the entries of a range as a stream, which fetches pages on demand. */
    public Stream<Entry<K, V>> scan(Range range) {
        return kv.scan(RangeValue.storedBy(range, mapping)).map(found -> entryOf(mapping, found));
    }

    /** Reads one page, whose size is the limit of the range. See {@link Range#afterCursor}. */
    public Page<Entry<K, V>> page(Range range) {
        return pageOf(mapping, range, kv.range(RangeValue.storedBy(range, mapping)));
    }

    static <K, V> Page<Entry<K, V>> pageOf(ViewMapping<K, V> view, Range range, RangeResult found) {
        Optional<String> cursor = range.cursorAfter(found).map(view::relativeCursor);
        return new Page<>(found.entries(), cursor).map(entry -> entryOf(view, entry));
    }

    static <K, V> Entry<K, V> entryOf(ViewMapping<K, V> view, KeyValue found) {
        Bytes key = found.key();
        return ViewMapping.naming(
                key,
                () -> new Entry<>(view.decodedKey(key), view.value(found), found.modRevision(), found.expiresAt()));
    }
}
