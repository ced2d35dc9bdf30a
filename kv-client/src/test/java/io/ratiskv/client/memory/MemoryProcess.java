package io.ratiskv.client.memory;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.LeaseRef;
import io.ratiskv.client.internal.lease.KeptLease;
import io.ratiskv.client.internal.lease.LeaseKeeper;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The process of a {@link MemoryKv}: its lease keeper, its timers and its link to the store. */
final class MemoryProcess implements LeaseKeeper.World {
    private final MemoryStore store;
    final LeaseKeeper keeper;
    private final Deque<Runnable> late = new ArrayDeque<>();
    volatile Runnable onGrant = () -> {};
    private boolean paused;
    volatile boolean cut;
    private volatile boolean closed;

    MemoryProcess(MemoryStore store, String identity) {
        this.store = store;
        this.keeper = new LeaseKeeper(this, store::nanoTime, new SplittableRandom(identity.hashCode()));
    }

    void pause() {
        synchronized (late) {
            paused = true;
        }
    }

    void resume() {
        List<Runnable> now;
        synchronized (late) {
            paused = false;
            now = List.copyOf(late);
            late.clear();
        }
        now.forEach(Runnable::run);
    }

    void close() {
        keeper.close().forEach(Lease::close);
        closed = true;
    }

    /** Runs a timer's task now or, if the process is paused, when it resumes. */
    void run(Runnable task) {
        synchronized (late) {
            if (paused) {
                late.add(task);
                return;
            }
        }
        task.run();
    }

    void check() {
        if (closed) {
            throw new ClientClosedException("closed", Outcome.NOT_APPLIED, null);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new UnavailableException("aborted by the caller", List.of(), null);
        }
        if (cut) {
            throw new UnavailableException("no member responds", List.of(), null);
        }
    }

    @Override
    public CompletableFuture<List<Duration>> keepAlive(List<LeaseRef> leases, Duration deadline, Duration grace) {
        return cut
                ? CompletableFuture.failedFuture(new UnavailableException("no member responds", List.of(), null))
                : CompletableFuture.completedFuture(leases.stream()
                        .map(lease -> store.keepAlive(lease.id()))
                        .toList());
    }

    @Override
    public CompletableFuture<List<LeaseInfo>> list(List<Long> ids) {
        synchronized (store) {
            return CompletableFuture.completedFuture(store.leases().stream()
                    .filter(ids::contains)
                    .map(other -> store.leaseInfo(other, false))
                    .toList());
        }
    }

    @Override
    public void revoke(KeptLease lease) {
        if (!cut) {
            store.endLease(lease.id());
        }
    }

    @Override
    public void after(long nanos, Runnable task) {
        store.after(nanos, this, task);
    }

    @Override
    public Executor listeners() {
        return Runnable::run;
    }
}
