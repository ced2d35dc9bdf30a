package io.ratiskv.jepsen.peers.outbox;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Outbox;
import io.ratiskv.sync.OutboxTable;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A process that runs only a relay, and prints its heap usage after a full garbage collection until it is killed.
 *
 * <p>The arguments are the cluster's endpoints, the database's URL, and the name of the outbox and its table.
 */
public final class RelayProcess {
    /** Precedes the number of bytes in a line of the output. */
    static final String HEAP = "heap ";

    private static final long COLLECTION_INTERVAL_SECONDS = 2;

    /** One for the relay, and one for its monitor. */
    private static final int CONNECTIONS = 2;

    private RelayProcess() {}

    public static void main(String[] arguments) throws InterruptedException {
        KvClient store =
                KvClient.builder().endpoints(arguments[0].split(",", -1)).build();
        OutboxTable table = OutboxTable.of(arguments[2], AccountDatabase.openPool(arguments[1], CONNECTIONS))
                .table(arguments[2])
                .keepRelayed(Duration.ZERO);
        try (Outbox outbox = Outbox.of(store, table)) {
            while (true) {
                TimeUnit.SECONDS.sleep(COLLECTION_INTERVAL_SECONDS);
                System.gc();
                long used =
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
                System.out.println(HEAP + used);
            }
        }
    }
}
