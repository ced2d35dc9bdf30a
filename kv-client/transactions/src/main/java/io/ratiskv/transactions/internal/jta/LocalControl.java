package io.ratiskv.transactions.internal.jta;

import java.sql.SQLException;

/** What a local transaction offers the Spring Boot starter beyond JTA. No method borrows a connection. */
public interface LocalControl {
    /** A savepoint of the transaction. */
    interface Mark {
        /** Also undoes {@code setRollbackOnly}. If this fails, the transaction can only roll back. */
        void rollBack() throws SQLException;

        void release() throws SQLException;
    }

    Mark setSavepoint() throws SQLException;

    /**
     * Raises the pool's isolation level, unless the transaction has a level of its own or has used its database.
     *
     * @param ifIgnored runs once it is known that the transaction has another level
     */
    void preferIsolation(int level, Runnable ifIgnored) throws SQLException;
}
