package io.ratiskv.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The asynchronous form of {@link Delivery}. Futures fail with a {@link KvException}. */
public interface AsyncDelivery {
    /** Returns the delivered message. */
    ReceivedMessage message();

    /** See {@link Delivery#done}. */
    CompletableFuture<Void> done();

    /** See {@link Delivery#retry}. */
    CompletableFuture<Void> retry(Duration delay, String reason);

    /** See {@link Delivery#release}. */
    CompletableFuture<Void> release();

    /** See {@link Delivery#later}. */
    default CompletableFuture<Void> later(Duration delay) {
        return commit(tx -> tx.settle(Settlement.later(message(), delay)));
    }

    /** See {@link Delivery#dead}. */
    CompletableFuture<Void> dead(String reason);

    /** See {@link Delivery#extend}. */
    CompletableFuture<Void> extend(Duration time);

    /** See {@link Delivery#commit}. The work runs on the client's executor and may block. */
    CompletableFuture<Void> commit(Consumer<Transaction> work);
}
