package io.ratiskv.transactions;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contract on MariaDB with MySQL's driver, and on MySQL with MariaDB's. */
@Tag(CrossedDriversIT.TAG)
@Tag("soak")
final class CrossedDriversIT {
    static final String TAG = "crossed-drivers";

    @Nested
    final class CrossedConnections extends ConnectionsIT {}

    @Nested
    final class CrossedTransactions extends TransactionsIT {}

    @Nested
    final class CrossedFaults extends FaultsIT {}

    @Nested
    final class CrossedRecovery extends RecoveryIT {}

    @Nested
    final class CrossedSpring extends SpringIT {}
}
