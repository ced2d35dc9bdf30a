package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs one command of this checkout's {@code bin/kvctl} as a process, which can be killed and started again. */
final class KvctlProcess implements AutoCloseable {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    /** Once a shell has waited for a process, its own counters include those of the process and its children. */
    private static final String ACCOUNTED = "\"$@\" || exit; echo \"stat $(</proc/$$/stat)\"; cat /proc/$$/io";

    private static final Pattern CHILD_TICKS = Pattern.compile("stat \\d+ \\(bash\\)(?: \\S+){13} (\\d+) (\\d+) ");
    private static final int MILLIS_PER_TICK = 10;

    private final ServerProcess process;
    private final List<String> line;
    private final int metricsPort;

    /** The compilers of the JVMs that the command starts. */
    enum Jit {
        /** For short-lived processes, in which the optimizing compiler would only compete for CPU. */
        QUICK(List.of("KVCTL_JAVA_OPTS=-XX:TieredStopAtLevel=1", "KVCTL_SERVER_JAVA_OPTS=-XX:TieredStopAtLevel=1")),
        /** As installed, for measurements. */
        PRODUCTION(List.of());

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> variables;

        Jit(List<String> variables) {
            this.variables = variables;
        }
    }

    /** The output of a command that has succeeded, followed by the resources that it and its children used. */
    record Result(String output) {
        long number(String field) {
            return Long.parseLong(
                    find(Pattern.compile('"' + field + "\": ?(\\d+)")).group(1));
        }

        Instant time(String field) {
            return Instant.parse(
                    find(Pattern.compile('"' + field + "\": ?\"([^\"]+)")).group(1));
        }

        Duration cpu() {
            Matcher ticks = find(CHILD_TICKS);
            return Duration.ofMillis(
                    (Long.parseLong(ticks.group(1)) + Long.parseLong(ticks.group(2))) * MILLIS_PER_TICK);
        }

        /** Counts all read calls, whether or not the page cache served them. */
        long bytesRead() {
            return Long.parseLong(find(Pattern.compile("rchar: (\\d+)")).group(1));
        }

        private Matcher find(Pattern pattern) {
            Matcher found = pattern.matcher(output);
            assertThat(found.find()).as("%s in%n%s", pattern, output).isTrue();
            return found;
        }
    }

    private KvctlProcess(Path directory, Jit jit, List<String> wrapper, List<String> words, int metricsPort) {
        assertThat(CHECKOUT.resolve("cli/target/kvctl.classpath"))
                .as("the build of kvctl")
                .exists();
        this.process = new ServerProcess("kvctl", directory);
        this.line = Stream.of(List.of("env"), jit.variables, wrapper, List.of(CHECKOUT + "/bin/kvctl"), words)
                .flatMap(List::stream)
                .toList();
        this.metricsPort = metricsPort;
        start();
    }

    /** Runs a command with JSON output to its end, and requires exit code 0. The directory is for its log. */
    static Result run(Path directory, Jit jit, String... words) {
        Directories.delete(directory);
        try (KvctlProcess kvctl = new KvctlProcess(
                directory, jit, List.of("bash", "-c", ACCOUNTED, "-"), with(words, "--output=json"), 0)) {
            try {
                assertThat(kvctl.process.awaitExit(TIMEOUT))
                        .as(kvctl.process.log())
                        .hasValue(0);
            } finally {
                // Killing the shell would leave the command running.
                kvctl.process.pid().stream()
                        .mapToObj(ProcessHandle::of)
                        .flatMap(Optional::stream)
                        .flatMap(ProcessHandle::descendants)
                        .forEach(ProcessHandle::destroyForcibly);
            }
            return new Result(kvctl.process.log());
        }
    }

    /** Starts a command that runs until it is stopped, with a port for its metrics. */
    static KvctlProcess service(Path directory, Jit jit, String... words) {
        int port = FreePorts.free();
        return new KvctlProcess(directory, jit, List.of(), with(words, "--metrics=127.0.0.1:" + port), port);
    }

    private static List<String> with(String[] words, String last) {
        return Stream.concat(Stream.of(words), Stream.of(last)).toList();
    }

    void start() {
        process.start(line);
    }

    ServerProcess process() {
        return process;
    }

    /** Waits until the metric has at least this value. Fails immediately if the process has exited. */
    void awaitMetric(String name, double least) {
        Poll.until(name + " to reach " + least, TIMEOUT, () -> {
            assertThat(process.isAlive()).as(process::log).isTrue();
            return metric(name).filter(value -> value >= least);
        });
    }

    /** Returns empty if the process does not listen yet. */
    Optional<Double> metric(String name) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                            .toURL()
                            .openConnection();
            connection.setConnectTimeout((int) TIMEOUT.toMillis());
            connection.setReadTimeout((int) TIMEOUT.toMillis());
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(sample -> sample.startsWith(name + "{"))
                        .map(sample -> Double.valueOf(sample.substring(sample.lastIndexOf(' ') + 1)))
                        .findFirst();
            }
        } catch (ConnectException notListening) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
