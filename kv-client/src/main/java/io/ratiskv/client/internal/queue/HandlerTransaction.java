package io.ratiskv.client.internal.queue;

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
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The transaction that a handler receives. It sends extensions immediately instead of with the commit, and rejects
 * every use after the handler has ended. Thread-safe, because asynchronous handlers use it from other threads.
 */
final class HandlerTransaction implements Transaction {
    private final BufferedTransaction buffer;
    private final Consumer<Settlement> extend;
    /** Calls share it, and the end takes it exclusively. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private boolean ended;

    HandlerTransaction(BufferedTransaction buffer, Consumer<Settlement> extend) {
        this.buffer = buffer;
        this.extend = extend;
    }

    void finishReads(Duration timeout) {
        buffer.finishReads(timeout);
    }

    /** Waits for a call in progress. Afterwards only the caller accesses the buffer. */
    void end() {
        lock.writeLock().lock();
        try {
            ended = true;
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return read(() -> buffer.get(key));
    }

    @Override
    public RangeResult range(Range range) {
        return read(() -> buffer.range(range));
    }

    @Override
    public RangeResult peek(Range range) {
        return read(() -> buffer.peek(range));
    }

    @Override
    public Map<Bytes, KeyValue> getAll(Bytes... keys) {
        return read(() -> buffer.getAll(keys));
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> getAsync(Bytes key) {
        return read(() -> buffer.getAsync(key));
    }

    @Override
    public CompletableFuture<RangeResult> rangeAsync(Range range) {
        return read(() -> buffer.rangeAsync(range));
    }

    @Override
    public CompletableFuture<RangeResult> peekAsync(Range range) {
        return read(() -> buffer.peekAsync(range));
    }

    @Override
    public void deleteRange(KeyRange keys) {
        write(() -> buffer.deleteRange(keys));
    }

    @Override
    public void put(Put put) {
        write(() -> buffer.put(put));
    }

    @Override
    public void add(Add add) {
        write(() -> buffer.add(add));
    }

    @Override
    public void put(Bytes key, Bytes value) {
        write(() -> buffer.put(key, value));
    }

    @Override
    public void putKeepingLease(Bytes key, Bytes value) {
        write(() -> buffer.putKeepingLease(key, value));
    }

    @Override
    public void delete(Bytes key) {
        write(() -> buffer.delete(key));
    }

    @Override
    public void send(Message message) {
        write(() -> buffer.send(message));
    }

    @Override
    public void settle(Settlement settlement) {
        write(
                settlement.kind() == Settlement.Kind.EXTEND
                        ? () -> extend.accept(settlement)
                        : () -> buffer.settle(settlement));
    }

    @Override
    public OptionalLong snapshotRevision() {
        return read(buffer::snapshotRevision);
    }

    private void write(Runnable call) {
        read(() -> {
            call.run();
            return true;
        });
    }

    private <T> T read(Supplier<T> call) {
        lock.readLock().lock();
        try {
            if (ended) {
                throw TransactionThread.lateCall(
                        "the transaction has ended with its handler; nothing more is committed."
                                + " Use consumeAsync, and complete the stage after the last use of the transaction");
            }
            return call.get();
        } finally {
            lock.readLock().unlock();
        }
    }
}
