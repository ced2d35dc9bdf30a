package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Runs ZooKeeper servers, each in a JVM with this process's class path. */
final class ZooKeeperCluster implements StoreCluster {
    static final int MEMBERS = 3;
    static final String MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

    /**
     * The settings of ZooKeeper's sample configuration, plus those that disable features unrelated to the measurement.
     */
    static final List<String> SETTINGS = List.of(
            "tickTime=2000",
            "initLimit=10",
            "syncLimit=5",
            "maxClientCnxns=0",
            "admin.enableServer=false",
            "4lw.commands.whitelist=srvr");

    private static final int ASK_MILLIS = 1_000;

    private final Path directory;
    private final String heap;
    private final Optional<Hosts> hosts;
    private final List<Integer> clientPorts;
    private final List<ServerProcess> processes = new ArrayList<>();

    ZooKeeperCluster(Path directory, int members, String heap, boolean onHosts) {
        this.directory = directory;
        this.heap = heap;
        List<Integer> ports = FreePorts.free(3 * members);
        hosts = onHosts ? Optional.of(Hosts.up(members, false)) : Optional.empty();
        clientPorts = ports.subList(0, members);
        List<String> servers = IntStream.range(0, members)
                .mapToObj(i -> address(i) + ":" + ports.get(members + i) + ":" + ports.get(2 * members + i))
                .toList();
        for (int i = 0; i < members; i++) {
            processes.add(new ServerProcess("zookeeper " + i, home(i), host(i)));
            try {
                Files.createDirectories(home(i).resolve("data"));
                Files.writeString(home(i).resolve("data").resolve("myid"), (i + 1) + "\n");
                Files.writeString(
                        configuration(i),
                        configuration(home(i).resolve("data"), address(i), clientPorts.get(i), servers));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Returns the content of a server's {@code zoo.cfg}. A single server has no quorum settings, as ZooKeeper requires.
     */
    static String configuration(Path data, String address, int clientPort, List<String> servers) {
        List<String> lines = new ArrayList<>(SETTINGS);
        lines.add("dataDir=" + data);
        lines.add("clientPort=" + clientPort);
        lines.add("clientPortAddress=" + address);
        for (int i = 0; servers.size() > 1 && i < servers.size(); i++) {
            lines.add("server." + (i + 1) + "=" + servers.get(i));
        }
        return String.join("\n", lines) + "\n";
    }

    static List<String> jvmFlags(String heap) {
        return List.of("-Xmx" + heap, "-Dzookeeper.jmx.log4j.disable=true");
    }

    private Path home(int member) {
        return directory.resolve("n" + (member + 1));
    }

    private Path configuration(int member) {
        return home(member).resolve("zoo.cfg");
    }

    private String endpoint(int member) {
        return address(member) + ":" + clientPorts.get(member);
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
        processes
                .get(member)
                .start(new ServerCommand(
                        MAIN, jvmFlags(heap), List.of(configuration(member).toString()), ServerCommand.ownClassPath()));
    }

    /** A server reports its mode only while it serves, that is, while it leads or is in sync with the leader. */
    @Override
    public boolean serves(int member) {
        return !mode(member).isEmpty();
    }

    @Override
    public OptionalInt leader() {
        for (int i = 0; i < processes.size(); i++) {
            if (processes.get(i).isAlive() && (mode(i).equals("leader") || mode(i).equals("standalone"))) {
                return OptionalInt.of(i);
            }
        }
        return OptionalInt.empty();
    }

    private String mode(int member) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address(member), clientPorts.get(member)), ASK_MILLIS);
            socket.setSoTimeout(ASK_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .map(line -> line.substring("Mode: ".length()))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            // Not running yet; the caller polls and reports a timeout.
            return "";
        }
    }

    @Override
    public Locker locker() {
        return new CuratorLocker(endpoint(awaitLeader()));
    }

    @Override
    public Target connect(Data data, Access access) throws Exception {
        List<String> connections = new ArrayList<>();
        if (access == Access.LEADER) {
            connections.addAll(Collections.nCopies(Access.CONNECTIONS, endpoint(awaitLeader())));
        } else {
            List<String> all = new ArrayList<>();
            for (int i = 0; i < processes.size(); i++) {
                all.add(endpoint(i));
            }
            for (int i = 0; i < processes.size(); i++) {
                // A session that knows all servers tries them in random order and fails over by itself.
                connections.add(access == Access.FAILOVER ? String.join(",", all) : all.get(i));
            }
        }
        return ZooKeeperTarget.connect(connections, data);
    }
}
