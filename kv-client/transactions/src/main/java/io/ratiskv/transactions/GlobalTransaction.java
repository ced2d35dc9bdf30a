package io.ratiskv.transactions;

import io.ratiskv.client.Transaction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of a block that changes several databases and the store together. Databases are changed through the {@code
 * DataSource}s of {@link Transactions#database}; what is written, sent and settled here happens in the revision of the decision
 * to commit, or not at all. Keys that were read here must not have changed until then, or all is rolled back.
 *
 * <p>Bound to the thread that runs the block, and of no use after it. In a service that was called ({@link Transactions#join})
 * the methods that write to the store throw {@link IllegalStateException}: only the service that began the transaction does that.
 */
public interface GlobalTransaction extends Transaction {
    /** Names it for {@link Transactions#outcome}, logs and {@code kvctl tx show}. */
    String id();

    /**
     * Lets another service take part. What this returns travels with the call, as a header or field; the service gives it to
     * {@link Transactions#join}. Ask anew for each call, and give the vote in its answer to {@link #vote}: a call without a vote
     * lets the transaction roll back.
     *
     * @throws IllegalStateException if the block has ended
     */
    String header();

    /**
     * Takes the vote that came with another service's answer.
     *
     * @param vote null: the answer had none, so that the transaction can only roll back
     * @throws RolledBackException if the answer had none, or one of another transaction
     */
    void vote(@Nullable String vote);

    /** Whatever the block returns, the transaction rolls back: {@link RolledBackException} has this reason. */
    void rollBack(String reason);

    /**
     * Lets the call that runs the block return only when the databases of all services have committed, not just those of this
     * process; at the transaction's deadline at the latest.
     */
    void awaitAll();

    /**
     * Registers a callback for the outcome of the whole transaction. Callbacks run once, in the order of registration and
     * outside the transaction; an exception is logged. They are held in memory, so work that must survive a crash needs a
     * {@linkplain #send message} instead.
     *
     * <p>In the service that began the transaction they run on its thread, before {@link Transactions#call} returns. In a
     * service that has {@linkplain Transactions#join joined} and voted, they run later on a background thread.
     *
     * @param callback receives {@link TransactionOutcome#UNDECIDED} if this process cannot learn the outcome
     * @throws IllegalStateException if the block has ended
     */
    default void afterCompletion(Consumer<TransactionOutcome> callback) {
        throw new UnsupportedOperationException("afterCompletion");
    }

    /** As {@link #afterCompletion}, only for a commit. If the outcome is unknown, a warning is logged instead. */
    default void afterCommit(Runnable callback) {
        afterCompletion(outcome -> {
            if (outcome == TransactionOutcome.COMMITTED) {
                callback.run();
            }
        });
    }
}
