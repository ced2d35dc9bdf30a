package io.ratiskv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ratiskv.client.internal.local.DeletedKeys;
import io.ratiskv.client.internal.local.EmptyPrefix;
import io.ratiskv.client.internal.local.ManyReads;
import io.ratiskv.client.internal.local.OverlappingAdds;
import io.ratiskv.client.internal.local.SnapshotReads;
import io.ratiskv.client.internal.local.SnapshotReads.Fetch;
import io.ratiskv.client.internal.local.StartedReads;
import io.ratiskv.client.internal.support.Locks;
import io.ratiskv.client.internal.support.TransactionThread;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the reads and writes of a {@link Transaction}: it combines the calls on each key into one operation, and
 * merges those into what it reads. A subclass reads the store, and commits {@link #bufferedWrites} if nothing that was
 * passed to {@link #dependOn} has changed. Applications do not need this class.
 *
 * <p>Thread-safe. {@link #dependOn} and {@link #beforeWrite} are called {@linkplain #underTransactionLock under a lock}.
 * The store is read by one thread at a time, which need not hold that lock and must not take it.
 */
public abstract class AbstractTransaction implements Transaction {
    /** A {@link Put}, {@link Delete} or {@link Add} for each key. */
    private final NavigableMap<Bytes, Op> writes = new TreeMap<>();

    /** Older than the {@link #writes} to their keys. */
    private final DeletedKeys deleted = new DeletedKeys();

    private final OverlappingAdds overlapping = new OverlappingAdds();
    private final ReentrantLock lock = new ReentrantLock();

    @SuppressWarnings("this-escape") // it is first called by a read
    private final SnapshotReads snapshot =
            new SnapshotReads(ranges -> TransactionThread.outside(() -> readStoreTogether(ranges)));

    private final StartedReads started = new StartedReads(snapshot);

    /** A read that has captured the earlier writes. Its result waits for the fetches, and records the dependencies. */
    private record Read<T>(List<Fetch> fetches, Supplier<T> result) {}

    /** Creates a transaction that has neither read nor written. */
    protected AbstractTransaction() {}

    /** Reads ranges at one revision. The first request has revision 0, and later ones have that of its result. */
    protected abstract List<RangeResult> readStoreTogether(List<Range> ranges);

    /**
     * Waits for the started reads and all their stages, and returns false on a timeout or an interrupt. Throws the
     * exception of one that the application has neither joined nor handled. A subclass calls this before it commits.
     */
    protected final boolean awaitStartedReads(Duration timeout) {
        return awaitStartedReads(timeout, null);
    }

    /** Like {@link #awaitStartedReads(Duration)}, and also waits for the body's result if it is a future. */
    protected final boolean awaitStartedReads(Duration timeout, @Nullable Object result) {
        return started.finish(timeout, result);
    }

    /** Runs an action while no other thread records a read or a write. */
    protected final void underTransactionLock(Runnable action) {
        Locks.run(lock, action);
    }

    /** Records that the transaction may commit only while these keys consist of exactly the {@code stored} entries. */
    protected abstract void dependOn(KeyRange keys, List<KeyValue> stored);

    /**
     * Is called before a write is buffered, and may refuse it by throwing an exception.
     *
     * @param isNewKey whether the write increases the number of {@link #bufferedWrites}
     */
    protected abstract void beforeWrite(boolean isNewKey);

    /** Returns one operation for each written key, in ascending key order, and then the deletes of ranges. */
    protected final List<Op> bufferedWrites() {
        return Locks.get(lock, () -> {
            List<Op> all = new ArrayList<>(writes.values());
            deleted.except(keys -> within(writes, keys).keySet()).forEach(keys -> all.add(Delete.of(keys)));
            return List.copyOf(all);
        });
    }

    @Override
    public final OptionalLong snapshotRevision() {
        long revision = snapshot.revision();
        return revision == 0 ? OptionalLong.empty() : OptionalLong.of(revision);
    }

    @Override
    public final Optional<KeyValue> get(Bytes key) {
        return Locks.get(lock, () -> readKey(key)).result().get();
    }

    @Override
    public Map<Bytes, KeyValue> getAll(Bytes... keys) {
        List<Read<Optional<KeyValue>>> reads =
                Locks.get(lock, () -> Arrays.stream(keys).map(this::readKey).toList());
        return ManyReads.byKey(reads.stream().flatMap(read -> read.result().get().stream()));
    }

    @Override
    public final RangeResult range(Range range) {
        return Locks.get(lock, () -> readRange(range, true)).result().get();
    }

    @Override
    public final RangeResult peek(Range range) {
        return Locks.get(lock, () -> readRange(range, false)).result().get();
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAsync(Bytes key) {
        return start(Locks.get(lock, () -> readKey(key)));
    }

    @Override
    public CompletableFuture<RangeResult> rangeAsync(Range range) {
        return start(Locks.get(lock, () -> readRange(range, true)));
    }

    @Override
    public CompletableFuture<RangeResult> peekAsync(Range range) {
        return start(Locks.get(lock, () -> readRange(range, false)));
    }

    private <T> CompletableFuture<T> start(Read<T> read) {
        return started.start(read.fetches(), read.result());
    }

    @Override
    public final void put(Bytes key, Bytes value) {
        put(Put.of(key, value));
    }

    @Override
    public final void putKeepingLease(Bytes key, Bytes value) {
        put(Put.of(key, value).keepingLease());
    }

    @Override
    public final void put(Put put) {
        underTransactionLock(() -> {
            Put all = put;
            for (Add add : overlapping.missed(put.key())) {
                all = addedTo(all, add);
            }
            bufferPut(all);
        });
    }

    private void bufferPut(Put put) {
        if (put.wantsPrevious()) {
            throw new InvalidArgumentException("put", "returns no previous state in a transaction; call get before it");
        }
        Bytes key = put.key();
        Op own = lastWrite(key);
        Op earlier = own instanceof Add add ? asPut(computable(add), stored(key)) : own;
        if (earlier instanceof Delete && needsKey(put)) {
            throw notFound(key);
        }
        if (earlier instanceof Put first) {
            Put content = put.keepsValue() ? first : put;
            Put both = withValue(put.keepsLease() ? first : put, content.value(), content.keepsValue());
            // If both puts need the key and their combination does not, the members would not check that it exists.
            if (needsKey(first) && needsKey(put) && !needsKey(both)) {
                requireStored(key);
            }
            write(key, both);
        } else {
            write(key, put);
        }
    }

    @Override
    public final void delete(Bytes key) {
        underTransactionLock(() -> {
            checkReplacedAdd(key);
            write(key, Delete.key(key));
        });
    }

    @Override
    public void deleteRange(KeyRange keys) {
        EmptyPrefix.refuse(keys.start(), keys.end(), "delete.prefix", "delete");
        if (!keys.contains(keys.start())) {
            throw new InvalidArgumentException(
                    "range.end", "the end " + keys.end() + " is not after the start " + keys.start());
        }
        underTransactionLock(() -> {
            if (keys.isSingleKey()) {
                delete(keys.start());
            } else {
                bufferDelete(keys);
            }
        });
    }

    private void bufferDelete(KeyRange keys) {
        Map<Bytes, Op> replaced = within(writes, keys);
        replaced.keySet().forEach(this::checkReplacedAdd);
        List<KeyRange> parts = deleted.remainderOf(keys);
        if (parts.isEmpty()) {
            beforeWrite(false);
        }
        parts.forEach(part -> beforeWrite(true));
        parts.forEach(deleted::add);
        replaced.clear();
    }

    private void checkReplacedAdd(Bytes key) {
        if (writes.get(key) instanceof Add add) {
            // The add is replaced, but must still be within its bounds.
            sum(computable(add), stored(key).map(KeyValue::value));
        }
    }

    @Override
    public final void add(Add add) {
        underTransactionLock(() -> {
            bufferAdd(add);
            overlapping.added(add);
        });
    }

    private void bufferAdd(Add add) {
        Bytes key = add.key();
        Op earlier = lastWrite(key);
        if (earlier instanceof Add first) {
            write(
                    key,
                    combined(first, add)
                            .orElseGet(() -> addedTo(asPut(computable(first), stored(key)), computable(add))));
        } else if (earlier instanceof Put first) {
            write(key, addedTo(first, add));
        } else {
            write(key, earlier == null ? add : asPut(add, Optional.empty()));
        }
    }

    private void write(Bytes key, Op write) {
        boolean isNewKey = !writes.containsKey(key);
        if (isNewKey && deleted.contains(key)) {
            beforeWrite(true); // The key splits a deleted range.
        }
        beforeWrite(isNewKey);
        writes.put(key, write);
    }

    private @Nullable Op lastWrite(Bytes key) {
        Op own = writes.get(key);
        return own == null && deleted.contains(key) ? Delete.key(key) : own;
    }

    private Read<Optional<KeyValue>> readKey(Bytes key) {
        overlapping.read(key);
        Op own = lastWrite(key);
        boolean isReplaced = own instanceof Delete || (own instanceof Put put && !needsKey(put));
        List<Fetch> fetches = isReplaced ? List.of() : List.of(snapshot.request(Range.key(key)));
        return new Read<>(fetches, () -> {
            Optional<KeyValue> stored = isReplaced ? Optional.empty() : stored(key, fetches.get(0));
            return exists(own, stored.isPresent()) ? Optional.of(entry(key, own, stored, false)) : Optional.empty();
        });
    }

    private Optional<KeyValue> stored(Bytes key) {
        return stored(key, snapshot.request(Range.key(key)));
    }

    private Optional<KeyValue> stored(Bytes key, Fetch fetch) {
        List<KeyValue> found = fetch.await().entries();
        underTransactionLock(() -> dependOn(KeyRange.key(key), found));
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(0));
    }

    private KeyValue requireStored(Bytes key) {
        return stored(key).orElseThrow(() -> notFound(key));
    }

    private static boolean needsKey(Put put) {
        return put.keepsValue() || put.keepsLease();
    }

    private Read<RangeResult> readRange(Range range, boolean conflicts) {
        requireSupported(range);
        overlapping.read(range.keys().start());
        NavigableMap<Bytes, Op> own = new TreeMap<>(within(writes, range.keys()));
        // Each buffered delete may hide one of the entries, so read that many more.
        long limit = range.limit() + Math.min(own.size(), Long.MAX_VALUE - range.limit());
        Range request = (range.limit() == 0 ? range : range.limit(limit)).atRevision(0);
        List<KeyRange> parts = new ArrayList<>(deleted.remainderOf(range.keys()));
        if (range.order().descending()) {
            Collections.reverse(parts);
        }
        List<Fetch> fetches =
                parts.stream().map(part -> snapshot.request(request.over(part))).toList();
        return new Read<>(fetches, () -> {
            RangeResult found = concatenated(fetches);
            RangeResult result = merged(range, own, found);
            if (conflicts) {
                KeyRange returned = covered(range, result);
                underTransactionLock(() -> parts.forEach(part -> dependOnOverlap(part, returned, found)));
            }
            return result;
        });
    }

    /** Joins the parts of a range, up to the first one that its limit has truncated. */
    private RangeResult concatenated(List<Fetch> parts) {
        List<KeyValue> entries = new ArrayList<>();
        RangeResult last = new RangeResult(
                snapshot.revision(), List.of(), false, Optional.empty(), OptionalLong.empty(), Duration.ZERO);
        for (int i = 0; i < parts.size() && !last.more(); i++) {
            last = parts.get(i).await();
            entries.addAll(last.entries());
        }
        return new RangeResult(last.revision(), entries, last.more(), last.nextKey(), last.count(), last.age());
    }

    private void dependOnOverlap(KeyRange part, KeyRange returned, RangeResult found) {
        if (part.contains(returned.start()) || returned.contains(part.start())) {
            KeyRange upper = part.atOrAbove(returned.start());
            KeyRange both = returned.isSingleKey() || returned.isOpenEnded() ? upper : upper.below(returned.end());
            dependOn(
                    both,
                    found.entries().stream()
                            .filter(entry -> both.contains(entry.key()))
                            .toList());
        }
    }

    private static RangeResult merged(Range range, NavigableMap<Bytes, Op> own, RangeResult found) {
        Map<Bytes, KeyValue> stored = new HashMap<>();
        found.entries().forEach(entry -> stored.put(entry.key(), entry));

        NavigableSet<Bytes> keys = new TreeSet<>(stored.keySet());
        keys.addAll(within(own, covered(range, found)).keySet());
        keys.removeIf(key -> !exists(own.get(key), stored.containsKey(key)));
        List<KeyValue> entries = new ArrayList<>();
        boolean more = found.more();
        Optional<Bytes> next = found.nextKey();
        for (Bytes key : range.order().descending() ? keys.descendingSet() : keys) {
            if (range.limit() > 0 && entries.size() == range.limit()) {
                more = true;
                next = range.order().descending() ? Optional.empty() : Optional.of(key);
                break;
            }
            entries.add(entry(key, own.get(key), Optional.ofNullable(stored.get(key)), range.keysOnly()));
        }
        return new RangeResult(found.revision(), List.copyOf(entries), more, next, OptionalLong.empty(), found.age());
    }

    private void requireSupported(Range range) {
        Range all = Range.of(range.keys());
        Range plain = (range.limit() == 0 ? all : all.limit(range.limit()))
                .order(new Range.Order(Range.SortBy.KEY, range.order().descending()))
                .atRevision(range.revision() == 0 ? 0 : snapshot.revision());
        if (!(range.keysOnly() ? plain.withKeysOnly() : plain).equals(range)) {
            throw new InvalidArgumentException(
                    "range", "in a transaction only keys, limit, keysOnly and descending may be set, got " + range);
        }
    }

    /** Returns the part of a range of which a result shows every key. */
    private static KeyRange covered(Range range, RangeResult result) {
        return RangeValue.boundary(range, result)
                .map(key -> range.order().descending()
                        ? range.keys().atOrAbove(key)
                        : range.keys().below(key))
                .orElse(range.keys());
    }

    private static NavigableMap<Bytes, Op> within(NavigableMap<Bytes, Op> writes, KeyRange keys) {
        if (keys.isSingleKey()) {
            return writes.subMap(keys.start(), true, keys.start(), true);
        }
        return keys.isOpenEnded()
                ? writes.tailMap(keys.start(), true)
                : writes.subMap(keys.start(), true, keys.end(), false);
    }

    private static boolean exists(@Nullable Op own, boolean isStored) {
        boolean createsNothing = own == null || (own instanceof Put put && put.keepsValue());
        return createsNothing ? isStored : !(own instanceof Delete);
    }

    /** Returns what the transaction sees of a key that {@link #exists}. */
    private static KeyValue entry(Bytes key, @Nullable Op own, Optional<KeyValue> stored, boolean keyOnly) {
        if (own == null) {
            return stored.orElseThrow();
        }
        Bytes value;
        if (keyOnly) {
            value = Bytes.EMPTY;
        } else if (own instanceof Add add) {
            value = sum(computable(add), stored.map(KeyValue::value));
        } else {
            value = own instanceof Put put && !put.keepsValue()
                    ? put.value()
                    : stored.orElseThrow().value();
        }
        if (own instanceof Put put && !put.keepsLease()) {
            return new KeyValue(key, value, 0, 0, 0, put.lease(), put.ttl().map(Instant.now()::plus));
        }
        if (stored.isPresent()) {
            KeyValue kept = stored.get();
            return new KeyValue(key, value, 0, 0, 0, kept.lease(), kept.expiresAt());
        }
        Optional<Duration> ttl = own instanceof Add add ? add.ttl() : Optional.empty();
        return new KeyValue(key, value, 0, 0, 0, 0, ttl.map(Instant.now()::plus));
    }

    /** Returns the put that has the effect of an add on this state of its key. */
    private static Put asPut(Add add, Optional<KeyValue> before) {
        Put put = Put.of(add.key(), sum(add, before.map(KeyValue::value)));
        return before.isPresent()
                ? put.keepingLease()
                : add.ttl().map(put::withTtl).orElse(put);
    }

    /** Refuses an add whose effect on the stored key depends on log time, which the client does not know. */
    private static Add computable(Add add) {
        if (add.windowed()) {
            throw new InvalidArgumentException(
                    "add.window",
                    "this call needs the sum of the add to key " + add.key()
                            + ", but only the commit decides whether its window has ended; bound the sum with atMost, or add"
                            + " outside the transaction");
        }
        return add;
    }

    private Put addedTo(Put put, Add add) {
        Bytes value = put.keepsValue() ? requireStored(put.key()).value() : put.value();
        Put added = withValue(put, sum(put.keepsLease() ? computable(add) : add, Optional.of(value)), false);
        return add.windowed() && put.lease() == 0 && put.ttl().isEmpty()
                ? added.withTtl(add.ttl().orElseThrow())
                : added;
    }

    private static Put withValue(Put put, Bytes value, boolean keepsValue) {
        return new Put(put.key(), value, put.lease(), false, keepsValue, put.keepsLease(), put.ttl());
    }

    /**
     * Returns the add that succeeds exactly if both succeed in turn; empty if they never can, if their total does not
     * fit in a {@code long}, or if only the second has a window.
     */
    private static Optional<Op> combined(Add first, Add second) {
        BigInteger shift = BigInteger.valueOf(second.delta());
        BigInteger delta = BigInteger.valueOf(first.delta()).add(shift);
        BigInteger min = BigInteger.valueOf(first.min()).add(shift).max(BigInteger.valueOf(second.min()));
        BigInteger max = BigInteger.valueOf(first.max()).add(shift).min(BigInteger.valueOf(second.max()));
        return delta.bitLength() >= Long.SIZE || min.compareTo(max) > 0 || (second.windowed() && !first.windowed())
                ? Optional.empty()
                : Optional.of(new Add(
                        first.key(),
                        delta.longValue(),
                        min.longValue(),
                        max.longValue(),
                        first.ttl(),
                        first.windowed()));
    }

    /** Computes a sum by the members' rules. */
    private static Bytes sum(Add add, Optional<Bytes> before) {
        Bytes key = add.key();
        long current;
        long sum;
        try {
            current = before.isEmpty()
                    ? 0
                    : Long.parseLong(new String(before.get().toArray(), ISO_8859_1));
            sum = Math.addExact(current, add.delta());
        } catch (NumberFormatException e) {
            throw new NotANumberException(refusal(add, "its value is not a decimal 64-bit integer"), key, null);
        } catch (ArithmeticException e) {
            throw new OverflowException(refusal(add, "the sum does not fit in 64 bits"), key, null);
        }
        if (sum < add.min() || sum > add.max()) {
            long bound = sum < add.min() ? add.min() : add.max();
            String reason = "it holds " + current + ", and the sum would pass the bound " + bound;
            throw new OutOfBoundsException(refusal(add, reason), key, current, bound, null);
        }
        return Bytes.of(Long.toString(sum));
    }

    private static String refusal(Add add, String reason) {
        return "cannot add " + add.delta() + " to key " + add.key() + ": " + reason + "; nothing was applied";
    }

    private static KeyNotFoundException notFound(Bytes key) {
        String message = "cannot keep the value, lease or expiry of key " + key + ", which does not exist";
        return new KeyNotFoundException(message, key, null);
    }
}
