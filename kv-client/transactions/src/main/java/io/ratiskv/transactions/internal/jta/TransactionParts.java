package io.ratiskv.transactions.internal.jta;

/** What the Spring Boot starter needs to know about the parts of a global transaction. */
public interface TransactionParts {
    /** Whether a called service has voted with a branch, or the transaction writes to the store. */
    boolean hasChangesElsewhere();

    /**
     * Adds what the databases have refused to the failure, as suppressed exceptions. A framework may ignore the error of
     * a refused statement, and then fail for a reason that hides it.
     */
    void addRefusals(Throwable failure);

    /**
     * If a branch of this process may still commit, runs the action on a background thread once all have ended.
     * Call this in a callback whose outcome is not a rollback.
     *
     * @return false if there is no such branch, so that the action never runs
     */
    boolean afterLateBranches(Runnable action);
}
