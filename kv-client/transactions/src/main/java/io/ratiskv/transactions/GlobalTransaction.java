package io.ratiskv.transactions;

import io.ratiskv.client.Transaction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A running transaction that changes several databases and the store atomically. Change the databases through the
 * {@code DataSource}s from {@link JtaTransactions#database}. The keys that are written, and the messages that are sent
 * and settled, through this object take effect in the same revision as the decision to commit, or not at all. If a key
 * that was read through this object changes before that decision, the whole transaction is rolled back.
 *
 * <p>The methods of {@link Transaction} are thread-safe.
 * The others are bound to the thread that runs the block. None may be used after the block has ended. In a
 * called service (see {@link Transactions#join}), the methods that write to the store throw
 * {@link IllegalStateException}: only the service that started the transaction can write to the store in it.
 */
public interface GlobalTransaction extends Transaction {
    /**
     * Returns the ID of the transaction, as used by {@link Transactions#outcome}, in logs and by {@code kvctl tx show}.
     */
    String id();

    /**
     * Returns a header that lets another service take part. Send it with the call, as a header or a field; the called
     * service passes it to {@link Transactions#join}. Get a new header for each call, and pass the vote in the response
     * to {@link #vote}. If a call returns no vote, the transaction is rolled back.
     *
     * @throws IllegalStateException if the block has ended
     */
    String header();

    /**
     * Records the vote from the response of another service.
     *
     * @param vote the vote, or null if the response had none, in which case the transaction can only roll back
     * @throws RolledBackException if there is no vote, or if it belongs to another transaction
     */
    void vote(@Nullable String vote);

    /**
     * Marks the transaction for rollback, regardless of what the block returns. The {@link RolledBackException}
     * contains the given reason.
     */
    void rollBack(String reason);

    /**
     * Registers a callback for the outcome of the whole transaction. Callbacks run once, in the order of registration
     * and outside the transaction; an exception is logged. They are held in memory, so work that must survive a crash
     * needs a {@linkplain #send message} instead.
     *
     * <p>In the service that started the transaction, they run on its thread before {@link Transactions#call} returns.
     * In a service that has {@linkplain Transactions#join joined} and voted, they run later on a background thread.
     *
     * @param callback receives {@link TransactionOutcome#UNDECIDED} if this process cannot determine the outcome
     * @throws IllegalStateException if the block has ended
     */
    void afterCompletion(Consumer<TransactionOutcome> callback);

    /**
     * Registers a callback like {@link #afterCompletion}, but runs it only after a commit. If the outcome is unknown, a
     * warning is logged instead.
     */
    default void afterCommit(Runnable callback) {
        afterCompletion(outcome -> {
            if (outcome == TransactionOutcome.COMMITTED) {
                callback.run();
            }
        });
    }
}
