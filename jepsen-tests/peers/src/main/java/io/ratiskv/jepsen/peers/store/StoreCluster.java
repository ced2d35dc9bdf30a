package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Host;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.fault.DiskFault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/** A running cluster of a {@link Store}. Members are numbered from 0. Not thread-safe. */
public interface StoreCluster extends AutoCloseable {
    /** The maximum time until a member serves, even after a restart with a large store. */
    Duration START_TIMEOUT = Duration.ofMinutes(2);

    /** The members' processes. */
    List<ServerProcess> processes();

    /** The processes whose CPU time and memory count: the members, and whatever else the store needs. */
    default List<ServerProcess> allProcesses() {
        return processes();
    }

    /** Returns the resident memory of the largest process, in MiB; empty if it is unknown. */
    default OptionalDouble residentMebibytesMax() {
        return allProcesses().stream()
                .flatMapToLong(process -> process.residentBytes().stream())
                .mapToDouble(bytes -> bytes / (1024.0 * 1024))
                .max();
    }

    /** The controls of the members' disks; see {@link Store#withSlowReads}. */
    default List<DiskFault> disks() {
        return List.of();
    }

    /** The members' hosts; empty on the loopback interface. */
    default Optional<Hosts> hosts() {
        return Optional.empty();
    }

    default Optional<Host> host(int member) {
        return hosts().map(hosts -> hosts.all().get(member));
    }

    /** Returns the IP address of a member. */
    default String address(int member) {
        return host(member).map(Host::address).orElse("127.0.0.1");
    }

    /** Sets the round-trip time between the members' hosts. The packets of clients are not delayed. */
    default void separate(Duration roundTrip) {
        hosts().orElseThrow().links().want("peers", Map.of("distance", roundTrip.toNanos() / 2e6));
    }

    /** Starts a stopped member with its existing data. Does not wait until it serves. */
    void start(int member);

    /** Returns whether this member currently serves linearizable reads. */
    boolean serves(int member);

    /** Returns the current leader, if a running member reports that it leads. */
    OptionalInt leader();

    /**
     * Opens clients for the load generator, which use the keys of {@code data}.
     *
     * @throws Exception if they cannot connect
     */
    Target connect(Data data, Access access) throws Exception;

    /** Opens a further client. */
    default Tenant tenant() {
        throw new UnsupportedOperationException("this store has no leases");
    }

    /** Opens a client for locks, which is connected to the leader. */
    default Locker locker() {
        throw new UnsupportedOperationException("this store has no locks");
    }

    /** Selects the members that clients connect to. */
    enum Access {
        /** {@link #CONNECTIONS} connections to the leader, which is best for writes and linearizable reads. */
        LEADER,
        /** One connection to each member, for local reads and watches. */
        EACH_MEMBER,
        /** Clients that switch to another member when theirs fails. */
        FAILOVER;

        /** The number of connections to the leader. */
        public static final int CONNECTIONS = 3;
    }

    /** Returns the process IDs of those of {@link #allProcesses} that are running. */
    default List<Long> pids() {
        return allProcesses().stream()
                .filter(ServerProcess::isAlive)
                .map(process -> process.pid().orElseThrow())
                .toList();
    }

    /** Waits until every member serves. */
    default void awaitServing() {
        for (int i = 0; i < processes().size(); i++) {
            awaitServing(i);
        }
    }

    /** Waits until this member serves. Fails immediately if its process has exited. */
    default void awaitServing(int member) {
        ServerProcess process = processes().get(member);
        Poll.until("member " + member + " to serve", START_TIMEOUT, () -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("member " + member + " has exited; see " + process.logFile());
            }
            return serves(member) ? Optional.of(member) : Optional.empty();
        });
    }

    /** Waits until there is a leader, and returns it. */
    default int awaitLeader() {
        return Poll.until("a leader", START_TIMEOUT, () -> {
            OptionalInt leader = leader();
            return leader.isPresent() ? Optional.of(leader.getAsInt()) : Optional.empty();
        });
    }

    /** Kills all members with SIGKILL. Their logs and data are kept. */
    @Override
    default void close() {
        processes().forEach(ServerProcess::close);
        hosts().ifPresent(Hosts::close);
    }
}
