package io.ratiskv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberJarsTest {
    @Test
    void jars_of_unused_versions_are_deleted(@TempDir Path cache) throws IOException {
        Instant now = Instant.now();
        Path old = Files.createDirectory(cache.resolve("junit-old"));
        Files.writeString(old.resolve("a.jar"), "a");
        Files.setLastModifiedTime(old, FileTime.from(now.minus(Duration.ofDays(2))));
        Path used = Files.createDirectory(cache.resolve("junit-used"));
        Path others = Files.createDirectory(cache.resolve("native-code"));
        Files.setLastModifiedTime(others, FileTime.from(now.minus(Duration.ofDays(2))));

        MemberJars.deleteUnused(cache, now.minus(Duration.ofDays(1)));

        assertThat(old).doesNotExist();
        assertThat(used).exists();
        assertThat(others).exists();
    }
}
