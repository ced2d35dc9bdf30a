package io.ratiskv.jepsen.system.services;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.ratiskv.client.Fence;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.FencedLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;

/**
 * Appends reports to a file that all instances of both services share, under a lock. A report takes four seconds, and
 * is always completed, also at shutdown. Each line has the holder's fencing token and its service.
 */
final class Reports implements ApplicationRunner {
    private static final int LINES = 10;

    private final FencedLock lock;
    private final Path file;
    private final String service;
    private volatile boolean isStopping;

    Reports(
            KvClient db,
            @Value("${shop.report-file}") String file,
            @Value("${spring.application.name}") String service) {
        this.lock = FencedLock.of(db, "locks/report", Duration.ofSeconds(20));
        this.file = Path.of(file);
        this.service = service;
    }

    @Override
    public void run(ApplicationArguments arguments) {
        CompletableFuture<Void> worker = CompletableFuture.runAsync(this::work, task -> new Thread(task).start());
        SpringApplication.getShutdownHandlers().add(() -> {
            isStopping = true;
            worker.join();
        });
    }

    private void work() {
        while (!isStopping) {
            try {
                lock.whileHeld(this::write);
            } catch (Exception e) {
                LoggerFactory.getLogger(Reports.class).warn("the report failed: {}", e.toString());
                spend(1_000);
            }
        }
    }

    private Path write(Fence fence) throws IOException {
        for (int line = 0; line < LINES; line++) {
            spend(400);
            Files.writeString(file, fence.token() + " " + service + "\n", CREATE, APPEND);
        }
        return file;
    }

    /** Takes time as blocking I/O does, which an interrupt does not end. */
    private static void spend(long millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }
}
