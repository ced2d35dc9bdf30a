package io.ratiskv.client.internal.queue;

import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.connection.CallOptions;
import io.ratiskv.client.connection.Cluster;
import io.ratiskv.client.connection.ConsumerRef;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Registers and removes one consumer at the members, one change after the other. A consumer whose registration arrived
 * after its removal would stay registered for as long as the client has others, and get messages on which nobody works.
 *
 * <p>Thread-safe; never waits.
 */
final class ConsumerRegistration {
    private final Cluster cluster;
    private final CallOptions options;
    private final ReentrantLock lock = new ReentrantLock();
    private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);

    ConsumerRegistration(Cluster cluster, CallOptions options) {
        this.cluster = cluster;
        this.options = options;
    }

    /** Sends it when the one before is answered, or has failed. Completes, mostly on the network's thread, when it is answered. */
    CompletableFuture<Boolean> send(ConsumerRef consumer) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        CompletableFuture<Boolean> before;
        lock.lock();
        try {
            before = last;
            last = answered;
        } finally {
            lock.unlock();
        }
        before.handle((any, ignored) -> cluster.changeConsumer(consumer, options)
                .handle((done, failure) ->
                        failure == null ? answered.complete(true) : answered.completeExceptionally(failure)));
        return answered;
    }

    /**
     * Removes the consumer; everything that it has is released. If that fails for now, it is tried again for as long as the
     * client is open: messages would wait for a consumer that nobody is. An id of 0: it is not registered, though its
     * removal may still be in flight.
     *
     * @return completes when the first attempt is answered, or has failed
     */
    CompletableFuture<Boolean> leave(long id, String queue) {
        if (id != 0) {
            return leave(ConsumerRef.leaving(id, queue), 0);
        }
        lock.lock();
        try {
            return last.handle((any, ignored) -> true);
        } finally {
            lock.unlock();
        }
    }

    private CompletableFuture<Boolean> leave(ConsumerRef leaving, int tries) {
        CompletableFuture<Boolean> answered = send(leaving);
        answered.handle((left, failure) -> {
            if (failure instanceof OutcomeUnknownException unknown) {
                cluster.abandon(unknown.id());
            }
            if (failure instanceof KvException missed && OpenConsumer.mayPass(missed)) {
                cluster.after(OpenConsumer.pauseNanos(tries), () -> leave(leaving, tries + 1));
            }
            return true;
        });
        return answered;
    }
}
