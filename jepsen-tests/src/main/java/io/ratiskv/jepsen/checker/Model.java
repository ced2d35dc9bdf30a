package io.ratiskv.jepsen.checker;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object, for {@link Linearizability}. Implementations are pure functions.
 *
 * @param <S> the state; immutable, and compared with {@code equals}
 * @param <I> the request
 * @param <O> the response
 */
public interface Model<S, I, O> {
    /** Returns the initial state. */
    S init();

    /**
     * Returns the state after a call, or null if this response is impossible in this state.
     *
     * @param output null if the response is unknown, in which case any is accepted
     */
    @Nullable
    S step(S state, I input, @Nullable O output);

    /** Calls of different partitions never influence each other: each is checked alone. */
    default Object partition(I input) {
        return "";
    }

    /** Returns whether the call never changes the state, so that it can be ignored if its outcome is unknown. */
    default boolean readOnly(I input) {
        return false;
    }

    /**
     * If the call only replaces the state with a value that readers can identify, returns that value, which is compared
     * with {@code equals}; otherwise null. Such a call can be ignored if its outcome is unknown and no call observed
     * the value.
     */
    default @Nullable Object leaves(I input) {
        return null;
    }

    /**
     * Returns the values that must have been present when the call took effect. This includes everything that it can
     * observe of other calls' {@link #leaves}.
     *
     * @param output null if the response is unknown
     */
    default Collection<?> recognises(I input, @Nullable O output) {
        return List.of();
    }
}
