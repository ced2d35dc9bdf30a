package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.Cursor;
import io.ratiskv.client.internal.local.ViewMapping;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request to read one key or a range of keys. Instances are immutable; the methods return modified copies. The bounds
 * of revision filters are inclusive, and 0 means no bound. The limit applies after filtering and sorting.
 *
 * @param limit the maximum number of keys to return; 0 for no limit
 * @param revision the revision to read; 0 for the latest
 * @param consistency the consistency of the read; empty for that of the view or client. It has no effect inside a
 *     transaction
 * @param minRevision the member waits until it has applied this revision; 0 for the view's setting
 * @param waiters see {@link #ofWaiters}
 */
public record Range(
        KeyRange keys,
        long limit,
        long revision,
        Order order,
        boolean keysOnly,
        boolean countOnly,
        boolean wantsCount,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision,
        Optional<Consistency> consistency,
        long minRevision,
        Optional<WaiterSelector> waiters)
        implements Op {

    /** The attribute by which entries are sorted. */
    public enum SortBy {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    /**
     * A sort attribute and direction. Only the two orders by key can be read in pages; for any other, the member scans
     * the whole range and collects the result in memory.
     */
    public record Order(SortBy by, boolean descending) {
        /** Ascending by key, which is the default. */
        public static final Order BY_KEY = new Order(SortBy.KEY, false);

        /** Returns the ascending order by this attribute. */
        public static Order ascending(SortBy by) {
            return new Order(by, false);
        }

        /** Returns the descending order by this attribute. */
        public static Order descending(SortBy by) {
            return new Order(by, true);
        }
    }

    public Range {
        requireNonNull(keys, "keys");
        requireNonNull(order, "order");
        requireNonNull(consistency, "consistency");
        requireNonNull(waiters, "waiters");
        if (limit < 0) {
            throw new InvalidArgumentException("range.limit", "must not be negative, is " + limit);
        }
    }

    /** Returns a request to read these keys. */
    public static Range of(KeyRange keys) {
        return new Range(
                keys, 0, 0, Order.BY_KEY, false, false, false, 0, 0, 0, 0, Optional.empty(), 0, Optional.empty());
    }

    /** Returns a request to read one key. */
    public static Range key(String key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to read one key. */
    public static Range key(byte[] key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to read one key. */
    public static Range key(Bytes key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to read all keys with this prefix. */
    public static Range prefix(String prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /** Returns a request to read all keys with this prefix. */
    public static Range prefix(byte[] prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /** Returns a request to read the keys from {@code start} (inclusive) to {@code end} (exclusive). */
    public static Range between(String start, String end) {
        return of(KeyRange.between(start, end));
    }

    /** Returns a request to read all keys. */
    public static Range all() {
        return of(KeyRange.all());
    }

    /**
     * Returns a linearizable request for the first and the last of these waiters by creation. Of the other options,
     * only {@link #withKeysOnly} and the upper bound of {@link #createdBetween} apply. In a transaction, it is
     * an ordinary read of {@link WaiterSelector#keys}.
     */
    public static Range ofWaiters(WaiterSelector selector) {
        return of(selector.keys())
                .consistency(Consistency.LINEARIZABLE)
                .with(draft -> draft.waiters = Optional.of(selector));
    }

    /** Returns the same request for other keys, which it reads whether they are waiters or not. */
    public Range over(KeyRange newKeys) {
        return with(draft -> {
            draft.keys = newKeys;
            draft.waiters = Optional.empty();
        });
    }

    /** See {@link #atOrAbove(Bytes)}. */
    public Range atOrAbove(String key) {
        return atOrAbove(Bytes.of(key));
    }

    /**
     * Narrows the range to {@code key} and greater keys, in either direction. See {@link KeyRange#atOrAbove(Bytes)}.
     */
    public Range atOrAbove(Bytes key) {
        return over(keys.atOrAbove(key));
    }

    /** See {@link #below(Bytes)}. */
    public Range below(String key) {
        return below(Bytes.of(key));
    }

    /** Narrows the range to the keys less than {@code key}, in either direction. See {@link KeyRange#below(Bytes)}. */
    public Range below(Bytes key) {
        return over(keys.below(key));
    }

    /**
     * Sets the maximum number of keys to return. By default there is no limit.
     *
     * @throws InvalidArgumentException if it is less than 1
     */
    public Range limit(long newLimit) {
        if (newLimit < 1) {
            throw new InvalidArgumentException(
                    "range.limit", "must be at least 1, is " + newLimit + "; to read all keys, omit the limit");
        }
        return with(draft -> draft.limit = newLimit);
    }

    /** Reads the state at this revision; 0 for the latest. */
    public Range atRevision(long newRevision) {
        return with(draft -> draft.revision = newRevision);
    }

    /** Sets the order of the result. */
    public Range order(Order newOrder) {
        return with(draft -> draft.order = newOrder);
    }

    /**
     * Makes the order descending. Unless {@link #order(Order)} has set another attribute, the greatest key comes first,
     * and the member reads only as far as the limit. In a {@link Txn}, the
     * result is the same, but the member scans the whole range.
     */
    public Range descending() {
        return order(Order.descending(order.by()));
    }

    /** Omits the values from the result. */
    public Range withKeysOnly() {
        return with(draft -> draft.keysOnly = true);
    }

    /** Requests only the number of keys. */
    public Range withCountOnly() {
        return with(draft -> draft.countOnly = true);
    }

    /**
     * Also requests the number of keys in the whole range, regardless of the limit and filters. The member scans the
     * range to count them.
     */
    public Range withCount() {
        return with(draft -> draft.wantsCount = true);
    }

    /** Selects only keys whose modification revision is between these bounds, inclusive; 0 means no bound. */
    public Range modifiedBetween(long min, long max) {
        return with(draft -> {
            draft.minModRevision = min;
            draft.maxModRevision = max;
        });
    }

    /** Selects only keys whose creation revision is between these bounds, inclusive; 0 means no bound. */
    public Range createdBetween(long min, long max) {
        return with(draft -> {
            draft.minCreateRevision = min;
            draft.maxCreateRevision = max;
        });
    }

    /** Sets the consistency of this read, overriding that of the view or client. */
    public Range consistency(Consistency newConsistency) {
        return with(draft -> draft.consistency = Optional.of(newConsistency));
    }

    /** Makes the read reflect at least this revision, such as that of a write by another service. */
    public Range minRevision(long newMinRevision) {
        return with(draft -> draft.minRevision = newMinRevision);
    }

    /**
     * Returns the request for the page after {@code page}, which any member can serve. It reads the same revision,
     * starts at the first key that was not returned, and has the same limit and direction.
     *
     * @throws IllegalStateException if {@code page} is the last one, or the order is not by key
     */
    public Range after(RangeResult page) {
        Bytes boundary = boundary(page).orElseThrow(() -> new IllegalStateException("the page has no next key"));
        return beyond(boundary).atRevision(page.revision());
    }

    /**
     * Returns the cursor for the page after {@code page}, which is a result of this request; empty if it is the last
     * one. A cursor consists of letters, digits, {@code -} and {@code _}, so it needs no escaping in a URL. It encodes
     * a key of the range without encrypting it, and never expires.
     *
     * @throws InvalidArgumentException if the order is not by key
     */
    public Optional<String> cursorAfter(RangeResult page) {
        requireKeyOrder();
        return boundary(page).map(key -> new Cursor(order.descending(), key).toString());
    }

    /**
     * Narrows the range to what follows a cursor from {@link #cursorAfter}. Call it after {@link #descending}, which
     * would otherwise reverse the narrowed range.
     *
     * <p>The cursor may come from an untrusted source, because it cannot select a key outside this range. It holds
     * no revision: each page shows the state at its own time, and a key that exists throughout is on exactly one page.
     *
     * @param cursor null or empty for the first page
     * @throws InvalidArgumentException if the cursor is malformed or belongs to another range or direction, or if the
     *     order is not by key
     */
    public Range afterCursor(@Nullable String cursor) {
        requireKeyOrder();
        if (cursor == null || cursor.isEmpty()) {
            return this;
        }
        Cursor parsed = Cursor.parse(cursor);
        if (parsed.descending() != order.descending()) {
            throw new InvalidArgumentException(
                    "cursor", "belongs to the opposite direction; call descending() before afterCursor, or on neither");
        }
        Bytes boundary = parsed.boundary();
        if (!keys.contains(boundary) || (order.descending() && boundary.equals(keys.start()))) {
            throw new InvalidArgumentException("cursor", "belongs to another range; start again at the first page");
        }
        return keys.isSingleKey() ? this : beyond(boundary);
    }

    /** The keys below the boundary are on one side of the page break, and all others on the other side. */
    Optional<Bytes> boundary(RangeResult page) {
        if (!order.equals(Order.descending(SortBy.KEY))) {
            return page.nextKey();
        }
        List<KeyValue> entries = page.entries();
        return page.more() && !entries.isEmpty()
                ? Optional.of(entries.get(entries.size() - 1).key())
                : Optional.empty();
    }

    private Range beyond(Bytes boundary) {
        return over(order.descending() ? keys.below(boundary) : new KeyRange(boundary, keys.end()));
    }

    private void requireKeyOrder() {
        if (order.by() != SortBy.KEY) {
            throw new InvalidArgumentException("range.order", "a cursor needs an order by key, not " + order);
        }
    }

    /** Returns the request to the store. An entry of a view needs a value, even if its codec has no empty one. */
    Range storedBy(ViewMapping<?, ?> view) {
        Range stored = view.prefix().isEmpty() ? this : over(view.stored(keys));
        return keysOnly && !view.decodes(Bytes.EMPTY) ? stored.with(draft -> draft.keysOnly = false) : stored;
    }

    private Range with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done();
    }

    /** A mutable copy, from which the modified instance is built. */
    private static final class Draft {
        private KeyRange keys;
        private long limit;
        private long revision;
        private Order order;
        private boolean keysOnly;
        private boolean countOnly;
        private boolean wantsCount;
        private long minModRevision;
        private long maxModRevision;
        private long minCreateRevision;
        private long maxCreateRevision;
        private Optional<Consistency> consistency;
        private long minRevision;
        private Optional<WaiterSelector> waiters;

        Draft(Range range) {
            keys = range.keys;
            limit = range.limit;
            revision = range.revision;
            order = range.order;
            keysOnly = range.keysOnly;
            countOnly = range.countOnly;
            wantsCount = range.wantsCount;
            minModRevision = range.minModRevision;
            maxModRevision = range.maxModRevision;
            minCreateRevision = range.minCreateRevision;
            maxCreateRevision = range.maxCreateRevision;
            consistency = range.consistency;
            minRevision = range.minRevision;
            waiters = range.waiters;
        }

        Range done() {
            return new Range(
                    keys,
                    limit,
                    revision,
                    order,
                    keysOnly,
                    countOnly,
                    wantsCount,
                    minModRevision,
                    maxModRevision,
                    minCreateRevision,
                    maxCreateRevision,
                    consistency,
                    minRevision,
                    waiters);
        }
    }

    // A transaction looks up each of its reads several times, and the other components rarely tell ranges apart.
    @Override
    public int hashCode() {
        return 31 * (31 * keys.start().hashCode() + keys.end().hashCode()) + Long.hashCode(31 * revision + limit);
    }
}
