package io.ratiskv.server.membership;

import io.ratiskv.server.consensus.LogStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Waits until the target of a leadership transfer has applied what was committed when the wait began. That index is
 * fixed, so the writes that continue meanwhile cannot prolong the wait.
 *
 * <p>Thread: any; never blocks.
 */
final class CatchUpWait {
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    private final Supplier<LogStatus> status;
    private final Supplier<CompletableFuture<Long>> appliedIndex;
    private final Duration limit;
    private final LogStatus start;
    private final long startNanos = System.nanoTime();

    /** @param appliedIndex polls the target; its failure ends the wait */
    CatchUpWait(Supplier<LogStatus> status, Supplier<CompletableFuture<Long>> appliedIndex, Duration limit) {
        this.status = status;
        this.appliedIndex = appliedIndex;
        this.limit = limit;
        this.start = status.get();
    }

    /** Fails with {@link TimeoutException} at the limit. */
    CompletableFuture<Void> reached() {
        return appliedIndex.get().thenCompose(applied -> {
            LogStatus now = status.get();
            if (!now.isLeader() || now.term() != start.term()) {
                throw new IllegalStateException("leadership was lost");
            }
            if (applied >= start.commitIndex()) {
                return CompletableFuture.completedFuture(null);
            }
            if (System.nanoTime() - startNanos >= limit.toNanos()) {
                return CompletableFuture.failedFuture(new TimeoutException("it has not applied entry "
                        + start.commitIndex() + " within " + limit.toSeconds() + " s, so the leader stays"));
            }
            return CompletableFuture.completedFuture(applied).thenComposeAsync(behind -> reached(), NEXT_POLL);
        });
    }
}
