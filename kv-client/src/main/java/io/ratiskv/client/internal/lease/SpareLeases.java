package io.ratiskv.client.internal.lease;

import io.ratiskv.client.Lease;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.LeaseRpcs;
import io.ratiskv.client.internal.local.RecipeSupport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Grants the leases of recipes in advance, in batches that share a log entry. Each lease serves one acquisition, so
 * revoking it cannot end a later one. It pauses when a member refuses a request of the client, or a grant fails.
 * Thread-safe and non-blocking.
 */
final class SpareLeases implements RecipeSupport {
    /** The limits on the different times to live, and on the spare leases for each. */
    private static final int STOCKS_MAX = 8;

    private static final int STOCK_MIN = 4;
    private static final int STOCK_MAX = 128;

    /** The spare leases are revoked after such a period without an acquisition. A pause lasts as long. */
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private final ClientLeases leases;
    private final Cluster cluster;
    /** By time to live in milliseconds. */
    private final Map<Long, Stock> stocks = new ConcurrentHashMap<>();

    private volatile long pausedUntilNanos;
    private volatile boolean granted;

    /**
     * @param size includes the grants in flight
     * @param uses the acquisitions in this period
     */
    private record Stock(Queue<KeptLease> ready, AtomicInteger size, AtomicInteger uses) {}

    SpareLeases(ClientLeases leases, Cluster cluster) {
        this.leases = leases;
        this.cluster = cluster;
        this.pausedUntilNanos = cluster.scheduler().nanoTime();
    }

    @Override
    public Optional<Lease> takeSpare(Duration ttl) {
        Stock stock = stocks.get(LeaseRpcs.checkedTtl(ttl).toMillis());
        for (KeptLease spare; stock != null && (spare = stock.ready().poll()) != null; ) {
            stock.size().decrementAndGet();
            // A new lease has at least this much time left.
            if (spare.remaining().toNanos() >= ttl.toNanos() / 3 * 2) {
                return Optional.of(spare);
            }
            leases.revokeSpare(spare);
        }
        return Optional.empty();
    }

    @Override
    public void putBack(Lease unused) {
        KeptLease spare = (KeptLease) unused;
        granted = true;
        Stock kept = stocks.computeIfPresent(spare.ttl().toMillis(), (ttl, stock) -> {
            stock.size().incrementAndGet();
            stock.ready().add(spare);
            return stock;
        });
        if (kept == null) {
            leases.revokeSpare(spare);
        }
    }

    @Override
    public void replenish(Duration ttl) {
        Stock stock = stocks.get(ttl.toMillis());
        if (stock == null) {
            Stock empty = new Stock(new ConcurrentLinkedQueue<>(), new AtomicInteger(), new AtomicInteger(1));
            if (stocks.size() < STOCKS_MAX && stocks.putIfAbsent(ttl.toMillis(), empty) == null) {
                dropWhenIdle(ttl, empty);
            }
            return;
        }
        // About the use of one second, because a rate quota allows no larger bursts.
        int wanted = Math.min(STOCK_MAX, STOCK_MIN + stock.uses().incrementAndGet() / (int) PERIOD.toSeconds());
        if (pausedUntilNanos - cluster.scheduler().nanoTime() > 0 || cluster.wasRefusedWithin(PERIOD)) {
            return;
        }
        int size = stock.size().get();
        if (size > wanted / 4 || !cluster.hasSpareCapacity() || !stock.size().compareAndSet(size, wanted)) {
            return;
        }
        granted = true;
        for (; size < wanted; size++) {
            // After a failure, a caller grants its own lease, and gets the error if it persists.
            leases.grantSpare(ttl).whenComplete((spare, failure) -> {
                if (failure == null) {
                    putBack(spare);
                } else if (failure.getCause() instanceof LimitReachedException) {
                    // Other clients of the user share some of these limits.
                    giveWay();
                } else {
                    pause();
                }
                stock.size().decrementAndGet();
            });
        }
    }

    private void pause() {
        pausedUntilNanos = cluster.scheduler().nanoTime() + PERIOD.toNanos();
    }

    boolean mayExist() {
        return granted;
    }

    /** Revokes all spare leases, and pauses. These revocations are retried, because the application needs them. */
    void giveWay() {
        pause();
        stocks.forEach((ttlMillis, stock) -> drop(ttlMillis, stock, leases::giveBackLater));
    }

    private void drop(long ttlMillis, Stock stock, Consumer<KeptLease> revoke) {
        stocks.remove(ttlMillis, stock);
        for (KeptLease spare; (spare = stock.ready().poll()) != null; ) {
            revoke.accept(spare);
        }
    }

    private void dropWhenIdle(Duration ttl, Stock stock) {
        cluster.after(PERIOD.toNanos(), () -> {
            if (stock.uses().getAndSet(0) > 0) {
                dropWhenIdle(ttl, stock);
            } else {
                drop(ttl.toMillis(), stock, leases::revokeSpare);
            }
        });
    }
}
