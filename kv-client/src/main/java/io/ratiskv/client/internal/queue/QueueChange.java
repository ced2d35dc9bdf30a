package io.ratiskv.client.internal.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.client.ConflictException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.internal.cluster.AsyncCalls;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.QueueRpcs;
import io.ratiskv.protocol.platform.Futures;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the stated settings of an existing queue. Members replace all settings, so it reads the others first. From
 * log format 9 on, members reject the write if they have changed meanwhile, and it begins again.
 *
 * <p>The caller's idempotency key belongs to the preceding attempt to create the queue, so the write has a derived one.
 * A repetition may read other settings and so write another request; the refusal of its key shows that it was applied.
 */
final class QueueChange {
    /** An attempt conflicts only if another change of the queue has succeeded. */
    private static final int ATTEMPTS_MAX = 100;

    private final Cluster cluster;
    private final CallOptions options;
    private final Rpc<Optional<Rpc<?>>> plan;

    QueueChange(Cluster cluster, CallOptions options, QueueSpec queue) {
        String key = options.idempotencyKey();
        this.cluster = cluster;
        this.options = options.inCallersTrace()
                .withIdempotencyKey(key.isEmpty() ? "" : "define/" + UUID.nameUUIDFromBytes(key.getBytes(UTF_8)));
        this.plan = QueueRpcs.planChange(queue, !key.isEmpty());
    }

    /** Sends all requests from the calling thread. */
    void await() {
        for (int attempt = 1; ; attempt++) {
            try {
                BlockingCalls.await(cluster.call(plan, options))
                        .ifPresent(write -> BlockingCalls.await(cluster.call(write, options)));
                return;
            } catch (KvException failure) {
                if (wasApplied(failure)) {
                    return;
                } else if (!mayRepeat(failure, attempt)) {
                    throw failure;
                }
            }
        }
    }

    CompletableFuture<Void> start() {
        return start(1);
    }

    private CompletableFuture<Void> start(int attempt) {
        return AsyncCalls.completeOn(cluster.callbacks(), cluster.call(plan, options), write -> write)
                .thenCompose(write -> write.map(this::send).orElseGet(() -> CompletableFuture.completedFuture(null)))
                .exceptionallyCompose(wrapped -> {
                    Throwable failure = Futures.cause(wrapped);
                    if (wasApplied(failure)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return mayRepeat(failure, attempt) ? start(attempt + 1) : CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<Void> send(Rpc<?> write) {
        return AsyncCalls.completeOn(cluster.callbacks(), cluster.call(write, options), done -> null);
    }

    private static boolean wasApplied(Throwable failure) {
        return failure instanceof InvalidArgumentException invalid
                && invalid.field().equals("idempotency_key");
    }

    private static boolean mayRepeat(Throwable failure, int attempt) {
        return failure instanceof ConflictException && attempt < ATTEMPTS_MAX;
    }
}
