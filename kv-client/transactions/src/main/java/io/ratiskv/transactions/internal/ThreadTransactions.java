package io.ratiskv.transactions.internal;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the global transactions of each thread across all instances of {@code Transactions}, so that sagas find the
 * caller's transaction without a reference to its instance. A thread has at most one transaction of each instance.
 */
public final class ThreadTransactions {
    /** A {@code GlobalTransaction} that is running. */
    public interface Running {
        /** Whether its instance of {@code Transactions} was created with this very client. */
        boolean usesClient(Object client);
    }

    /** Null while the thread has no transaction, so that a pooled thread retains nothing. */
    private static final ThreadLocal<@Nullable SequencedMap<Object, Running>> BY_INSTANCE = new ThreadLocal<>();

    private ThreadTransactions() {}

    /** @param transaction null if the thread leaves the transaction of this instance */
    public static void set(Object instance, @Nullable Running transaction) {
        SequencedMap<Object, Running> running = BY_INSTANCE.get();
        if (transaction != null) {
            if (running == null) {
                running = new LinkedHashMap<>();
                BY_INSTANCE.set(running);
            }
            running.putLast(instance, transaction);
        } else if (running != null) {
            running.remove(instance);
            if (running.isEmpty()) {
                BY_INSTANCE.remove();
            }
        }
    }

    /** Returns the transaction that the thread has entered last. */
    public static Optional<Running> innermost() {
        return Optional.ofNullable(BY_INSTANCE.get())
                .map(running -> running.lastEntry().getValue());
    }
}
