package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/**
 * Selects the holders and waiters of a lock or election that use etcd's recipe: the keys {@code NAME/LEASE} that are
 * attached to that lease, if it came from {@link Leases#grantDetached}. The recipes in {@code
 * io.ratiskv.client.recipes} pass it to {@link Range#ofWaiters} and {@link Watch#ofWaiters}; applications use those
 * recipes instead.
 *
 * @param election whether to also select a leader's key that has moved to another such lease, and in a watch the keys
 *     under {@code NAME/c/}
 */
public record WaiterSelector(String name, boolean election) {
    public WaiterSelector {
        requireNonNull(name, "name");
    }

    /** Returns the keys that start with a digit of a lease, which is positive. They include {@code NAME/c/}. */
    public KeyRange keys() {
        return KeyRange.between(name + "/1", name + "/g");
    }

    /**
     * Returns whether the key stands for a waiter whose key the user may not read. Such an entry has no value and no
     * lease.
     */
    public boolean isAnonymous(Bytes key) {
        return key.startsWith(Bytes.of(name + "/#"));
    }

    /**
     * Returns whether a watch could not determine if the entry was a waiter, because its lease had ended. Such an entry
     * has no value, and a later event deletes or replaces it.
     */
    public boolean isUndetermined(KeyValue entry) {
        return entry.lease() < 0;
    }
}
