package io.ratiskv.server.explorer;

import io.ratiskv.server.raft.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** Runs one {@link Round} after the other, and reports the first that fails. */
final class Explorer {
    private static final Path REPORTS = Path.of("target", "explorer");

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
        counts.add("rounds");
        Path data = Files.createTempDirectory(directory, "round");
        Round round = new Round(seed, data, counts);
        try {
            round.run();
        } catch (Violation | IOException | RuntimeException e) {
            throw new AssertionError(report(seed, round.schedule(), e, keepLogs(seed, data)), e);
        }
        DurableFiles.deleteTree(data);
    }

    static String report(long seed, Schedule schedule, Throwable failure, Path logs) {
        return """
                %s
                Seed %d, logs in %s. Schedule:
                %s
                Timing varies, so this command repeats the seed for five minutes:
                ./check faults RaftExplorerIT -Dexplorer.seed=%d -Dexplorer.repeat=true -Dexplorer.seconds=300
                """.formatted(failure.getMessage(), seed, logs.toAbsolutePath(), schedule, seed);
    }

    private static Path keepLogs(long seed, Path data) throws IOException {
        Path kept = Files.createDirectories(REPORTS.resolve(Long.toString(seed)));
        for (String file : List.of(Round.LOG_FILE, Round.THREADS_FILE)) {
            if (Files.exists(data.resolve(file))) {
                Files.copy(data.resolve(file), kept.resolve(file), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return kept;
    }
}
