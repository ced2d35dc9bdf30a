package io.ratiskv.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Controls the process of one member. Not thread-safe; {@link KvCluster} serializes the calls. */
final class MemberProcess {
    private static final int LOG_LINES = 25;
    private static final Duration PROBE = Duration.ofSeconds(2);

    private final String name;
    private final int httpPort;
    private final Path directory;

    private @Nullable Process process;
    private @Nullable Process stopper;

    MemberProcess(String name, int httpPort, Path directory) {
        this.name = name;
        this.httpPort = httpPort;
        this.directory = directory;
    }

    String name() {
        return name;
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    boolean isPaused() {
        return stopper != null;
    }

    void start(List<String> command) {
        try {
            process = new ProcessBuilder(command)
                    .directory(Files.createDirectories(directory).toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start member " + name, e);
        }
    }

    /** Kills the process, as in a crash, and waits until it has exited. */
    void kill() {
        if (process != null) {
            release();
            process.destroyForcibly();
            await(process, Duration.ofSeconds(30));
            process = null;
        }
    }

    /** Shuts a running member down gracefully, and kills it if that takes too long. */
    void stop(Duration timeout) {
        Process member = running();
        // Process.destroy would also close the pipe that keeps the member running.
        member.toHandle().destroy();
        await(member, timeout);
        kill();
    }

    /**
     * Suspends the process. The shell that does so also kills it if the test JVM ends, because a suspended process
     * cannot notice that itself.
     *
     * @throws UnsupportedOperationException if there is no shell, as on Windows
     */
    void pause() {
        Process member = running();
        if (isPaused()) {
            return;
        }
        String script = "kill -STOP $0 && echo stopped && read end || kill -KILL $0";
        try {
            Process shell = new ProcessBuilder("/bin/sh", "-c", script, Long.toString(member.pid()))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (shell.getInputStream().read() < 0) {
                throw new IllegalStateException("cannot pause member " + name + " by 'kill -STOP'");
            }
            stopper = shell;
        } catch (IOException e) {
            throw new UnsupportedOperationException("members can be paused only on systems that have /bin/sh", e);
        }
    }

    void resume() {
        Process member = running();
        if (isPaused()) {
            release();
            try {
                Process shell =
                        new ProcessBuilder("/bin/sh", "-c", "kill -CONT $0", Long.toString(member.pid())).start();
                if (!await(shell, Duration.ofSeconds(30)) || shell.exitValue() != 0) {
                    throw new IllegalStateException("cannot resume member " + name + " by 'kill -CONT'");
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot resume member " + name, e);
            }
        }
    }

    /** Whether it serves clients as part of its cluster. */
    boolean isReady() {
        if (!running().isAlive()) {
            throw new IllegalStateException("member " + name + " has exited; its log:\n" + lastLogLines());
        }
        try {
            HttpURLConnection probe = (HttpURLConnection) URI.create("http://127.0.0.1:" + httpPort + "/readyz")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            probe.setConnectTimeout((int) PROBE.toMillis());
            probe.setReadTimeout((int) PROBE.toMillis());
            return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYet) {
            return false;
        }
    }

    String lastLogLines() {
        try {
            List<String> lines = new String(Files.readAllBytes(log()), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
        } catch (IOException unreadable) {
            return "(" + unreadable + ")";
        }
    }

    private Path log() {
        return directory.resolve("server.log");
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException("member " + name + " is not running; restart(\"" + name + "\") starts it");
        }
        return process;
    }

    /** Releases the shell, so that it no longer kills the member. */
    private void release() {
        if (stopper != null) {
            stopper.destroyForcibly();
            await(stopper, Duration.ofSeconds(30));
            stopper = null;
        }
    }

    private static boolean await(Process process, Duration time) {
        try {
            return process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
