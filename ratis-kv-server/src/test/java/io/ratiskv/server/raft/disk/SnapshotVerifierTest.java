package io.ratiskv.server.raft.disk;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.disk.SnapshotArchive.Stored;
import io.ratiskv.server.storage.TestTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotVerifierTest {
    @TempDir
    Path root;

    private final List<String> damaged = new CopyOnWriteArrayList<>();
    private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private SnapshotArchive archive;
    private SnapshotVerifier verifier;

    @BeforeEach
    void take_a_snapshot_of_three_tables() throws IOException {
        start();
        take(100, 1, 2, 3);
    }

    @AfterEach
    void close() {
        verifier.close();
    }

    @Test
    void a_pass_pauses_after_each_table_in_proportion_to_its_size() throws IOException {
        Duration pause = Duration.ofSeconds(Files.size(table(1))).dividedBy(SnapshotVerifier.PASS_BYTES_PER_SECOND);

        assertThat(List.of(verifier.step(), verifier.step(), verifier.step(), verifier.step()))
                .containsExactly(pause, pause, pause, SnapshotVerifier.IDLE);
        assertThat(damaged).isEmpty();
    }

    @Test
    void a_pass_reaches_the_last_table_on_a_member_that_restarts_after_each() throws IOException {
        flipBit(table(3));
        for (int i = 0; i < 3; i++) {
            restart();
            verifier.step();
        }

        assertThat(damaged).containsExactly("000003.sst");
        assertThat(archive.isDamaged(archive.latest())).isTrue();
    }

    @Test
    void damage_is_found_again_after_a_restart() throws IOException {
        flipBit(table(1));
        steps(3);
        restart();
        steps(1);

        assertThat(damaged).containsExactly("000001.sst", "000001.sst");
    }

    @ParameterizedTest
    @ValueSource(ints = {7, -1})
    void the_next_pass_begins_after_a_week_or_when_the_clock_was_set_back(int days) throws IOException {
        Instant begun = now;
        steps(3);
        flipBit(table(1));
        now = begun.plus(Duration.ofDays(6));
        restart();
        steps(3);
        assertThat(damaged).isEmpty();

        now = begun.plus(Duration.ofDays(days));
        steps(1);
        assertThat(damaged).containsExactly("000001.sst");
    }

    @Test
    void a_pass_continues_in_later_snapshots_and_ends_although_tables_are_added() throws IOException {
        steps(1);
        take(200, 1, 2, 4, 5);
        steps(2);

        assertThat(verifier.step()).isEqualTo(SnapshotVerifier.IDLE);
        assertThat(damaged).isEmpty();
    }

    @Test
    void an_unreadable_record_of_progress_begins_a_new_pass() throws IOException {
        steps(3);
        flipBit(table(1));
        Files.writeString(root.resolve("sm").resolve(VerificationProgress.FILE_NAME), "");
        steps(1);

        assertThat(damaged).containsExactly("000001.sst");
    }

    @Test
    void a_later_snapshot_does_not_hide_damage_that_happened_before_a_restart() throws Exception {
        flipBit(table(2));
        restart();
        take(200, 1, 2, 4);

        assertThat(maySend(archive.latest())).isFalse();
        assertThat(damaged).containsExactly("000002.sst");
    }

    @ParameterizedTest
    @ValueSource(strings = {"000003.sst", "CURRENT", SnapshotManifests.FILE_NAME})
    void a_snapshot_with_a_flipped_bit_is_not_sent_until_it_is_replaced(String file) throws Exception {
        flipBit(archive.latest().directory().resolve(file));
        assertThat(maySend(archive.latest())).isFalse();
        assertThat(maySend(archive.latest())).isFalse();
        assertThat(damaged).containsExactly(file);

        take(100, 1, 2, 4);
        assertThat(maySend(archive.latest())).isTrue();
    }

    @Test
    void tables_are_verified_again_for_a_transfer_an_hour_later() throws Exception {
        assertThat(maySend(archive.latest())).isTrue();
        flipBit(table(1));
        assertThat(maySend(archive.latest())).isTrue();

        now = now.plus(SnapshotVerifier.TRUSTED_FOR);
        assertThat(maySend(archive.latest())).isFalse();
    }

    @Test
    void a_snapshot_that_is_deleted_or_replaced_by_a_received_one_is_not_reported_as_damaged() throws Exception {
        Stored older = archive.latest();
        take(200, 1);
        Files.delete(older.directory().resolve("000002.sst"));
        assertThat(maySend(older)).isFalse();

        Files.move(root.resolve("sm"), root.resolve("sm.tmp1"));
        assertThat(maySend(archive.latest())).isFalse();
        assertThat(damaged).isEmpty();
    }

    @Test
    void a_table_that_an_older_release_certified_with_its_damage_is_not_sent() throws Exception {
        TestTables.damage(table(2));
        OldSnapshots.certify(archive.latest().directory());
        restart();

        assertThat(maySend(archive.latest())).isFalse();
        assertThat(damaged).containsExactly("000002.sst");
    }

    @Test
    void a_pass_finds_a_table_that_an_older_release_certified_with_its_damage() throws Exception {
        TestTables.damage(table(2));
        OldSnapshots.certify(archive.latest().directory());
        restart();
        steps(2);

        assertThat(damaged).containsExactly("000002.sst");
    }

    private boolean maySend(Stored snapshot) throws Exception {
        return verifier.verify(snapshot).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            verifier.step();
        }
    }

    private void restart() throws IOException {
        verifier.close();
        start();
    }

    private void start() throws IOException {
        archive = new SnapshotArchive("shop", 2, null);
        archive.open(root.resolve("sm"));
        archive.loadLatest();
        verifier = new SnapshotVerifier(
                archive,
                () -> now,
                (file, sentence) -> damaged.add(file.getFileName().toString()));
    }

    private void take(long index, int... tables) throws IOException {
        Path checkpoint = Files.createDirectories(archive.temporary());
        for (int number : tables) {
            if (!Files.exists(table(number))) {
                TestTables.write(table(number), "row");
            }
            Files.createLink(checkpoint.resolve(table(number).getFileName()), table(number));
        }
        Files.writeString(checkpoint.resolve("CURRENT"), "MANIFEST-000005");
        archive.publish(checkpoint, 1, index);
    }

    private Path table(int number) {
        return root.resolve("00000" + number + ".sst");
    }

    private static void flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }
}
