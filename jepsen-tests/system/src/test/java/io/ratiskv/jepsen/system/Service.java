package io.ratiskv.jepsen.system;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Deploys the instances of one Spring service as processes, and calls the current one. Any thread may call. */
final class Service implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The status is 0 if there was no response. */
    record Response(int status, String body) {
        boolean isOk() {
            return status == 200;
        }
    }

    private final String name;
    private final Class<?> main;
    private final Path directory;
    private final List<ServerProcess> instances = new ArrayList<>();
    private int deployments;
    private volatile String address = "http://127.0.0.1:" + FreePorts.free();

    Service(String name, Class<?> main, Path directory) {
        this.name = name;
        this.main = main;
        this.directory = directory;
    }

    String name() {
        return name;
    }

    /** Returns the file from which the other service reads the address. */
    Path addressFile() {
        return directory.resolve(name + ".address");
    }

    /** Starts an instance, directs the calls to it once it is ready, and then stops the former one. */
    void deploy(Release release, List<String> properties) {
        int port = FreePorts.free();
        String next = "http://127.0.0.1:" + port;
        ServerProcess instance = new ServerProcess(name, directory.resolve(name + "-" + ++deployments));
        instances.add(instance);
        List<String> arguments =
                properties.stream().map(property -> "--" + property).toList();
        String jars = jars(release);
        List<String> flags = new ArrayList<>(Jvms.FRUGAL);
        flags.addAll(List.of("-Xms32m", "-Xmx160m"));
        String classPath = jars
                + File.pathSeparator
                + ServerCommand.recompiled(jars, directory.resolve(name + "-classes-" + deployments), "test", main)
                + ServerCommand.classesOf(main);
        instance.start(new ServerCommand(main.getName(), flags, arguments, classPath)
                .with("--server.address=127.0.0.1", "--server.port=" + port));
        Await.until(name + " to become ready; see " + instance.logFile(), () -> {
            if (!instance.isAlive()) {
                throw new Finding(name + " did not start; see " + instance.logFile());
            }
            return send("GET", next + "/actuator/health/readiness").isOk();
        });
        address = next;
        try {
            Files.move(TextFiles.write(directory.resolve(name + ".next"), next), addressFile(), ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        stopAllBut(1);
    }

    /** Stops the service gracefully. */
    void stop() {
        stopAllBut(0);
    }

    private void stopAllBut(int kept) {
        while (instances.size() > kept) {
            try (ServerProcess instance = instances.remove(0)) {
                if (instance.isAlive()) {
                    instance.terminate();
                }
                if (instance.awaitExit(Await.LIMIT).isEmpty()) {
                    instance.dumpThreads();
                    throw new Finding(name + " did not stop after SIGTERM; see " + instance.logFile());
                }
            }
        }
    }

    Response get(String path) {
        return send("GET", address + path);
    }

    Response post(String path) {
        return send("POST", address + path);
    }

    private static Response send(String method, String url) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Response(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Response(0, e.toString());
        }
    }

    /** Returns the release's libraries, and the third-party jars of this JVM except those for tests. */
    private static String jars(Release release) {
        String unwanted = "(kv-|jepsen-|junit-|jqwik|archunit|assertj|byte-buddy|embedded-|mariadb-).*";
        Stream<Path> thirdParty = Stream.of(ServerCommand.ownClassPath().split(File.pathSeparator))
                .filter(entry ->
                        entry.endsWith(".jar") && !new File(entry).getName().matches(unwanted))
                .map(Path::of);
        return Stream.concat(release.libraries().stream(), thirdParty)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Override
    public void close() {
        instances.forEach(ServerProcess::close);
    }
}
