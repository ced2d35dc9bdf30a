package io.ratiskv.jepsen.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The gateway of a member, as a process with the class path that {@code kvctl up} uses. */
public final class GatewayProcess implements AutoCloseable {
    private static final String MAIN = "io.ratiskv.gateway.GatewayMain";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /**
     * Short-lived processes on few cores do not profit from the optimizing compiler. With four processors, the gateway
     * has two event loops on any machine.
     */
    private static final List<String> TEST_FLAGS = List.of(
            "-Xmx512m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:ActiveProcessorCount=4");

    private final int port;
    private final ServerProcess process;
    private final ServerCommand command;

    /** Prepares a gateway on a loopback port, without starting it. */
    public GatewayProcess(
            Member member, int port, ShippedPrograms programs, List<String> jvmFlags, List<String> settings) {
        this.port = port;
        this.process = new ServerProcess(
                "gateway-" + member.id(), member.process().directory().resolve("gateway-" + port));
        List<String> arguments =
                new ArrayList<>(List.of("--gateway.listen=" + endpoint(), "--gateway.member=" + member.endpoint()));
        arguments.addAll(settings);
        this.command = new ServerCommand(MAIN, jvmFlags, arguments, programs.gatewayClassPath());
    }

    /** Starts a gateway for each member, each of which advertises the others, and waits until they listen. */
    public static List<GatewayProcess> startAll(LocalCluster cluster, String... settings) {
        List<Member> members = cluster.members();
        List<Integer> ports = Ports.free(members.size());
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            urls.add(members.get(i).id() + "=http://127.0.0.1:" + ports.get(i));
        }
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("--gateway.advertise=" + String.join(",", urls));
        List<GatewayProcess> gateways = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            gateways.add(new GatewayProcess(members.get(i), ports.get(i), ShippedPrograms.THIS_BUILD, TEST_FLAGS, all));
            gateways.get(i).launch();
        }
        gateways.forEach(GatewayProcess::awaitListening);
        return List.copyOf(gateways);
    }

    /** Starts a gateway for one member, and waits until it listens. */
    public static GatewayProcess start(Member member, String... settings) {
        GatewayProcess gateway = new GatewayProcess(
                member, Ports.free(1).get(0), ShippedPrograms.THIS_BUILD, TEST_FLAGS, List.of(settings));
        gateway.launch();
        gateway.awaitListening();
        return gateway;
    }

    /** Starts the process, again if it has ended, without waiting. */
    public void launch() {
        process.start(command);
    }

    /** Waits until the port accepts connections. */
    public void awaitListening() {
        Poll.until("the gateway to listen on " + endpoint(), START_TIMEOUT, () -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("the gateway ended; its log: " + process.log());
            }
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return Optional.of(true);
            } catch (IOException notYet) {
                return Optional.empty();
            }
        });
    }

    public int port() {
        return port;
    }

    /** Returns {@code host:port}. */
    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    /** Returns the URL of a gateway without TLS. */
    public String url() {
        return "http://" + endpoint();
    }

    public ServerProcess process() {
        return process;
    }

    @Override
    public void close() {
        process.close();
    }
}
