package io.ratiskv.transactions;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Op;
import io.ratiskv.client.OpResult;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A model of the store features that decisions use: single keys, whether they exist, and whether they have changed. It
 * is immutable, so that a search can continue from each state. A key's revision follows from its value, which keeps the
 * number of states finite: decisions never write the same value to a key twice.
 */
record ModelStore(SortedMap<Bytes, Bytes> entries) {

    /** The response to a request, and the state afterwards. */
    record Applied(ModelStore after, TxnResult answer) {}

    static ModelStore empty() {
        return new ModelStore(new TreeMap<>());
    }

    Optional<KeyValue> get(Bytes key) {
        return Optional.ofNullable(entries.get(key)).map(value -> {
            long revision = 1 + Integer.toUnsignedLong(value.hashCode());
            return new KeyValue(key, value, revision, revision, 1, 0);
        });
    }

    Applied apply(Txn txn) {
        TreeMap<Bytes, Bytes> next = new TreeMap<>(entries);
        TxnResult answer = apply(next, txn);
        return new Applied(new ModelStore(next), answer);
    }

    private static TxnResult apply(TreeMap<Bytes, Bytes> state, Txn txn) {
        boolean holds = txn.compares().stream().allMatch(compare -> holds(state, compare));
        List<OpResult> results = new ArrayList<>();
        for (Op op : holds ? txn.success() : txn.failure()) {
            results.add(apply(state, op));
        }
        return new TxnResult(1, holds, results);
    }

    private static boolean holds(TreeMap<Bytes, Bytes> state, Compare compare) {
        long revision = new ModelStore(state)
                .get(compare.keys().start())
                .map(KeyValue::modRevision)
                .orElse(0L);
        return switch (compare.relation()) {
            case EQUAL -> revision == compare.number();
            case GREATER -> revision > compare.number();
            case LESS, NOT_EQUAL -> throw new AssertionError("unused: " + compare);
        };
    }

    private static OpResult apply(TreeMap<Bytes, Bytes> state, Op op) {
        if (op instanceof Txn txn) {
            return apply(state, txn);
        }
        if (op instanceof Put put) {
            state.put(put.key(), put.value());
            return new PutResult(1, Optional.empty());
        }
        if (op instanceof Delete delete) {
            state.remove(delete.range().start());
            return new DeleteResult(1, 1, List.of());
        }
        Range range = (Range) op;
        return new RangeResult(
                1,
                new ModelStore(state).get(range.keys().start()).stream().toList(),
                false,
                Optional.empty(),
                OptionalLong.empty(),
                Duration.ZERO);
    }
}
