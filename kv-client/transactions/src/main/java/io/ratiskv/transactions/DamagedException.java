package io.ratiskv.transactions;

import io.ratiskv.client.Outcome;

/**
 * Thrown if a transaction has committed, but one database has lost its part because the prepared branch was rolled back
 * manually. The other parts remain committed. {@code kvctl tx list} shows the transaction until an operator has
 * repaired the data and run {@code kvctl tx settle}.
 */
public final class DamagedException extends TransactionException {
    private static final long serialVersionUID = 1;

    private final String id;

    /** Creates an exception for the transaction with the given ID. */
    public DamagedException(String message, String id) {
        super(message, Outcome.APPLIED, null);
        this.id = id;
    }

    /** Returns the ID of the transaction. */
    public String id() {
        return id;
    }
}
