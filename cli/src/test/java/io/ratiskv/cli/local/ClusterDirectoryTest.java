package io.ratiskv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterDirectoryTest {
    @Test
    void an_unwritable_directory_is_rejected_with_the_reason_and_a_remedy(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("notes"), "mine");
        assertThatThrownBy(() -> new ClusterDirectory(file).create(3, 7101))
                .hasMessage("cannot write to " + file + " (not a directory): choose another directory with --dir");
        // Nothing is denied to the root of a build machine.
        AccessDeniedException denied = new AccessDeniedException("/srv/.ratis-kv");
        assertThat(LocalClusterException.unwritable(Path.of("/srv/.ratis-kv"), denied))
                .hasMessage("cannot write to /srv/.ratis-kv (permission denied): choose another directory with --dir");
    }
}
