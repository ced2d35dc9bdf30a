package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir
    private Path directory;

    @Test
    void an_interrupted_thread_can_sync_and_keeps_its_interrupt_flag() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "x");
        Thread.currentThread().interrupt();
        assertThatCode(() -> {
                    DurableFiles.syncFile(file);
                    DurableFiles.syncDirectory(directory);
                })
                .doesNotThrowAnyException();
        assertThat(Thread.interrupted()).isTrue();
    }
}
