package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Fence;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fair, distributed lock with fencing tokens. It has one holder at a time, waiters acquire it in order of arrival,
 * and each holder receives a fencing token that is greater than all earlier ones.
 *
 * <pre>{@code
 * db.admin().protect(KeyRange.prefix("jobs/"));
 * FencedLock lock = FencedLock.of(db, "locks/jobs", Duration.ofSeconds(10));
 * lock.whileHeld(fence -> db.withFences(fence).put("jobs/1", "done"));
 * }</pre>
 *
 * <p><b>Guarantee.</b> While {@link #isHeld} returns true, no other thread of any process has acquired the lock,
 * unless an operator has removed the holder. The tokens of a lock increase strictly. A waiter never acquires the lock
 * ahead of another whose key the store created earlier and who is still waiting. Of many threads with short
 * timeouts, some may get their keys late (see docs/develop/leases.md).
 *
 * <p><b>If the holder pauses</b> or is cut off until its lease expires, the lock passes to the next waiter. The old
 * holder finds out at its next check, but its requests in flight may still arrive; only a fencing token prevents them
 * from taking effect. A waiter whose lease ends or whose key is deleted moves to the end of the queue. A holder whose
 * key an operator removes finds out within its time to live.
 *
 * <p><b>Keys.</b> Each holder and waiter has a key {@code NAME/q/ID}, where ID is its lease in 16 hexadecimal digits
 * and the value names the process. The oldest key holds the lock, and its create revision is the fencing token.
 *
 * <p><b>Other languages.</b> Callers of a gateway and etcd's clients wait in the same queue, with the key
 * {@code NAME/LEASE} on a lease that a gateway has granted. Other keys under {@code NAME/} do not affect this lock.
 * Their locks, unlike this one, also wait for those keys and for longer names such as {@code NAME/x}, so a thread that
 * needs both must acquire the shorter name first (see docs/reference/leases.md).
 *
 * <p><b>Limits.</b> A waiter uses a lease and a key, and the waiters of one client share a watch. Locking and unlocking
 * take one round trip each, once the client is in use. A crashed holder blocks others for at most the time to live,
 * plus the store's delay in expiring the lease (see docs/reference/semantics.md).
 *
 * <p>The lock is reentrant: it is held by a thread, which must unlock it as often as it has locked it. Instances are
 * thread-safe; create one for each name and client.
 */
public final class FencedLock {
    private final String name;
    private final WaitQueue queue;
    private final BooleanSupplier forbidden;
    // Bounded by the number of threads that hold the lock, or have lost it and not yet unlocked it.
    private final Map<Thread, Hold> holds = new ConcurrentHashMap<>();

    /** One thread's hold on the lock. */
    private static final class Hold {
        final Waiter waiter;
        int count = 1;

        Hold(Waiter waiter) {
            this.waiter = waiter;
        }
    }

    /** @param forbidden whether the current thread would deadlock by waiting for this lock */
    FencedLock(String name, WaitQueue queue, BooleanSupplier forbidden) {
        this.name = name;
        this.queue = queue;
        this.forbidden = forbidden;
    }

    /**
     * Returns the named lock, without contacting the cluster.
     *
     * @param ttl the time to live of the holder's lease: how long others wait after the holder crashes, and how long
     *     the holder may be cut off. Use several seconds, because any process pause longer than this loses the lock
     */
    public static FencedLock of(KvClient db, String name, Duration ttl) {
        WaitQueue queue = WaitQueue.of(db, ttl, WaitQueue.checkedName(name) + "/q/");
        return new FencedLock(name, queue.sharedWith(EtcdWaiters.ofLock(name)), () -> false);
    }

    /** Returns the name of the lock. */
    public String name() {
        return name;
    }

    /**
     * Waits until the current thread holds the lock. If it already does, the hold count increases and the token stays
     * the same.
     *
     * @return the fencing token
     * @throws InterruptedException if the thread is interrupted, even during a call to the store; the thread then
     *     leaves the queue
     * @throws LockLostException if this thread has lost the lock and has not unlocked it since
     */
    public long lockAndGetFence() throws InterruptedException {
        return lock(Deadline.endless()).orElseThrow();
    }

    /** Like {@link #lockAndGetFence} if the lock is free. Otherwise returns empty without joining the queue. */
    public OptionalLong tryLock() throws InterruptedException {
        return lock(Deadline.of(Duration.ZERO));
    }

    /**
     * Like {@link #lockAndGetFence}, but returns empty if the lock is not acquired within the timeout. The timeout
     * limits the wait for other holders; each request to the store has the client's deadline.
     */
    public OptionalLong tryLock(Duration timeout) throws InterruptedException {
        return lock(Deadline.of(timeout));
    }

    private OptionalLong lock(Deadline deadline) throws InterruptedException {
        Thread thread = Thread.currentThread();
        Hold held = holds.get(thread);
        if (held != null) {
            if (!held.waiter.isAlive()) {
                throw new LockLostException(
                        name, held.waiter.revision(), "was lost; unlock it before you lock it again");
            }
            held.count++;
            return OptionalLong.of(held.waiter.revision());
        }
        if (forbidden.getAsBoolean()) {
            throw new IllegalMonitorStateException("thread '" + thread.getName() + "' holds the other side of '" + name
                    + "' and would wait for itself");
        }
        Bytes who = Bytes.of(queue.db().identity() + " " + thread.getName());
        Optional<Waiter> waiter = queue.enter(who, deadline);
        if (waiter.isEmpty()) {
            return OptionalLong.empty();
        }
        waiter.get().usedBy(Waiter.Users.OWNER);
        holds.put(thread, new Hold(waiter.get()));
        return OptionalLong.of(waiter.get().revision());
    }

    /**
     * Decrements the hold count, and releases the lock when it reaches zero. Call this even if the lock was lost; that
     * is not an error.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public void unlock() {
        Hold hold = mine();
        if (--hold.count == 0) {
            holds.remove(Thread.currentThread());
            hold.waiter.close();
        }
    }

    /**
     * Returns whether the current thread is guaranteed to hold the lock. Once false, it stays false until the thread
     * unlocks and locks again.
     */
    public boolean isHeld() {
        Hold hold = holds.get(Thread.currentThread());
        return hold != null && hold.waiter.isAlive();
    }

    /**
     * Returns how long the current thread is guaranteed to hold the lock even if the store stops responding; zero if it
     * does not hold it.
     */
    public Duration remaining() {
        Hold hold = holds.get(Thread.currentThread());
        return hold == null ? Duration.ZERO : hold.waiter.lease().remaining();
    }

    /**
     * Returns the current thread's fencing token, for the writes that need the lock: {@code db.withFences(lock.fence())}.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public Fence fence() {
        return Fence.of(mine().waiter.revision());
    }

    /** Like {@link #fence()}, but only for the protected range that starts with {@code range}. */
    public Fence fence(String range) {
        return Fence.of(range, mine().waiter.revision());
    }

    /**
     * Returns the key of the current thread's hold, which exists for as long as the store counts it as a holder.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public Bytes key() {
        return mine().waiter.key();
    }

    /**
     * Registers a listener for the state of the lease behind the current thread's hold; see {@link Lease#onState}.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public void onState(Consumer<Lease.State> listener) {
        mine().waiter.lease().onState(listener);
    }

    /**
     * Acquires the lock, runs {@code task}, and unlocks. If the lease becomes at risk, a fifth of its time to live
     * before it expires, or if the client is closed, the thread is interrupted. A task that still returns normally
     * while the lock is held counts as successful.
     *
     * @throws LockLostException if the task threw an exception after that interrupt, which is then the cause, or if the
     *     lock was lost before the task ended
     */
    public <T extends @Nullable Object> T whileHeld(HeldTask<T> task) throws Exception {
        lockAndGetFence();
        try {
            return TaskGuard.run(name, mine().waiter, task);
        } finally {
            unlock();
        }
    }

    private Hold mine() {
        Hold hold = holds.get(Thread.currentThread());
        if (hold == null) {
            throw new IllegalMonitorStateException("lock '" + name + "' is not held by thread '"
                    + Thread.currentThread().getName() + "'");
        }
        return hold;
    }

    /** Returns whether the current thread has locked it and not unlocked it, even if the lock was lost. */
    boolean isMine() {
        return holds.containsKey(Thread.currentThread());
    }
}
