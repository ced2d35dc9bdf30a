package io.ratiskv.client.internal.kv;

import io.ratiskv.client.internal.kv.SnapshotReads.Fetch;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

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

    private final SnapshotReads snapshot;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** The reads that no thread has taken, oldest first, so that fetched ones complete before the next fetch. */
    private final Set<Started<?>> waiting = new LinkedHashSet<>();

    private int unfinished;
    private boolean isCheckScheduled;
    private volatile long activeNanos;

    public StartedReads(SnapshotReads snapshot) {
        this.snapshot = snapshot;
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

    /** Completes all reads, including those that their callbacks start. Returns false on a timeout or an interrupt. */
    public boolean finish(Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            completeUntil(() -> endNanos - System.nanoTime() <= 0);
            lock.lock();
            try {
                long leftNanos = endNanos - System.nanoTime();
                if (unfinished == 0 || leftNanos <= 0) {
                    return unfinished == 0;
                }
                if (waiting.isEmpty()) {
                    changed.awaitNanos(leftNanos);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                lock.unlock();
            }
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
        long idleNanos = System.nanoTime() - activeNanos;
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

    private void completeInBackground() {
        BACKGROUND.execute(() -> completeUntil(() -> false));
    }

    private void completeUntil(BooleanSupplier isEnough) {
        while (!isEnough.getAsBoolean()) {
            Started<?> oldest;
            lock.lock();
            try {
                if (waiting.isEmpty()) {
                    return;
                }
                oldest = waiting.iterator().next();
            } finally {
                lock.unlock();
            }
            oldest.complete();
        }
    }

    private final class Started<T> {
        private final List<Fetch> fetches;
        private final Supplier<T> result;
        private final CompletableFuture<T> future = new Stage<>(this);

        Started(List<Fetch> fetches, Supplier<T> result) {
            this.fetches = fetches;
            this.result = result;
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
                future.complete(result.get());
            } catch (RuntimeException | Error e) {
                future.completeExceptionally(e);
            } finally {
                lock.lock();
                try {
                    unfinished--;
                    changed.signalAll();
                } finally {
                    lock.unlock();
                }
            }
        }
    }

    /** The future of a read, or a stage that depends on it. */
    private final class Stage<T> extends CompletableFuture<T> {
        private final Started<?> source;

        Stage(Started<?> source) {
            this.source = source;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Stage<>(source);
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

        private void work() {
            if (!isDone()) {
                source.complete();
                completeUntil(this::isDone);
            }
        }
    }
}
