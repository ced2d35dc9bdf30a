package io.ratiskv.jepsen.history;

/** A request in a lock history. */
public sealed interface LockRequest {
    String lock();

    /** Waits for the lock. */
    record Acquire(String lock) implements LockRequest {}

    /**
     * Writes what the lock protects.
     *
     * @param fence of the holder
     * @param value unique
     */
    record Write(String lock, long fence, String value) implements LockRequest {}

    /**
     * Gives the lock back.
     *
     * @param held whether the client reported, just before, that it held the lock all the time
     */
    record Release(String lock, long fence, boolean held) implements LockRequest {}

    /** Reads what the lock protects, after all else: an {@code Effect}, or {@code Done} if there is nothing. */
    record Read(String lock) implements LockRequest {}

    /** A watch reports a write of what the lock protects. */
    record Observed(String lock) implements LockRequest {}
}
