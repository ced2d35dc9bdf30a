package io.ratiskv.client;

import io.ratiskv.client.RangeValue.Draft;
import io.ratiskv.client.internal.local.Cursor;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request to read one key or a range of keys. Instances are immutable; the methods return modified copies. The bounds
 * of revision filters are inclusive, and 0 means no bound. The limit applies after filtering and sorting.
 */
public sealed interface Range extends Op permits RangeValue {
    /** Returns the keys. */
    KeyRange keys();

    /** Returns the maximum number of keys to return; 0 for no limit. */
    long limit();

    /** Returns the revision to read; 0 for the latest. */
    long revision();

    /** Returns the order of the result. */
    Order order();

    /** Returns whether the result omits the values. */
    boolean keysOnly();

    /** Returns whether the result has only the number of keys. */
    boolean countOnly();

    /** See {@link #withCount}. */
    boolean wantsCount();

    /** See {@link #modifiedBetween}. */
    long minModRevision();

    /** See {@link #modifiedBetween}. */
    long maxModRevision();

    /** See {@link #createdBetween}. */
    long minCreateRevision();

    /** See {@link #createdBetween}. */
    long maxCreateRevision();

    /**
     * Returns the consistency of the read; empty for that of the view or client. It has no effect inside a transaction.
     */
    Optional<Consistency> consistency();

    /** Returns the revision that the member must have applied; 0 for the view's setting. */
    long minRevision();

    /** See {@link #ofWaiters}. */
    Optional<WaiterSelector> waiters();

    /** The attribute by which entries are sorted. */
    enum SortBy {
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
    record Order(SortBy by, boolean descending) {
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

    /** Returns a request to read these keys. */
    static Range of(KeyRange keys) {
        return new RangeValue(
                keys, 0, 0, Order.BY_KEY, false, false, false, 0, 0, 0, 0, Optional.empty(), 0, Optional.empty());
    }

