package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSizeTest {
    @TempDir
    Path current;

    @Test
    void the_size_includes_all_segments_from_the_one_that_contains_the_index() throws IOException {
        Files.write(current.resolve("log_0-99"), new byte[1]);
        Files.write(current.resolve("log_100-199"), new byte[10]);
        Files.write(current.resolve("log_inprogress_200"), new byte[100]);
        Files.write(current.resolve("raft-meta"), new byte[1_000]);
        LogSize log = new LogSize(current);

        assertThat(log.from(0)).isEqualTo(111);
        assertThat(log.from(99)).isEqualTo(111);
        assertThat(log.from(100)).isEqualTo(110);
        assertThat(log.from(250)).isEqualTo(100);
    }

    @Test
    void a_missing_log_has_size_zero() {
        assertThat(new LogSize(current.resolve("none")).from(0)).isZero();
    }
}
