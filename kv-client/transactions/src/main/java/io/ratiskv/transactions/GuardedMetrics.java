package io.ratiskv.transactions;

import io.ratiskv.client.internal.support.ApplicationCode;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** Wraps the application's metrics, so that their failures are logged and do not affect transactions. */
record GuardedMetrics(TransactionMetrics metrics) implements TransactionMetrics {
    @Override
    public void ended(TransactionOutcome outcome, Duration elapsed) {
        guarded(() -> metrics.ended(outcome, elapsed));
    }

    @Override
    public void prepared(String database, int branches, Duration oldest) {
        guarded(() -> metrics.prepared(database, branches, oldest));
    }

    @Override
    public void damaged(String database, String transaction) {
        guarded(() -> metrics.damaged(database, transaction));
    }

    private static void guarded(Runnable report) {
        ApplicationCode.run(
                report::run, e -> Transactions.LOG.log(Level.WARNING, "a TransactionMetrics callback has failed", e));
    }
}
