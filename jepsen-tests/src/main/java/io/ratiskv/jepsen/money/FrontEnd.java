package io.ratiskv.jepsen.money;

import io.ratiskv.transactions.TransactionBlock;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** The API through which a service's databases take part in two-phase commit. Thread-safe. */
interface FrontEnd {
    /** The jars that a process runs on. */
    enum Kind {
        THIS_BUILD,
        OLD_BUILD
    }

    /** Registers a pool, and returns the data source that takes part in transactions. */
    DataSource database(String place, DataSource pool);

    /** Runs the block in a new transaction, and fails as {@code Transactions.run} does. */
    void run(Duration timeout, TransactionBlock<Exception> block) throws Exception;

    /**
     * Changes an account in the thread's transaction. Some payments are lost without an exception, and the whole
     * transfer must then fail.
     *
     * @param pool gives sessions outside the transaction
     */
    void pay(Connection connection, DataSource pool, String place, String transfer, long gain) throws SQLException;
}
