package io.ratiskv.release.memory;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A memory control group without swap, with the processes that run in it, as a container runtime sets it up. */
final class Container implements AutoCloseable {
    static final long MIB = 1L << 20;

    private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/memory");
    private static final boolean IS_VERSION_1 = Files.isDirectory(VERSION_1);
    private static final Path ROOT = IS_VERSION_1 ? VERSION_1 : Path.of("/sys/fs/cgroup");

    final Path directory;
    final long limitBytes;

    private final Path group = ROOT.resolve("ratis-kv-" + UUID.randomUUID());
    private final Map<String, String> environment;
    private final List<Process> processes = new ArrayList<>();
    private final AtomicReference<LongSummaryStatistics> samples = new AtomicReference<>(new LongSummaryStatistics());
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> sampling;

    /** @param environment that of every process */
    Container(Path directory, long limitBytes, Map<String, String> environment) throws IOException {
        RequiredTools.require(Files.isWritable(ROOT), "no control group can be created in " + ROOT);
        this.directory = Files.createDirectory(directory);
        this.limitBytes = limitBytes;
        this.environment = new HashMap<>(environment);
        Files.createDirectory(group);
        Files.writeString(
                group.resolve(IS_VERSION_1 ? "memory.limit_in_bytes" : "memory.max"), Long.toString(limitBytes));
        Path swap = group.resolve(IS_VERSION_1 ? "memory.swappiness" : "memory.swap.max");
        if (Files.exists(swap)) {
            Files.writeString(swap, "0");
        }
        sampling =
                sampler.scheduleWithFixedDelay(() -> samples.get().accept(usedBytes()), 0, 100, TimeUnit.MILLISECONDS);
    }

    /** Starts a server, which logs its garbage collections. */
    Process start(List<String> command, String javaOptions) throws IOException {
        String collections = "-Xlog:gc:file=" + directory.resolve("gc-" + processes.size() + ".log");
        ProcessBuilder builder = builder(command, directory.resolve("log"));
        builder.environment()
                .put("JDK_JAVA_OPTIONS", collections + " -Djava.io.tmpdir=" + directory + " " + javaOptions);
        processes.add(builder.start());
        return processes.get(processes.size() - 1);
    }

    /** Runs a command that must succeed. */
    void exec(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", "");
        Process process = builder(command, output).start();
        processes.add(process);
        assertThat(process.waitFor())
                .as("%s printed: %s", command, Files.readString(output))
                .isZero();
    }

    private ProcessBuilder builder(List<String> command, Path output) {
        List<String> line =
                new ArrayList<>(List.of("sh", "-c", "echo $$ > \"$0\"/cgroup.procs && exec \"$@\"", group.toString()));
        line.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /** Returns the memory that the kernel cannot reclaim by dropping the page cache. */
    long usedBytes() {
        return figure("memory.stat", IS_VERSION_1 ? "rss" : "anon");
    }

    /** Returns the samples of {@link #usedBytes} since the last call. */
    LongSummaryStatistics takeSamples() {
        assertThat(sampling.isDone()).as("the sampler has failed").isFalse();
        return CompletableFuture.supplyAsync(
                        () -> {
                            samples.get().accept(usedBytes());
                            return samples.getAndSet(new LongSummaryStatistics());
                        },
                        sampler)
                .join();
    }

    /** Fails if a process was killed or ran out of memory. */
    void assertSurvived() throws IOException {
        assertThat(figure(IS_VERSION_1 ? "memory.oom_control" : "memory.events", "oom_kill"))
                .as("processes of %s that the kernel has killed", directory.getFileName())
                .isZero();
        assertThat(log().lines())
                .filteredOn(line -> line.contains("MemoryError"))
                .isEmpty();
    }

    /** Also fails if a process needed a full collection. */
    void assertWithinLimit() throws IOException {
        assertSurvived();
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> logs = files.filter(file -> file.getFileName().toString().startsWith("gc-"))
                    .toList();
            assertThat(logs)
                    .isNotEmpty()
                    .allSatisfy(log -> assertThat(Files.readAllLines(log))
                            .anyMatch(line -> line.contains("Using G1"))
                            .filteredOn(line -> line.contains("Pause Full"))
                            .isEmpty());
        }
    }

    private long figure(String file, String name) {
        try {
            return Files.readAllLines(group.resolve(file)).stream()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        sampler.shutdownNow();
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join());
        await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> Files.delete(group));
    }
}
