package io.ratiskv.server.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Reads one page of a filtered list. A caller who may see few entries makes the scan pass the whole table, so the lock
 * is released between slices to let log entries be applied. The page is therefore not a snapshot.
 */
final class SlicedScan {
    static final int SLICE = 256;

    private SlicedScan() {}

    /**
     * Returns up to {@code limit} entries after a key, in the order of their keys.
     *
     * @param keysAfter returns up to so many keys after a key, in ascending order
     * @param entry returns the entry of a key, or nothing if it is filtered out
     */
    static <K, T> List<T> page(
            Lock lock, K after, int limit, BiFunction<K, Integer, List<K>> keysAfter, Function<K, Optional<T>> entry) {
        List<T> page = new ArrayList<>();
        K last = after;
        while (true) {
            lock.lock();
            try {
                List<K> keys = keysAfter.apply(last, SLICE);
                for (K key : keys) {
                    entry.apply(key).ifPresent(page::add);
                    if (page.size() == limit) {
                        return page;
                    }
                    last = key;
                }
                if (keys.size() < SLICE) {
                    return page;
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
