package io.ratiskv.jepsen.money;

import io.ratiskv.transactions.TransactionBlock;
import io.ratiskv.transactions.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/** Takes part through {@code Transactions.database}, whose connections the application commits and rolls back. */
final class ReleasedFrontEnd implements FrontEnd {
    /** One payment in this many runs as code that was written for auto-commit. */
    private static final int WITHOUT_COMMIT_EVERY = 10;

    private final Transactions transactions;

    ReleasedFrontEnd(Transactions transactions) {
        this.transactions = transactions;
    }

    @Override
    @SuppressWarnings("deprecation") // Services that were written for release 0.3 must keep working.
    public DataSource database(String place, DataSource pool) {
        return transactions.database(place, pool);
    }

    @Override
    public void run(Duration timeout, TransactionBlock<Exception> block) throws Exception {
        transactions.run(timeout, block);
    }

    /**
     * Some payments never call {@code commit}. With a pool that has auto-commit off, they must fail the whole transfer
     * instead of being dropped from it.
     */
    @Override
    public void pay(Connection connection, DataSource pool, String place, String transfer, long gain)
            throws SQLException {
        if (ThreadLocalRandom.current().nextInt(WITHOUT_COMMIT_EVERY) == 0) {
            Accounts.move(connection, transfer, Participant.PAY, gain);
            return;
        }
        connection.setAutoCommit(false);
        Accounts.move(connection, transfer, Participant.PAY, gain);
        if (Deadlocks.isDue(place)) {
            continueAfterDeadlock(connection, pool, transfer, gain);
        }
        connection.commit();
    }

    /**
     * Handles a deadlock as an application would: it rolls back, and repeats only what it had not committed. If it had
     * committed the payment, the database has lost it nevertheless, and the whole transfer must fail.
     */
    private static void continueAfterDeadlock(Connection connection, DataSource pool, String transfer, long gain)
            throws SQLException {
        boolean isCommitted = ThreadLocalRandom.current().nextBoolean();
        if (isCommitted) {
            connection.commit();
        }
        if (Deadlocks.provoke(connection, pool, transfer)) {
            connection.rollback();
            if (!isCommitted) {
                Accounts.move(connection, transfer, Participant.PAY, gain);
            }
        }
    }
}
