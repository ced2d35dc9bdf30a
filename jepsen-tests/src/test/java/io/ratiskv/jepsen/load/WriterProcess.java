package io.ratiskv.jepsen.load;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.HdrHistogram.Histogram;

/**
 * A client in a separate JVM that continuously writes keys and reads each one back. It uses only the API of the
 * previous release, so that it can be compiled with the client library of either build.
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
        return start(Main.class, name, cluster, clientClassPath, deadline, certificates);
    }

    /** The same for a writer that also holds a lock, watches its keys, and sends and consumes messages. */
    public static WriterProcess startApplication(
            String name, LocalCluster cluster, String clientClassPath, Duration deadline, Optional<Path> certificates) {
        return start(ApplicationMain.class, name, cluster, clientClassPath, deadline, certificates);
    }

    private static WriterProcess start(
            Class<?> main,
            String name,
            LocalCluster cluster,
            String clientClassPath,
            Duration deadline,
            Optional<Path> certificates) {
        List<String> arguments = new ArrayList<>(List.of(cluster.endpoints(), name, deadline.toString()));
        certificates.ifPresent(files -> arguments.add(files.toAbsolutePath().toString()));
        ServerProcess process = new ServerProcess(name, cluster.directory().resolve(name));
        process.start(new ServerCommand(
                main.getName(),
                List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                arguments,
                ServerCommand.recompiled(
                                clientClassPath,
                                cluster.directory().resolve(name + "-classes"),
                                "test",
                                WriterProcess.class)
                        + ServerCommand.classesOf(Main.class)
                        + ServerCommand.classesOf(Histogram.class)
                        + clientClassPath));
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
            KvClient client = connect(args);
            client.put(args[1], "started");
            Load load = Load.atRate(
                    WRITES_PER_SECOND, Load.UNLIMITED, number -> writeAndRead(client, Load.key(args[1] + "/", number)));
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> System.out.println(PASSED + load.stop().requireNoFailure())));
            System.out.println(WRITING);
            Thread.currentThread().join();
        }

        private static KvClient connect(String[] args) {
            KvClientBuilder builder = KvClient.builder()
                    .endpoints(List.of(args[0].split(",")))
                    .name(args[1])
                    .deadline(Duration.parse(args[2]));
            if (args.length > 3) {
                builder.certificates(Path.of(args[3]));
            }
            return builder.build();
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

    /** Takes the arguments of {@link Main}. Each message must be handled, and its key be reported, exactly once. */
    static final class ApplicationMain {
        private static final int MESSAGES_PER_SECOND = 20;
        private static final Duration WAIT = Duration.ofSeconds(30);
        private static final Duration LOCK_TTL = Duration.ofSeconds(30);

        private ApplicationMain() {}

        public static void main(String[] args) throws InterruptedException {
            KvClient client = Main.connect(args);
            String name = args[1];
            String handled = name + "/handled/";
            FencedLock lock = FencedLock.of(client, name + "/lock", LOCK_TTL);
            lock.lockAndGetFence();
            WatchStream changes = client.watch(
                    Watch.prefix(handled).from(client.put(name, "started").revision()));
            Queues queues = client.queues();
            queues.define(QueueSpec.of(name));
            queues.consume(Consume.from(name), (message, tx) -> tx.put(handled + message.bodyText(), ""));
            Load load = Load.sequential(
                    MESSAGES_PER_SECOND,
                    number -> Main.writeAndRead(client, Load.key(name + "/", number))
                            .thenRunAsync(() -> queues.send(Message.to(name).body(Long.toString(number)))));
            CountDownLatch terminated = new CountDownLatch(1);
            Thread holder = Thread.currentThread();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                terminated.countDown();
                try {
                    holder.join();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }));
            System.out.println(WRITING);
            terminated.await();

            Load.Result result = load.stop().requireNoFailure();
            requireEachOnce(changes, result.succeeded());
            if (!lock.isHeld()) {
                throw new IllegalStateException("the lock was lost");
            }
            System.out.println(PASSED + result);
        }

        private static void requireEachOnce(WatchStream changes, long count) throws InterruptedException {
            Set<String> keys = new HashSet<>();
            while (keys.size() < count) {
                WatchItem item = changes.poll(WAIT)
                        .orElseThrow(() -> new IllegalStateException(keys.size() + " of " + count + " were handled"));
                if (item instanceof WatchItem.Changes some) {
                    for (var event : some.events()) {
                        if (!keys.add(event.keyValue().keyText())) {
                            throw new IllegalStateException(
                                    event.keyValue().keyText() + " was handled or reported twice");
                        }
                    }
                }
            }
        }
    }
}
