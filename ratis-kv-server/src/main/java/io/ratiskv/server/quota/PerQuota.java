package io.ratiskv.server.quota;

import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Quotas;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a member's own state for each quota, and forgets it when the quota is removed. Thread: its owner's. */
final class PerQuota<T> {
    private final Supplier<T> initial;
    private final Map<String, T> byId = new HashMap<>();

    PerQuota(Supplier<T> initial) {
        this.initial = initial;
    }

    /** @param current all quotas; bounds the size, since the state of others is dropped whenever one is added */
    T of(ActiveQuota quota, Quotas current) {
        T state = byId.get(quota.id());
        if (state == null) {
            byId.keySet().removeIf(id -> !current.contains(id));
            state = initial.get();
            byId.put(quota.id(), state);
        }
        return state;
    }

    @Nullable
    T find(ActiveQuota quota) {
        return byId.get(quota.id());
    }
}
