package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A product that the comparison can start as three members on the loopback interface. Thread-safe. */
public interface Store {
    /** Returns the name used in {@code --stores} and in reports, such as {@code etcd}. */
    String name();

    /** Returns the product and its version, such as {@code etcd 3.5.16}. */
    String version();

    /** Describes the settings of its members and clients, apart from addresses and directories. */
    List<String> settings();

    /**
     * Returns whether the store can be measured with this kind of workload.
     *
     * @param kind empty for the {@code load} and {@code failover} scenarios
     */
    default boolean supports(@SuppressWarnings("unused") Optional<Kind> kind) { // Used by overriding methods.
        return true;
    }

    /** Returns a variant whose clusters have {@link StoreCluster#disks}; empty if its reads cannot be delayed. */
    default Optional<Store> withSlowReads() {
        return Optional.empty();
    }

    /** Returns whether the members have a JIT compiler, and therefore get faster for minutes after they start. */
    default boolean compilesWhileRunning() {
        return true;
    }

    /**
     * Returns how long a writer waits before it retries on another member, if the store's client does not retry by
     * itself.
     */
    default Duration attemptTimeout() {
        return Duration.ofMillis(250);
    }

    /**
     * Starts a new cluster and waits until every member serves.
     *
     * @param directory the directory for logs and data, which is deleted first
     * @throws IllegalStateException if a member does not serve within {@link StoreCluster#START_TIMEOUT}
     */
    StoreCluster start(Path directory);

    /** Like {@link #start}, with each member in its own network namespace. This needs root. */
    StoreCluster startOnHosts(Path directory);
}
