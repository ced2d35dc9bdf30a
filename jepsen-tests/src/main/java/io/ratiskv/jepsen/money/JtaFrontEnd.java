package io.ratiskv.jepsen.money;

import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.TransactionBlock;
import io.ratiskv.transactions.TransactionException;
import io.ratiskv.transactions.Transactions;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.SystemException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/** Takes part through {@link JtaTransactions}. */
final class JtaFrontEnd implements FrontEnd {
    /** One payment in this many is declined with {@code setRollbackOnly}. */
    private static final int DECLINED_EVERY = 20;

    private final Transactions transactions;
    private final JtaTransactions manager;

    JtaFrontEnd(Transactions transactions) {
        this.transactions = transactions;
        this.manager = JtaTransactions.of(transactions);
    }

    @Override
    public DataSource database(String place, DataSource pool) {
        return manager.database(place, pool);
    }

    /** Half of the transactions are blocks, and the others use {@code begin} and {@code commit}. */
    @Override
    public void run(Duration timeout, TransactionBlock<Exception> block) throws Exception {
        if (ThreadLocalRandom.current().nextBoolean()) {
            transactions.run(timeout, block);
            return;
        }
        manager.setTransactionTimeout(Math.toIntExact(timeout.toSeconds()));
        manager.begin();
        try {
            block.run(transactions.current().orElseThrow());
        } catch (Exception e) {
            manager.rollback();
            throw e;
        }
        try {
            manager.commit();
        } catch (HeuristicMixedException | SystemException e) {
            if (e.getCause() instanceof TransactionException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** The victim of a deadlock ignores the error, and half of the victims repeat their payment. */
    @Override
    public void pay(Connection connection, DataSource pool, String place, String transfer, long gain)
            throws SQLException {
        if (ThreadLocalRandom.current().nextInt(DECLINED_EVERY) == 0) {
            manager.setRollbackOnly();
            return;
        }
        Accounts.move(connection, transfer, Participant.PAY, gain);
        if (Deadlocks.isDue(place)
                && Deadlocks.provoke(connection, pool, transfer)
                && ThreadLocalRandom.current().nextBoolean()) {
            Accounts.move(connection, transfer, Participant.PAY, gain);
        }
    }
}
