package io.ratiskv.jepsen.money;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Makes a transaction on MySQL or MariaDB the victim of a real deadlock. InnoDB then rolls back the whole XA branch,
 * including the work that the application considers committed.
 *
 * <p>A rival session inserts rows and then requests the transaction's account, while the transaction requests one of
 * those rows. InnoDB chooses the transaction with fewer changes as the victim. The rival always rolls back.
 */
final class Deadlocks {
    /** Starts the line that a service logs for each deadlock. */
    static final String LOGGED = "deadlock victim ";

    /** One payment in this many on MySQL and MariaDB runs into a deadlock. */
    private static final int DEADLOCK_EVERY = 12;

    /** More than the changes and locks of a payment. */
    private static final int RIVAL_ROWS = 50;

    private static final int RIVAL_WAIT_MAX_SECONDS = 4;
    private static final int ER_LOCK_DEADLOCK = 1213;

    /** Each thread that pays has at most one rival, which ends soon after it. */
    private static final Executor RIVALS = Executors.newCachedThreadPool();

    private Deadlocks() {}

    static void createTable(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE rival (transfer varchar(64), n int, PRIMARY KEY (transfer, n))");
        }
    }

    /** Chooses at random whether a payment in this place shall run into a deadlock. */
    static boolean isDue(String place) {
        return Transfer.XA_PLACES.contains(place) && ThreadLocalRandom.current().nextInt(DEADLOCK_EVERY) == 0;
    }

    /**
     * Returns whether the transaction was the victim.
     *
     * @param transaction holds the lock on the transfer's account
     * @param pool gives sessions outside the transaction
     */
    static boolean provoke(Connection transaction, DataSource pool, String transfer) throws SQLException {
        startRival(pool.getConnection(), transfer);
        try (PreparedStatement lock =
                transaction.prepareStatement("SELECT n FROM rival WHERE transfer = ? AND n = 0 FOR UPDATE")) {
            lock.setString(1, transfer);
            lock.executeQuery().close();
            return false;
        } catch (SQLException e) {
            if (e.getErrorCode() != ER_LOCK_DEADLOCK) {
                throw e;
            }
            System.out.println(LOGGED + transfer);
            return true;
        }
    }

    private static void startRival(Connection rival, String transfer) throws SQLException {
        try (Statement statement = rival.createStatement()) {
            rival.setAutoCommit(false);
            statement.setQueryTimeout(RIVAL_WAIT_MAX_SECONDS);
            statement.execute(IntStream.range(0, RIVAL_ROWS)
                    .mapToObj(n -> "('" + transfer + "', " + n + ")")
                    .collect(Collectors.joining(",", "INSERT INTO rival VALUES ", "")));
        } catch (SQLException e) {
            // Adds a failure to close as a suppressed exception.
            try (rival) {
                throw e;
            }
        }
        RIVALS.execute(() -> requestAccount(rival, transfer));
    }

    /** The pool rolls the session back when it is closed. */
    private static void requestAccount(Connection rival, String transfer) {
        try (rival;
                Statement statement = rival.createStatement()) {
            statement.setQueryTimeout(RIVAL_WAIT_MAX_SECONDS);
            statement.execute("SELECT id FROM account WHERE id = " + Accounts.of(transfer) + " FOR UPDATE");
        } catch (SQLException e) {
            System.out.println("the rival of " + transfer + ": " + e);
        }
    }
}
