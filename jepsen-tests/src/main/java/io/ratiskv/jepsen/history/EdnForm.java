package io.ratiskv.jepsen.history;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the calls of one kind of history to and from EDN, using the values that {@link EdnText} writes and reads.
 *
 * @param <I> the request type
 * @param <O> the response type
 */
public interface EdnForm<I, O> {
    /** The {@code :f}, without colon. */
    String function(I input);

    /** The {@code :value} of an invocation. */
    @Nullable
    Object asked(I input);

    /** The {@code :value} of an {@code :ok}. */
    @Nullable
    Object answered(I input, O output);

    /**
     * Returns additional entries of an {@code :ok}, by key without the colon. Checkers and {@link EdnReader} ignore
     * them.
     */
    default Map<String, ?> notes(I input, O output) {
        return Map.of();
    }

    /** Whether it has no effect: one whose outcome is unknown is written as {@code :fail}, for it did nothing. */
    boolean readOnly(I input);

    /** Parses a request. */
    I input(String function, @Nullable Object value);

    /** Parses a response. */
    O output(I input, @Nullable Object value);
}
