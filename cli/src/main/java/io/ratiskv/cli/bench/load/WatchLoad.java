package io.ratiskv.cli.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The watch workload: writes keys in sequence while watchers watch all of them. An event's key identifies its put,
 * because a key is rewritten only long after its event has arrived, unless events are so late that the error no longer
 * matters.
 */
final class WatchLoad implements Operation, AutoCloseable {
    private final Target target;
    private final Data data;
    private final Phases events;
    private final KeyChooser keys;
    /** When each key's newest put was issued or due; 0: never. */
    private final AtomicLongArray putNanos;

    private final LongAdder received = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final List<AutoCloseable> watches = new ArrayList<>();

    /**
     * Creates the workload.
     *
     * @param events records the events that watchers receive
     */
    WatchLoad(Target target, Data data, Phases events) {
        this.target = target;
        this.data = data;
        this.events = events;
        this.keys = KeyChooser.inTurn(data.keys());
        this.putNanos = new AtomicLongArray(data.keys());
    }

    /** Returns when all watches are registered. */
    void open(int watchers) {
        List<CompletableFuture<AutoCloseable>> opening = new ArrayList<>();
        for (int i = 0; i < watchers; i++) {
            opening.add(target.watch(i, this::received));
        }
        opening.forEach(watch -> watches.add(watch.join()));
    }

    private void received(int key) {
        long put = key >= 0 && key < putNanos.length() ? putNanos.get(key) : 0;
        // Ignore keys that another client wrote.
        if (put != 0) {
            received.increment();
            Meter meter = events.current();
            meter.took(System.nanoTime() - put);
            meter.completed();
        }
    }

    @Override
    public CompletableFuture<?> issue(Lane lane) {
        int key = keys.next(lane.random());
        putNanos.set(key, lane.startNanos());
        return target.put(lane.number(), key, lane.random().nextInt(data.values()));
    }

    @Override
    public void succeeded(Lane lane, @Nullable Object response, Meter meter) {
        acknowledged.increment();
    }

    /** Events of acknowledged puts that were not received yet. */
    long missing() {
        return Math.max(0, acknowledged.sum() * watches.size() - received.sum());
    }

    @Override
    public void close() {
        for (AutoCloseable watch : watches) {
            try {
                watch.close();
            } catch (Exception late) {
                throw new IllegalStateException("closing a watch failed", late);
            }
        }
    }
}
