package io.ratiskv.transactions;

import io.ratiskv.client.internal.support.ApplicationCode;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The callbacks that one process has registered for the outcome of one transaction. Each runs once. Thread-safe. */
final class Callbacks {
    private final TransactionId id;
    private final List<Consumer<TransactionOutcome>> registered = new ArrayList<>();
    private boolean sealed;
    private volatile boolean isApplied;

    Callbacks(TransactionId id) {
        this.id = id;
    }

    synchronized void add(Consumer<TransactionOutcome> callback) {
        if (sealed) {
            throw new IllegalStateException(
                    "the block of transaction " + id + " has ended: register callbacks inside the block");
        }
        registered.add(callback);
    }

    /** For a synchronization of JTA, which a called service adds when it has voted. */
    synchronized void addFirst(Consumer<TransactionOutcome> callback) {
        registered.add(0, callback);
    }

    /** Rejects further callbacks, and returns whether there are any. */
    synchronized boolean seal() {
        sealed = true;
        return !registered.isEmpty();
    }

    /** Notes that the store has shown the branches of a called service to be finished. */
    void applied() {
        isApplied = true;
    }

    boolean isApplied() {
        return isApplied;
    }

    /** A callback that fails changes neither the outcome nor the other callbacks. */
    void run(TransactionOutcome outcome) {
        List<Consumer<TransactionOutcome>> due = take();
        if (outcome == TransactionOutcome.UNDECIDED && !due.isEmpty()) {
            Transactions.LOG.log(
                    Level.WARNING,
                    "the outcome of transaction " + id + " is unknown to this process: its after-commit callbacks do"
                            + " not run, although it may have committed");
        }
        for (Consumer<TransactionOutcome> callback : due) {
            ApplicationCode.run(
                    () -> callback.accept(outcome),
                    failure -> Transactions.LOG.log(
                            Level.ERROR,
                            "a callback of transaction " + id + " has failed; the outcome remains " + outcome,
                            failure));
        }
    }

    private synchronized List<Consumer<TransactionOutcome>> take() {
        sealed = true;
        List<Consumer<TransactionOutcome>> due = List.copyOf(registered);
        registered.clear();
        return due;
    }
}
