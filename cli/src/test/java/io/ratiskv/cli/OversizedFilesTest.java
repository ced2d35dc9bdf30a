package io.ratiskv.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.client.Range;
import io.ratiskv.client.memory.MemoryKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Files that would fill the heap, overflow the stack or take minutes to read. */
final class OversizedFilesTest {
    private static final String YAML = "load input --format yaml";
    private static final int LONG = (16 << 20) + 1;

    private final MemoryKv db = new MemoryKv();

    @TempDir
    Path directory;

    static Stream<Arguments> inputs() {
        String aliases =
                "a0: &a0 [x, x, x]\n" + lines(16, i -> "a%1$d: &a%1$d [*a%2$d, *a%2$d, *a%2$d]".formatted(i + 1, i));
        return Stream.of(
                input(YAML, () -> aliases, "aliases expand the file"),
                input(YAML, () -> aliases + "? *a16\n: x", "aliases expand the file"),
                input(
                        YAML,
                        () -> "a: &a " + "x".repeat(100_000) + "\nb: [" + "*a, ".repeat(20_000) + "]",
                        "aliases expand"),
                input(YAML, () -> "a: &a\n  b: *a\n", "line 2: an alias contains itself"),
                input(YAML, () -> "a: &a\n  <<: *a\n", "line 2: an alias contains itself"),
                input(YAML, () -> "a: 1\nb: " + "x".repeat(4 << 20), "line 2: a line of YAML may have at most"),
                input(
                        YAML,
                        () -> "a: [" + "x,".repeat(500_000) + "]",
                        "the file has more than 500000 names and values"),
                input("load input --format properties", () -> "a=1\n".repeat(100_001), "more than 100000 settings"),
                input("load input --format env", () -> "a=1\n".repeat(100_001), "more than 100000 settings"),
                input("load input --format map", () -> "{\"a\":[" + "1,".repeat(100_000) + "1]}", "100000 settings"),
                input(
                        "load input --format map",
                        () -> "{\"" + "a".repeat(1 << 20) + "\":[" + "1,".repeat(5_000) + "1]}",
                        "the full names of the settings"),
                input(
                        "load input --format csv --key-field a",
                        () -> "a,b\n" + ",".repeat(500_000),
                        "line 2: a row has more"),
                input("txn --file input", () -> "x".repeat(LONG), "longer than 16777216 characters"),
                input("txn --file input", () -> "get a;".repeat(400_000), "more than 1000000 words"),
                input("batch input", () -> "get a\n" + "x".repeat(LONG) + "\nput a 1", "line 2 is longer than"),
                input("batch input", () -> "txn" + " a".repeat(50_000), "more than 50000 words"),
                input("apply input", () -> "queues: " + "x".repeat(300_000), "line 1 has a value or comment of more"));
    }

    private static Arguments input(String command, Supplier<String> content, String problem) {
        return argumentSet(command + ": " + problem, command, content, problem);
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(joining("\n", "", "\n"));
    }

    @ParameterizedTest
    @MethodSource("inputs")
    void an_oversized_file_is_refused_and_nothing_is_written(String command, Supplier<String> content, String problem)
            throws IOException {
        assertThat(run(command, content.get()).expect(2).err())
                .contains(problem)
                .hasSizeLessThan(2_000);
        assertThat(db.range(Range.all()).entries()).isEmpty();
    }

    @Test
    void many_small_documents_are_merged() throws IOException {
        run(YAML, lines(40_000, i -> "---\nk" + i % 100 + ": " + i)).expect(0);

        assertThat(db.get("k99").orElseThrow().valueText()).isEqualTo("39999");
    }

    private Run run(String command, String content) throws IOException {
        Files.writeString(directory.resolve("input"), content);
        Map<String, String> environment = Map.of("HOME", directory.toString(), "KVCTL_ENDPOINTS", "127.0.0.1:7101");
        return TestConsole.run(directory, environment, "", access -> db, command.split(" "));
    }
}
