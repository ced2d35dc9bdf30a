package io.ratiskv.client.internal.queue;

import io.ratiskv.client.Lease;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.connection.CallOptions;
import io.ratiskv.client.internal.lease.ClientLeases;
import io.ratiskv.client.internal.lease.KeptLease;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The lease of all consumers of a client: granted for the first one, revoked after the last, and granted anew if it is
 * lost. Thread-safe; never waits.
 */
final class ConsumerLease {
    /** Messages of a process that died come back after so long. */
    static final Duration TTL = Duration.ofSeconds(10);

    /** Each has a request under way at a member, which takes 1,024 of a connection. */
    static final int CONSUMERS_MAX = 256;

    private final ClientLeases leases;
    private final CallOptions options;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<OpenConsumer> consumers = new LinkedHashSet<>();
    private @Nullable CompletableFuture<KeptLease> current;

    ConsumerLease(ClientLeases leases, CallOptions options) {
        this.leases = leases;
        this.options = options.waiting(false);
    }

    /** @throws LimitReachedException if the client has too many consumers */
    void join(OpenConsumer consumer) {
        lock.lock();
        try {
            if (consumers.size() >= CONSUMERS_MAX) {
                throw new LimitReachedException(
                        "a client has at most " + CONSUMERS_MAX + " consumers", CONSUMERS_MAX, null);
            }
            consumers.add(consumer);
        } finally {
            lock.unlock();
        }
    }

    List<OpenConsumer> consumers() {
        lock.lock();
        try {
            return List.copyOf(consumers);
        } finally {
            lock.unlock();
        }
    }

    /** The consumer is closed. */
    void leave(OpenConsumer consumer) {
        CompletableFuture<KeptLease> unused = null;
        lock.lock();
        try {
            if (consumers.remove(consumer) && consumers.isEmpty()) {
                unused = current;
                current = null;
            }
        } finally {
            lock.unlock();
        }
        if (unused != null) {
            unused.thenAccept(leases::giveBackLater);
        }
    }

    /** The lease, which is granted if there is none. */
    CompletableFuture<KeptLease> get() {
        lock.lock();
        try {
            CompletableFuture<KeptLease> known = current;
            if (known != null && !known.isCompletedExceptionally()) {
                return known;
            }
            CompletableFuture<KeptLease> granted = leases.grantLater(TTL, options);
            current = granted;
            granted.thenAccept(lease -> lease.onStateAtOnce(state -> {
                if (state == Lease.State.LOST) {
                    lost(lease);
                }
            }));
            return granted;
        } finally {
            lock.unlock();
        }
    }

    /** The lease is lost, or may be. */
    void lost(KeptLease lease) {
        List<OpenConsumer> fallen;
        lock.lock();
        try {
            CompletableFuture<KeptLease> known = current;
            if (known == null || known.isCompletedExceptionally() || known.getNow(null) != lease) {
                return; // Another was granted since, or is being asked for.
            }
            current = null;
            fallen = List.copyOf(consumers);
        } finally {
            lock.unlock();
        }
        lease.abandon();
        fallen.forEach(consumer -> consumer.leaseLost(lease));
    }
}
