package io.ratiskv.client.internal.connection.watch;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.support.Locks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the items of an open watch until the application takes them. Members may send more only after that, so the
 * buffer is bounded by the watch's window plus one frame. Thread-safe.
 */
final class WatchBuffer implements WatchCall {
    /** The source of the items. It is called on the thread that takes them. */
    interface Source {
        /** Reports that the application has consumed this many of the bytes that {@code from} delivered. */
        void consumed(WatchAttempt from, long bytes);

        void requestProgress();

        void close();
    }

    private record Waiting(WatchItem item, long bytes, WatchAttempt from) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Call<Boolean> started = new Call<>();
    private final Runnable ready;
    private final Scheduler scheduler;
    private volatile @Nullable Source source;
    private volatile @Nullable KvException end;
    private volatile @Nullable KvException trouble;
    private volatile long revision;
    /** When the progress mark that measures the lag was requested, while it is outstanding. */
    private long measuredSinceNanos;

    private boolean measuring;
    private long lagNanos;

    /**
     * @param ready called whenever the watch may have an item or may have ended, usually on the network thread; must
     *     not block
     */
    WatchBuffer(Runnable ready, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.ready = ready;
    }

    @Override
    public Call<Boolean> started() {
        return started;
    }

    @Override
    public Optional<WatchItem> poll() {
        Waiting next;
        lock.lock();
        try {
            next = waiting.poll();
            if (next != null) {
                revision = bookmark(next.item());
                if (measuring && next.item() instanceof WatchItem.Progress) {
                    measuring = false;
                    lagNanos = scheduler.nanoTime() - measuredSinceNanos;
                }
            }
        } finally {
            lock.unlock();
        }
        Source from = source;
        if (next == null || from == null) {
            return Optional.empty();
        }
        from.consumed(next.from(), next.bytes());
        return Optional.of(next.item());
    }

    @Override
    public Optional<KvException> end() {
        KvException reason = end;
        return Locks.get(lock, () -> waiting.isEmpty() ? Optional.ofNullable(reason) : Optional.empty());
    }

    @Override
    public Optional<KvException> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** @param reason null if the watch is no longer suspended */
    void setTrouble(@Nullable KvException reason) {
        trouble = reason;
        ready.run();
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public void requestProgress() {
        Source to = source;
        if (to != null && end == null) {
            to.requestProgress();
        }
    }

    /**
     * Returns how long the application needs to take everything that a member has applied: the last measurement, or the
     * duration of the current one if that is longer. Starts the next measurement.
     */
    long lagNanos() {
        long nowNanos = scheduler.nanoTime();
        long lastNanos;
        lock.lock();
        try {
            if (measuring) {
                return Math.max(lagNanos, nowNanos - measuredSinceNanos);
            }
            lastNanos = lagNanos;
            measuring = true;
            measuredSinceNanos = nowNanos;
        } finally {
            lock.unlock();
        }
        requestProgress();
        return lastNanos;
    }

    @Override
    public void close() {
        endNow(new ClientClosedException("the watch was closed", Outcome.NOT_APPLIED, null));
        Source to = source;
        if (to != null) {
            to.close();
        }
    }

    void start(Source newSource) {
        source = newSource;
    }

    /** Buffers an item. Returns the bytes that it frees, which are those of a progress mark that it replaces. */
    long offer(WatchItem item, long bytes, WatchAttempt from) {
        long replaced = 0;
        lock.lock();
        try {
            if (end != null) {
                return bytes;
            }
            Waiting last = waiting.peekLast();
            if (item instanceof WatchItem.Progress && last != null && last.item() instanceof WatchItem.Progress) {
                waiting.removeLast();
                replaced = last.from() == from ? last.bytes() : 0;
            }
            waiting.add(new Waiting(item, bytes, from));
        } finally {
            lock.unlock();
        }
        ready.run();
        return replaced;
    }

    boolean isDrained() {
        return Locks.get(lock, waiting::isEmpty);
    }

    /** Ends the watch after its buffered items have been taken. */
    void endAfterwards(KvException reason) {
        end(reason, false);
    }

    void endNow(KvException reason) {
        end(reason, true);
    }

    private void end(KvException reason, boolean now) {
        lock.lock();
        try {
            if (end == null) {
                end = reason;
            }
            if (now) {
                waiting.clear();
            }
        } finally {
            lock.unlock();
        }
        started.completeExceptionally(reason);
        ready.run();
    }

    private long bookmark(WatchItem item) {
        boolean partOfState = (item instanceof WatchItem.Snapshot snapshot && !snapshot.last())
                || (item instanceof WatchItem.Reset reset && !reset.last());
        return partOfState ? revision : item.revision();
    }
}
