package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs the programs that act as clients. */
final class Programs {
    /** Debian's own interpreter, which alone finds Debian's Python packages. */
    static final String PYTHON = "/usr/bin/python3";

    /** By default, etcdctl waits 2 s for a connection and 5 s for a response. */
    static final List<String> ETCDCTL_TIMEOUTS =
            List.of("--dial-timeout=" + TIMEOUT.toSeconds() + "s", "--command-timeout=" + TIMEOUT.toSeconds() + "s");

    record Result(int status, String out, String err) {}

    private Programs() {}

    /** Skips the test, or fails it in CI, unless the command succeeds. */
    static void require(String... command) {
        String reason = "needs: " + String.join(" ", command);
        try {
            RequiredTools.require(run("", command).status() == 0, reason);
        } catch (UncheckedIOException notInstalled) {
            RequiredTools.missing(reason + " (" + notInstalled.getMessage() + ")");
        }
    }

    static Result run(String input, String... command) {
        try {
            Process process = new ProcessBuilder(command).start();
            try {
                CompletableFuture<String> out = read(process.getInputStream());
                CompletableFuture<String> err = read(process.getErrorStream());
                try (OutputStream in = process.getOutputStream()) {
                    in.write(input.getBytes(UTF_8));
                }
                int status = process.onExit()
                        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join()
                        .exitValue();
                return new Result(status, out.join(), err.join());
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CompletableFuture<String> read(InputStream stream) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return new String(stream.readAllBytes(), UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
    }
}