    /** Returns a request to read one key. */
    static Range key(String key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to read one key. */
    static Range key(byte[] key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to read one key. */
    static Range key(Bytes key) {
        return of(KeyRange.key(key));
    }

    /** Returns a request to read all keys with this prefix. */
    static Range prefix(String prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /** Returns a request to read all keys with this prefix. */
    static Range prefix(byte[] prefix) {
        return of(KeyRange.prefix(prefix));
    }

    /** Returns a request to read the keys from {@code start} (inclusive) to {@code end} (exclusive). */
    static Range between(String start, String end) {
        return of(KeyRange.between(start, end));
    }

    /** Returns a request to read all keys. */
    static Range all() {
        return of(KeyRange.all());
    }

    /**
     * Returns a linearizable request for the first and the last of these waiters by creation. Of the other options,
     * only {@link #withKeysOnly} and the upper bound of {@link #createdBetween} apply. In a transaction, it is
     * an ordinary read of {@link WaiterSelector#keys}.
     */
    static Range ofWaiters(WaiterSelector selector) {
        return of(selector.keys())
                .consistency(Consistency.LINEARIZABLE)
                .with(draft -> draft.waiters = Optional.of(selector));
    }

    /** Returns the same request for other keys, which it reads whether they are waiters or not. */
    default Range over(KeyRange newKeys) {
        return with(draft -> {
            draft.keys = newKeys;
            draft.waiters = Optional.empty();
        });
    }

    /** See {@link #atOrAbove(Bytes)}. */
    default Range atOrAbove(String key) {
        return atOrAbove(Bytes.of(key));
    }

    /**
     * Narrows the range to {@code key} and greater keys, in either direction. See {@link KeyRange#atOrAbove(Bytes)}.
     */
    default Range atOrAbove(Bytes key) {
        return over(keys().atOrAbove(key));
    }

    /** See {@link #below(Bytes)}. */
    default Range below(String key) {
        return below(Bytes.of(key));
    }

    /** Narrows the range to the keys less than {@code key}, in either direction. See {@link KeyRange#below(Bytes)}. */
    default Range below(Bytes key) {
        return over(keys().below(key));
    }

    /**
     * Sets the maximum number of keys to return. By default there is no limit.
     *
     * @throws InvalidArgumentException if it is less than 1
     */
    default Range limit(long newLimit) {
        if (newLimit < 1) {
            throw new InvalidArgumentException(
                    "range.limit", "must be at least 1, is " + newLimit + "; to read all keys, omit the limit");
        }
        return with(draft -> draft.limit = newLimit);
    }

    /** Reads the state at this revision; 0 for the latest. */
    default Range atRevision(long newRevision) {
        return with(draft -> draft.revision = newRevision);
    }

    /** Sets the order of the result. */
    default Range order(Order newOrder) {
        return with(draft -> draft.order = newOrder);
    }

    /**
     * Makes the order descending. Unless {@link #order(Order)} has set another attribute, the greatest key comes first,
     * and the member reads only as far as the limit. In a {@link Txn}, the
     * result is the same, but the member scans the whole range.
     */
    default Range descending() {
        return order(Order.descending(order().by()));
    }

    /** Omits the values from the result. */
    default Range withKeysOnly() {
        return with(draft -> draft.keysOnly = true);
    }

    /** Requests only the number of keys. */
    default Range withCountOnly() {
        return with(draft -> draft.countOnly = true);
    }

    /**
     * Also requests the number of keys in the whole range, regardless of the limit and filters. The member scans the
     * range to count them.
     */
    default Range withCount() {
        return with(draft -> draft.wantsCount = true);
    }

    /** Selects only keys whose modification revision is between these bounds, inclusive; 0 means no bound. */
    default Range modifiedBetween(long min, long max) {
        return with(draft -> {
            draft.minModRevision = min;
            draft.maxModRevision = max;
        });
    }

    /** Selects only keys whose creation revision is between these bounds, inclusive; 0 means no bound. */
    default Range createdBetween(long min, long max) {
        return with(draft -> {
            draft.minCreateRevision = min;
            draft.maxCreateRevision = max;
        });
    }

    /** Sets the consistency of this read, overriding that of the view or client. */
    default Range consistency(Consistency newConsistency) {
        return with(draft -> draft.consistency = Optional.of(newConsistency));
    }

    /** Makes the read reflect at least this revision, such as that of a write by another service. */
    default Range minRevision(long newMinRevision) {
        return with(draft -> draft.minRevision = newMinRevision);
    }

    /**
     * Returns the request for the page after {@code page}, which any member can serve. It reads the same revision,
     * starts at the first key that was not returned, and has the same limit and direction.
     *
     * @throws IllegalStateException if {@code page} is the last one, or the order is not by key
     */
    default Range after(RangeResult page) {
        Bytes boundary = RangeValue.boundary(this, page)
                .orElseThrow(() -> new IllegalStateException("the page has no next key"));
        return beyond(boundary).atRevision(page.revision());
    }

    /**
     * Returns the cursor for the page after {@code page}, which is a result of this request; empty if it is the last
     * one. A cursor consists of letters, digits, {@code -} and {@code _}, so it needs no escaping in a URL. It encodes
     * a key of the range without encrypting it, and never expires.
     *
     * @throws InvalidArgumentException if the order is not by key
     */
    default Optional<String> cursorAfter(RangeResult page) {
        requireKeyOrder();
        return RangeValue.boundary(this, page).map(key -> new Cursor(order().descending(), key).toString());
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
    default Range afterCursor(@Nullable String cursor) {
        requireKeyOrder();
        if (cursor == null || cursor.isEmpty()) {
            return this;
        }
        Cursor parsed = Cursor.parse(cursor);
        if (parsed.descending() != order().descending()) {
            throw new InvalidArgumentException(
                    "cursor", "belongs to the opposite direction; call descending() before afterCursor, or on neither");
        }
        Bytes boundary = parsed.boundary();
        if (!keys().contains(boundary) || (order().descending() && boundary.equals(keys().start()))) {
            throw new InvalidArgumentException("cursor", "belongs to another range; start again at the first page");
        }
        return keys().isSingleKey() ? this : beyond(boundary);
    }

    private Range beyond(Bytes boundary) {
        return over(order().descending() ? keys().below(boundary) : KeyRange.of(boundary, keys().end()));
    }

    private void requireKeyOrder() {
        if (order().by() != SortBy.KEY) {
            throw new InvalidArgumentException("range.order", "a cursor needs an order by key, not " + order());
        }
    }

    private Range with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done();
    }
}
