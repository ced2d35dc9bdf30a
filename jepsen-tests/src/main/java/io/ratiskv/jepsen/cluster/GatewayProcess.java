package io.ratiskv.jepsen.cluster;

import io.ratiskv.testing.ClassArchive;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The gateway of a member, as a process. */
public final class GatewayProcess implements AutoCloseable {
    private static final String MAIN = "io.ratiskv.gateway.GatewayMain";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final String address;
    private final int port;
    private final ServerProcess process;
    private final ServerCommand command;

    /** Prepares a gateway on a port of this host, or else of the loopback interface, without starting it. */
    public GatewayProcess(
            Member member,
            Optional<Host> host,
            int port,
            ShippedPrograms programs,
            List<String> jvmFlags,
            List<String> settings) {
        this(
                member.endpoint(),
                member.process().directory(),
                host,
                port,
                programs.gatewayClassPath(),
                jvmFlags,
                settings);
    }

    private GatewayProcess(
            String member,
            Path directory,
            Optional<Host> host,
            int port,
            String classPath,
            List<String> jvmFlags,
            List<String> settings) {
        this.address = host.map(Host::address).orElse("127.0.0.1");
        this.port = port;
        this.process = new ServerProcess("the gateway of " + member, directory.resolve("gateway-" + port), host);
        List<String> arguments =
                new ArrayList<>(List.of("--gateway.listen=" + endpoint(), "--gateway.member=" + member));
        arguments.addAll(settings);
        this.command = new ServerCommand(MAIN, jvmFlags, arguments, classPath);
    }

    /** The jars of members come first on the class path, so that the gateway can use their class archive. */
    private static GatewayProcess frugal(String member, Path directory, int port, List<String> settings) {
        String archived = ShippedPrograms.THIS_BUILD.archivedClassPath();
        // With four processors, the gateway has two event loops on any machine.
        List<String> flags =
                new ArrayList<>(List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-XX:ActiveProcessorCount=4"));
        flags.addAll(Jvms.FRUGAL);
        flags.addAll(ClassArchive.flags(archived));
        String classPath = ShippedPrograms.extended(archived, ShippedPrograms.THIS_BUILD.gatewayClassPath());
        return new GatewayProcess(member, directory, Optional.empty(), port, classPath, flags, settings);
    }

    /** Starts a gateway for each member, each of which advertises the others, and waits until they listen. */
    public static List<GatewayProcess> startAll(LocalCluster cluster, String... settings) {
        List<Member> members = cluster.members();
        List<Integer> ports = FreePorts.free(members.size());
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            urls.add(members.get(i).id() + "=http://127.0.0.1:" + ports.get(i));
        }
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("--gateway.advertise=" + String.join(",", urls));
        List<GatewayProcess> gateways = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            gateways.add(frugal(member.endpoint(), member.process().directory(), ports.get(i), all));
            gateways.get(i).launch();
        }
        gateways.forEach(GatewayProcess::awaitListening);
        return List.copyOf(gateways);
    }

    /** Starts a gateway for one member, and waits until it listens. */
    public static GatewayProcess start(Member member, String... settings) {
        return start(member.endpoint(), member.process().directory(), settings);
    }

    /** As above, for the member at this endpoint. The gateway's log is below the directory. */
    public static GatewayProcess start(String member, Path directory, String... settings) {
        GatewayProcess gateway = frugal(member, directory, FreePorts.free(), List.of(settings));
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
            try (Socket socket = new Socket(address, port)) {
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
        return address + ":" + port;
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
