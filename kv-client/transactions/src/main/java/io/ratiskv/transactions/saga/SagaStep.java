package io.ratiskv.transactions.saga;

import io.ratiskv.client.Codec;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Transaction;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The context of one attempt of a step, or of its undo. It is not thread-safe, and must not be used after the attempt
 * has ended.
 *
 * @param <T> the type of the saga's input
 */
public interface SagaStep<T> {
    /** The maximum size of a step's result, in bytes. */
    int ANSWER_BYTES_MAX = 16 * 1024;

    /** Returns the ID of the saga. */
    String id();

    /**
     * Returns the idempotency key of this step of this saga. It is unique, and is the same for every attempt and for
     * the undo. Pass it to the called service, so that the service can detect a repeated call.
     */
    String key();

    /** Returns the input with which the saga was started. */
    T input();

    /**
     * Returns the number of consecutive earlier failures of this step, or of its undo. Crashes of a process are not
     * counted.
     */
    int failures();

    /**
     * Returns, in an undo, whether the commit that records its step was applied, including everything that the step
     * passed to {@link #write}. If not, none of those writes was or will be applied, but the step's calls to other
     * services may have taken effect. In the step itself, the result is always false.
     */
    boolean stepCommitted();

    /**
     * Sets the result of this step. Later steps, the undo and callers that await the saga can read it.
     *
     * @throws TooLargeException if it is larger than {@link #ANSWER_BYTES_MAX}
     */
    default void reply(String answer) {
        reply(Codec.TEXT, answer);
    }

    /** Like {@link #reply(String)}, and encodes the result with the given codec. */
    <A> void reply(Codec<A> codec, A answer);

    /**
     * Returns the result of a completed step, which is an empty string if the step did not reply or was skipped.
     *
     * @throws IllegalStateException if the step has not completed: it runs later or in parallel, refused, or failed
     */
    default String answer(String step) {
        return answer(step, Codec.TEXT);
    }

    /** Like {@link #answer(String)}, and decodes the result with the given codec. */
    default <A> A answer(String step, Codec<A> codec) {
        return findAnswer(step, codec)
                .orElseThrow(() -> new IllegalStateException("step '" + step + "' of saga " + id() + " has no answer"));
    }

    /**
     * Returns the result of a step; empty if the step has not completed, refused, or was skipped. Its calls to other
     * services may have taken effect nevertheless.
     */
    default Optional<String> findAnswer(String step) {
        return findAnswer(step, Codec.TEXT);
    }

    /** Like {@link #findAnswer(String)}, and decodes the result with the given codec. */
    <A> Optional<A> findAnswer(String step, Codec<A> codec);

    /**
     * Reads and writes keys, and sends messages, atomically with the commit that records this step as completed, so
     * that they take effect exactly once. The work runs after the step's body, and runs again if a key that it has read
     * changes in the meantime. The step fails if the work throws an exception, if the store rejects its writes, or if
     * it takes longer than the step's timeout or 30 seconds.
     *
     * <p>A message without an {@link io.ratiskv.client.Origin} gets one, by which an inbox recognizes it if a restore
     * of the store makes this step run again. A saga that is started again gives its messages new origins.
     */
    void write(Consumer<Transaction> work);
}
