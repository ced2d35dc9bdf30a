package io.ratiskv.client.internal.kv;

import io.ratiskv.client.Committed;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.local.BodyResult;
import io.ratiskv.client.internal.local.LabeledBody;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a transaction's body until it commits, or the deadline of all attempts together has passed. */
public final class TransactionRunner<T extends @Nullable Object> {
    private final Cluster cluster;
    private final CallOptions options;
    private final TransactionBody<T> body;
    private final LongSupplier clock;
    private final Contention contention;
    private final OverdueKeys overdue = new OverdueKeys();
    private long endNanos;
    private int attempt;
    private boolean isBodyRejected;
    private List<Range> fetched = List.of();
    private @Nullable RejectedException overtaken;
    private @Nullable ConflictException lastConflict;

    public TransactionRunner(Cluster cluster, CallOptions options, TransactionBody<T> body) {
        this(cluster, options, body, System::nanoTime, LockSupport::parkNanos);
    }

    /**
     * @param clock monotonic nanoseconds
     * @param park blocks for the given nanoseconds
     */
    TransactionRunner(
            Cluster cluster, CallOptions options, TransactionBody<T> body, LongSupplier clock, LongConsumer park) {
        TransactionThread.refuseInside(cluster);
        this.cluster = cluster;
        this.options = options;
        this.body = body;
        this.clock = clock;
        this.contention = new Contention(cluster, LabeledBody.codeOf(body), clock, park);
        this.endNanos = clock.getAsLong() + options.deadline().toNanos();
    }

    public Committed<T> run() {
        try (contention) {
            return proceed(false).orElseThrow();
        }
    }

    /** @param suspends whether to return nothing instead of waiting in a line; continue {@link #whenCalled} */
    Optional<Committed<T>> proceed(boolean suspends) {
        contention.begin(suspends);
        return attempts();
    }

    CompletableFuture<Void> whenCalled(long waitNanos) {
        return contention.whenCalled(waitNanos);
    }

    void extendDeadline(long nanos) {
        endNanos += nanos;
    }

    void close() {
        contention.close();
    }

    /** Returns the failure of a transaction that could not proceed in time. */
    RuntimeException late() {
        return overtaken != null
                ? overtaken
                : new UnavailableException(
                        "the transaction was not run, because no thread became free in time for its deadline of "
                                + options.deadline().toMillis() + " ms; start fewer at once, or use a longer deadline",
                        List.of(),
                        null);
    }

    private Optional<Committed<T>> attempts() {
        do {
            if (overtaken != null) {
                awaitRetry(overtaken);
            }
            attempt++;
            long history = cluster.historyChanges();
            BufferedTransaction tx =
                    new BufferedTransaction((wanted, optional) -> read(wanted, optional, history), fetched);
            tx.commitsWith(options.fences());
            try {
                T value = TransactionThread.inside(cluster, () -> runBody(tx));

                try {
                    return Optional.of(new Committed<>(value, commit(tx, history), attempt));
                } catch (ConflictException | CompactedException late) {
                    overtaken = late;
                }
            } catch (UnavailableException outOfTime) {
                // Conflicts used up the time, so the conflicting key is more useful to the caller than the timeout.
                if (lastConflict == null || isBodyRejected || !tx.isOver(outOfTime)) {
                    throw outOfTime;
                }
                lastConflict.addSuppressed(outOfTime);
                throw lastConflict;
            } catch (CompactedException compacted) {
                // Retry only if the transaction's snapshot was compacted, not if the body itself read an old revision.
                if (!tx.lostItsSnapshot(compacted)) {
                    throw compacted;
                }
                overtaken = compacted;
            } finally {
                fetched = tx.end();
            }
            if (overtaken instanceof ConflictException conflict) {
                lastConflict = conflict;
            }
        } while (!hasTimeFor(contention.bodyNanos()) || !contention.mustSuspend());
        return Optional.empty();
    }

    private T runBody(BufferedTransaction tx) {
        try {
            // Cleanup code may start a transaction on a thread that is already interrupted.
            boolean wasInterrupted = Thread.currentThread().isInterrupted();
            T value = body.run(tx);
            tx.finishReads(Duration.ofNanos(endNanos - clock.getAsLong()), value);
            tx.close();
            // Without writes, no part of the work can be committed, and the caller receives the result as it is.
            Optional<Throwable> failure = BodyResult.failure(value);
            if (failure.isPresent() && !tx.writes().isEmpty()) {
                isBodyRejected = true;
                throw BodyResult.unchecked(failure.get());
            }
            if (!wasInterrupted
                    && Thread.currentThread().isInterrupted()
                    && !tx.writes().isEmpty()) {
                isBodyRejected = true;
                throw BlockingCalls.withInterrupt(new UnavailableException(
                        "the transaction was not committed, because its body was interrupted", List.of(), null));
            }
            return value;
        } catch (RuntimeException e) {
            throw tx.unwrapped(e);
        }
    }

    private List<RangeResult> read(List<Range> wanted, List<Range> optional, long history) {
        // Leaves time for an attempt without a reservation.
        contention.beforeRead(wanted, spareNanos(0) / 4 * 3);
        List<RangeResult> results = new BatchRead(cluster, remaining(history), wanted, optional).await();
        overdue.note(results);
        return results;
    }

    private long commit(BufferedTransaction tx, long history) {
        Optional<Commit> commit = tx.commit();
        overdue.requireNone(range -> new BatchRead(cluster, remaining(history), List.of(range), List.of())
                .await()
                .getFirst());
        if (commit.isEmpty()) {
            return tx.snapshotRevision().orElse(0);
        }
        if (endNanos - clock.getAsLong() <= 0) {
            throw new UnavailableException(
                    "the transaction's body has outlasted the deadline of "
                            + options.deadline().toMillis()
                            + " ms, so it was not committed; shorten the body, or use withDeadline",
                    List.of(),
                    null);
        }
        return contention.commit(commit.get(), remaining(history)).revision();
    }

    private CallOptions remaining(long history) {
        long nanos = Math.max(Duration.ofMillis(1).toNanos(), endNanos - clock.getAsLong());
        return options.withDeadline(Duration.ofNanos(nanos))
                .withConsistency(Consistency.LINEARIZABLE)
                .withHistoryChanges(history);
    }

    private void awaitRetry(RejectedException reason) {
        long attemptNanos = contention.bodyNanos();
        if (!hasTimeFor(attemptNanos)) {
            throw reason;
        }
        if (!contention.beforeRetry(spareNanos(attemptNanos))
                || Thread.currentThread().isInterrupted()
                || !hasTimeFor(attemptNanos)) {
            throw reason;
        }
    }

    private long spareNanos(long attemptNanos) {
        return endNanos - clock.getAsLong() - attemptNanos - options.retryMarginNanos();
    }

    /** An attempt that the deadline cuts off would turn a definite failure into an unknown outcome. */
    private boolean hasTimeFor(long nanos) {
        return endNanos - clock.getAsLong() > nanos + options.retryMarginNanos();
    }
}
