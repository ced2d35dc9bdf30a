package io.ratiskv.transactions;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Records what a transaction reads from the store, and buffers the writes that are applied with its decision. All reads
 * use the revision of the first one, and the decision verifies that none of the keys has changed.
 */
final class StoreWork implements Transaction {
    /** The limit on reads, writes, messages and settlements together. */
    static final int OPERATIONS_MAX = 100;

    private final Kv store;
    /** The revision at which each key was last written, or 0 if it did not exist. */
    private final Map<Bytes, Long> reads = new LinkedHashMap<>();

    private final Map<Bytes, Op> writes = new TreeMap<>();
    private final List<Op> messages = new ArrayList<>();
    private long snapshot;
    private long changes;

    StoreWork(Kv store) {
        this.store = store;
    }

    boolean isEmpty() {
        return reads.isEmpty() && writes.isEmpty() && messages.isEmpty();
    }

    /** Counts all writes, messages and settlements, including those that a later one has replaced. */
    long changes() {
        return changes + messages.size();
    }

    /** Returns the comparisons that must hold when the transaction commits. */
    List<Compare> compares() {
        List<Compare> all = new ArrayList<>();
        reads.forEach((key, revision) ->
                all.add(Compare.modRevision(KeyRange.key(key)).equalTo(revision)));
        return all;
    }

    /** Returns the writes in ascending key order, followed by messages and settlements in the order of the calls. */
    List<Op> operations() {
        List<Op> all = new ArrayList<>(writes.values());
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

    private void count() {
        if (reads.size() + writes.size() + messages.size() >= OPERATIONS_MAX) {
            throw new RolledBackException(
                    "a transaction can read and write at most " + OPERATIONS_MAX
                            + " keys and messages in the store; combine more data in one value or one message",
                    null);
        }
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        Op own = writes.get(key);
        if (own != null) {
            return own instanceof Put put ? Optional.of(new KeyValue(key, put.value(), 0, 0, 0, 0)) : Optional.empty();
        }
        if (!reads.containsKey(key)) {
            count();
        }
        RangeResult found = store.range(Range.key(key).atRevision(snapshot));
        if (snapshot == 0) {
            snapshot = found.revision();
        }
        Optional<KeyValue> entry = found.entries().stream().findFirst();
        reads.put(key, entry.map(KeyValue::modRevision).orElse(0L));
        return entry;
    }

    /** Not supported, because a range can change in ways that comparing its keys does not detect. */
    @Override
    public RangeResult range(Range range) {
        throw new UnsupportedOperationException(
                "a transaction across databases can read only single keys; read the range before the" + " transaction");
    }

    @Override
    public void put(Bytes key, Bytes value) {
        write(key, Put.of(key, value));
    }

    @Override
    public void putKeepingLease(Bytes key, Bytes value) {
        write(key, Put.of(key, value).keepingLease());
    }

    @Override
    public void delete(Bytes key) {
        write(key, Delete.key(key));
    }

    private void write(Bytes key, Op write) {
        if (!writes.containsKey(key)) {
            count();
        }
        writes.put(key, write);
        changes++;
    }

    @Override
    public void send(Message message) {
        count();
        messages.add(requireNonNull(message, "message"));
    }

    @Override
    public void settle(Settlement settlement) {
        count();
        messages.add(requireNonNull(settlement, "settlement"));
    }

    @Override
    public OptionalLong snapshotRevision() {
        return snapshot == 0 ? OptionalLong.empty() : OptionalLong.of(snapshot);
    }
}
