package io.ratiskv.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassArchiveTest {
    @Test
    void an_archive_is_used_only_while_it_has_the_size_in_its_name(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("member-9-7.jsa"), "classes");
        assertThat(ClassArchive.complete(directory.resolve("member-9"))).contains(file.toFile());
        assertThat(ClassArchive.complete(directory.resolve("member-8"))).isEmpty();

        Files.writeString(file, "class");
        assertThat(ClassArchive.complete(directory.resolve("member-9"))).isEmpty();
    }
}
