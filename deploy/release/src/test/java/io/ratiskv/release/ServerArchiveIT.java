package io.ratiskv.release;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the archive without the Maven repository. */
class ServerArchiveIT {
    private static final String VERSION = System.getProperty("release.version");
    private static final String ROOT = "ratis-kv-" + VERSION;
    private static final Path FULL = Path.of(System.getProperty("release"));
    private static final Path SERVER = FULL.resolveSibling("ratis-kv_" + VERSION + "_server.tar.gz");

    @TempDir
    Path directory;

    @Test
    void the_server_archive_lacks_only_the_maven_repository() throws Exception {
        assertThat(entries(SERVER).lines())
                .contains(ROOT + "/bin/ratis-kv-server")
                .hasSameElementsAs(entries(FULL)
                        .lines()
                        .filter(name -> !name.startsWith(ROOT + "/maven/"))
                        .toList());
        assertThat(FULL.resolveSibling("SHA256SUMS"))
                .content()
                .contains(SERVER.getFileName().toString());
    }

    private String entries(Path archive) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process tar = new ProcessBuilder("tar", "-tzf", archive.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(tar.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String printed = Files.readString(output);
        assertThat(tar.exitValue()).as("the exit code after: %s", printed).isZero();
        return printed;
    }
}
