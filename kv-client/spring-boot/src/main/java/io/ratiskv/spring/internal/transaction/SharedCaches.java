package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.NotPreparableException;

/**
 * A framework updates its second-level cache at the local commit. Other threads would read rows that may yet be rolled
 * back, or cache the old ones until after the decision, and write either back.
 */
final class SharedCaches {
    private SharedCaches() {}

    /** Fails the whole transaction, even if the application catches the exception that this returns. */
    static NotPreparableException refuse(GlobalTransaction global, String cache, String remedy) {
        String reason = "a write would change " + cache + " before the transaction is decided: " + remedy;
        global.rollBack(reason);
        return new NotPreparableException("transaction " + global.id() + " is rolled back: " + reason, null);
    }
}
