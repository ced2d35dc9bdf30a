package io.ratiskv.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryTargetContractTest extends ArchiveTargetContract {
    @TempDir
    Path directory;

    @Override
    ArchiveTarget target(String path) {
        return new DirectoryTarget(directory.resolve(path));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void missing_parents_are_created() throws IOException {
        target("2026/12/shop").create("archive", new byte[1]);

        assertThat(modes(directory.resolve("2026/12/shop"), "", "archive")).containsExactly("700", "600");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void objects_and_folders_are_private_also_in_a_directory_that_existed() throws IOException {
        Path root = directory.resolve("shop");
        Files.setAttribute(Files.createDirectories(root.resolve("bases")), "unix:mode", 0755);
        Files.setAttribute(root, "unix:mode", 0755);

        target("shop").create("log/0/1", new byte[1]);

        assertThat(modes(root, "", "bases", "drafts", "log", "log/0", "log/0/1"))
                .containsExactly("755", "700", "700", "700", "700", "600");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_directory_with_the_setgid_bit_shares_the_archive_with_its_group() throws IOException {
        Path root = Files.setAttribute(Files.createDirectory(directory.resolve("shop")), "unix:mode", 02775);
        Files.setAttribute(Files.createDirectory(root.resolve("bases")), "unix:mode", 02775);

        target("shop").create("log/0/1", new byte[1]);

        assertThat(modes(root, "bases", "drafts", "log", "log/0", "log/0/1"))
                .containsExactly("2770", "2770", "2770", "2770", "640");
    }

    @Test
    @Tag("extended")
    void files_written_by_root_belong_to_the_owner_of_the_archive_directory() throws IOException {
        RequiredTools.require(System.getProperty("user.name").equals("root"), "changing an owner needs root");
        Path root = Files.setAttribute(Files.createDirectory(directory.resolve("shop")), "unix:uid", 4711);

        target("shop").create("log/0/1", new byte[1]);

        for (String name : List.of("drafts", "log", "log/0", "log/0/1")) {
            assertThat(Files.getAttribute(root.resolve(name), "unix:uid")).isEqualTo(4711);
        }
    }

    private static List<String> modes(Path root, String... names) throws IOException {
        List<String> modes = new ArrayList<>();
        for (String name : names) {
            modes.add(Integer.toOctalString((Integer) Files.getAttribute(root.resolve(name), "unix:mode") & 07777));
        }
        return modes;
    }
}
