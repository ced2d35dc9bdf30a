package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.StoreSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * Returns the result of a range read page by page, all at one revision. In key order, ascending or descending, it holds
 * one page in memory; for any other order it first collects the whole result, within a limit. After the first page,
 * compaction no longer affects it.
 *
 * <p>Thread: one at a time. Close it after use, because it pins the store's old rows.
 */
public final class RangeCursor implements AutoCloseable {
    private final MvccStore store;
    private final ReadView view;
    private final RangeQuery query;
    private @Nullable StoreSnapshot snapshot;
    private @Nullable VersionScanner scanner;
    private @Nullable RangeScan scan;
    private boolean answeredSingle;

    RangeCursor(MvccStore store, ReadView view, RangeQuery query) {
        this.store = store;
        this.view = view;
        this.query = query;
    }

    /**
     * Returns the next page.
     *
     * @param pageBytes the approximate bytes of keys and values; a single larger one is returned alone
     * @param stepsMax the approximate number of keys to scan, whether or not they exist at the revision. A page that
     *     ends for this reason may be empty without being the last
     * @param readBytesMax likewise, the approximate bytes of keys and values to scan, whether or not they are returned
     * @throws CompactedException if the revision was compacted before the first page was requested
     * @throws RangeTooLargeException if the order needs a larger buffer than allowed
     * @throws io.ratiskv.server.storage.StoreClosedException if the store was closed in the meantime
     * @throws IllegalStateException after the last page
     */
    public RangePage next(int pageBytes, long stepsMax, long readBytesMax) {
        if (query.interval().isSingle()) {
            return single();
        }
        RangeScan pages = scan;
        if (pages == null) {
            pages = start();
            scan = pages;
        }
        return pages.next(pageBytes, stepsMax, readBytesMax);
    }

    /** As above, however many bytes it takes. */
    public RangePage next(int pageBytes, long stepsMax) {
        return next(pageBytes, stepsMax, Long.MAX_VALUE);
    }

    /** As above, however many keys it takes. */
    public RangePage next(int pageBytes) {
        return next(pageBytes, Long.MAX_VALUE);
    }

    /** Returns the heap that it holds while it is suspended. */
    public long heldBytes() {
        return scan == null ? 0 : scan.heldBytes();
    }

    /** Frees the rows and blocks that the next page can read again. The snapshot stays. */
    public void suspend() {
        if (scan != null) {
            scan.suspend();
        }
    }

    @Override
    public void close() {
        if (scanner != null) {
            scanner.close();
        }
        if (snapshot != null) {
            snapshot.close();
        }
    }

    private RangePage single() {
        if (answeredSingle) {
            throw new IllegalStateException("the last page was given out before");
        }
        answeredSingle = true;
        return SingleKeyRead.of(query, view.get(query.interval().from()), unbounded());
    }

    private RangeScan start() {
        StoreSnapshot frozen = store.store().snapshot();
        snapshot = frozen;
        // In this order: what is not compacted after the snapshot was taken cannot be missing from it.
        store.requireReadable(view.revision());
        boolean descending = query.sortBy() == RangeQuery.SortBy.KEY && query.descending();
        VersionScanner walk = new VersionScanner(store, frozen, query.interval(), view.revision(), descending);
        scanner = walk;
        long keptBytesMax = walk.hasOrderOf(query) ? Long.MAX_VALUE : store.sortBytesMax();
        return new RangeScan(walk, query, new WorkBudget(Long.MAX_VALUE, keptBytesMax));
    }

    private static WorkBudget unbounded() {
        return new WorkBudget(Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
