package io.ratiskv.release;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The shell of a tutorial's reader: variables, functions and background jobs last from one block of commands to the
 * next. Closing it ends every process that it has started.
 */
final class ReaderShell implements AutoCloseable {
    /** Long enough for Maven to download Spring Boot. */
    private static final Duration BLOCK_TIMEOUT = Duration.ofMinutes(5);

    private final Path directory;
    private final Path scratch;
    private final Process bash;
    private final Writer input;

    /** No other process may use {@code directory}. The blocks and their outputs are kept in {@code scratch}. */
    ReaderShell(Path directory, Path scratch, Map<String, String> environment) throws IOException {
        this.directory = directory.toRealPath();
        this.scratch = scratch;
        ProcessBuilder builder = new ProcessBuilder("bash").directory(directory.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        bash = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        input = bash.outputWriter(StandardCharsets.UTF_8);
    }

    /** Returns what the commands have printed to standard output and standard error. */
    String run(String script) throws IOException {
        Path block = Files.createTempDirectory(scratch, "block");
        Files.writeString(block.resolve("script"), script);
        input.write("source '%1$s/script' </dev/null >'%1$s/output' 2>&1; : >'%1$s/done'\n".formatted(block));
        input.flush();
        await(script).atMost(BLOCK_TIMEOUT).until(() -> Files.exists(block.resolve("done")) || !bash.isAlive());
        return Files.readString(block.resolve("output"));
    }

    /** Finds them by their working directory, because members and PostgreSQL do not remain children of the shell. */
    List<ProcessHandle> backgroundProcesses() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.pid() != bash.pid() && worksInDirectory(process))
                .toList();
    }

    private boolean worksInDirectory(ProcessHandle process) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                    .startsWith(directory);
        } catch (IOException endedOrOfAnotherUser) {
            return false;
        }
    }

    @Override
    public void close() {
        bash.destroyForcibly();
        await().atMost(TIMEOUT).until(() -> {
            List<ProcessHandle> left = backgroundProcesses();
            left.forEach(ProcessHandle::destroyForcibly);
            return left.isEmpty() && !bash.isAlive();
        });
    }
}
