package io.ratiskv.client.internal.queue;

import io.ratiskv.client.AsyncDelivery;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.cluster.AsyncCalls;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.DeliveryRpcs;
import io.ratiskv.client.internal.kv.AsyncTransaction;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.client.internal.kv.TransactionRunner;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements {@link Delivery}: a message that the application settles itself. */
final class ClientDelivery implements Delivery {
    private final Cluster cluster;
    private final CallOptions options;
    private final OpenConsumer consumer;
    private final ReceivedMessage message;

    ClientDelivery(Cluster cluster, CallOptions options, OpenConsumer consumer, ReceivedMessage message) {
        this.cluster = cluster;
        this.options = options;
        this.consumer = consumer;
        this.message = message;
    }

    @Override
    public ReceivedMessage message() {
        return message;
    }

    @Override
    public void done() {
        settle(Settlement.done(message));
    }

    @Override
    public void retry(Duration delay, String reason) {
        settle(Settlement.retry(message, delay, reason));
    }

    @Override
    public void release() {
        settle(Settlement.release(message));
    }

    @Override
    public void later(Duration delay) {
        settle(consumer.postponing(Settlement.later(message, delay)));
    }

    @Override
    public void dead(String reason) {
        settle(Settlement.dead(message, reason));
    }

    @Override
    public void extend(Duration time) {
        settle(consumer.extending(Settlement.extend(message, time)));
    }

    private void settle(Settlement settlement) {
        BlockingCalls.await(settled(settlement, options));
    }

    private Call<TxnResult> settled(Settlement settlement, CallOptions how) {
        consumer.noteReturn(settlement);
        Call<TxnResult> call = cluster.call(DeliveryRpcs.settle(settlement), how);
        call.handle((done, failure) -> {
            noted(failure, settlement.kind() != Settlement.Kind.EXTEND);
            return true;
        });
        return call;
    }

    /** Updates what the consumer holds after a settlement has succeeded or failed. */
    private void noted(@Nullable Throwable failure, boolean isFinal) {
        if (failure == null ? isFinal : failure instanceof DeliveryGoneException) {
            consumer.forget(message.token());
        } else if (failure instanceof OutcomeUnknownException && isFinal) {
            consumer.settle(Settlement.release(message));
        }
    }

    @Override
    public void commit(Consumer<Transaction> work) {
        try {
            new TransactionRunner<>(cluster, options, acknowledging(work)).run();
            noted(null, true);
        } catch (KvException failure) {
            noted(failure, true);
            throw failure;
        }
    }

    private TransactionBody<Boolean> acknowledging(Consumer<Transaction> work) {
        return tx -> {
            work.accept(tx);
            BufferedTransaction buffer = (BufferedTransaction) tx;
            // A callback may still settle the message.
            buffer.finishReads(options.deadline());
            consumer.acknowledgeIn(buffer, List.of(message));
            return true;
        };
    }

    @Override
    public AsyncDelivery async() {
        return new Async();
    }

    private final class Async implements AsyncDelivery {
        @Override
        public ReceivedMessage message() {
            return message;
        }

        @Override
        public CompletableFuture<Void> done() {
            return send(Settlement.done(message));
        }

        @Override
        public CompletableFuture<Void> retry(Duration delay, String reason) {
            return send(Settlement.retry(message, delay, reason));
        }

        @Override
        public CompletableFuture<Void> release() {
            return send(Settlement.release(message));
        }

        @Override
        public CompletableFuture<Void> later(Duration delay) {
            return send(consumer.postponing(Settlement.later(message, delay)));
        }

        @Override
        public CompletableFuture<Void> dead(String reason) {
            return send(Settlement.dead(message, reason));
        }

        @Override
        public CompletableFuture<Void> extend(Duration time) {
            return send(consumer.extending(Settlement.extend(message, time)));
        }

        private CompletableFuture<Void> send(Settlement settlement) {
            return AsyncCalls.completeOn(
                    cluster.callbacks(), settled(settlement, options.waiting(false)), done -> null);
        }

        @Override
        public CompletableFuture<Void> commit(Consumer<Transaction> work) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            TransactionBody<Boolean> body = acknowledging(tx -> {
                if (result.isDone()) {
                    throw new CancellationException("the commit was cancelled, and is not applied");
                }
                work.accept(tx);
            });
            // The consumer must learn the outcome of an attempt that was running when the caller cancelled.
            new AsyncTransaction<>(cluster, options.inCallersTrace(), body, false)
                    .start()
                    .handle((done, failure) -> {
                        if (failure == null) {
                            noted(null, true);
                            return result.complete(null);
                        }
                        if (failure.getCause() instanceof KvException cause) {
                            noted(cause, true);
                        }
                        return result.completeExceptionally(failure);
                    });
            return result;
        }
    }
}
