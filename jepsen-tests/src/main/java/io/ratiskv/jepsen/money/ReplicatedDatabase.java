package io.ratiskv.jepsen.money;

import io.ratiskv.transactions.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Runs a PostgreSQL primary and its replica. Services find the primary through an address file, which acts as a DNS
 * name: after a switchover it points to the old primary, now a standby, until {@link #updateAddressIfDue} changes it.
 */
final class ReplicatedDatabase implements AutoCloseable {
    private static final int PREPARED_MAX = 200;

    /** Long enough for the services to reconnect and for recovery to query the standby. */
    private static final Duration STALE_ADDRESS = Duration.ofSeconds(6);

    private final Path addressFile;
    private PostgresServer primary;
    private PostgresServer standby;
    private boolean isAddressStale;
    private long updateDueNanos;

    ReplicatedDatabase(Path addressFile) throws IOException, InterruptedException, SQLException {
        this.addressFile = addressFile.toAbsolutePath();
        this.primary = PostgresServer.start(PREPARED_MAX);
        this.standby = primary.startReplica();
        publishAddress();
    }

    /** Contains a JDBC URL. */
    Path addressFile() {
        return addressFile;
    }

    Connection connectToPrimary() throws SQLException {
        return primary.dataSource().getConnection();
    }

    void crashPrimary() throws IOException, InterruptedException {
        primary.restart();
    }

    /** Swaps the roles without losing a transaction. */
    void switchOver() throws IOException, InterruptedException, SQLException {
        PostgresServer demoted = primary;
        demoted.switchOverTo(standby);
        primary = standby;
        standby = demoted;
        isAddressStale = true;
        updateDueNanos = System.nanoTime() + STALE_ADDRESS.toNanos();
    }

    boolean isAddressStale() {
        return isAddressStale;
    }

    void updateAddressIfDue() throws IOException, InterruptedException {
        if (isAddressStale && System.nanoTime() - updateDueNanos > 0) {
            publishAddress();
            // Ends the sessions that the pools still have there.
            standby.restart();
            isAddressStale = false;
        }
    }

    private void publishAddress() throws IOException {
        Path next = Files.writeString(Path.of(addressFile + ".next"), primary.url());
        Files.move(next, addressFile, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        standby.close();
        primary.close();
    }
}
