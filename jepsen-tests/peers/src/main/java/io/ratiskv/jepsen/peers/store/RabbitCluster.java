package io.ratiskv.jepsen.peers.store;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.Ports;
import io.ratiskv.jepsen.cluster.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs RabbitMQ nodes on the loopback interface. They use their own port mapper (epmd), which isolates them from any
 * other installation.
 */
public final class RabbitCluster implements StoreCluster {
    static final int MEMBERS = 3;

    private static final int ASK_MILLIS = 2_000;
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);

    private final Path home;
    private final Path directory;
    private final int members;
    private final ServerProcess portMapper;
    private final int portMapperPort;
    private final List<Integer> clientPorts;
    private final List<Integer> nodePorts;
    private final List<ServerProcess> processes = new ArrayList<>();

    /**
     * Prepares the nodes without starting them.
     *
     * @param home the directory that contains {@code sbin}
     * @param directory an empty directory for logs and data
     */
    public RabbitCluster(Path home, Path directory, int members) {
        this.home = home;
        this.members = members;
        this.directory = directory.toAbsolutePath();
        List<Integer> ports = Ports.free(2 * members + 1);
        clientPorts = ports.subList(0, members);
        nodePorts = ports.subList(members, 2 * members);
        portMapperPort = ports.get(2 * members);
        try {
            // The Erlang cookie grants full control of the nodes.
            Path secret = Files.createFile(
                    this.directory.resolve(".erlang.cookie"),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(secret, UUID.randomUUID().toString().replace("-", ""));
            Files.writeString(this.directory.resolve("plugins"), "[].\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        portMapper = new ServerProcess("epmd", this.directory.resolve("epmd"));
        portMapper.start(List.of("epmd", "-port", Integer.toString(portMapperPort), "-address", "127.0.0.1"));
        Poll.until("epmd to listen", START_TIMEOUT, this::mapsPorts);
        for (int i = 0; i < members; i++) {
            processes.add(new ServerProcess("rabbitmq " + i, this.directory.resolve("n" + (i + 1))));
        }
    }

    /** Starts three nodes and waits until they have formed a cluster. */
    public static RabbitCluster started(Path home, Path directory) {
        RabbitCluster cluster = ClusterStarter.started(new RabbitCluster(home, directory, MEMBERS));
        cluster.awaitJoined();
        return cluster;
    }

    static Path program(Path home, String name) {
        return home.resolve("sbin").resolve(name);
    }

    private Optional<Boolean> mapsPorts() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), portMapperPort)) {
            return Optional.of(socket.isConnected());
        } catch (IOException e) {
            return Optional.empty(); // Not ready yet; the caller polls and reports a timeout.
        }
    }

    private static String node(int member) {
        return "n" + (member + 1) + "@localhost";
    }

    /**
     * Returns the command line of a RabbitMQ program with the environment variables that select its node. {@code env}
     * replaces itself with the program.
     */
    private List<String> command(int member, String program, List<String> arguments) {
        Path own = processes.get(member).directory();
        List<String> line = new ArrayList<>(List.of(
                "env",
                "HOME=" + directory,
                "RABBITMQ_NODENAME=" + node(member),
                "RABBITMQ_MNESIA_BASE=" + own.resolve("data"),
                "RABBITMQ_LOG_BASE=" + own,
                "RABBITMQ_PID_FILE=" + own.resolve("rabbitmq.pid"),
                "RABBITMQ_CONFIG_FILE=" + own.resolve("rabbitmq"),
                "RABBITMQ_ENABLED_PLUGINS_FILE=" + directory.resolve("plugins"),
                "ERL_EPMD_ADDRESS=127.0.0.1",
                "ERL_EPMD_PORT=" + portMapperPort,
                "RABBITMQ_DIST_PORT=" + nodePorts.get(member),
                // Makes the script exec the node instead of running it as a child.
                "RABBITMQ_ALLOW_INPUT=1",
                "RABBITMQ_SERVER_ERL_ARGS=-noinput -kernel inet_dist_use_interface {127,0,0,1}",
                program(home, program).toString()));
        line.addAll(arguments);
        return line;
    }

    @Override
    public List<ServerProcess> processes() {
        return Collections.unmodifiableList(processes);
    }

    @Override
    public void start(int member) {
        StringBuilder settings = new StringBuilder("listeners.tcp.1 = 127.0.0.1:" + clientPorts.get(member) + "\n"
                + "log.file = false\nlog.console = true\nlog.console.level = warning\n"
                + "cluster_formation.peer_discovery_backend = classic_config\n");
        for (int i = 0; i < members; i++) {
            settings.append("cluster_formation.classic_config.nodes.%d = %s%n".formatted(i + 1, node(i)));
        }
        try {
            Files.writeString(processes.get(member).directory().resolve("rabbitmq.conf"), settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        processes.get(member).start(command(member, "rabbitmq-server", List.of()));
    }

    /** Waits until all nodes have joined the cluster. A queue declared earlier would have fewer replicas. */
    private void awaitJoined() {
        control("await_online_nodes", Integer.toString(members));
    }

    /** Runs {@code rabbitmqctl} against the first node. */
    public void control(String... words) {
        try {
            Path log = directory.resolve("control.log");
            Process asked = new ProcessBuilder(command(0, "rabbitmqctl", List.of(words)))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            if (!asked.waitFor(COMMAND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) || asked.exitValue() != 0) {
                asked.destroyForcibly();
                throw new IllegalStateException("rabbitmqctl " + String.join(" ", words) + " failed: "
                        + Files.readString(log, StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for rabbitmqctl", e);
        }
    }

    /** Returns a factory for connections to this node. */
    public ConnectionFactory factory(int member) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(clientPorts.get(member));
        factory.setConnectionTimeout(ASK_MILLIS);
        factory.setHandshakeTimeout(ASK_MILLIS);
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    @Override
    public boolean serves(int member) {
        try (Connection connection = factory(member).newConnection()) {
            return connection.isOpen();
        } catch (IOException | TimeoutException e) {
            return false; // Not ready yet; the caller polls and reports a timeout.
        }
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
        portMapper.close();
    }
}
