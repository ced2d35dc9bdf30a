package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ratiskv.protocol.platform.FileTrees;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.testing.Jvms;
import io.ratiskv.testing.Timeouts;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
    @TempDir
    Path root;

    @Test
    void only_the_first_opening_of_an_empty_directory_is_a_first_boot() throws IOException {
        try (DataDirectory first = DataDirectory.open(root, "shop", "n1")) {
            assertThat(first.firstBoot()).isTrue();
        }
        try (DataDirectory again = DataDirectory.open(root, "shop", "n1")) {
            assertThat(again.firstBoot()).isFalse();
        }
    }

    @Test
    void the_directory_of_another_member_is_refused_by_name() throws IOException {
        DataDirectory.open(root, "shop", "n1").close();

        assertThatThrownBy(() -> DataDirectory.open(root, "shop", "n2"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("belongs to member n1 of cluster shop")
                .hasMessageContaining("this is member n2");
    }

    @Test
    void the_directory_of_another_cluster_is_refused_by_name() throws IOException {
        DataDirectory.open(root, "shop", "n1").close();

        assertThatThrownBy(() -> DataDirectory.open(root, "bank", "n1")).hasMessageContaining("of cluster shop");
    }

    @Test
    void a_directory_in_use_is_refused() throws IOException {
        try (DataDirectory running = DataDirectory.open(root, "shop", "n1")) {
            assertThat(running.root()).isEqualTo(root);
            assertThatThrownBy(() -> DataDirectory.open(root, "shop", "n1")).hasMessageContaining("in use");
        }
    }

    @Test
    void a_directory_that_holds_something_else_is_refused_and_left_alone() throws IOException {
        Files.writeString(root.resolve("thesis.tex"), "years of work");

        assertThatThrownBy(() -> DataDirectory.open(root, "shop", "n1")).hasMessageContaining("thesis.tex");
        assertThat(root.resolve("member.properties")).doesNotExist();
    }

    @Test
    void a_directory_of_an_unknown_format_is_refused() throws IOException {
        Files.writeString(root.resolve("member.properties"), "format=9\ncluster.id=shop\nmember.id=n1\n");

        assertThatThrownBy(() -> DataDirectory.open(root, "shop", "n1")).hasMessageContaining("format 9");
    }

    @Test
    void the_member_id_is_stable_for_one_directory_and_differs_for_a_new_directory() throws IOException {
        MemberId first = idOn(root.resolve("a"));

        assertThat(idOn(root.resolve("a"))).isEqualTo(first);
        assertThat(idOn(root.resolve("b")).name()).isEqualTo("n1");
        assertThat(idOn(root.resolve("b"))).isNotEqualTo(first);
    }

    @Test
    void a_new_incarnation_forms_no_cluster_and_deletes_nothing_that_earlier_ones_have_left() throws IOException {
        try (DataDirectory directory = DataDirectory.open(root, "shop", "n1")) {
            for (String data : List.of("first", "second")) {
                MemberId before = directory.memberId();
                directory.begin(List.of());
                Files.createDirectories(directory.store().resolve(data));

                directory.startNewIncarnation();

                assertThat(directory.memberId()).isNotEqualTo(before);
                assertThat(directory.removed()).isTrue();
                assertThat(directory.store()).doesNotExist();
            }
        }
        assertThat(root.resolve("earlier.1/store/first")).exists();
        assertThat(root.resolve("earlier/store/second")).exists();
    }

    @Test
    void a_flipped_bit_in_the_member_file_is_refused_or_changes_nothing() throws IOException {
        DataDirectory.open(root, "shop", "n1").close();
        MemberFile written = MemberFile.read(root);
        Path file = root.resolve("member.properties");
        byte[] bytes = Files.readAllBytes(file);
        for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
            byte[] damaged = bytes.clone();
            damaged[bit / Byte.SIZE] = (byte) (damaged[bit / Byte.SIZE] ^ (1 << (bit % Byte.SIZE)));
            Files.write(file, damaged);
            try {
                assertThat(MemberFile.read(root)).as("bit %d", bit).isEqualTo(written);
            } catch (DataDirectoryException refused) {
                assertThat(refused).hasMessageContaining("member.properties is damaged");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"format=2\nstage=BEG", "# Whose directory this is.", ""})
    void a_damaged_member_file_is_refused_with_the_remedy(String content) throws IOException {
        Files.writeString(root.resolve("member.properties"), content);

        assertThatThrownBy(() -> DataDirectory.open(root, "shop", "n1"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll("member.properties is damaged", "move its data directory aside");
    }

    @Test
    void a_member_that_crashed_before_raft_wrote_anything_keeps_its_id_and_its_group() throws IOException {
        MemberAddresses other = new MemberAddresses("n2~x", "h:1", "[::1]:2");
        MemberId first;
        try (DataDirectory began = DataDirectory.open(root.resolve("deep/down"), "shop", "n1")) {
            first = began.memberId();
            began.begin(List.of(other));
        }
        try (DataDirectory again = DataDirectory.open(root.resolve("deep/down"), "shop", "n1")) {
            assertThat(again.memberId()).isEqualTo(first);
            assertThat(again.begun()).isTrue();
            assertThat(again.group()).containsExactly(other);
        }
    }

    @Test
    void a_removed_member_reopens_as_a_new_incarnation_marked_as_removed_and_without_raft_data() throws IOException {
        MemberId first;
        try (DataDirectory began = DataDirectory.open(root, "shop", "n1")) {
            first = began.memberId();
            began.begin(List.of());
            Files.createDirectories(began.raft().resolve("group"));
            began.leave();
        }
        try (DataDirectory again = DataDirectory.open(root, "shop", "n1")) {
            assertThat(again.memberId()).isNotEqualTo(first);
            assertThat(again.removed()).isTrue();
            assertThat(again.raft()).doesNotExist();
        }
    }

    @Test
    void a_directory_from_a_release_without_incarnations_keeps_its_member_id() throws IOException {
        Files.writeString(root.resolve("member.properties"), "format=1\ncluster.id=shop\nmember.id=n1\n");
        Files.createDirectories(root.resolve("raft/group"));

        assertThat(idOn(root)).isEqualTo(new MemberId("n1", ""));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_new_directory_is_owner_only_and_an_existing_one_loses_only_the_access_of_others() throws IOException {
        Path made = root.resolve("deep/down");
        idOn(made);
        assertThat(modeOf(made)).isEqualTo("700");

        Files.setAttribute(made, "unix:mode", 0775);
        idOn(made);
        assertThat(modeOf(made)).isEqualTo("770");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_directory_keeps_its_setgid_bit_and_a_refused_one_all_its_permissions() throws IOException {
        Path other = Files.createFile(root.resolve("other"));
        Files.setAttribute(root, "unix:mode", 02775);
        assertThatThrownBy(() -> idOn(root)).hasMessageContaining("is not empty");
        assertThat(modeOf(root)).isEqualTo("2775");

        Files.delete(other);
        idOn(root);
        assertThat(modeOf(root)).isEqualTo("2770");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void in_a_directory_of_another_owner_existing_and_later_entries_are_private() throws Exception {
        Files.setAttribute(Files.createDirectory(root.resolve("raft")), "unix:mode", 0755);

        Process process = Jvms.process(
                        OnForeignVolume.class, List.of("--enable-native-access=ALL-UNNAMED"), root.toString())
                .start();

        assertThat(process.waitFor(Timeouts.TIMEOUT)).isTrue();
        assertThat(modeOf(root.resolve("raft"))).isEqualTo("750");
        assertThat(modeOf(root.resolve("store"))).endsWith("0");
    }

    @ParameterizedTest
    @CsvSource({"755, 775, true", "755, 2775, false", "750, 775, false"})
    @EnabledOnOs(OS.LINUX)
    void open_entries_of_a_former_user_are_refused_except_on_a_pods_volume_or_below_a_private_directory(
            String parentMode, String mode, boolean isRefused) throws IOException {
        // The directories above JUnit's may be private.
        Path parent = Files.createTempDirectory(Path.of("/tmp"), "privacy");
        try {
            Path volume = Files.createDirectories(parent.resolve("mount/volume"));
            Path foreign = Files.createDirectory(volume.resolve("raft"));
            Path own = Files.createDirectory(volume.resolve("store"));
            for (Path open : List.of(volume.getParent(), volume, foreign, own)) {
                Files.setAttribute(open, "unix:mode", Integer.parseInt(mode, 8));
            }
            Files.setAttribute(parent, "unix:mode", Integer.parseInt(parentMode, 8));

            Throwable refusal = catchThrowable(() -> DirectoryPrivacy.protectEntries(volume, entry -> {
                if (entry.equals(foreign)) {
                    throw new FileSystemException(entry.toString(), null, "Operation not permitted");
                }
                DirectoryPrivacy.excludeOthers(entry);
            }));

            if (isRefused) {
                assertThat(refusal).hasMessageContaining("chmod o= " + volume);
            } else {
                assertThat(refusal).isNull();
                assertThat(modeOf(own)).endsWith("770");
            }
        } finally {
            FileTrees.delete(parent);
        }
    }

    /** A process of its own, because it changes the umask. */
    static final class OnForeignVolume {
        private OnForeignVolume() {}

        public static void main(String[] args) throws IOException {
            DirectoryPrivacy.enforceBelow(Path.of(args[0]));
            Files.createDirectory(Path.of(args[0], "store"));
        }
    }

    private static String modeOf(Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") & 07777);
    }

    private static MemberId idOn(Path disk) throws IOException {
        try (DataDirectory directory = DataDirectory.open(disk, "shop", "n1")) {
            return directory.memberId();
        }
    }
}
