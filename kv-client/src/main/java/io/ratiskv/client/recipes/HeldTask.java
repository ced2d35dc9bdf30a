package io.ratiskv.client.recipes;

import io.ratiskv.client.Fence;
import org.jspecify.annotations.Nullable;

/**
 * A task that runs while its thread holds a lock or leadership.
 *
 * @param <T> the type of its result
 */
@FunctionalInterface
public interface HeldTask<T extends @Nullable Object> {
    /**
     * Runs on the holder's thread, which is interrupted when the lease is at risk.
     *
     * @param fence the fencing token to send with writes: {@code db.withFences(fence)}
     */
    T run(Fence fence) throws Exception;
}
