package io.ratiskv.transactions;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contract on MariaDB with MySQL's driver, and on MySQL with MariaDB's. */
@Tag(CrossedDriversIT.TAG)
final class CrossedDriversIT {
    static final String TAG = "crossed-drivers";

    /** Depends most on the driver, and is quick. */
    @Nested
    final class CrossedConnections extends ConnectionsIT {}

    @Nested
    @Tag("soak")
    final class CrossedTransactions extends TransactionsIT {}

    @Nested
    @Tag("soak")
    final class CrossedFaults extends FaultsIT {}

    @Nested
    @Tag("soak")
    final class CrossedRecovery extends RecoveryIT {}

    @Nested
    @Tag("soak")
    final class CrossedSpring extends SpringIT {}
}
