package io.ratiskv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessesTest {
    @TempDir
    Path process;

    @Test
    void a_process_counts_as_a_zombie_only_after_its_last_thread_has_exited() throws IOException {
        Path second = Files.createDirectories(process.resolve("task/13"));
        Files.createDirectory(process.resolve("task/12"));
        Files.writeString(process.resolve("stat"), "12 (java) Z) Z 1 12");
        assertThat(Processes.isZombie(process)).isFalse();
        Files.delete(second);
        assertThat(Processes.isZombie(process)).isTrue();
    }

    @Test
    void a_running_process_is_not_a_zombie_even_if_its_name_looks_like_the_zombie_state() throws IOException {
        Files.createDirectories(process.resolve("task/12"));
        Files.writeString(process.resolve("stat"), "12 (java) Z) S 1 12");
        assertThat(Processes.isZombie(process)).isFalse();
        assertThat(Processes.isZombie(process.resolve("gone"))).isFalse();
    }
}
