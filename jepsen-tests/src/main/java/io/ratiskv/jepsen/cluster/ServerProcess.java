package io.ratiskv.jepsen.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts, stops, pauses, kills and restarts one process in a fixed directory. The output of every start is appended to
 * {@code member.log}.
 *
 * <p>Any thread may call it, but only one at a time.
 */
public final class ServerProcess implements AutoCloseable {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration TELL_TIMEOUT = Duration.ofSeconds(10);

    /** The text that follows the last thread in a thread dump. */
    private static final String THREADS_END = "JNI global refs";

    private final String name;
    private final Path directory;
    private final ProcessEnvironment place;
    private @Nullable Process process;
    private boolean paused;

    /**
     * A process that is not started yet.
     *
     * @param name the member, for messages
     * @param directory holds {@code member.log}, {@code pid} and, by convention, {@code data}; created
     */
    public ServerProcess(String name, Path directory) {
        this(name, directory, ProcessEnvironment.HERE);
    }

    /** Runs on this host, if there is one. */
    public ServerProcess(String name, Path directory, Optional<Host> host) {
        this(
                name,
                directory,
                host.map(Host::namespace).map(ProcessEnvironment::inNamespace).orElse(ProcessEnvironment.HERE));
    }

    ServerProcess(String name, Path directory, ProcessEnvironment place) {
        this.name = name;
        this.directory = directory;
        this.place = place;
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LiveProcesses.endLeftOver(pidFile());
    }

    /** Returns a process that gets its own share of the processors. */
    public static ServerProcess inOwnSession(String name, Path directory) {
        return new ServerProcess(name, directory, ProcessEnvironment.inOwnSession());
    }

    /** Ends what a run that was itself killed has left running in this directory. */
    public static void endLeftOver(Path directory) {
        LiveProcesses.endLeftOver(directory.resolve("pid"));
    }

    /** Starts the process; the one before must have ended. */
    public void start(ServerCommand command) {
        start(command.commandLine(), Map.of("CLASSPATH", command.classPath()));
    }

    /** As above, with these variables on top of our own. */
    public void start(ServerCommand command, Map<String, String> environment) {
        Map<String, String> all = new LinkedHashMap<>(environment);
        all.put("CLASSPATH", command.classPath());
        start(command.commandLine(), all);
    }

    /** Starts any program in the same way: its arguments, the first of them the program itself. */
    public void start(List<String> commandLine) {
        start(commandLine, Map.of());
    }

