package io.ratiskv.jepsen.money;

import io.ratiskv.transactions.TransactionBlock;
import io.ratiskv.transactions.Transactions;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Takes part through {@code Transactions.database} of release 0.8, whose connections the application commits and rolls
 * back. Services that use it run beside those of this build during an upgrade.
 */
final class DeprecatedFrontEnd implements FrontEnd {
    /** One payment in this many runs as code that was written for auto-commit. */
    private static final int WITHOUT_COMMIT_EVERY = 10;

    private final Transactions transactions;
    private final Method register;

    private DeprecatedFrontEnd(Transactions transactions, Method register) {
        this.transactions = transactions;
        this.register = register;
    }

    /** Empty unless this process runs on the jars of a build that has the deprecated mode. */
    static Optional<FrontEnd> ifPresent(Transactions transactions) {
        return Stream.of(Transactions.class.getMethods())
                .filter(method -> method.getName().equals("database") && method.getParameterCount() == 2)
                .findFirst()
                .map(method -> new DeprecatedFrontEnd(transactions, method));
    }

    @Override
    public DataSource database(String place, DataSource pool) {
        try {
            return (DataSource) register.invoke(transactions, place, pool);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot register database " + place, e);
        }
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
