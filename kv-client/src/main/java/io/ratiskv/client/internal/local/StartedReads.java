package io.ratiskv.client.internal.local;

import io.ratiskv.client.internal.local.SnapshotReads.Fetch;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of one transaction's started reads. A thread that waits for one of them does the work itself,
 * so reads that were started together share a request, and need no other thread. A background thread takes over when
 * reads are left alone, as under {@code allOf} or behind a callback that blocks.
 *
 * <p>Thread-safe. Callbacks run without a lock.
 */
public final class StartedReads {
    /** Long enough to start the next read, and short enough to go unnoticed beside a commit. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int THREADS_MAX = 256;

    /** Not the application's executor, all of whose threads may be waiting. The next check repeats a discarded task. */
    private static final Executor BACKGROUND = new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> {
                Thread thread = new Thread(null, task, "kv-transaction-reads", 0, false);
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** Identifies the callback or update that the thread is running, if any. */
    private static final ThreadLocal<@Nullable Object> FRAME = new ThreadLocal<>();

    private final SnapshotReads snapshot;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** The reads that no thread has taken, oldest first, so that fetched ones complete before the next fetch. */
    private final Set<Started<?>> waiting = new LinkedHashSet<>();

    /** The stages that may still fail, have failed, or have recovered from a failure. */
    private final List<Stage<?>> stages = new ArrayList<>();

    private int stagesAfterPruning;
    private int unfinished;

    private boolean isCheckScheduled;
    private volatile long activeNanos;

    public StartedReads(SnapshotReads snapshot) {
        this.snapshot = snapshot;
    }

    /** Runs code whose joins must not run unrelated callbacks, which might wait for it further up the same stack. */
    static <T> T inOwnFrame(Supplier<T> code) {
        Object outer = FRAME.get();
        FRAME.set(new Object());
        try {
            return code.get();
        } finally {
            FRAME.set(outer);
        }
    }

    /** @param result computes the result once the fetches are done */
    public <T> CompletableFuture<T> start(List<Fetch> fetches, Supplier<T> result) {
        Started<T> read = new Started<>(fetches, result);
        lock.lock();
        try {
            waiting.add(read);
            unfinished++;
            activeNanos = System.nanoTime();
            changed.signalAll();
            if (!isCheckScheduled) {
                isCheckScheduled = true;
                checkAfter(IDLE_NANOS);
            }
        } finally {
            lock.unlock();
        }
        return read.future;
    }

    /**
     * Completes all reads, including those that their callbacks start, and waits for all their stages and for the
     * body's result. Returns false on a timeout or an interrupt. Throws the exception of a stage if the application has
     * neither joined nor handled it. The caller judges a result that has failed.
     */
    public boolean finish(Duration timeout, @Nullable Object result) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        Future<?> awaited = null;
        while (true) {
            completeWhile(read -> endNanos - System.nanoTime() > 0);
            lock.lock();
            try {
                if (awaited == null || awaited.isDone()) {
                    awaited = firstUnfinished(result);
                    if (awaited instanceof CompletableFuture<?> stage) {
                        // Unlike a method of the stage, allOf creates no further stage.
                        CompletableFuture.allOf(stage).whenComplete((none, failure) -> change(() -> {}));
                        continue;
                    }
                }
                long leftNanos = endNanos - System.nanoTime();
                boolean isFinished = unfinished == 0 && awaited == null;
                if (isFinished || leftNanos <= 0) {
                    throwUnnoticedFailure();
                    return isFinished;
                }
                if (waiting.isEmpty()) {
                    boolean signals = awaited == null || awaited instanceof CompletableFuture;
                    awaitChange(signals ? leftNanos : Math.min(leftNanos, IDLE_NANOS));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                lock.unlock();
            }
        }
    }

    /** After the result has failed, nothing is committed, and other stages may never complete. */
    private @Nullable Future<?> firstUnfinished(@Nullable Object result) {
        Future<?> returned = BodyResult.firstUnsuccessful(result);
        if (returned == null) {
            return stages.stream().filter(stage -> !stage.isDone()).findFirst().orElse(null);
        }
        return switch (returned.state()) {
            case RUNNING, SUCCESS -> returned;
            case FAILED, CANCELLED -> null;
        };
    }

    /** If this thread belongs to the common pool, the pool must replace it to run the stages. */
    private void awaitChange(long nanos) throws InterruptedException {
        ForkJoinPool.managedBlock(new ForkJoinPool.ManagedBlocker() {
            @Override
            @SuppressWarnings("WaitNotInLoop") // the caller has the loop
            public boolean block() throws InterruptedException {
                changed.awaitNanos(nanos);
                return true;
            }

            @Override
            public boolean isReleasable() {
                return false;
            }
        });
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void checkAfter(long nanos) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(this::check);
    }

    private void check() {
        lock.lock();
        try {
            isCheckScheduled = !waiting.isEmpty();
            if (!isCheckScheduled) {
                return;
            }
        } finally {
            lock.unlock();
        }
        long idleNanos = Math.min(System.nanoTime() - activeNanos, snapshot.nanosSinceResult());
        if (idleNanos < IDLE_NANOS) {
            checkAfter(IDLE_NANOS - idleNanos);
            return;
        }
        // Checks become rarer during a long fetch, such as one that waits for its turn.
        checkAfter(Math.min(idleNanos, 20 * IDLE_NANOS));
        if (!snapshot.isFetching()) {
            completeInBackground();
        }
    }

    /** While a callback runs, it may be waiting for its own reads. Further callbacks would only block more threads. */
    private void completeInBackground() {
        Predicate<Started<?>> isUseful = read -> unfinished == waiting.size() || read.frame != null;
        BACKGROUND.execute(() -> {
            if (completeOldest(isUseful) || completeOldest(read -> true)) {
                completeWhile(isUseful);
            }
        });
    }

    private void completeWhile(Predicate<Started<?>> isWanted) {
        boolean found = true;
        while (found) {
            found = completeOldest(isWanted);
        }
    }

    private boolean completeOldest(Predicate<Started<?>> isWanted) {
        Optional<Started<?>> oldest;
        lock.lock();
        try {
            oldest = waiting.isEmpty()
                    ? Optional.empty()
                    : waiting.stream().filter(isWanted).findFirst();
        } finally {
            lock.unlock();
        }
        oldest.ifPresent(Started::complete);
        return oldest.isPresent();
    }

    private <T> Stage<T> newStage(Started<?> source, @Nullable Stage<?> parent) {
        Stage<T> stage = new Stage<>(source, parent);
        lock.lock();
        try {
            if (stages.size() > 2 * stagesAfterPruning) {
                stages.removeIf(old -> old.hasSucceeded() && (old.parent == null || old.parent.hasSucceeded()));
                stagesAfterPruning = stages.size();
            }
            stages.add(stage);
        } finally {
            lock.unlock();
        }
        return stage;
    }

    /** Otherwise the transaction would commit the writes that precede an exception, without those that follow it. */
    private void throwUnnoticedFailure() {
        Set<Throwable> failures = new LinkedHashSet<>();
        stages.forEach(stage -> stage.failure().ifPresent(failures::add));
        if (failures.isEmpty()) {
            return;
        }
        for (Stage<?> stage : stages) {
            if (stage.isJoined) {
                stage.failure().ifPresent(failures::remove);
            }
            if (stage.parent != null && stage.isDone() && !stage.failure().equals(stage.parent.failure())) {
                stage.parent.failure().ifPresent(failures::remove);
            }
        }
        if (!failures.isEmpty()) {
            throw BodyResult.unchecked(failures.iterator().next());
        }
    }

    private final class Started<T> {
        private final List<Fetch> fetches;
        private final Supplier<T> result;
        private final CompletableFuture<T> future = newStage(this, null);
        private final @Nullable Object frame = FRAME.get();
        /** Callbacks belong to the body that has started the read, whichever thread runs them. */
        private final Executor asBody = TransactionThread.current();

        Started(List<Fetch> fetches, Supplier<T> result) {
            this.fetches = fetches;
            this.result = result;
        }

        private boolean publish() {
            return ApplicationCode.call(() -> future.complete(result.get()), future::completeExceptionally);
        }

        /** Waits for the fetches, and completes the future unless another thread does. */
        void complete() {
            fetches.forEach(Fetch::finish);
            lock.lock();
            try {
                if (!waiting.remove(this)) {
                    return;
                }
                activeNanos = System.nanoTime();
            } finally {
                lock.unlock();
            }
            try {
                asBody.execute(() -> inOwnFrame(this::publish));
            } finally {
                change(() -> unfinished--);
            }
        }
    }

    /** The future of a read, or a stage that depends on it. */
    private final class Stage<T> extends CompletableFuture<T> {
        private final Started<?> source;
        private final @Nullable Stage<?> parent;
        private volatile boolean isJoined;

        Stage(Started<?> source, @Nullable Stage<?> parent) {
            this.source = source;
            this.parent = parent;
        }

        boolean hasSucceeded() {
            return isDone() && !isCompletedExceptionally();
        }

        /** A cancellation is the application's own decision, and so is no failure. */
        Optional<Throwable> failure() {
            if (isCompletedExceptionally() && !isCancelled()) {
                try {
                    super.join();
                } catch (CompletionException e) {
                    Throwable cause = e.getCause();
                    return cause instanceof CancellationException
                            ? Optional.empty()
                            : Optional.of(cause == null ? e : cause);
                }
            }
            return Optional.empty();
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return newStage(source, this);
        }

        @Override
        public Executor defaultExecutor() {
            return task -> super.defaultExecutor().execute(() -> source.asBody.execute(task));
        }

        @Override
        public T join() {
            work();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            work();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            try {
                return super.get(timeout, unit);
            } catch (ExecutionException e) {
                isJoined = true;
                throw e;
            }
        }

        private void work() {
            isJoined = true;
            if (!isDone()) {
                source.complete();
                Object frame = FRAME.get();
                boolean found = true;
                while (found && !isDone()) {
                    found = completeOldest(read -> frame == null || frame.equals(read.frame));
                }
            }
        }
    }
}
