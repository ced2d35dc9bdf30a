package io.ratiskv.spring.internal.sync;

import io.ratiskv.spring.internal.support.EnlistingManager;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** A transaction of the starter's JTA manager, in the database of the outbox. */
record EnlistedTransaction(DataSource pool) implements SendingTransaction {
    /** Spring keeps one of several equal synchronizations. */
    private record AfterCommit(Runnable callback) implements TransactionSynchronization {
        @Override
        public void afterCommit() {
            callback.run();
        }
    }

    /** Checks that a row that is inserted now would commit with the thread's transaction. */
    static EnlistedTransaction requireWritable(EnlistingManager manager, DataSource pool) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            throw LocalTransaction.ended();
        }
        if (!manager.enlists(pool)) {
            throw LocalTransaction.refusal(
                    "in a JTA transaction, in which its DataSource does not take part",
                    "add that to ratis-kv.transactions.databases");
        }
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw LocalTransaction.readOnly();
        }
        return new EnlistedTransaction(pool);
    }

    @Override
    public Connection connection() {
        return DataSourceUtils.getConnection(pool);
    }

    /** Spring would otherwise hand the connection to the callbacks after the commit. */
    @Override
    public void release(Connection connection) {
        DataSourceUtils.releaseConnection(connection, pool);
    }

    @Override
    public void flush() {
        LocalTransaction.flushEntities(TransactionSynchronizationUtils::triggerFlush);
    }

    @Override
    public Optional<Duration> timeLeft() {
        return Optional.empty();
    }

    @Override
    public void afterCommitOnce(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new AfterCommit(callback));
    }
}
