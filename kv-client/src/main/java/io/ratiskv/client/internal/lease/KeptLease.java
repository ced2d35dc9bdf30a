package io.ratiskv.client.internal.lease;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.internal.cluster.LeaseRef;
import io.ratiskv.client.internal.support.Locks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A lease that a {@link LeaseKeeper} keeps alive. Thread-safe.
 *
 * <p>State changes are queued for the listeners under the lock, which keeps them in order, and are delivered after the
 * lock is released. Listeners may run on the same thread, and may wait for other threads that call the lease.
 */
public final class KeptLease implements Lease {
    /**
     * The maximum number of listeners of both kinds. Each has at most one pending state more than there were changes.
     */
    static final int LISTENERS_MAX = 1_000;

    private final LeaseKeeper keeper;
    private final LeaseRef ref;
    private final LeaseTerm term;
    private final OrderedTasks urgent = new OrderedTasks(Runnable::run);
    private final OrderedTasks later;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Listener> listeners = new ArrayList<>();
    /** When the latest renewal was sent. Earlier ones may still be in flight. */
    private long askedNanos;

    private long dueNanos;
    private volatile Supplier<Use> use = () -> Use.NONE;
    private volatile boolean requiresKeys;

    /** Whether the client is closing. The application then sees a closed lease, although it is still renewed. */
    private boolean closing;

    /** The state that the listeners have received last. */
    private State announced = State.ALIVE;

    private record Listener(OrderedTasks calls, Consumer<State> listener) {
        void changed(State state) {
            calls.add(() -> listener.accept(state));
        }
    }

    KeptLease(LeaseKeeper keeper, LeaseRef ref, LeaseTerm term) {
        this.keeper = keeper;
        this.ref = ref;
        this.term = term;
        this.later = new OrderedTasks(keeper.listenersExecutor());
        this.dueNanos = keeper.dueNanos(term);
    }

    @Override
    public long id() {
        return ref.id();
    }

    public LeaseRef ref() {
        return ref;
    }

    @Override
    public Duration ttl() {
        return Duration.ofNanos(term.ttlNanos());
    }

    @Override
    public State state() {
        lock.lock();
        try {
            advance();
            return announced;
        } finally {
            unlockAndNotify();
        }
    }

    @Override
    public Duration remaining() {
        lock.lock();
        try {
            advance();
            return closing ? Duration.ZERO : Duration.ofNanos(term.remainingNanos(keeper.nanoTime()));
        } finally {
            unlockAndNotify();
        }
    }

    @Override
    public void onState(Consumer<State> listener) {
        listen(new Listener(later, requireNonNull(listener, "listener")));
    }

    @Override
    public void onStateAtOnce(Consumer<State> listener) {
        listen(new Listener(urgent, requireNonNull(listener, "listener")));
    }

    private void listen(Listener listener) {
        lock.lock();
        try {
            if (listeners.size() == LISTENERS_MAX) {
                throw new InvalidArgumentException("listener", "a lease has at most " + LISTENERS_MAX + " listeners");
            }
            advance();
            listeners.add(listener);
            listener.changed(announced);
        } finally {
            unlockAndNotify();
        }
    }

    @Override
    public void onClientClose(Supplier<Use> newUse) {
        use = requireNonNull(newUse, "use");
    }

    @Override
    public void requireKeys() {
        requiresKeys = true;
    }

    boolean requiresKeys() {
        return requiresKeys;
    }

    Use use() {
        return use.get();
    }

    /** Tells the application that the lease is closed, so that its work stops. Renewals continue. */
    void announceClose() {
        lock.lock();
        try {
            advance();
            if (!term.isOver()) {
                closing = true;
                notifyListeners();
            }
        } finally {
            unlockAndNotify();
        }
    }

    @Override
    public void close() {
        CompletableFuture<Boolean> release = keeper.releasing(new CompletableFuture<>());
        try {
            boolean revocable = isRevocable();
            abandon();
            if (revocable) {
                keeper.revoke(this);
            }
        } finally {
            release.complete(true);
        }
    }

    /** Returns whether a revocation is certain not to affect another lease with the same id. */
    boolean isRevocable() {
        lock.lock();
        try {
            advance();
            return switch (term.state()) {
                case ALIVE, AT_RISK -> true;
                // The store may still have it, but an id that the application chose may belong to another lease by now.
                case LOST -> LeaseKeeper.isUnambiguous(ref);
                case CLOSED -> false;
            };
        } finally {
            unlockAndNotify();
        }
    }

    @Override
    public void abandon() {
        lock.lock();
        try {
            advance();
            if (term.close()) {
                notifyListeners();
            }
        } finally {
            unlockAndNotify();
        }
        keeper.forget(this);
    }

    /** Records that the store no longer has the lease, or the keys that it requires. */
    void lose() {
        lock.lock();
        try {
            if (!term.isOver()) {
                term.lose();
                notifyListeners();
            }
        } finally {
            unlockAndNotify();
        }
    }

    private void advance() {
        if (term.advance(keeper.nanoTime())) {
            notifyListeners();
        }
    }

    private void notifyListeners() {
        State now = closing ? State.CLOSED : term.state();
        if (now != announced) {
            announced = now;
            listeners.forEach(listener -> listener.changed(now));
        }
    }

    private void unlockAndNotify() {
        lock.unlock();
        urgent.start();
        later.start();
    }

    /** Updates the state from the clock. Calls only the urgent listeners; {@link #notifyOthers} calls the rest. */
    void checkClock() {
        Locks.run(lock, this::advance);
        urgent.start();
    }

    void notifyOthers() {
        later.start();
    }

    /** Returns when the lease next needs a renewal or changes its state. */
    long wakeNanos() {
        lock.lock();
        try {
            long changes = term.changesNanos();
            return dueNanos - changes > 0 ? changes : dueNanos;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether a renewal is due by then. */
    boolean isDue(long thenNanos) {
        return Locks.get(lock, () -> !term.isOver() && thenNanos - dueNanos >= 0);
    }

    /** Returns whether the lease is known to be lost or closed. */
    public boolean isOver() {
        return Locks.get(lock, term::isOver);
    }

    /** Records a keep-alive, and when to send the next if it has no response by then. */
    void asks(long sentNanos, long againNanos) {
        lock.lock();
        try {
            askedNanos = sentNanos;
            dueNanos = againNanos;
        } finally {
            lock.unlock();
        }
    }

    /** Records the response to a keep-alive: the time to live, or zero if the lease does not exist. */
    void answered(long sentNanos, Duration ttl) {
        lock.lock();
        try {
            advance();
            // A different time to live means that the id was granted again after this lease ended.
            if (!ttl.equals(ttl()) && !term.isOver()) {
                term.lose();
                notifyListeners();
                return;
            }
            term.extend(sentNanos);
            if (sentNanos == askedNanos) {
                dueNanos = keeper.dueNanos(term);
            }
            advance();
        } finally {
            unlockAndNotify();
        }
    }

    /** Records a failed keep-alive, and when to retry it. */
    void unanswered(long sentNanos, long againNanos) {
        lock.lock();
        try {
            if (sentNanos == askedNanos) {
                dueNanos = againNanos;
            }
        } finally {
            lock.unlock();
        }
    }

    long ttlNanos() {
        return term.ttlNanos();
    }

    @Override
    public String toString() {
        return "lease " + ref.id() + " (" + state() + ")";
    }
}
