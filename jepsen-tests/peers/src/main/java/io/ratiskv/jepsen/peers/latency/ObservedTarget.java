package io.ratiskv.jepsen.peers.latency;

import io.ratiskv.cli.bench.load.Target;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** Wraps a target and reports its successful puts to a {@link StallTimer}. Closing it closes the wrapped target. */
final class ObservedTarget implements Target {
    private final Target target;
    private final StallTimer stalls;

    ObservedTarget(Target target, StallTimer stalls) {
        this.target = target;
        this.stalls = stalls;
    }

    @Override
    public CompletableFuture<?> put(int lane, int key, int value) {
        CompletableFuture<?> call = target.put(lane, key, value);
        // Not whenComplete, whose future would wrap each failure in an exception with a stack trace.
        call.handle((response, failure) -> {
            if (failure == null) {
                stalls.succeeded(System.nanoTime());
            }
            return true;
        });
        return call;
    }

    @Override
    public CompletableFuture<Integer> get(int lane, int key) {
        return target.get(lane, key);
    }

    @Override
    public String name() {
        return target.name();
    }

    @Override
    public CompletableFuture<Long> count() {
        return target.count();
    }

    @Override
    public CompletableFuture<?> load(int lane, int key, int value) {
        return target.load(lane, key, value);
    }

    @Override
    public CompletableFuture<Integer> localGet(int lane, int key) {
        return target.localGet(lane, key);
    }

    @Override
    public CompletableFuture<Integer> range(int lane, int key, int count) {
        return target.range(lane, key, count);
    }

    @Override
    public CompletableFuture<Long> version(int lane, int key) {
        return target.version(lane, key);
    }

    @Override
    public CompletableFuture<Swap> compareAndSet(int lane, int key, long version, int value) {
        return target.compareAndSet(lane, key, version, value);
    }

    @Override
    public CompletableFuture<?> txn(int lane, int[] keys, int[] values) {
        return target.txn(lane, keys, values);
    }

    @Override
    public CompletableFuture<?> leaseCycle(int lane, int key, int value) {
        return target.leaseCycle(lane, key, value);
    }

    @Override
    public CompletableFuture<AutoCloseable> watch(int watcher, IntConsumer onPut) {
        return target.watch(watcher, onPut);
    }

    @Override
    public String errorType(Throwable failure) {
        return target.errorType(failure);
    }

    @Override
    public void close() throws Exception {
        target.close();
    }
}
