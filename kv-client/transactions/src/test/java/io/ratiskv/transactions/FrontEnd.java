package io.ratiskv.transactions;

import javax.sql.DataSource;

/** The two ways to register a database. */
enum FrontEnd {
    JTA,
    DEPRECATED;

    /** Makes the names that a test creates differ between its runs. */
    int suffix() {
        return this == JTA ? 0 : 1;
    }

    @SuppressWarnings("deprecation") // The deprecated front end must keep working.
    DataSource database(Transactions tx, String name, DataSource pool) {
        return this == JTA ? JtaTransactions.of(tx).database(name, pool) : tx.database(name, pool);
    }
}
