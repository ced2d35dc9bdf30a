package io.ratiskv.rabbitmq;

import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.rabbitmq.RouteMonitor.Obstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends settlements to the cluster, and retries those that fail, because an unsettled message would block its group and
 * occupy a prefetch slot. The size is bounded by the prefetch. Thread-safe; never blocks.
 */
final class Settlements {
    private final RouteMonitor monitor;
    private final List<Supplier<CompletableFuture<Void>>> failed = new ArrayList<>();
    private int open;
    private boolean closed;

    Settlements(RouteMonitor monitor) {
        this.monitor = monitor;
    }

    void settle(Supplier<CompletableFuture<Void>> settlement) {
        synchronized (this) {
            open++;
        }
        send(settlement);
    }

    /** Resends the settlements that have failed since the last call. */
    void retry() {
        List<Supplier<CompletableFuture<Void>>> again;
        synchronized (this) {
            again = List.copyOf(failed);
            failed.clear();
        }
        again.forEach(this::send);
    }

    synchronized boolean isIdle() {
        return open == 0;
    }

    /** Ignores later responses, which must not change the status of the route's next connection. */
    synchronized void close() {
        closed = true;
    }

    private void send(Supplier<CompletableFuture<Void>> settlement) {
        settlement.get().whenComplete((done, failure) -> answered(settlement, failure));
    }

    private synchronized void answered(Supplier<CompletableFuture<Void>> settlement, @Nullable Throwable failure) {
        if (closed) {
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        // A delivery that is gone was settled by an earlier attempt, or its message is delivered again.
        if (cause == null || cause instanceof DeliveryGoneException) {
            open--;
            if (failed.isEmpty()) {
                monitor.unblocked(Obstacle.SETTLEMENTS);
            }
        } else {
            failed.add(settlement);
            monitor.blocked(Obstacle.SETTLEMENTS, "the cluster does not settle messages: " + cause.getMessage());
        }
    }
}
