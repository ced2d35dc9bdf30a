package io.ratiskv.jepsen.load;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;

/**
 * A client in a separate JVM that continuously writes keys and reads each one back. It uses only the API of the first
 * release, so that it can run with the client library of any build.
 */
public final class WriterProcess implements AutoCloseable {
    private static final int WRITES_PER_SECOND = 100;
    private static final String WRITING = "writing";
    private static final String PASSED = "passed: ";

    private final String name;
    private final ServerProcess process;

    private WriterProcess(String name, ServerProcess process) {
        this.name = name;
        this.process = process;
    }

    /**
     * Starts a writer and waits for its first successful write.
     *
     * @param clientClassPath a class path that contains the client library
     * @param certificates the client's certificate directory, or empty to connect without TLS
     */
    public static WriterProcess start(
            String name, LocalCluster cluster, String clientClassPath, Duration deadline, Optional<Path> certificates) {
        List<String> arguments = new ArrayList<>(List.of(cluster.endpoints(), name, deadline.toString()));
        certificates.ifPresent(files -> arguments.add(files.toAbsolutePath().toString()));
        ServerProcess process = new ServerProcess(name, cluster.directory().resolve(name));
        process.start(new ServerCommand(
                Main.class.getName(),
                List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                arguments,
                ServerCommand.classesOf(Main.class) + ServerCommand.classesOf(Histogram.class) + clientClassPath));
        try {
            await(name + " to write")
                    .atMost(TIMEOUT)
                    .until(() -> process.log().lines().anyMatch(WRITING::equals));
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
        return new WriterProcess(name, process);
    }

    /** Stops the writer, prints its statistics and fails if any of its requests failed. */
    public void stopAndVerify() {
        process.terminate();
        process.awaitExit(TIMEOUT);
        assertThat(process.log()).as("the log of %s", name).contains(PASSED);
        process.log()
                .lines()
                .filter(line -> line.startsWith(PASSED))
                .forEach(line -> System.out.println(name + " " + line));
    }

    @Override
    public void close() {
        process.close();
    }

    /** Runs until SIGTERM. Arguments: endpoints, name, request deadline and, optionally, a certificate directory. */
    static final class Main {
        private Main() {}

        public static void main(String[] args) throws InterruptedException {
            KvClientBuilder builder = KvClient.builder()
                    .endpoints(List.of(args[0].split(",")))
                    .name(args[1])
                    .deadline(Duration.parse(args[2]));
            if (args.length > 3) {
                builder.certificates(Path.of(args[3]));
            }
            KvClient client = builder.build();
            client.put(args[1], "started");
            Load load = Load.atRate(
                    WRITES_PER_SECOND, Load.UNLIMITED, number -> writeAndRead(client, Load.key(args[1] + "/", number)));
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> System.out.println(PASSED + load.stop().requireNoFailure())));
            System.out.println(WRITING);
            Thread.currentThread().join();
        }

        private static CompletableFuture<?> writeAndRead(KvClient client, String key) {
            return client.async()
                    .put(key, key)
                    .thenCompose(put -> client.async().get(key))
                    .thenAccept(read -> {
                        if (!read.orElseThrow().valueText().equals(key)) {
                            throw new IllegalStateException(key + " has the wrong value: " + read);
                        }
                    });
        }
    }
}
