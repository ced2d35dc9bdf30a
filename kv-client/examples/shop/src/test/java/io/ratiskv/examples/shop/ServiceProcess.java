package io.ratiskv.examples.shop;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.examples.shop.orders.OrdersApplication;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One instance of a service, which can be stopped gracefully and restarted on the same port, as in a rolling restart.
 */
final class ServiceProcess {
    private final Class<?> service;
    private final Path log;
    private final int port = FreePorts.free();
    private Process process;

    /** @param name of its log, {@code target/NAME.log} */
    ServiceProcess(Class<?> service, String name) {
        this.service = service;
        this.log = Path.of("target", name + ".log");
    }

    int port() {
        return port;
    }

    void start(List<String> endpoints) throws IOException {
        process = Jvms.process(
                        service,
                        List.of(),
                        "--server.port=" + port,
                        // The machine may be busy with other tests while a leader is elected.
                        "--ratis-kv.deadline=30s",
                        "--ratis-kv.endpoints=" + String.join(",", endpoints))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Waits until the service responds to requests or, if it has no port, consumes messages. */
    void awaitReady(KvClient db) {
        await().atMost(TIMEOUT).until(() -> {
            if (!process.isAlive()) {
                throw new AssertionError(service.getSimpleName() + " has ended: " + Files.readString(log));
            }
            return service == OrdersApplication.class ? isListening() : consumers(db) == 1;
        });
    }

    private boolean isListening() {
        try (Socket connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return connection.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    private static int consumers(KvClient db) {
        return db.queues().find("shipments").map(QueueInfo::consumers).orElse(0);
    }

    /** Stops the service gracefully and waits for it to exit. */
    void stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError(service.getSimpleName() + " does not end");
        }
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
