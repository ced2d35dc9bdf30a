package io.ratiskv.client.internal.kv;

import io.ratiskv.client.Transaction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A lock for any implementation of {@link Transaction}, which exists while a thread uses it. The transaction's monitor
 * would pin virtual threads.
 */
public final class UpdateLock {
    private static final Map<Transaction, UpdateLock> IN_USE = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    /** Changed only within an operation of the map. */
    private int users;

    private UpdateLock() {}

    public static <T> T run(Transaction tx, Supplier<T> update) {
        UpdateLock shared = IN_USE.compute(tx, (same, known) -> {
            UpdateLock used = known == null ? new UpdateLock() : known;
            used.users++;
            return used;
        });
        shared.lock.lock();
        try {
            return StartedReads.inOwnFrame(() -> OverlappingAdds.during(update));
        } finally {
            shared.lock.unlock();
            IN_USE.computeIfPresent(tx, (same, used) -> --used.users == 0 ? null : used);
        }
    }
}
