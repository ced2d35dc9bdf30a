package io.ratiskv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassArchiveTest {
    @TempDir
    Path directory;

    private ClassArchive archive;

    @BeforeEach
    void there_is_no_archive() {
        archive = new ClassArchive(directory.resolve("member-9"), true);
        assertThat(archive.isDue()).isTrue();
    }

    @Test
    void an_archive_is_created_once_and_used_by_later_starts() throws IOException {
        Path file = Files.writeString(directory.resolve("member-9-7.jsa"), "classes");
        archive.attempted();

        assertThat(archive.isDue()).isFalse();
        assertThat(archive.flagsToUse()).contains("-XX:SharedArchiveFile=" + file);
    }

    @Test
    void a_truncated_archive_is_not_used_and_is_created_again() throws IOException {
        Files.writeString(directory.resolve("member-9-7.jsa"), "class");

        assertThat(archive.flagsToUse()).isEmpty();
        assertThat(archive.isDue()).isTrue();
    }

    @Test
    void a_failed_attempt_is_not_repeated_by_the_next_cluster() throws IOException {
        archive.attempted();

        assertThat(archive.isDue()).isFalse();
        assertThat(archive.flagsToUse()).isEmpty();
    }
}
