package io.ratiskv.client.internal.lease;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.internal.cluster.LeaseRef;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.client.internal.support.Locks;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Keeps the leases of one client alive. It wakes when the first lease has used a third of its time to live, and renews
 * all leases that are nearly due in batches. It retries with jitter until the store responds or the lease expires. The
 * next renewal does not wait for a late response, which still counts when it arrives. The store limits the number of
 * leases of each session.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LeaseKeeper {
    /** The cluster assigns ids from this value on, and never reuses them. */
    private static final long GIVEN_IDS_FROM = 1L << 32;

    /** The maximum number of ids in one request. */
    static final int BATCH_MAX = 1_000;

    /**
     * The longest time between two checks of the clock. Timers stop while the machine is suspended but leases do not,
     * so after a suspension a listener may learn this late that its lease has expired.
     */
    private static final long CLOCK_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long CALL_MIN_NANOS = Duration.ofMillis(50).toNanos();
    private static final long CALL_MAX_NANOS = Duration.ofSeconds(10).toNanos();
    /** By default, members respond to every request within this time. */
    private static final long GRACE_MAX_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long RETRY_MIN_NANOS = Duration.ofMillis(5).toNanos();
    private static final long RETRY_MAX_NANOS = Duration.ofMillis(250).toNanos();
    // Leases that are nearly due are renewed too, so that over time all share the same batches.
    private static final int INTERVAL_FRACTION = 3;
    private static final int TOGETHER_FRACTION = 6;

    /** The services that it needs from the client. */
    public interface World {
        /**
         * Renews leases, and returns the time to live of each; zero for one that does not exist.
         *
         * @param grace how long after the deadline, which ends the retries, a response is still accepted
         */
        CompletableFuture<List<Duration>> keepAlive(List<LeaseRef> leases, Duration deadline, Duration grace);

        /** Lists those of these leases that exist. The read is linearizable. */
        CompletableFuture<List<LeaseInfo>> list(List<Long> ids);

        /** Revokes a lease, on a best-effort basis. */
        void revoke(KeptLease lease);

        /** Runs {@code task} after a delay, unless the client is closed by then. */
        void after(long nanos, Runnable task);

        /** Returns the executor for listeners. */
        Executor listeners();
    }

    private final World world;
    private final LongSupplier clock;
    private final RandomGenerator random;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Long, KeptLease> leases = new LinkedHashMap<>();
    private final ConcurrentNavigableMap<Long, CompletableFuture<?>> releases = new ConcurrentSkipListMap<>();
    private final AtomicLong releasesBegun = new AtomicLong();
    private boolean awaits;
    private long wakeNanos;
    private boolean closed;

    /**
     * Creates a keeper without leases.
     *
     * @param clock monotonic nanoseconds
     */
    public LeaseKeeper(World world, LongSupplier clock, RandomGenerator random) {
        this.world = world;
        this.clock = clock;
        this.random = random;
    }

    /** A batch that was sent. */
    private record Batch(List<KeptLease> leases, long sentNanos, Duration deadline, Duration grace) {
        List<LeaseRef> refs() {
            return leases.stream().map(KeptLease::ref).toList();
        }
    }

    /** Returns whether the reference can never name a later lease. */
    static boolean isUnambiguous(LeaseRef lease) {
        return lease.isExact() || lease.id() >= GIVEN_IDS_FROM;
    }

    long nanoTime() {
        return clock.getAsLong();
    }

    Executor listenersExecutor() {
        return world.listeners();
    }

    /**
     * Starts keeping a lease alive. An earlier lease with the same id is lost, because otherwise the store would not
     * have granted this one.
     *
     * @param sentNanos when the grant, or a later successful keep-alive, was sent
     */
    public KeptLease keep(LeaseRef granted, Duration ttl, long sentNanos) {
        KeptLease lease = new KeptLease(this, granted, new LeaseTerm(ttl.toNanos(), sentNanos));
        KeptLease before;
        lock.lock();
        try {
            if (closed) {
                throw new ClientClosedException("the client is closed", Outcome.NOT_APPLIED, null);
            }
            before = leases.put(granted.id(), lease);
            wakeAt(lease.wakeNanos(), nanoTime());
        } finally {
            lock.unlock();
        }
        if (before != null) {
            before.lose();
        }
        return lease;
    }

    /** Reports all leases as lost. */
    void loseAll() {
        all().forEach(KeptLease::lose);
    }

    void forget(KeptLease lease) {
        Locks.run(lock, () -> leases.remove(lease.id(), lease));
    }

    void revoke(KeptLease lease) {
        world.revoke(lease);
    }

    /** Records work that may end with a revocation, so that a closing client can wait for it. */
    <F extends CompletableFuture<?>> F releasing(F work) {
        long number = releasesBegun.incrementAndGet();
        releases.put(number, work);
        work.handle((value, failure) -> releases.remove(number));
        return work;
    }

    Optional<CompletableFuture<?>> unfinishedRelease() {
        // Work that starts a revocation records it before it ends, and so before the next lookup.
        for (var next = releases.firstEntry(); next != null; next = releases.higherEntry(next.getKey())) {
            if (!next.getValue().isDone()) {
                return Optional.of(next.getValue());
            }
        }
        return Optional.empty();
    }

    /** Accepts no more leases. Returns the present ones, which it renews until the caller abandons them. */
    public List<KeptLease> close() {
        Locks.run(lock, () -> closed = true);
        return all();
    }

    /** Returns when to renew a lease: after a third of its time to live, less a small jitter. */
    long dueNanos(LeaseTerm term) {
        long interval = term.ttlNanos() / INTERVAL_FRACTION;
        return term.sentNanos() + interval - random.nextLong(Math.max(1, interval / 10));
    }

    private void wake() {
        List<Batch> batches = new ArrayList<>();
        List<KeptLease> all = all();
        all.forEach(KeptLease::checkClock);
        lock.lock();
        try {
            long now = nanoTime();
            leases.values().removeIf(KeptLease::isOver);
            if (leases.values().stream().anyMatch(lease -> lease.isDue(now))) {
                batches.addAll(batches(now));
            }
            awaitNext(now);
        } finally {
            lock.unlock();
        }
        batches.forEach(this::send);
        // Last and without the lock: listeners may run on this thread, may be slow, and may close leases.
        all.forEach(KeptLease::notifyOthers);
    }

    private List<KeptLease> all() {
        return Locks.get(lock, () -> List.copyOf(leases.values()));
    }

    private List<Batch> batches(long now) {
        List<Batch> batches = new ArrayList<>();
        List<KeptLease> batch = new ArrayList<>();
        for (KeptLease lease : leases.values()) {
            if (lease.isDue(now + lease.ttlNanos() / TOGETHER_FRACTION)) {
                batch.add(lease);
            }
            if (batch.size() == BATCH_MAX) {
                batches.add(batch(batch, now));
                batch = new ArrayList<>();
            }
        }
        if (!batch.isEmpty()) {
            batches.add(batch(batch, now));
        }
        return batches;
    }

    private static Batch batch(List<KeptLease> leases, long now) {
        long shortest = leases.stream().mapToLong(KeptLease::ttlNanos).min().orElse(CALL_MAX_NANOS);
        long nanos = Math.min(CALL_MAX_NANOS, Math.max(CALL_MIN_NANOS, shortest / INTERVAL_FRACTION));
        long longest = leases.stream().mapToLong(KeptLease::ttlNanos).max().orElse(0);
        leases.forEach(lease -> lease.asks(now, now + nanos));
        return new Batch(
                leases,
                now,
                Duration.ofNanos(nanos),
                Duration.ofNanos(Math.max(0, Math.min(GRACE_MAX_NANOS, longest - nanos))));
    }

    private void awaitNext(long now) {
        long next = 0;
        boolean any = false;
        for (KeptLease lease : leases.values()) {
            long wanted = lease.wakeNanos();
            if (!any || wanted - next < 0) {
                next = wanted;
                any = true;
            }
        }
        if (any) {
            wakeAt(next, now);
        }
    }

    private void wakeAt(long next, long now) {
        long at = now + Math.min(CLOCK_CHECK_NANOS, next - now);
        // If an earlier wake-up is pending, it schedules the later ones.
        if (!(awaits && wakeNanos - at <= 0 && wakeNanos - now > 0)) {
            awaits = true;
            wakeNanos = at;
            world.after(Math.max(TimeUnit.MILLISECONDS.toNanos(1), at - now), this::wake);
        }
    }

    private void send(Batch batch) {
        world.keepAlive(batch.refs(), batch.deadline(), batch.grace()).whenComplete((ttls, failure) -> {
            if (failure == null) {
                for (int i = 0; i < ttls.size(); i++) {
                    batch.leases().get(i).answered(batch.sentNanos(), ttls.get(i));
                }
                checkKeys(batch.leases().stream()
                        .filter(KeptLease::requiresKeys)
                        .collect(Collectors.toMap(KeptLease::id, lease -> lease, (one, same) -> one)));
            } else {
                unanswered(batch);
            }
            wake();
        });
    }

    /** Reports those of the leases as lost that have no keys. If this fails, it is repeated after the next renewal. */
    private void checkKeys(Map<Long, KeptLease> unchecked) {
        if (unchecked.isEmpty()) {
            return;
        }
        world.list(List.copyOf(unchecked.keySet())).whenComplete((page, failure) -> {
            if (failure != null) {
                ClientLog.LOG.log(
                        failure instanceof ClientClosedException ? Level.DEBUG : Level.WARNING,
                        "the keys of leases were not checked, so a removed lock may still appear held: " + failure);
                return;
            }
            for (LeaseInfo listed : page) {
                KeptLease own = unchecked.get(listed.id());
                if (own != null && listed.keyCount() == 0) {
                    own.lose();
                }
            }
        });
    }

    /**
     * Retries after any kind of failure: a lease can be renewed until it expires, and the client knows when that is.
     */
    private void unanswered(Batch batch) {
        long now = nanoTime();
        for (KeptLease lease : batch.leases()) {
            long pause = Math.max(RETRY_MIN_NANOS, Math.min(RETRY_MAX_NANOS, lease.ttlNanos() / 20));
            lease.unanswered(batch.sentNanos(), now + pause / 2 + random.nextLong(pause / 2));
        }
    }
}
