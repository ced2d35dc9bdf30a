package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.ShippedPrograms;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Starts ratis-kv clusters with a gateway beside each member, for the client that etcd gets. */
public final class GatewayStore implements Store {
    private final String name;
    private final ShippedPrograms programs;
    private final String memberHeap;

    public GatewayStore(String name, ShippedPrograms programs, String memberHeap) {
        this.name = name;
        this.programs = programs;
        this.memberHeap = memberHeap;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String version() {
        return "ratis-kv through its gateways, " + programs.name();
    }

    @Override
    public List<String> settings() {
        return List.of(
                "defaults; members' JVM: -Xmx" + memberHeap + "; gateways' JVM: -Xmx" + GatewayCluster.HEAP,
                "CPU time and memory include the 3 gateways",
                "client: that of etcd, with the leader's gateway in place of the leader");
    }

    @Override
    public boolean supports(Optional<Kind> kind) {
        return kind.filter(Kind.QUEUE::equals).isEmpty();
    }

    @Override
    public StoreCluster start(Path directory) {
        return launch(directory, false);
    }

    @Override
    public StoreCluster startOnHosts(Path directory) {
        return launch(directory, true);
    }

    private StoreCluster launch(Path directory, boolean onHosts) {
        ClusterSpec spec = ClusterSpec.named(directory.getFileName().toString())
                .root(directory.resolveSibling(""))
                .productionJvm(programs, memberHeap);
        return ClusterStarter.started(
                new GatewayCluster(LocalCluster.prepare(onHosts ? spec.hosts() : spec), programs));
    }
}
