package io.ratiskv.transactions.saga;

/**
 * The action of a step, or of its undo. It runs again, with the same {@link SagaStep#key}, if it throws an exception or
 * its process crashes, so it must be idempotent. Let the called service deduplicate by that key, for example with
 * {@link io.ratiskv.client.recipes.JdbcInbox}.
 *
 * @param <T> the type of the saga's input
 */
@FunctionalInterface
public interface StepBody<T> {
    /**
     * Makes one attempt.
     *
     * @throws StepRefusedException if the request is definitely refused, so that a retry would not help
     * @throws Exception for any other failure; the step is retried until its timeout expires
     */
    void run(SagaStep<T> step) throws Exception;
}
