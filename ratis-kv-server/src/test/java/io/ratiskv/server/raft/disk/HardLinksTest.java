package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HardLinksTest {
    @TempDir
    Path root;

    @Test
    void a_file_system_without_hard_links_is_refused() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(root.resolve("disk.zip"), Map.of("create", "true"))) {
            Path file = Files.createFile(zip.getPath("/lock"));

            assertThatThrownBy(() -> HardLinks.require(zip.getPath("/"), file))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("does not support hard links");
        }
    }

    @Test
    void opening_a_directory_replaces_the_link_that_a_crash_has_left_and_leaves_none() throws IOException {
        Path link = Files.createFile(root.resolve("link.tmp"));

        DataDirectory.open(root, "shop", "n1").close();

        assertThat(link).doesNotExist();
    }
}
