package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Observes the other sessions of an H2 database. */
final class H2Sessions {
    private H2Sessions() {}

    /**
     * Waits until another session is executing a statement with this prefix. H2 reports no blocker for an insert that
     * waits for an uncommitted duplicate, so the statement is the only sign of such a wait.
     */
    static void awaitExecuting(Connection observer, String prefix) throws SQLException {
        try (PreparedStatement query = observer.prepareStatement(
                "SELECT 1 FROM INFORMATION_SCHEMA.SESSIONS WHERE EXECUTING_STATEMENT LIKE ?")) {
            query.setString(1, prefix + "%");
            // H2 reads the state of other sessions without locking them.
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .until(() -> {
                        try (ResultSet sessions = query.executeQuery()) {
                            return sessions.next();
                        }
                    });
        }
    }
}
