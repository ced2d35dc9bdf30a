package io.ratiskv.transactions;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AbstractTransaction;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records what a transaction reads from the store, and buffers the writes that are applied with its decision. All reads
 * use the revision of the first one, and the decision verifies that none of the keys has changed.
 */
final class StoreWork extends AbstractTransaction {
    /** The limit on reads, writes, messages and settlements together. */
    static final int OPERATIONS_MAX = 100;

    private final Kv store;
    /** The revision at which each key was last written, or 0 if it did not exist. */
    private final Map<Bytes, Long> reads = new LinkedHashMap<>();

    /** A comparison of a range detects new and changed keys, and those in {@link #reads} detect its deleted keys. */
    private final Set<KeyRange> ranges = new LinkedHashSet<>();

    private final List<Op> messages = new ArrayList<>();
    private int writtenKeys;
    private volatile boolean hasChanges;
    private boolean ended;

    StoreWork(Kv store) {
        this.store = store;
    }

    /**
     * Waits for started reads, and then fixes what is committed. Returns false on a timeout or an interrupt.
     *
     * @throws RolledBackException if a read or its callback has failed unnoticed
     */
    boolean finish(Duration timeout, @Nullable Object result) {
        try {
            return awaitStartedReads(timeout, result);
        } catch (RuntimeException e) {
            throw new RolledBackException(
                    "the transaction is rolled back: a started read or its callback has failed: " + e, e);
        } finally {
            underTransactionLock(() -> ended = true);
        }
    }

    boolean isEmpty() {
        return size() == 0;
    }

    /** Whether it has a write, a message or a settlement. */
    boolean hasChanges() {
        return hasChanges;
    }

    /** Returns the comparisons that must hold when the transaction commits. */
    List<Compare> compares() {
        List<Compare> all = new ArrayList<>();
        reads.forEach((key, revision) ->
                all.add(Compare.modRevision(KeyRange.key(key)).equalTo(revision)));
        ranges.forEach(keys ->
                all.add(Compare.modRevision(keys).lessThan(snapshotRevision().orElseThrow() + 1)));
        return all;
    }

    /** Returns the writes in ascending key order, followed by messages and settlements in the order of the calls. */
    List<Op> operations() {
        List<Op> all = new ArrayList<>(bufferedWrites());
        all.addAll(messages);
        return all;
    }

    /** Describes why the comparisons failed. */
    String conflict() {
        for (Map.Entry<Bytes, Long> read : reads.entrySet()) {
            long now = store.get(read.getKey()).map(KeyValue::modRevision).orElse(0L);
            if (now != read.getValue()) {
                return "key " + read.getKey() + ", which it had read, has changed";
            }
        }
        return "a key that it had read has changed";
    }

    private int size() {
        return reads.size() + ranges.size() + writtenKeys + messages.size();
    }

    private void requireRoomFor(long operations) {
        if (size() + operations > OPERATIONS_MAX) {
            throw new RolledBackException(
                    "a transaction can read and write at most " + OPERATIONS_MAX
                            + " keys and messages in the store; combine more data in one value or one message,"
                            + " or read with peek what may change",
                    null);
        }
    }

    @Override
    protected List<RangeResult> readStoreTogether(List<Range> wanted) {
        return wanted.size() == 1 ? List.of(store.range(wanted.getFirst())) : store.ranges(wanted);
    }

    @Override
    protected void dependOn(KeyRange keys, List<KeyValue> stored) {
        if (ended) {
            return; // No write can follow from this read.
        }
        Map<Bytes, Long> found = new LinkedHashMap<>();
        if (keys.isSingleKey()) {
            found.put(keys.start(), 0L);
        }
        stored.forEach(entry -> found.put(entry.key(), entry.modRevision()));
        found.keySet().removeAll(reads.keySet());
        boolean isNewRange = !keys.isSingleKey() && !ranges.contains(keys);
        requireRoomFor(found.size() + (isNewRange ? 1L : 0L));
        reads.putAll(found);
        if (isNewRange) {
            ranges.add(keys);
        }
    }

    @Override
    protected void beforeWrite(boolean isNewKey) {
        if (ended) {
            throw TransactionThread.lateCall("the transaction has ended; nothing more is committed");
        }
        if (isNewKey) {
            requireRoomFor(1);
            writtenKeys++;
        }
        hasChanges = true;
    }

    @Override
    public void send(Message message) {
        addMessage(requireNonNull(message, "message"));
    }

    @Override
    public void settle(Settlement settlement) {
        addMessage(requireNonNull(settlement, "settlement"));
    }

    private void addMessage(Op message) {
        underTransactionLock(() -> {
            requireRoomFor(1);
            beforeWrite(false);
            messages.add(message);
        });
    }
}
