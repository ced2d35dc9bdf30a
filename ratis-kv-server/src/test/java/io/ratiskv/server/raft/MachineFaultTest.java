package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MachineFaultTest {
    @TempDir
    Path root;

    @Test
    void resource_and_permission_errors_are_machine_faults_without_advice_to_discard_data() {
        assertThat(advice(new NoClassDefFoundError("Could not initialize class org.rocksdb.Options")))
                .contains("Do not delete the directory")
                .doesNotContain("aside");
        assertThat(MachineFault.isCauseOf(new OutOfMemoryError("Java heap space")))
                .isTrue();
        assertThat(MachineFault.isCauseOf(new AccessDeniedException("raft-meta")))
                .isTrue();
        assertThat(MachineFault.isCauseOf(new FileSystemException("in_use.lock", null, "Too many open files")))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "/data/raft/log_0 (Permission denied)", "Read-only file system"})
    void full_disk_permission_and_read_only_error_messages_are_recognized_as_machine_faults(String message) {
        assertThat(MachineFault.isCauseOf(new IllegalStateException(new IOException(message))))
                .isTrue();
    }

    @Test
    void damaged_or_missing_files_produce_the_advice_to_move_the_data_directory_aside() {
        assertThat(advice(new IOException("Log entry corrupted: checksum mismatch")))
                .contains("move its data directory aside");
        assertThat(advice(new NoSuchFileException("log_0-17"))).contains("move its data directory aside");
    }

    private String advice(Throwable cause) {
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1")) {
            return String.valueOf(RatisMember.explain(directory, new CompletionException(cause))
                    .getMessage());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
