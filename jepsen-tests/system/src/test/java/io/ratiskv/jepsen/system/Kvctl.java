package io.ratiskv.jepsen.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a release's {@code bin/kvctl}, and records each command and its output in the journal. Every call starts a JVM.
 *
 * @param directory the working directory, which contains {@code certificates}
 * @param environment variables such as {@code KVCTL_ENDPOINTS}
 */
record Kvctl(Release release, Path directory, Map<String, String> environment, Journal journal) {
    private static final Duration LIMIT = Await.LIMIT.multipliedBy(2);

    /** The exit code and the output of a command. */
    record Result(int code, String out, String err) {
        String text() {
            return out + err;
        }
    }

    /** Returns a copy with one more variable, such as {@code KVCTL_CERTIFICATES} for another user. */
    Kvctl with(String variable, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(variable, value);
        return new Kvctl(release, directory, more, journal);
    }

    /**
     * Runs a step that must succeed, and returns its standard output.
     *
     * @throws Finding if it fails
     */
    String run(String... arguments) {
        return succeeded(String.join(" ", arguments), attempt(arguments));
    }

    /** Runs several commands in one JVM, as {@link #run} does. They are quoted as in a shell. */
    String batch(List<String> commands) {
        return succeeded("batch " + commands, attemptBatch(commands));
    }

    /** Runs several commands in one JVM until one fails. A negative result (exit code 1) is no failure. */
    Result attemptBatch(List<String> commands) {
        return execute(String.join("\n", commands) + "\n", "batch");
    }

    /** Runs a command that may fail. */
    Result attempt(String... arguments) {
        return execute("", arguments);
    }

    /** Returns the command line with its environment, for a {@code ServerProcess} that keeps running. */
    List<String> commandLine(String... arguments) {
        List<String> line = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> line.add(name + "=" + value));
        line.add(release.kvctl().toString());
        line.addAll(List.of(arguments));
        return line;
    }

    private static String succeeded(String command, Result result) {
        if (result.code() != 0) {
            throw new Finding("kvctl " + command + " exited with code " + result.code() + ": " + result.text());
        }
        return result.out();
    }

    private Result execute(String input, String... arguments) {
        String command = "kvctl " + String.join(" ", arguments);
        journal.note(command + "\n" + input);
        Path files = directory.resolve("kvctl-" + Thread.currentThread().threadId());
        Path out = files.resolve("out");
        Path err = files.resolve("err");
        try {
            Process process = new ProcessBuilder(commandLine(arguments))
                    .directory(directory.toFile())
                    .redirectInput(TextFiles.write(files.resolve("in"), input).toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start();
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                        .forEach(ProcessHandle::destroyForcibly);
                throw new Finding(command + " did not end within " + LIMIT.toSeconds() + " s: " + TextFiles.read(err));
            }
            Result result = new Result(process.exitValue(), TextFiles.read(out), TextFiles.read(err));
            journal.detail("exit code " + result.code() + "\n" + result.text());
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + command, e);
        }
    }
}
