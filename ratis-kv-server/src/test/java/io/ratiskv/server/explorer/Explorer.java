package io.ratiskv.server.explorer;

import ch.qos.logback.classic.Level;
import io.ratiskv.server.explorer.Round.Mode;
import io.ratiskv.server.raft.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;

/** Runs {@link Round}s, and reports those that fail. */
final class Explorer {
    private static final Path REPORTS = Path.of("target", "explorer");

    /** A liveness round mostly waits for timeouts. */
    private static final int CONCURRENT_ROUNDS = 4;

    private final Path directory;
    private final Counts counts = new Counts();

    /** @param directory for the members' data */
    Explorer(Path directory) {
        this.directory = directory;
    }

    Counts counts() {
        return counts;
    }

    /**
     * Starts rounds until the time is over, and at least one.
     *
     * @param repeat whether every round uses the first seed instead of the next one
     */
    void run(long firstSeed, boolean repeat, Duration duration) throws IOException, InterruptedException {
        long start = System.nanoTime();
        long seed;
        do {
            seed = repeat ? firstSeed : firstSeed + counts.of("rounds");
            round(seed);
        } while (System.nanoTime() - start < duration.toNanos());
        System.out.printf("Raft explorer: seeds %d to %d, no violation%n%s%n", firstSeed, seed, counts);
    }

    void round(long seed) throws IOException, InterruptedException {
        Path log = REPORTS.resolve(seed + "/members.log");
        try (RatisHooks hooks = new RatisHooks(log, Level.INFO)) {
            round(Mode.SAFETY, seed, hooks);
        }
        DurableFiles.deleteTree(log.getParent());
    }

    /** Runs a liveness round for every seed, several at a time, and then fails if any has. They share one log. */
    void liveness(LongStream seeds, Level level) throws IOException, InterruptedException {
        Path log = REPORTS.resolve("liveness.log");
        List<Throwable> failures = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_ROUNDS);
        try (RatisHooks hooks = new RatisHooks(log, level)) {
            // While the JVM still loads classes, the elections of several clusters would time each other out.
            Semaphore admitted = new Semaphore(1);
            List<Future<Long>> rounds = seeds.mapToObj(seed -> threads.submit(() -> {
                        admitted.acquire();
                        try {
                            round(Mode.LIVENESS, seed, hooks);
                        } finally {
                            admitted.release(CONCURRENT_ROUNDS);
                        }
                        return seed;
                    }))
                    .toList();
            for (Future<Long> round : rounds) {
                try {
                    System.out.println("Seed " + round.get() + " has passed.");
                } catch (ExecutionException e) {
                    System.out.println(e.getCause().getMessage());
                    failures.add(e.getCause());
                }
            }
        } finally {
            threads.shutdownNow();
        }
        System.out.println(counts);
        if (!failures.isEmpty()) {
            // The summary of a build omits the causes of a failure, and the log may be gone with its machine.
            String message = "%d rounds have failed; see %s. The first: %s"
                    .formatted(
                            failures.size(),
                            log.toAbsolutePath(),
                            failures.get(0).getMessage());
            throw new AssertionError(message, failures.get(0));
        }
        Files.delete(log);
    }

    private void round(Mode mode, long seed, RatisHooks hooks) throws IOException, InterruptedException {
        counts.add("rounds");
        Path data = Files.createTempDirectory(directory, "round");
        Round round = new Round(seed, data, counts);
        try {
            round.run(mode, hooks);
        } catch (Violation | IOException | RuntimeException e) {
            throw new AssertionError(report(mode, seed, round.schedule(), e, keepStacks(seed, data)), e);
        }
        DurableFiles.deleteTree(data);
    }

    static String report(Mode mode, long seed, Schedule schedule, Throwable failure, Path logs) {
        return """
                %s
                Seed %d, logs in %s. Schedule:
                %s
                Timing varies, so this command repeats the seed for a few minutes:
                ./check faults RaftExplorerIT -Dexplorer.seed=%d -Dexplorer.repeat=true %s
                """.formatted(
                        failure.getMessage(),
                        seed,
                        logs.toAbsolutePath(),
                        schedule,
                        seed,
                        mode == Mode.SAFETY
                                ? "-Dexplorer.seconds=300 -Dexplorer.rounds=0"
                                : "-Dexplorer.seconds=0 -Dexplorer.rounds=50");
    }

    private static Path keepStacks(long seed, Path data) throws IOException {
        Path kept = Files.createDirectories(REPORTS.resolve(Long.toString(seed)));
        if (Files.exists(data.resolve(Round.THREADS_FILE))) {
            Files.copy(
                    data.resolve(Round.THREADS_FILE),
                    kept.resolve(Round.THREADS_FILE),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        return kept;
    }
}
