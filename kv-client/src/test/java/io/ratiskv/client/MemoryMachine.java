package io.ratiskv.client;

import io.ratiskv.client.connection.LeaseRef;
import io.ratiskv.client.internal.lease.LeaseKeeper;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** The process of a {@link MemoryClient}: what all views of it share. */
final class MemoryMachine implements LeaseKeeper.World {
    private final MemoryDb db;
    private final String identity;
    private final LeaseKeeper keeper;
    private final Deque<Runnable> late = new ArrayDeque<>();
    private volatile Runnable onGrant = () -> {};
    private final List<Consistency> reads = new CopyOnWriteArrayList<>();
    private boolean paused;
    private volatile boolean cut;
    private volatile boolean closed;

    MemoryMachine(MemoryDb db, String identity) {
        this.db = db;
        this.identity = identity;
        this.keeper = new LeaseKeeper(this, db::nanoTime, new SplittableRandom(identity.hashCode()));
    }

    String identity() {
        return identity;
    }

    LeaseKeeper keeper() {
        return keeper;
    }

    void pause() {
        synchronized (late) {
            paused = true;
        }
    }

    void goOn() {
        List<Runnable> now;
        synchronized (late) {
            paused = false;
            now = List.copyOf(late);
            late.clear();
        }
        now.forEach(Runnable::run);
    }

    void cut(boolean isCut) {
        cut = isCut;
    }

    void onGrant(Runnable action) {
        onGrant = action;
    }

    void grants() {
        onGrant.run();
    }

    void reads(Consistency consistency) {
        reads.add(consistency);
    }

    /** How fresh each read was asked to be. */
    List<Consistency> reads() {
        return List.copyOf(reads);
    }

    void close() {
        keeper.close().forEach(this::revoke);
        closed = true;
    }

    /** Now, or when it goes on. */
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
            throw new UnavailableException("given up by the caller", List.of(), null);
        }
        if (cut) {
            throw new UnavailableException("cut off", List.of(), null);
        }
    }

    @Override
    public CompletableFuture<List<Duration>> keepAlive(List<LeaseRef> leases, Duration deadline) {
        return cut
                ? CompletableFuture.failedFuture(new UnavailableException("cut off", List.of(), null))
                : CompletableFuture.completedFuture(
                        db.keepAlive(leases.stream().map(LeaseRef::id).toList()));
    }

    @Override
    public void revoke(LeaseRef lease) {
        if (!cut) {
            db.endLease(lease.id());
        }
    }

    @Override
    public void after(long nanos, Runnable task) {
        db.after(nanos, this, task);
    }

    @Override
    public Executor listeners() {
        return Runnable::run;
    }
}
