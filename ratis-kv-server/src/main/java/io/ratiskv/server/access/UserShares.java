package io.ratiskv.server.access;

import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks each user's share of a common resource. A user may take at most half, so no user can starve the others.
 * Members and unowned items are not counted.
 *
 * <p>Thread: the owner's.
 */
public final class UserShares {
    private final long most;
    private final Map<Long, Long> used = new TreeMap<>();

    /** @param all that there is */
    public UserShares(long all) {
        this.most = all / 2;
    }

    /** Adds the amount, which may be negative, to the user's share. */
    public void add(long user, long amount) {
        if (user > Permissions.MEMBER) {
            long now = used.getOrDefault(user, 0L) + amount;
            if (now == 0) {
                used.remove(user);
            } else {
                used.put(user, now);
            }
        }
    }

    /** Whether the user gets no more. */
    public boolean isFull(long user) {
        return used.getOrDefault(user, 0L) >= most;
    }

    /** What one user may have. */
    public long most() {
        return most;
    }

    /** Returns a copy of the amounts, by user. */
    public Map<Long, Long> byUser() {
        return new TreeMap<>(used);
    }
}
