package io.ratiskv.client.internal.kv;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Message;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Transaction;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Implements {@link Transaction#peeking}. */
public record PeekingTransaction(Transaction tx) implements Transaction {
    @Override
    public Optional<KeyValue> get(Bytes key) {
        return tx.peek(key);
    }

    @Override
    public RangeResult range(Range range) {
        return tx.peek(range);
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAsync(Bytes key) {
        return tx.peekAsync(Range.key(key))
                .thenApply(found -> found.entries().stream().findFirst());
    }

    @Override
    public CompletableFuture<RangeResult> rangeAsync(Range range) {
        return tx.peekAsync(range);
    }

    @Override
    public CompletableFuture<RangeResult> peekAsync(Range range) {
        return tx.peekAsync(range);
    }

    @Override
    public void deleteRange(KeyRange keys) {
        tx.deleteRange(keys);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        tx.put(key, value);
    }

    @Override
    public void put(Put put) {
        tx.put(put);
    }

    @Override
    public void putKeepingLease(Bytes key, Bytes value) {
        tx.putKeepingLease(key, value);
    }

    @Override
    public void add(Add add) {
        tx.add(add);
    }

    @Override
    public void delete(Bytes key) {
        tx.delete(key);
    }

    @Override
    public void send(Message message) {
        tx.send(message);
    }

    @Override
    public void settle(Settlement settlement) {
        tx.settle(settlement);
    }

    @Override
    public OptionalLong snapshotRevision() {
        return tx.snapshotRevision();
    }
}
