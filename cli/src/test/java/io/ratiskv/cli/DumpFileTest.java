package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DumpFileTest {
    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(OS.WINDOWS) // The permissions are those of POSIX.
    void only_the_owner_can_read_a_dump_even_if_it_replaces_a_public_file() throws IOException {
        Path file = Files.writeString(directory.resolve("all.dump"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        MemoryKv db = new MemoryKv();
        db.put("password", "secret");

        assertThat(dump(db)).isZero();

        assertThat(file).content().contains("secret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS) // It has no mkfifo.
    void a_dump_is_written_into_a_named_pipe_instead_of_replacing_it() throws Exception {
        Path pipe = directory.resolve("all.dump");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        MemoryKv db = new MemoryKv();
        db.put("color", "green");

        // Open for writing too, so that neither end of the pipe waits for the other.
        try (RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw")) {
            assertThat(dump(db)).isZero();

            assertThat(Files.isRegularFile(pipe)).isFalse();
            byte[] received = new byte[4096];
            assertThat(new String(received, 0, reader.read(received), UTF_8)).contains("green");
        }
    }

    @Test
    void a_dump_that_fails_leaves_no_file() {
        MemoryKv db = new MemoryKv() {
            @Override
            public Iterator<RangeResult> pages(Range range) {
                return Stream.<RangeResult>generate(() -> {
                            throw new UnavailableException("no leader", List.of(), null);
                        })
                        .iterator();
            }
        };

        assertThat(dump(db)).isEqualTo(3);

        assertThat(directory).isEmptyDirectory();
    }

    private int dump(MemoryKv db) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        return Kvctl.run(TestConsole.of(directory, output, output), access -> db, "dump", "--to", "all.dump");
    }
}
