package io.ratiskv.client.internal.kv;

import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.CallbackKind;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.support.TransactionThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a transaction as a series of tasks, between which it waits in its line without a thread. Once its future is
 * cancelled, no further task runs the body.
 */
public final class AsyncTransaction<T extends @Nullable Object> {
    private final Cluster cluster;
    private final TransactionRunner<T> runner;
    private final boolean countsWaits;
    private final long lastStartNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /** @param countsWaits whether the deadline includes the time before and between the tasks */
    public AsyncTransaction(Cluster cluster, CallOptions options, TransactionBody<T> body, boolean countsWaits) {
        this.cluster = cluster;
        this.runner = new TransactionRunner<>(cluster, options, body);
        this.countsWaits = countsWaits;
        // After a later start, the outcome might remain unknown.
        this.lastStartNanos = System.nanoTime() + options.deadline().toNanos() / 10 * 9;
    }

    public CompletableFuture<T> start() {
        submit(System.nanoTime());
        return result;
    }

    private void submit(long idleSinceNanos) {
        CompletableFuture<Boolean> starts = new CompletableFuture<>();
        if (countsWaits) {
            starts.completeOnTimeout(false, waitNanos(), TimeUnit.NANOSECONDS).thenAccept(inTime -> {
                if (!inTime) {
                    // The application's executor may have the very backlog that has caused this.
                    cluster.ownCallbacks().execute(() -> fail(runner.late()));
                }
            });
        }
        cluster.callbacks(CallbackKind.TRANSACTION).execute(() -> {
            if (waitNanos() > 0 && starts.complete(true)) {
                runner.extendDeadline(countsWaits ? 0 : System.nanoTime() - idleSinceNanos);
                proceed();
            }
        });
    }

    /** Without a limit of its own, a wait is limited by the deadlines of the transactions ahead. */
    private long waitNanos() {
        return countsWaits ? lastStartNanos - System.nanoTime() : Long.MAX_VALUE;
    }

    private void proceed() {
        if (result.isDone()) {
            runner.close();
            return;
        }
        try {
            // A pool may run this task on a thread that waits in the body of another transaction.
            TransactionThread.outside(() -> runner.proceed(cluster.maySplitTasks()))
                    .ifPresentOrElse(
                            committed -> {
                                runner.close();
                                result.complete(committed.value());
                            },
                            this::suspend);
        } catch (Throwable failure) {
            fail(failure);
        }
    }

    private void suspend() {
        long now = System.nanoTime();
        runner.whenCalled(waitNanos())
                .thenRunAsync(() -> submit(now), cluster.ownCallbacks())
                .handle((none, failure) -> failure != null && fail(failure));
    }

    private boolean fail(Throwable failure) {
        runner.close();
        return result.completeExceptionally(
                failure instanceof CompletionException ? failure : new CompletionException(failure));
    }
}
