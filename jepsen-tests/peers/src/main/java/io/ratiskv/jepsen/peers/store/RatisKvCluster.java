package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.cli.bench.store.RatisKvTarget;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.fault.DiskFault;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.Consistency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Runs ratis-kv members with the harness of the fault tests. */
final class RatisKvCluster implements StoreCluster {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(500);

    /** More than any workload has in flight. */
    private static final int IN_FLIGHT_MAX = 65_536;

    private final LocalCluster cluster;

    RatisKvCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public List<ServerProcess> processes() {
        return cluster.members().stream().map(Member::process).toList();
    }

    @Override
    public List<DiskFault> disks() {
        return cluster.members().stream()
                .flatMap(member -> member.disk().stream())
                .toList();
    }

    @Override
    public Optional<Hosts> hosts() {
        return cluster.hosts();
    }

    @Override
    public void start(int member) {
        cluster.members().get(member).start();
    }

    @Override
    public boolean serves(int member) {
        try (WireConnection connection = cluster.members().get(member).connect(REQUEST_TIMEOUT)) {
            return connection.get("peers/serving", Consistency.LINEARIZABLE).hasRange();
        } catch (IOException e) {
            // Not ready yet; the caller polls and reports a timeout.
            return false;
        }
    }

    @Override
    public OptionalInt leader() {
        return cluster.leader()
                .map(leader -> OptionalInt.of(cluster.members().indexOf(leader)))
                .orElseGet(OptionalInt::empty);
    }

    /** Ignores {@code access}: each client finds the leader, or a member for local reads, by itself. */
    @Override
    public Target connect(Data data, Access access) {
        List<KvClient> clients = new ArrayList<>();
        for (int i = 0; i < Access.CONNECTIONS; i++) {
            clients.add(Clients.builder(cluster.endpoints(), "peers-" + i)
                    .inFlightMax(IN_FLIGHT_MAX)
                    .attemptTimeout(ATTEMPT_TIMEOUT)
                    .build());
        }
        return new RatisKvTarget(clients, data);
    }

    @Override
    public Locker locker() {
        return new RatisKvLocker(
                KvClient.builder().endpoints(cluster.endpoints().split(",", -1)).build());
    }

    @Override
    public Tenant tenant() {
        return new RatisKvTenant(
                Clients.builder(cluster.endpoints(), "tenant")
                        .attemptTimeout(ATTEMPT_TIMEOUT)
                        .build(),
                cluster.endpoints().split(",", 2)[0]);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
