package io.ratiskv.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.runtime.ClassArchive.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassArchiveTest {
    private static final Machine IDLE = new Machine(Long.MAX_VALUE, 0.1);

    @TempDir
    Path directory;

    @Test
    void the_archive_file_name_contains_its_size() {
        assertThat(archive("-XX:+RecordDynamicDumpInfo").make(IDLE, ClassArchiveTest::write))
                .isEmpty();
        assertThat(directory.resolve("member-9-7.jsa")).hasContent("classes");
        assertThat(directory.toFile().list()).hasSize(1);
    }

    @Test
    void a_member_that_was_started_with_an_archive_creates_no_archive() {
        assertThat(archive("-XX:SharedArchiveFile=/cache/member-9-7.jsa").make(IDLE, ClassArchiveTest::write))
                .isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void only_the_newest_archives_of_other_options_and_installations_are_kept() throws IOException {
        for (int i = 1; i <= 5; i++) {
            Path older = Files.writeString(directory.resolve("member-" + i + "-5.jsa"), "older");
            Files.setLastModifiedTime(older, FileTime.from(i, TimeUnit.SECONDS));
        }
        Files.writeString(directory.resolve("kvctl.jsa"), "kvctl's");
        archive("-XX:+RecordDynamicDumpInfo").make(IDLE, ClassArchiveTest::write);
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder(
                        "kvctl.jsa", "member-3-5.jsa", "member-4-5.jsa", "member-5-5.jsa", "member-9-7.jsa");
    }

    @Test
    void no_archive_is_created_on_a_nearly_full_disk_or_a_busy_machine() {
        assertNotMade(new Machine(100_000_000, 0.1), ClassArchiveTest::write, "the disk is nearly full");
        assertNotMade(new Machine(Long.MAX_VALUE, 10), ClassArchiveTest::write, "the machine is busy");
    }

    @Test
    void the_ignore_load_option_creates_an_archive_on_a_busy_machine() {
        List<String> options = List.of("-XX:+RecordDynamicDumpInfo", "-Dratiskv.class-archive.ignore-load=true");
        ClassArchive archive = new ClassArchive(directory.resolve("member-9"), options);

        assertThat(archive.make(new Machine(Long.MAX_VALUE, 10), ClassArchiveTest::write))
                .isEmpty();
        assertThat(directory.resolve("member-9-7.jsa")).hasContent("classes");
    }

    @Test
    void a_failed_dump_is_reported_with_its_reason() {
        assertNotMade(
                IDLE,
                ignored -> {
                    throw new JMException("dynamic_dump is not available");
                },
                "dynamic_dump is not available");
    }

    private void assertNotMade(Machine machine, ClassArchive.Dump dump, String reason) {
        assertThat(archive("-XX:+RecordDynamicDumpInfo").make(machine, dump))
                .hasValueSatisfying(sentence -> assertThat(sentence).endsWith(reason));
        assertThat(directory).isEmptyDirectory();
    }

    private ClassArchive archive(String option) {
        return new ClassArchive(directory.resolve("member-9"), List.of("-Xmx1g", option));
    }

    private static void write(Path to) {
        try {
            Files.writeString(to, "classes");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
