package io.ratiskv.server.mvcc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Executes one range query on a scanner, page by page. */
final class RangeScan {
    /** The objects of a suspended scan. It also has three copies of a key. */
    private static final int SUSPENDED_BYTES = 4 * 1024;

    private final VersionScanner scanner;
    private final RangeQuery query;
    private final WorkBudget budget;

    private long answered;
    private long counted;
    private long deadlineMillis = Expiry.NEVER;
    private boolean more;
    private byte @Nullable [] nextKey;
    private boolean done;

    /** All that is left to do is to count what follows. */
    private boolean counting;

    /** Did not fit into the last page. */
    private @Nullable KeyVersion held;

    /** What is to be sorted, the worst on top: with a limit, only that many are ever held. */
    private final PriorityQueue<KeyVersion> best;

    /** The whole result, if it had to be sorted. */
    private @Nullable List<KeyVersion> sorted;

    private int sortedAt;

    RangeScan(VersionScanner scanner, RangeQuery query, WorkBudget budget) {
        this.scanner = scanner;
        this.query = query;
        this.budget = budget;
        this.best = new PriorityQueue<>(order().reversed());
    }

    /**
     * @param stepsMax the keys to scan before yielding to other reads; the page is then not the last one
     * @param readBytesMax likewise, the bytes of keys and values to scan
     */
    RangePage next(int pageBytes, long stepsMax, long readBytesMax) {
        if (done) {
            throw new IllegalStateException("the last page was given out before");
        }
        scanner.allow(stepsMax);
        scanner.allowBytes(readBytesMax);
        List<KeyVersion> page = new ArrayList<>();
        if (query.countOnly() || counting) {
            done = countRest();
        } else {
            done = scanner.hasOrderOf(query) ? fill(page, pageBytes) : fillSorted(page, pageBytes);
        }
        return new RangePage(
                page, done, done && more, done ? nextKey : null, done ? count() : OptionalLong.empty(), deadlineMillis);
    }

    long heldBytes() {
        return SUSPENDED_BYTES + 3L * scanner.key().length + (scanner.hasOrderOf(query) ? 0 : budget.keptBytes());
    }

    void suspend() {
        scanner.suspend(held != null);
        counted -= held == null ? 0 : 1;
        held = null;
    }

    /** Fills a page straight from the scanner. Returns whether it is the last one. */
    private boolean fill(List<KeyVersion> page, int pageBytes) {
        long bytes = 0;
        KeyVersion kv = held != null ? held : nextMatch();
        held = null;
        while (kv != null) {
            if (query.limit() > 0 && answered == query.limit()) {
                more = true;
                nextKey = query.descending() ? null : kv.key();
                counting = true;
                return !query.wantCount() || countRest();
            }
            if (!page.isEmpty() && bytes + kv.sizeBytes() > pageBytes) {
                held = kv;
                return false;
            }
            budget.keep(kv.sizeBytes());
            page.add(kv);
            bytes += kv.sizeBytes();
            answered++;
            if (answered > page.size() && bytes + kv.sizeBytes() > pageBytes) {
                return false; // The next one would probably be read twice. Only the first page must know if it is last.
            }
            kv = nextMatch();
        }
        return !scanner.isPaused();
    }

    private boolean fillSorted(List<KeyVersion> page, int pageBytes) {
        List<KeyVersion> all = sorted;
        if (all == null) {
            if (!gather()) {
                return false;
            }
            all = new ArrayList<>(best);
            all.sort(order());
            sorted = all;
        }
        long bytes = 0;
        while (sortedAt < all.size()) {
            KeyVersion kv = all.get(sortedAt);
            if (!page.isEmpty() && bytes + kv.sizeBytes() > pageBytes) {
                return false;
            }
            page.add(query.keysOnly() ? kv.withoutValue() : kv);
            bytes += kv.sizeBytes();
            sortedAt++;
        }
        return true;
    }

    /** Takes everything that matches, or the best of it up to the limit. Returns whether that is done. */
    private boolean gather() {
        KeyVersion kv = nextMatch();
        while (kv != null) {
            budget.keep(kv.sizeBytes());
            best.add(kv);
            if (query.limit() > 0 && best.size() > query.limit()) {
                budget.giveBack(best.remove().sizeBytes());
                more = true;
            }
            kv = nextMatch();
        }
        return !scanner.isPaused();
    }

    private Comparator<KeyVersion> order() {
        Comparator<KeyVersion> byKey = (a, b) -> java.util.Arrays.compareUnsigned(a.key(), b.key());
        Comparator<KeyVersion> order = switch (query.sortBy()) {
            case KEY -> byKey;
            case VERSION -> Comparator.comparingLong(KeyVersion::version);
            case CREATE -> Comparator.comparingLong(KeyVersion::createRevision);
            case MOD -> Comparator.comparingLong(KeyVersion::modRevision);
            case VALUE -> KeyVersion::compareValue;
        };
        return (query.descending() ? Collections.reverseOrder(order) : order).thenComparing(byKey);
    }

    private @Nullable KeyVersion nextMatch() {
        while (scanner.next()) {
            visit();
            KeyVersion kv = needsValue() ? scanner.get() : scanner.withoutValue();
            if (query.accepts(kv)) {
                return kv;
            }
        }
        return null;
    }

    private boolean needsValue() {
        return !query.keysOnly() || query.sortBy() == RangeQuery.SortBy.VALUE;
    }

    /** Returns whether all are counted. */
    private boolean countRest() {
        while (scanner.next()) {
            visit();
        }
        return !scanner.isPaused();
    }

    private void visit() {
        budget.visit();
        counted++;
        deadlineMillis = Math.min(deadlineMillis, scanner.deadlineMillis());
    }

    private OptionalLong count() {
        return query.countOnly() || query.wantCount() ? OptionalLong.of(counted) : OptionalLong.empty();
    }
}
