package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.ViewMapping;
import java.util.List;
import java.util.Optional;

/** Implements {@link Range}, which is an interface so that its factories cannot be called on an instance. */
record RangeValue(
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
        implements Range {
    RangeValue {
        requireNonNull(keys, "keys");
        requireNonNull(order, "order");
        requireNonNull(consistency, "consistency");
        requireNonNull(waiters, "waiters");
        if (limit < 0) {
            throw new InvalidArgumentException("range.limit", "must not be negative, is " + limit);
        }
    }

    /** The keys below the boundary are on one side of the page break, and all others on the other side. */
    static Optional<Bytes> boundary(Range range, RangeResult page) {
        if (!range.order().equals(Order.descending(SortBy.KEY))) {
            return page.nextKey();
        }
        List<KeyValue> entries = page.entries();
        return page.more() && !entries.isEmpty()
                ? Optional.of(entries.get(entries.size() - 1).key())
                : Optional.empty();
    }

    /** Returns the request to the store. An entry of a view needs a value, even if its codec has no empty one. */
    static Range storedBy(Range range, ViewMapping<?, ?> view) {
        Draft stored = new Draft(view.prefix().isEmpty() ? range : range.over(view.stored(range.keys())));
        stored.keysOnly = range.keysOnly() && view.decodes(Bytes.EMPTY);
        return stored.done();
    }

    /** A mutable copy, from which the modified instance is built. */
    static final class Draft {
        KeyRange keys;
        long limit;
        long revision;
        Order order;
        boolean keysOnly;
        boolean countOnly;
        boolean wantsCount;
        long minModRevision;
        long maxModRevision;
        long minCreateRevision;
        long maxCreateRevision;
        Optional<Consistency> consistency;
        long minRevision;
        Optional<WaiterSelector> waiters;

        Draft(Range range) {
            keys = range.keys();
            limit = range.limit();
            revision = range.revision();
            order = range.order();
            keysOnly = range.keysOnly();
            countOnly = range.countOnly();
            wantsCount = range.wantsCount();
            minModRevision = range.minModRevision();
            maxModRevision = range.maxModRevision();
            minCreateRevision = range.minCreateRevision();
            maxCreateRevision = range.maxCreateRevision();
            consistency = range.consistency();
            minRevision = range.minRevision();
            waiters = range.waiters();
        }

        Range done() {
            return new RangeValue(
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
