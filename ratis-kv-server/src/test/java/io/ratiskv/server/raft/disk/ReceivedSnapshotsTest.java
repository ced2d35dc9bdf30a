package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.storage.TestTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis' renames, as a crash or a power cut may have left them. */
class ReceivedSnapshotsTest {
    @TempDir
    Path group;

    @Test
    void a_completely_received_snapshot_is_moved_into_place() throws IOException {
        snapshot("sm", 100);
        snapshot("tmp/snapshot-id", 200);
        recover();
        assertThat(group.resolve("sm/snapshot.3_200/000007.sst")).exists();
        assertThat(group.resolve("sm/snapshot.3_100")).exists();
        assertThat(group.resolve("tmp")).doesNotExist();
    }

    @Test
    void an_incomplete_transfer_is_kept_and_the_replaced_snapshot_is_restored() throws IOException {
        snapshot("sm.tmp20261221", 100);
        Files.delete(snapshot("tmp/snapshot-id", 200).resolve(SnapshotManifests.FILE_NAME));
        recover();
        assertThat(group.resolve("sm/snapshot.3_100/000007.sst")).exists();
        assertThat(group).isDirectoryNotContaining("glob:**sm.tmp*");
        assertThat(group.resolve("tmp/snapshot-id/snapshot.3_200/000007.sst")).exists();
    }

    @Test
    void temporary_snapshots_older_than_the_newest_snapshot_are_deleted() throws IOException {
        snapshot("sm.tmp20261221", 100);
        snapshot("tmp/snapshot-id", 150);
        snapshot("sm", 200);
        recover();
        assertThat(group.resolve("sm/snapshot.3_100")).doesNotExist();
        assertThat(group).isDirectoryNotContaining("glob:**tmp*");
    }

    @Test
    void the_log_end_includes_a_received_snapshot_before_raft_starts_without_moving_it() throws IOException {
        try (DataDirectory directory = DataDirectory.open(group.resolve("member"), "shop", "n1")) {
            Path received = snapshot("member/raft/group/tmp/snapshot-id", 200);
            assertThat(directory.logEnd()).isEqualTo(200);
            assertThat(received).exists();
        }
    }

    private void recover() throws IOException {
        new ReceivedSnapshots(group).recover("shop");
    }

    private Path snapshot(String home, long index) throws IOException {
        Path snapshot = Files.createDirectories(group.resolve(home).resolve("snapshot.3_" + index));
        TestTables.write(snapshot.resolve("000007.sst"), "state at " + index);
        SnapshotManifests.write(
                snapshot, SnapshotManifests.describe(snapshot, SnapshotChecksums.NONE, "shop", 3, index));
        return snapshot;
    }
}
