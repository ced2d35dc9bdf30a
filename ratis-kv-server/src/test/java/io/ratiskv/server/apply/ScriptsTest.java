package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the golden scripts in {@code src/test/resources/scripts}. Each script also runs with a restart, and with
 * scrubbing and flushing, after every line; neither may change a response.
 *
 * <p>{@code -Dscripts.rewrite=true} writes the actual responses into the scripts, for review.
 */
class ScriptsTest {
    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void replaying_a_script_produces_its_recorded_responses(String name) throws IOException {
        replay(name, Script.Upkeep.NONE);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    @Tag("extended")
    void restarts_scrubbing_and_flushing_change_no_response(String name) throws IOException {
        replay(name, Script.Upkeep.REOPEN);
        replay(name, Script.Upkeep.SCRUB_AND_FLUSH);
    }

    private void replay(String name, Script.Upkeep upkeep) throws IOException {
        List<String> written = Files.readAllLines(root().resolve(name));
        try (Script script = new Script(Files.createDirectory(directory.resolve(upkeep.name())), upkeep)) {
            List<String> replayed = script.replay(written);
            if (Boolean.getBoolean("scripts.rewrite")) {
                Files.write(Path.of("src/test/resources/scripts", name), replayed);
                return;
            }
            assertThat(normal(replayed)).isEqualTo(normal(written));
        }
    }

    static List<String> scripts() throws IOException {
        Path root = root();
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> root.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /** White space is only for readability. */
    private static String normal(List<String> lines) {
        return String.join(
                "\n",
                lines.stream().map(line -> line.replaceAll("\\s+", " ").strip()).toList());
    }

    private static Path root() {
        try {
            return Path.of(Objects.requireNonNull(ScriptsTest.class.getResource("/scripts"))
                    .toURI());
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }
}
