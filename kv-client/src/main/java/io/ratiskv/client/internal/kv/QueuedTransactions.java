package io.ratiskv.client.internal.kv;

import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Starts asynchronous transactions, which wait for a thread. One whose future is cancelled by then never runs. */
public final class QueuedTransactions {
    private QueuedTransactions() {}

    /** The deadline begins when the transaction has a thread. */
    public static <T> CompletableFuture<T> timedFromStart(
            Cluster cluster, CallOptions options, TransactionBody<T> body) {
        return CompletableFuture.supplyAsync(
                () -> new TransactionRunner<>(cluster, options, body).run().value(),
                cluster.transactions(LabeledBody.codeOf(body)));
    }

    /** The deadline begins now. No transaction starts in its last tenth, where the outcome might remain unknown. */
    public static <T> CompletableFuture<T> timedFromNow(Cluster cluster, CallOptions options, TransactionBody<T> body) {
        TransactionRunner<T> runner = new TransactionRunner<>(cluster, options, body);
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Boolean> starts = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, options.deadline().toNanos() / 10 * 9, TimeUnit.NANOSECONDS);
        starts.thenAccept(inTime -> {
            if (!inTime) {
                // The application's executor may have the very backlog that has caused this.
                cluster.ownCallbacks().execute(() -> result.completeExceptionally(late(options)));
            }
        });
        return result.completeAsync(
                () -> {
                    if (!starts.complete(true)) {
                        throw late(options);
                    }
                    return runner.run().value();
                },
                cluster.transactions(LabeledBody.codeOf(body)));
    }

    private static UnavailableException late(CallOptions options) {
        return new UnavailableException(
                "the transaction was not run, because no thread became free in time for its deadline of "
                        + options.deadline().toMillis() + " ms; start fewer at once, or use a longer deadline",
                List.of(),
                null);
    }
}
