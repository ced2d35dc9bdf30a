package io.ratiskv.jepsen.peers.store;

import com.rabbitmq.client.ConnectionFactory;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.rabbitmq.RabbitInstallation;
import io.ratiskv.testing.rabbitmq.RabbitNodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Runs a cluster of three RabbitMQ nodes. */
public final class RabbitCluster implements StoreCluster {
    static final int MEMBERS = 3;

    private final RabbitNodes nodes;
    private final Optional<Hosts> hosts;
    private final List<ServerProcess> portMappers = new ArrayList<>();
    private final List<ServerProcess> processes = new ArrayList<>();

    private RabbitCluster(RabbitInstallation installation, Path directory, boolean onHosts) {
        hosts = onHosts ? Optional.of(Hosts.up(MEMBERS, false)) : Optional.empty();
        nodes = new RabbitNodes(
                installation,
                directory,
                IntStream.range(0, MEMBERS).mapToObj(this::address).toList());
        for (int i = 0; i < (onHosts ? MEMBERS : 1); i++) {
            portMappers.add(
                    new ServerProcess("epmd " + i, directory.toAbsolutePath().resolve("epmd" + i), host(i)));
            portMappers.get(i).start(nodes.portMapperCommand(i));
        }
        Poll.until(
                "epmd to listen",
                START_TIMEOUT,
                () -> nodes.portMapperListens() ? Optional.of(true) : Optional.empty());
        for (int i = 0; i < MEMBERS; i++) {
            processes.add(new ServerProcess("rabbitmq " + i, nodes.directory(i), host(i)));
        }
    }

    /**
     * Starts the nodes and waits until all have joined the cluster. A queue declared earlier would have fewer replicas.
     *
     * @param directory an empty directory for logs and data
     */
    public static RabbitCluster started(RabbitInstallation installation, Path directory, boolean onHosts) {
        RabbitCluster cluster = ClusterStarter.started(new RabbitCluster(installation, directory, onHosts));
        cluster.nodes.control(
                cluster.host(0)
                        .map(host -> List.of("ip", "netns", "exec", host.namespace()))
                        .orElse(List.of()),
                "await_online_nodes",
                Integer.toString(MEMBERS));
        return cluster;
    }

    @Override
    public List<ServerProcess> processes() {
        return Collections.unmodifiableList(processes);
    }

    @Override
    public Optional<Hosts> hosts() {
        return hosts;
    }

    @Override
    public void start(int member) {
        processes.get(member).start(nodes.serverCommand(member));
    }

    /** Returns a factory for connections to this node. */
    public ConnectionFactory factory(int member) {
        return nodes.factory(member);
    }

    @Override
    public boolean serves(int member) {
        return nodes.serves(member);
    }

    /** The leader of a queue is the node on which it was declared. */
    @Override
    public OptionalInt leader() {
        return processes.get(0).isAlive() ? OptionalInt.of(0) : OptionalInt.empty();
    }

    @Override
    public Target connect(Data data, Access access) throws Exception {
        return new RabbitTarget(factory(awaitLeader()));
    }

    @Override
    public void close() {
        StoreCluster.super.close();
        portMappers.forEach(ServerProcess::close);
    }
}
