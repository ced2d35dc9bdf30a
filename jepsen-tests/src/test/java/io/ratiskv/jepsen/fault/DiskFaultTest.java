package io.ratiskv.jepsen.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class DiskFaultTest {
    @TempDir
    Path directory;

    private Path file;
    private DiskFault disk;

    @BeforeEach
    void needsACompiler() throws IOException {
        RequiredTools.require(NativeCode.unavailable());
        Path data = Files.createDirectory(directory.resolve("data"));
        file = data.resolve("log");
        disk = new DiskFault(directory, data);
    }

    private ProgramProcess program() throws IOException {
        return new ProgramProcess(DiskFault.library(), disk.variables(), file);
    }

    @Test
    void only_random_reads_are_delayed_and_only_until_the_disk_is_healed() throws IOException {
        try (ProgramProcess program = program()) {
            program.ask("write abcdef");
            disk.slowReads(Duration.ofMillis(1));
            assertThat(program.ask("read 3") + program.ask("read 4") + program.ask("read 1"))
                    .isEqualTo("deb");
            disk.heal();
            assertThat(program.ask("read 5")).isEqualTo("f");
            assertThat(disk.slowReads()).isEqualTo(2);
        }
    }

    @Test
    void a_power_cut_discards_exactly_the_writes_since_the_last_sync() throws IOException {
        try (ProgramProcess program = program()) {
            program.ask("write one,");
            program.ask("sync");
            program.ask("write two,");
            program.ask("rewrite");
            program.kill();
            assertThat(Files.readString(file)).isEqualTo("Xne,two,");
            assertThat(disk.cutPower()).isEqualTo(2);
            assertThat(Files.readString(file)).isEqualTo("one,");
            assertThat(disk.cutPower()).as("once").isZero();
        }
    }

    @Test
    void a_full_disk_refuses_writes_until_it_is_healed() throws IOException {
        try (ProgramProcess program = program()) {
            disk.failWrites(DiskFault.ENOSPC, DiskFault.ALWAYS);
            assertThat(program.ask("write one")).isEqualTo("No space left on device");
            assertThat(program.ask("write one")).isEqualTo("No space left on device");
            assertThat(disk.failedWrites()).isEqualTo(2);
            disk.heal();
            assertThat(program.ask("write one")).isEqualTo("ok");
        }
    }

    @Test
    void a_sync_can_be_made_to_fail_once_or_to_be_delayed() throws IOException {
        try (ProgramProcess program = program()) {
            disk.failSyncs(DiskFault.EIO, 1);
            assertThat(program.ask("sync")).isEqualTo("Input/output error");
            assertThat(program.ask("sync")).isEqualTo("ok");
            assertThat(disk.failedSyncs()).isOne();
            disk.slowSyncs(Duration.ofMillis(300));
            long began = System.nanoTime();
            assertThat(program.ask("sync")).isEqualTo("ok");
            assertThat(System.nanoTime() - began).isGreaterThan(300_000_000L);
            assertThat(disk.slowSyncs()).isOne();
        }
    }

    @Test
    void files_outside_the_faulty_directory_are_unaffected() throws IOException {
        file = directory.resolve("elsewhere");
        disk.failWrites(DiskFault.ENOSPC, DiskFault.ALWAYS);
        try (ProgramProcess program = program()) {
            assertThat(program.ask("write one")).isEqualTo("ok");
        }
    }
}
