package io.ratiskv.jepsen.fault;

import io.ratiskv.testing.Jvms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A process that runs {@link Program}. */
final class ProgramProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader answers;

    ProgramProcess(Path library, Map<String, String> variables, Path file) throws IOException {
        ProcessBuilder builder = Jvms.process(Program.class, List.of("-Xmx32m"), file.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("LD_PRELOAD", library.toString());
        builder.environment().putAll(variables);
        process = builder.start();
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    String ask(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        return answers.readLine();
    }

    long number(String line) throws IOException {
        return Long.parseLong(ask(line));
    }

    void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
