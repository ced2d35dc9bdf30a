package io.ratiskv.jepsen.peers.transfer;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** Moves money from one database to another atomically. Thread-safe. */
interface TransferManager {
    String UPDATE = "UPDATE account SET balance = balance + ? WHERE id = ?";

    /** Debits the account in the first database and credits the same account in the second. */
    void transfer(int account, long amount) throws Exception;

    static void add(Connection connection, int account, long amount) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(UPDATE)) {
            update.setLong(1, amount);
            update.setInt(2, account);
            update.executeUpdate();
        }
    }
}
