package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.storage.TestTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table that was changed in place shows whether it is read again: if not, it keeps its first checksum. */
class StandbySnapshotTest {
    @TempDir
    Path root;

    private Path snapshot;
    private Path table;

    @BeforeEach
    void describeOneTable() throws IOException {
        snapshot = root.resolve("standby/snapshot");
        table = Files.createDirectories(root.resolve("standby/store")).resolve("000001.sst");
        TestTables.write(table, "first");
        StandbySnapshot.replace(checkpoint(), snapshot, "shop", 1, 10);
    }

    @Test
    void a_table_that_is_the_same_file_keeps_its_checksum_without_being_read() throws IOException {
        TestTables.write(table, "fir5t");

        StandbySnapshot.replace(checkpoint(), snapshot, "shop", 1, 20);

        assertThatThrownBy(() -> SnapshotManifests.verify(snapshot, "shop")).hasMessageContaining("000001.sst");
    }

    @Test
    void a_different_file_with_the_same_name_and_size_gets_a_new_checksum() throws Exception {
        Files.delete(table);
        TestTables.write(table, "other");

        StandbySnapshot.replace(checkpoint(), snapshot, "shop", 1, 20);

        assertThat(SnapshotManifests.verify(snapshot, "shop").getIndex()).isEqualTo(20);
    }

    @Test
    void a_snapshot_with_a_damaged_manifest_is_replaced() throws Exception {
        Files.writeString(snapshot.resolve(SnapshotManifests.FILE_NAME), "damaged");

        StandbySnapshot.replace(checkpoint(), snapshot, "shop", 1, 20);

        assertThat(SnapshotManifests.verify(snapshot, "shop").getIndex()).isEqualTo(20);
    }

    @Test
    void a_new_member_reuses_the_checksums_of_shared_tables() throws IOException {
        TestTables.write(table, "fir5t");

        new NewMemberDisk(root, "new", "n1", "standby").make(checkpoint(), 0, 0, "origin", true, snapshot);

        assertThatThrownBy(() -> SnapshotManifests.verify(root.resolve(DataDirectory.RESTORED), "new"))
                .hasMessageContaining("000001.sst");
    }

    @Test
    void a_new_member_is_not_created_from_a_copy_of_a_damaged_table() throws IOException {
        TestTables.write(table, "fir5t");
        NewMemberDisk disk = new NewMemberDisk(root, "new", "n1", "standby");

        assertThatThrownBy(() -> disk.make(checkpoint(), 0, 0, "origin", false, snapshot))
                .hasMessageContaining("000001.sst does not match its checksum");
        assertThat(disk.isOwn()).isFalse();
    }

    @Test
    void a_directory_counts_as_empty_only_if_its_entry_is_explicitly_tolerated() throws IOException {
        assertThat(new NewMemberDisk(root, "new", "n1", "standby").obstacle("")).isEqualTo(NewMemberDisk.Obstacle.NONE);
        assertThat(new NewMemberDisk(root, "new", "n1").obstacle("")).isEqualTo(NewMemberDisk.Obstacle.NOT_EMPTY);
    }

    private Path checkpoint() throws IOException {
        Path checkpoint = Files.createDirectories(root.resolve("standby/checkpoint"));
        Files.createLink(checkpoint.resolve(table.getFileName()), table);
        Files.writeString(checkpoint.resolve("CURRENT"), "MANIFEST-000001");
        return checkpoint;
    }
}
