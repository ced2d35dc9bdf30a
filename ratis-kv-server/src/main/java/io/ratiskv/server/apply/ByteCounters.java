package io.ratiskv.server.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.protocol.Quota;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Quotas;
import io.ratiskv.server.mvcc.KeyChange;
import io.ratiskv.server.mvcc.WriteTxn;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One {@link ByteCounter} for each quota of bytes. Replicated: in memory, and mirrored in the store.
 *
 * <p>Thread: the writer; {@link #find} any.
 */
final class ByteCounters {
    /** First letter of its rows: before those of fences, where no older build reads. */
    private static final char ROW = 'O';

    /** By {@link ActiveQuota#id}, in the order of {@link Quotas#all}. Replaced, never changed. */
    private volatile Map<String, ByteCounter> counters;

    private final Set<String> unsaved = new TreeSet<>();

    private ByteCounters(Map<String, ByteCounter> counters) {
        this.counters = counters;
    }

    static ByteCounters load(RocksStore store, Quotas quotas) {
        Map<String, ByteCounter> counters = new LinkedHashMap<>();
        for (ActiveQuota quota : quotas.all()) {
            if (quota.resource() == Quota.Resource.BYTES) {
                byte[] row = store.get(Family.LEASES, rowKey(quota.id()));
                if (row == null) {
                    throw new StoreException(
                            StoreException.Kind.CORRUPT,
                            "the usage of the quota of " + quota.holder() + " is missing: " + StoreException.REFILL);
                }
                counters.put(quota.id(), ByteCounter.ofRow(quota.keys(), row));
            }
        }
        return new ByteCounters(counters);
    }

    /** Puts the removal of all counters into the batch. */
    static void reset(StoreBatch batch) {
        batch.deleteRange(Family.LEASES, new byte[] {ROW}, new byte[] {ROW + 1});
    }

    private static byte[] rowKey(String id) {
        return (ROW + id).getBytes(UTF_8);
    }

    @Nullable
    ByteCounter find(ActiveQuota quota) {
        return counters.get(quota.id());
    }

    /**
     * Follows a change of the permissions. A quota that is new, or that covers other keys now, is counted from the
     * start.
     */
    void accessChanged(Quotas quotas) {
        Map<String, ByteCounter> before = counters;
        Map<String, ByteCounter> after = new LinkedHashMap<>();
        for (ActiveQuota quota : quotas.all()) {
            if (quota.resource() == Quota.Resource.BYTES) {
                ByteCounter counter = before.get(quota.id());
                if (counter == null || !counter.ranges().coversSameKeysAs(quota.keys())) {
                    counter = ByteCounter.of(quota.keys());
                    unsaved.add(quota.id());
                }
                after.put(quota.id(), counter);
            }
        }
        before.keySet().stream().filter(id -> !after.containsKey(id)).forEach(unsaved::add);
        counters = after;
    }

    /** The work of {@link #follow} for one change. */
    long workPerChange() {
        return 2L * counters.size();
    }

    void follow(KeyChange change) {
        Map<String, ByteCounter> all = counters;
        if (all.isEmpty()) {
            return;
        }
        all.forEach((id, counter) -> {
            if (counter.follow(change)) {
                unsaved.add(id);
            }
        });
    }

    /** Whether further entries are needed to count existing keys. */
    boolean isCounting() {
        return firstCounting() != null;
    }

    /** Advances one unfinished counter by one step. Called before the commands of each entry. */
    void step(WriteTxn txn, RollingHash hash) {
        Map.Entry<String, ByteCounter> first = firstCounting();
        if (first != null) {
            first.getValue().step(txn);
            hash.add(first.getValue().row());
            unsaved.add(first.getKey());
        }
    }

    private Map.@Nullable Entry<String, ByteCounter> firstCounting() {
        for (Map.Entry<String, ByteCounter> counter : counters.entrySet()) {
            if (counter.getValue().isCounting()) {
                return counter;
            }
        }
        return null;
    }

    /** Puts everything that changed since the last call into the batch. */
    void save(StoreBatch batch) {
        for (String id : unsaved) {
            ByteCounter counter = counters.get(id);
            if (counter == null) {
                batch.delete(Family.LEASES, rowKey(id));
            } else {
                batch.put(Family.LEASES, rowKey(id), counter.row());
            }
        }
        unsaved.clear();
    }
}