    private void start(List<String> commandLine, Map<String, String> environment) {
        if (isAlive()) {
            throw new IllegalStateException(name + " is already running");
        }
        paused = false;
        try {
            List<String> line = place.commandLine(commandLine);
            note("start " + String.join(" ", line));
            ProcessBuilder builder = new ProcessBuilder(line)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
            // Builds that do not cache RocksDB's native library unpack its 17 MB and leave them behind when killed. In
            // this directory, the next process overwrites the file.
            builder.environment()
                    .put("ROCKSDB_SHAREDLIB_DIR", directory.toAbsolutePath().toString());
            // The same as in every other launcher.
            builder.environment().put("MALLOC_ARENA_MAX", "2");
            builder.environment().putAll(place.environment());
            builder.environment().putAll(environment);
            // Flags meant for this JVM must not leak into the members.
            builder.environment().remove("JAVA_TOOL_OPTIONS");
            Process started = builder.start();
            process = started;
            LiveProcesses.started(started, pidFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** SIGKILL, and waits until the process is gone. Nothing happens if it does not run. */
    public void kill() {
        Process running = process;
        if (running != null && running.isAlive()) {
            note("kill -9");
            running.destroyForcibly();
            awaitExit(KILL_TIMEOUT);
        }
        paused = false;
    }

    /** Sends SIGSTOP. The process's connections stay open. */
    public void pause() {
        note("SIGSTOP");
        signal("STOP");
        paused = true;
    }

    /** SIGCONT. */
    public void resume() {
        note("SIGCONT");
        signal("CONT");
        paused = false;
    }

    /**
     * Sends SIGQUIT, which makes the JVM print a thread dump. A JVM that has only just started exits instead.
     *
     * @return whether the complete dump is in the log; an overloaded JVM may not finish in time
     */
    public boolean dumpThreads() {
        int known = log().length();
        note("SIGQUIT");
        signal("QUIT");
        try {
            Poll.until(
                    name + " to print its threads",
                    TELL_TIMEOUT,
                    () -> log().substring(known).contains(THREADS_END) ? Optional.of(true) : Optional.empty());
            return true;
        } catch (PollTimeoutException inTrouble) {
            note("the thread dump was incomplete after " + TELL_TIMEOUT);
            return false;
        }
    }

    /** Sends SIGHUP, which makes some programs reload their configuration. */
    public void hangUp() {
        note("SIGHUP");
        signal("HUP");
    }

    /** SIGTERM; does not wait. */
    public void terminate() {
        note("SIGTERM");
        signal("TERM");
    }

    /**
     * Waits for the end of the process.
     *
     * @return its exit code (128 + signal if killed by one), or empty if it still runs after the timeout
     */
    public OptionalInt awaitExit(Duration timeout) {
        Process waited = process;
        if (waited == null) {
            throw new IllegalStateException(name + " was never started");
        }
        try {
            if (!waited.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return OptionalInt.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
        return OptionalInt.of(waited.exitValue());
    }

    /** Whether the process runs; a paused one does. */
    public boolean isAlive() {
        Process running = process;
        return running != null && running.isAlive();
    }

    /** Returns whether the process is paused by {@link #pause}. */
    public boolean isPaused() {
        return isAlive() && paused;
    }

    /** Whether the kernel reports the process as stopped: the effect of {@link #pause}, seen from outside. */
    public boolean isStopped() {
        OptionalLong pid = pid();
        if (pid.isEmpty()) {
            return false;
        }
        try {
            if (!Files.isDirectory(Path.of("/proc"))) {
                Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid.getAsLong())).start();
                return new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("T");
            }
            String stat = Files.readString(Path.of("/proc/" + pid.getAsLong() + "/stat"));
            // The state follows the name, which is in brackets and may hold anything.
            return stat.charAt(stat.lastIndexOf(')') + 2) == 'T';
        } catch (IOException e) {
            return false;
        }
    }

    /** Process id, if it runs. */
    public OptionalLong pid() {
        Process running = process;
        return running != null && running.isAlive() ? OptionalLong.of(running.pid()) : OptionalLong.empty();
    }

    /** Resident memory in bytes, as Linux reports it; empty if the process does not run. */
    public OptionalLong residentBytes() {
        OptionalLong pid = pid();
        if (pid.isEmpty()) {
            return OptionalLong.empty();
        }
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid.getAsLong() + "/status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                    .findFirst();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    ProcessEnvironment place() {
        return place;
    }

    /** Everything that the member has printed so far, in all its processes. */
    public String log() {
        try {
            return Files.exists(logFile()) ? Files.readString(logFile(), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Where its log is. */
    public Path directory() {
        return directory;
    }

    /** Where the member prints to. */
    public Path logFile() {
        return directory.resolve("member.log");
    }

    /** SIGKILL if needed. Logs and data stay. */
    @Override
    public void close() {
        kill();
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    private void signal(String signal) {
        long pid = pid().orElseThrow(() -> new IllegalStateException(name + " does not run"));
        try {
            // The shell's own command, because minimal systems have no program "kill".
            Process kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid)
                    .redirectErrorStream(true)
                    .start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("kill -" + signal + " " + pid + " failed: "
                        + new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while sending " + signal, e);
        }
    }

    // The member's log then shows what was done to it, in place.
    private void note(String what) {
        try {
            Files.writeString(
                    logFile(),
                    "--- " + Instant.now() + " " + what + "\n",
                    java.nio.file.StandardOpenOption.CREATE,
                    java.nio.file.StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
