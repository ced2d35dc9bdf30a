package io.ratiskv.spring;

import io.ratiskv.client.Fence;
import io.ratiskv.client.recipes.LockLostException;
import java.util.concurrent.locks.Lock;

/**
 * A fair, reentrant lock of all instances of an application, held by a thread. All objects that one {@link
 * KvLockRegistry} returns for a key are the same lock. It has no conditions.
 */
public interface KvLock extends Lock {
    /**
     * The fencing token of this thread's hold, which is greater than that of every earlier holder. It remains available
     * after the lock was lost, until the thread has unlocked it.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    Fence fence();

    /** Whether this thread has locked it and its lease has not expired. */
    boolean isHeld();

    /**
     * Releases one hold, also if the lock was lost.
     *
     * @throws LockLostException if the lock was lost, so that another holder may have run at the same time
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    @Override
    void unlock();
}
