package io.ratiskv.spring;

import io.ratiskv.client.Fence;
import io.ratiskv.client.recipes.LockLostException;
import java.util.concurrent.locks.Lock;

/**
 * A fair, reentrant distributed lock that is shared by all instances of an application and held by a thread. All
 * objects that one {@link KvLockRegistry} returns for a key represent the same lock. Conditions are not supported.
 */
public interface KvLock extends Lock {
    /**
     * Returns the fencing token of the current thread's hold, which is greater than that of every earlier holder. The
     * token remains available after the lock is lost, until the thread unlocks it.
     *
     * @throws IllegalMonitorStateException if the current thread has not acquired the lock
     */
    Fence fence();

    /** Returns whether the current thread has acquired the lock and its lease has not expired. */
    boolean isHeld();

    /**
     * Releases one hold, even if the lock was lost.
     *
     * @throws LockLostException if the lock was lost, which means that another holder may have run at the same time
     * @throws IllegalMonitorStateException if the current thread has not acquired the lock
     */
    @Override
    void unlock();
}
