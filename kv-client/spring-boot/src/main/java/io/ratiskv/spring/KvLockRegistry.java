package io.ratiskv.spring;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.Fence;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.LockLostException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A Spring Integration {@link LockRegistry} whose locks are shared by all instances of an application. Each lock is a
 * {@link FencedLock} that is named after the text of its key.
 *
 * <p>The registry keeps state only for locks that are currently held, so locks can be obtained for any number of keys.
 * This class is thread-safe.
 */
public final class KvLockRegistry implements LockRegistry<Lock> {
    private static final Logger LOG = LoggerFactory.getLogger(KvLockRegistry.class);

    /** How long unlocking waits for the store to confirm the hold. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(1);

    private final KvClient client;
    private final String prefix;
    private final Duration timeToLive;

    /** Bounded by the leases of the client. Only the thread of a holder reads or changes its entry. */
    private final Map<Holder, Hold> holds = new ConcurrentHashMap<>();

    private record Holder(String name, Thread thread) {}

    private record Hold(FencedLock lock, int count) {}

    private interface Attempt {
        OptionalLong on(FencedLock lock) throws InterruptedException;
    }

    /**
     * Creates a registry.
     *
     * @param prefix the prefix of the locks' keys in the store
     * @param timeToLive how long a lock remains held after its holder has crashed
     */
    public KvLockRegistry(KvClient client, String prefix, Duration timeToLive) {
        this.client = client;
        this.prefix = prefix;
        this.timeToLive = timeToLive;
    }

    /**
     * Returns the lock for the given key, without acquiring it.
     *
     * @throws io.ratiskv.client.InvalidArgumentException if the key's text is empty or ends with a slash
     */
    @Override
    public KvLock obtain(Object key) {
        return new NamedLock(
                this, FencedLock.of(client, prefix + key.toString(), timeToLive).name());
    }

    private boolean acquire(String name, Attempt attempt) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted before lock '" + name + "' was acquired");
        }
        Holder holder = new Holder(name, Thread.currentThread());
        Hold hold = holds.getOrDefault(holder, new Hold(FencedLock.of(client, name, timeToLive), 0));
        boolean acquired = attempt.on(hold.lock()).isPresent();
        if (acquired) {
            holds.put(holder, new Hold(hold.lock(), hold.count() + 1));
        }
        return acquired;
    }

    private boolean acquireUninterruptibly(String name, Attempt attempt) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return acquire(name, attempt);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void release(String name) {
        Holder holder = new Holder(name, Thread.currentThread());
        Hold hold = holdOf(name);
        FencedLock lock = hold.lock();
        long fence = lock.fence().token();
        boolean held = lock.isHeld();
        boolean interrupted = Thread.interrupted();
        try {
            held = held && (hold.count() > 1 || !isRevoked(lock));
        } finally {
            holds.compute(holder, (same, now) -> hold.count() == 1 ? null : new Hold(lock, hold.count() - 1));
            try {
                lock.unlock();
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
        if (!held) {
            throw new LockLostException(
                    name, fence, "was lost before it was unlocked; another holder may have run at the same time");
        }
    }

    /** The client learns of a revoked lease only at its next renewal, so this asks the store. */
    private boolean isRevoked(FencedLock lock) {
        Range own = Range.key(lock.key()).withKeysOnly().consistency(Consistency.LINEARIZABLE);
        try {
            return TransactionThread.outside(
                            () -> client.withDeadline(CONFIRMATION_TIMEOUT).range(own))
                    .entries()
                    .isEmpty();
        } catch (KvException failure) {
            LOG.debug("The store did not confirm the hold of '{}'; its lease has not expired", lock.name(), failure);
            return false;
        }
    }

    private Hold holdOf(String name) {
        Hold hold = holds.get(new Holder(name, Thread.currentThread()));
        if (hold == null) {
            throw new IllegalMonitorStateException("lock '" + name + "' is not held by thread '"
                    + Thread.currentThread().getName() + "'");
        }
        return hold;
    }

    private record NamedLock(KvLockRegistry registry, String name) implements KvLock {
        @Override
        public void lock() {
            registry.acquireUninterruptibly(name, lock -> OptionalLong.of(lock.lockAndGetFence()));
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            registry.acquire(name, lock -> OptionalLong.of(lock.lockAndGetFence()));
        }

        @Override
        public boolean tryLock() {
            return registry.acquireUninterruptibly(name, FencedLock::tryLock);
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return registry.acquire(name, lock -> lock.tryLock(Duration.ofNanos(unit.toNanos(time))));
        }

        @Override
        public void unlock() {
            registry.release(name);
        }

        @Override
        public Fence fence() {
            return registry.holdOf(name).lock().fence();
        }

        @Override
        public boolean isHeld() {
            Hold hold = registry.holds.get(new Holder(name, Thread.currentThread()));
            return hold != null && hold.lock().isHeld();
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("distributed locks do not support conditions; use a watch");
        }

        @Override
        public String toString() {
            return "KvLock[" + name + "]";
        }
    }
}
