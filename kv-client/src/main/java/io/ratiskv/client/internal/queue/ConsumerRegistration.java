package io.ratiskv.client.internal.queue;

import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.ConsumerRef;
import io.ratiskv.client.internal.codec.DeliveryRpcs;
import io.ratiskv.client.internal.lease.KeptLease;
import io.ratiskv.client.internal.support.Locks;
import io.ratiskv.client.internal.support.Refusals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Sends the registrations and removals of one consumer, strictly in order. If a registration arrived after the removal,
 * the consumer would stay registered for as long as the client has other consumers, and would receive messages that it
 * never processes.
 *
 * <p>Thread-safe and non-blocking.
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

    /**
     * Sends a change once the previous one has succeeded or failed. The result usually completes on the network thread.
     */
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
        before.handle((any, ignored) -> cluster.call(DeliveryRpcs.changeConsumer(consumer), options)
                .handle((done, failure) ->
                        failure == null ? answered.complete(true) : answered.completeExceptionally(failure)));
        return answered;
    }

    /**
     * Removes the consumer, which releases its messages. A transient failure is retried for as long as the client is
     * open, because the messages would otherwise wait for a consumer that no longer exists. A refusal of the
     * credentials may never end, so it is retried only while the lease is renewed, with which the consumer expires. An
     * id of 0 means that the consumer is not registered, although its removal may still be in flight.
     *
     * @return completes when the first attempt has succeeded or failed
     */
    CompletableFuture<Boolean> leave(long id, String queue, @Nullable KeptLease lease) {
        if (id != 0) {
            return leave(ConsumerRef.leaving(id, queue), lease, 0);
        }
        return Locks.get(lock, () -> last.handle((any, ignored) -> true));
    }

    private CompletableFuture<Boolean> leave(ConsumerRef leaving, @Nullable KeptLease lease, int tries) {
        CompletableFuture<Boolean> answered = send(leaving);
        answered.handle((left, failure) -> {
            if (failure instanceof OutcomeUnknownException unknown) {
                cluster.abandon(unknown.id());
            }
            if ((failure instanceof KvException missed && OpenConsumer.isTransient(missed))
                    || (Refusals.isOfAccess(failure) && lease != null && !lease.isOver())) {
                cluster.after(OpenConsumer.pauseNanos(tries), () -> leave(leaving, lease, tries + 1));
            }
            return true;
        });
        return answered;
    }
}
