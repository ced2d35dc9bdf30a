package io.ratiskv.gateway.etcd;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;

/**
 * Remembers how many keys the most recent ranges had. etcd returns the count of the whole range with every page, and a
 * member has to scan the range for it. The count of a later page follows from an earlier one. Thread-safe.
 */
final class RangeCounts {
    /** Enough for about 3,000 counts with ordinary keys. A page adds up to two. */
    static final int BYTES_MAX = 1 << 20;

    private static final long COUNT_OVERHEAD_BYTES = 256;

    /** @param history the {@link KvClient#historyChanges} of the client, which also stands for its user */
    record Snapshot(WeakReference<KvClient> client, long history, long revision) {
        private boolean isSame(Snapshot other) {
            return revision == other.revision && history == other.history && client.refersTo(other.client.get());
        }
    }

    /** @param isRest whether the keys are those that follow a page */
    record Count(Snapshot snapshot, KeyRange keys, long count, boolean isRest) {
        /** Returns the keys that this count has besides those of a range that it encloses, if they differ. */
        KeyRange without(KeyRange inner) {
            return keys.end().equals(inner.end())
                    ? KeyRange.of(keys.start(), inner.start())
                    : KeyRange.of(inner.end(), keys.end());
        }

        private boolean encloses(KeyRange inner) {
            Bytes start = keys.start();
            return keys.end().equals(inner.end())
                    ? start.compareTo(inner.start()) <= 0
                    : start.equals(inner.start()) && !inner.isOpenEnded() && keys.contains(inner.end());
        }

        private long bytes() {
            return COUNT_OVERHEAD_BYTES + keys.start().length() + keys.end().length();
        }
    }

    private final Deque<Count> counts = new ArrayDeque<>();
    private long bytes;

    /** Returns the count of these keys, or else of the smallest range that encloses them and shares a bound. */
    synchronized Optional<Count> enclosing(Snapshot snapshot, KeyRange keys) {
        return counts.stream()
                .filter(known -> known.snapshot.isSame(snapshot) && known.encloses(keys))
                .min(Comparator.comparingLong(Count::count).thenComparing(known -> !known.keys.equals(keys)));
    }

    /** Returns whether an earlier count may serve the range, whose revision need not be known yet. */
    synchronized boolean mayHave(KvClient client, Range range) {
        return counts.stream()
                .anyMatch(known -> known.snapshot.client.refersTo(client)
                        && (range.revision() > 0
                                ? known.snapshot.revision == range.revision() && known.encloses(range.keys())
                                : known.isRest && known.keys.equals(range.keys())));
    }

    synchronized void add(Count count) {
        counts.add(count);
        bytes += count.bytes();
        while (bytes > BYTES_MAX) {
            bytes -= counts.remove().bytes();
        }
    }
}
