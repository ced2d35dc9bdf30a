package io.ratiskv.server.raft.disk;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.storage.TestTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptTablesTest {
    private static final String INTERRUPTED = "tmp/snapshot-interrupted/snapshot.3_100";

    @TempDir
    Path leader;

    @TempDir
    Path group;

    private KeptTables tables;

    @BeforeEach
    void open() {
        tables = new KeptTables(group);
    }

    @AfterEach
    void close() {
        tables.close();
    }

    @Test
    void tables_of_an_interrupted_transfer_and_of_an_own_snapshot_are_linked_into_the_next_transfer() throws Exception {
        write(group.resolve(INTERRUPTED), Map.of("1.sst", "one", "3.sst", "thr", "CURRENT", "same"));
        write(group.resolve("sm/snapshot.2_50"), Map.of("2.sst", "two"));
        SnapshotManifest snapshot =
                snapshot(200, Map.of("1.sst", "one", "2.sst", "two", "3.sst", "three", "CURRENT", "same"));

        KeptTablesResponse response = find(snapshot);

        assertThat(names(snapshot, response)).containsExactly("1.sst", "2.sst");
        assertThat(directory(response, 200).toFile().list()).containsExactlyInAnyOrder("1.sst", "2.sst");
        assertThat(tables.takeFor(response.getTransferId())).hasSize(2);
    }

    @Test
    void a_table_of_equal_name_and_size_is_used_only_if_its_content_is_equal() throws Exception {
        write(group.resolve(INTERRUPTED), Map.of("1.sst", "eno", "2.sst", "owt"));
        write(group.resolve("sm/snapshot.2_50"), Map.of("2.sst", "two"));
        SnapshotManifest snapshot = snapshot(200, Map.of("1.sst", "one", "2.sst", "two"));

        KeptTablesResponse response = find(snapshot);

        assertThat(names(snapshot, response)).containsExactly("2.sst");
        assertThat(directory(response, 200).resolve("1.sst")).doesNotExist();
        assertThat(directory(response, 200).resolve("2.sst"))
                .hasSameBinaryContentAs(leader.resolve("snapshot.3_200/2.sst"));
    }

    @Test
    void a_table_is_read_again_for_every_transfer() throws Exception {
        write(group.resolve(INTERRUPTED), Map.of("1.sst", "one"));
        SnapshotManifest snapshot = snapshot(200, Map.of("1.sst", "one"));
        assertThat(tables.takeFor(find(snapshot).getTransferId())).hasSize(1);

        write(group.resolve(INTERRUPTED), Map.of("1.sst", "onE"));

        assertThat(find(snapshot)).isEqualTo(KeptTablesResponse.getDefaultInstance());
    }

    @Test
    void a_search_for_a_newer_snapshot_replaces_the_earlier_one() throws Exception {
        write(group.resolve(INTERRUPTED), Map.of("1.sst", "one", "2.sst", "two"));
        KeptTablesResponse earlier = find(snapshot(200, Map.of("1.sst", "one", "2.sst", "two")));
        SnapshotManifest newer = snapshot(300, Map.of("1.sst", "one", "2.sst", "TWO"));

        assertThat(names(newer, find(newer))).containsExactly("1.sst");
        assertThat(directory(earlier, 200)).doesNotExist();
        assertThat(tables.takeFor(earlier.getTransferId())).isEmpty();
    }

    /** A member that was killed just after it had received a snapshot has applied it before the leader asks again. */
    @Test
    void the_deletion_of_obsolete_transfers_waits_for_a_running_search() throws Exception {
        Map<String, String> files = IntStream.range(0, 20).boxed().collect(toMap(i -> i + ".sst", i -> "table " + i));
        write(group.resolve("sm/snapshot.3_200"), files);
        SnapshotManifest snapshot = snapshot(200, files);

        KeptTablesResponse response = await().until(
                        () -> {
                            CompletableFuture<KeptTablesResponse> search = tables.find(snapshot);
                            while (!search.isDone()) {
                                tables.deleteUpTo(200);
                            }
                            return search.get();
                        },
                        found -> !found.getPending());

        assertThat(names(snapshot, response)).hasSize(files.size());
        tables.deleteUpTo(200);
        assertThat(directory(response, 200)).doesNotExist();
    }

    @Test
    void a_name_that_leads_out_of_the_directory_is_ignored() throws Exception {
        write(group.resolve(INTERRUPTED).getParent(), Map.of("1.sst", "one"));
        write(group.resolve(INTERRUPTED), Map.of());
        SnapshotManifest.Builder snapshot = snapshot(200, Map.of("1.sst", "one")).toBuilder();
        snapshot.getFilesBuilder(0).setName("../1.sst");

        assertThat(find(snapshot.build())).isEqualTo(KeptTablesResponse.getDefaultInstance());
    }

    private KeptTablesResponse find(SnapshotManifest snapshot) {
        return await().pollInterval(Duration.ofMillis(1))
                .until(() -> tables.find(snapshot).get(), response -> !response.getPending());
    }

    private Path directory(KeptTablesResponse response, long index) {
        return new ReceivedSnapshots(group).directoryOf(response.getTransferId(), 3, index);
    }

    private static List<String> names(SnapshotManifest snapshot, KeptTablesResponse response) {
        return BitSet.valueOf(response.getKept().toByteArray()).stream()
                .mapToObj(i -> snapshot.getFiles(i).getName())
                .toList();
    }

    private SnapshotManifest snapshot(long index, Map<String, String> files) throws IOException {
        Path directory = leader.resolve("snapshot.3_" + index);
        write(directory, files);
        return SnapshotManifests.describe(directory, SnapshotChecksums.NONE, "shop", 3, index);
    }

    private static void write(Path directory, Map<String, String> files) throws IOException {
        Files.createDirectories(directory);
        for (Map.Entry<String, String> file : files.entrySet()) {
            TestTables.write(directory.resolve(file.getKey()), file.getValue());
        }
    }
}
