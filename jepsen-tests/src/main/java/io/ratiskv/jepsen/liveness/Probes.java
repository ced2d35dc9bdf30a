package io.ratiskv.jepsen.liveness;

import io.ratiskv.jepsen.cluster.Host;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.Checkout;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Runs the clients of a run as processes, and reads their calls. Not thread-safe. */
final class Probes implements AutoCloseable {
    private static final Duration READ_INTERVAL = Duration.ofMillis(200);

    private final Path directory;
    private final Path jars;
    private final String endpoints;
    private final String gateway = "127.0.0.1:" + FreePorts.free();
    private final List<ServerProcess> processes = new ArrayList<>();
    private final Set<String> clients = new TreeSet<>();

    /** @param jars see {@link Checkout#classPath} */
    Probes(Path directory, Path jars, String endpoints) {
        this.directory = directory;
        this.jars = jars.toAbsolutePath();
        this.endpoints = endpoints;
    }

    /** The list of kvctl's jars omits its own, which is beside the list. */
    private String classPath(String program) {
        return Checkout.classPath(jars, program) + File.pathSeparator + jars + File.separator + "*";
    }

    /** Starts the clients that reach every member, and those of the gateway, which fail until it runs. */
    void startDirect() {
        startClients(
                "direct",
                List.of(),
                endpoints,
                Stream.concat(ProbeMain.JAVA_CLIENTS.stream(), ProbeMain.GATEWAY_CLIENTS.stream())
                        .toList());
        clients.removeIf(client -> client.contains("gateway"));
    }

    /** Starts clients on a host that reaches only the relay, and the relay's gateway. */
    void startIndirect(Host host, Member relay) {
        startClients(
                "tunnel", List.of("ip", "netns", "exec", host.namespace()), relay.endpoint(), ProbeMain.JAVA_CLIENTS);
        start(
                "gateway",
                List.of(),
                classPath("gateway"),
                List.of(
                        "io.ratiskv.gateway.GatewayMain",
                        "--gateway.listen=" + gateway,
                        "--gateway.member=" + relay.endpoint()));
        ProbeMain.GATEWAY_CLIENTS.forEach(kind -> clients.add("direct/" + kind));
    }

    /** Starts {@code kvctl put}. */
    ServerProcess startKvctl() {
        return start(
                "kvctl",
                List.of(),
                classPath("kvctl"),
                List.of("io.ratiskv.cli.Kvctl", "put", "kvctl", "value", "--endpoints=" + endpoints));
    }

    private void startClients(String route, List<String> wrapper, String known, List<String> kinds) {
        List<String> names = kinds.stream().map(kind -> route + "/" + kind).toList();
        List<String> arguments = new ArrayList<>(List.of(ProbeMain.class.getName(), known, "http://" + gateway));
        arguments.addAll(names);
        start(route, wrapper, ServerCommand.classesOf(ProbeMain.class) + classPath("kvctl"), arguments);
        clients.addAll(names);
    }

    private ServerProcess start(String name, List<String> wrapper, String classPath, List<String> arguments) {
        List<String> line = new ArrayList<>(wrapper);
        line.add(Jvms.JAVA);
        line.addAll(Jvms.FRUGAL);
        line.addAll(List.of("-Xmx512m", "-cp", classPath));
        line.addAll(arguments);
        ServerProcess process = new ServerProcess(name, directory.resolve(name));
        processes.add(process);
        process.start(line);
        return process;
    }

    /** The calls that have finished; those of one client are in order. */
    List<ProbeCall> calls() {
        return processes.stream()
                .flatMap(process -> ProbeCall.parse(process.log()).stream())
                .toList();
    }

    /**
     * Waits until every client has succeeded with a call that it began at this time or later.
     *
     * @throws NoProgressException if that takes longer than the bound, counted from the same time
     */
    void awaitServed(long sinceMillis, Duration bound) throws InterruptedException {
        while (true) {
            Map<String, String> waiting = new TreeMap<>();
            clients.forEach(client -> waiting.put(client, "no call has finished"));
            for (ProbeCall call : calls()) {
                if (!call.succeeded()) {
                    waiting.replace(call.client(), call.failure());
                } else if (call.startMillis() >= sinceMillis) {
                    waiting.remove(call.client());
                }
            }
            if (waiting.isEmpty()) {
                return;
            }
            if (System.currentTimeMillis() - sinceMillis > bound.toMillis()) {
                throw new NoProgressException(waiting.keySet() + " were not served within " + bound.toSeconds()
                        + " s; the first: " + waiting.values().iterator().next());
            }
            Thread.sleep(READ_INTERVAL.toMillis());
        }
    }

    @Override
    public void close() {
        processes.forEach(ServerProcess::close);
    }
}
