package io.ratiskv.jepsen.peers.store;

import io.grpc.ManagedChannel;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.cluster.ShippedPrograms;
import io.ratiskv.testing.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Runs ratis-kv members, each with a gateway. A gateway keeps running when its member is killed. */
final class GatewayCluster implements StoreCluster {
    static final String HEAP = "512m";

    private final RatisKvCluster members;
    private final List<GatewayProcess> gateways = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    GatewayCluster(LocalCluster cluster, ShippedPrograms programs) {
        members = new RatisKvCluster(cluster);
        List<Integer> ports = FreePorts.free(cluster.members().size());
        for (Member member : cluster.members()) {
            GatewayProcess gateway = new GatewayProcess(
                    member,
                    host(gateways.size()),
                    ports.get(gateways.size()),
                    programs,
                    programs.gatewayFlags(HEAP),
                    List.of());
            gateways.add(gateway);
            channels.add(EtcdTarget.channel(gateway.endpoint()));
        }
    }

    @Override
    public List<ServerProcess> processes() {
        return members.processes();
    }

    @Override
    public List<ServerProcess> allProcesses() {
        return Stream.concat(processes().stream(), gateways.stream().map(GatewayProcess::process))
                .toList();
    }

    @Override
    public Optional<Hosts> hosts() {
        return members.hosts();
    }

    @Override
    public void start(int member) {
        members.start(member);
        if (!gateways.get(member).process().isAlive()) {
            gateways.get(member).launch();
        }
    }

    @Override
    public boolean serves(int member) {
        return members.serves(member) && EtcdCluster.serves(channels.get(member));
    }

    @Override
    public OptionalInt leader() {
        return members.leader();
    }

    @Override
    public Target connect(Data data, Access access) {
        return EtcdCluster.connect(
                this, gateways.stream().map(GatewayProcess::endpoint).toList(), data, access);
    }

    @Override
    public Locker locker() {
        return new EtcdLocker(gateways.get(awaitLeader()).endpoint());
    }

    @Override
    public Tenant tenant() {
        return new EtcdTenant(gateways.get(awaitLeader()).endpoint());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        gateways.forEach(GatewayProcess::close);
        members.close();
    }
}
