package io.ratiskv.jepsen.peers.page;

import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.ServerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Runs a step in a JVM of its own, so that no step inherits the compiled code or the heap of another. */
final class StepProcess {
    private static final Duration TIMEOUT = Duration.ofHours(1);

    /** The options of {@code bin/peers}. */
    private static final List<String> JVM_OPTIONS = List.of("-Xmx2g", "-Xmn1g", "-XX:+UseSerialGC");

    private final String mainClass;
    private final Path directory;

    /** @param directory is emptied for each step, so it keeps the logs of the last one */
    StepProcess(String mainClass, Path directory) {
        this.mainClass = mainClass;
        this.directory = directory;
    }

    /** Returns the step's values, or throws an {@link IOException} if it has failed. */
    List<Results.Value> run(Step step) throws IOException, InterruptedException {
        Directories.delete(directory);
        Files.createDirectories(directory);
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(JVM_OPTIONS);
        line.addAll(List.of("-cp", ServerCommand.ownClassPath(), mainClass));
        line.addAll(step.arguments());
        // The caller holds the machine's lock.
        line.addAll(List.of("--directory=" + directory, "--lock=" + directory.resolve("lock")));
        Process process = new ProcessBuilder(line)
                .redirectOutput(directory.resolve("report").toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException(step + " has not ended within " + TIMEOUT.toMinutes() + " minutes");
            }
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        if (process.exitValue() != 0) {
            throw new IOException(step + " has failed with exit code " + process.exitValue() + "; see " + directory);
        }
        return values(step, Files.readString(directory.resolve("results.json")));
    }

    /** Reads the samples of a report. Each further value of the same quantity belongs to the next round. */
    static List<Results.Value> values(Step step, String report) throws IOException {
        List<Results.Value> values = new ArrayList<>();
        for (JsonValue table : elements(JsonReader.parse(report), "tables")) {
            Map<List<?>, Integer> counts = new HashMap<>();
            for (JsonValue sample : elements(table, "samples")) {
                Map<String, JsonValue> fields = ((JsonValue.Document) sample).fields();
                List<String> labels = new ArrayList<>();
                fields.forEach((name, field) -> {
                    if (field instanceof JsonValue.Text label && !name.equals("round")) {
                        labels.add(label.text());
                    }
                });
                fields.forEach((name, field) -> {
                    if (field instanceof JsonValue.Numeral number) {
                        double value = Double.parseDouble(number.digits());
                        int round = step.round() + counts.merge(List.of(labels, name), 1, Integer::sum) - 1;
                        values.add(new Results.Value(step.benchmark(), step.store(), round, labels, name, value));
                    }
                });
            }
        }
        return values;
    }

    private static List<JsonValue> elements(JsonValue document, String field) {
        JsonValue array = ((JsonValue.Document) document).fields().get(field);
        return ((JsonValue.Array) Objects.requireNonNull(array, field)).elements();
    }
}
