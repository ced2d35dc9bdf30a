package io.ratiskv.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.backup.BackupDirectory.Source;
import io.ratiskv.client.Backup;
import io.ratiskv.client.History;
import io.ratiskv.client.History.Acceptance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which backups are retained. */
class BackupDirectoryTest {
    private static final Source SHOP = source("shop", "aa");

    @TempDir
    Path directory;

    @Test
    void files_left_by_a_killed_verification_are_removed_before_the_next_verification() throws IOException {
        BackupDirectory backups = new BackupDirectory(directory);
        Path unpacked = Files.createDirectories(backups.unpacked());
        Files.writeString(unpacked.resolve("000007.sst"), "left");

        assertThat(backups.unpacked()).isEqualTo(unpacked).doesNotExist();
    }

    @Test
    void only_one_backup_schedule_can_use_a_directory_at_a_time() throws IOException {
        try (BackupDirectory first = new BackupDirectory(directory);
                BackupDirectory second = new BackupDirectory(directory)) {
            first.prepare();
            first.prepare();
            assertThatThrownBy(second::prepare).hasMessageContaining("another backup schedule is using");
        }
        try (BackupDirectory later = new BackupDirectory(directory)) {
            later.prepare();
        }
    }

    @Test
    void a_rebuilt_cluster_deletes_no_backup_of_the_lost_one_and_keeps_half_of_its_own() throws IOException {
        savedByRelease08(1, "lost");
        savedByRelease08(2, "lost");
        schedule(SHOP, 3, 4, 100);
        Source rebuilt = source("shop", "bb");
        assertThat(new BackupDirectory(directory).hasBackupOf(rebuilt)).isFalse();

        schedule(rebuilt, 5, 6, 0);
        schedule(rebuilt, 7, 9, 1000);

        assertThat(seconds()).containsExactly(1, 2, 3, 4, 8, 9);
    }

    @Test
    void backups_without_a_history_are_pruned_except_the_newest_of_each_former_disk() throws IOException {
        savedByRelease08(1, "replaced");
        savedByRelease08(2, "replaced");
        savedByRelease08(3, "current");
        savedByRelease08(4, "current");
        Files.writeString(directory.resolve("ratis-kv-shop-19700101T000000Z-r0.backup"), "unreadable");

        schedule(SHOP, 5, 9, 0);

        assertThat(seconds()).containsExactly(0, 2, 8, 9);
    }

    @Test
    void a_backup_without_a_history_shows_that_the_directory_is_mounted_if_its_disk_is_current() throws IOException {
        savedByRelease08(1, "lost");
        assertThat(new BackupDirectory(directory).hasBackupOf(SHOP)).isFalse();
        savedByRelease08(2, "current");
        assertThat(new BackupDirectory(directory).hasBackupOf(SHOP)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"shop, PAUSED, false", "shop-2, PAUSED, false", "shop, PENDING, true", "shop-2, PAUSED, true"})
    void the_backups_from_before_a_restore_give_way_once_it_is_accepted(
            String name, Acceptance waiting, boolean isOfRelease08) throws IOException {
        for (int second = 1; second <= 3; second++) {
            if (isOfRelease08) {
                savedByRelease08(second, "lost");
            } else {
                schedule(SHOP, second, second, 0);
            }
        }

        schedule(restored(name, waiting), 5, 7, 0);
        assertThat(seconds()).containsExactly(1, 2, 3, 6, 7);

        schedule(restored(name, Acceptance.ACCEPTED), 8, 9, 0);
        assertThat(seconds()).as("the former history's newest counts as kept").containsExactly(3, 8, 9);
    }

    @Test
    void a_restored_cluster_leaves_the_backups_of_its_origin_if_that_still_runs() throws IOException {
        schedule(SHOP, 3, 5, 0);

        schedule(restored("shop-2", Acceptance.ACCEPTED), 6, 9, 0);

        assertThat(seconds()).containsExactly(3, 4, 5, 7, 8, 9);
    }

    @Test
    void an_accepted_restore_leaves_the_backups_of_a_history_from_which_it_does_not_descend() throws IOException {
        schedule(source("shop", "cc"), 1, 3, 0);

        schedule(restored("shop", Acceptance.ACCEPTED), 5, 9, 0);

        assertThat(seconds()).containsExactly(1, 2, 3, 8, 9);
    }

    @Test
    void backups_with_writes_that_the_cluster_has_lost_stay_after_its_revision_has_passed_them() throws IOException {
        savedByRelease08(2, "current");
        schedule(SHOP, 3, 3, 100);
        BackupDirectory backups = new BackupDirectory(directory);

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> accepted(backups, "shop", 4, 1))
                    .hasMessageContaining("behind its backup")
                    .hasMessageContaining("-r103-haa_lost.backup");
            assertThat(backups.hasBackupOf(SHOP)).isTrue();
        }
        schedule(SHOP, 5, 9, 1000);

        assertThat(seconds()).containsExactly(2, 3, 8, 9);
    }

    @Test
    void pruning_keeps_the_newest_backups_and_ignores_other_clusters_and_unrelated_files() throws IOException {
        BackupDirectory backups = new BackupDirectory(directory);
        for (int i = 1; i <= 5; i++) {
            accepted(backups, "shop", i);
        }
        accepted(backups, "shop-2", 1);
        Files.writeString(directory.resolve("monday.backup"), "saved by hand");
        Path newest = accepted(backups, "shop", 6);

        assertThat(backups.prune(newest, 3, SHOP)).hasSize(3);
        assertThat(names())
                .containsExactlyInAnyOrder(
                        "monday.backup",
                        "ratis-kv-shop-19700101T000001Z-r1-haa.backup".replace("shop", "shop-2"),
                        "ratis-kv-shop-19700101T000004Z-r4-haa.backup",
                        "ratis-kv-shop-19700101T000005Z-r5-haa.backup",
                        "ratis-kv-shop-19700101T000006Z-r6-haa.backup");
    }

    @Test
    void pruning_keeps_the_backup_just_verified_even_if_its_timestamp_is_the_oldest() throws IOException {
        BackupDirectory backups = new BackupDirectory(directory);
        for (int i = 10; i <= 13; i++) {
            accepted(backups, "shop", i);
        }
        Path good = accepted(backups, "shop", 1, 13);

        backups.prune(good, 1, SHOP);
        assertThat(backups.like(good)).containsExactly(good);
    }

    @Test
    void a_backup_with_a_lower_revision_than_an_earlier_backup_is_rejected() throws IOException {
        BackupDirectory backups = new BackupDirectory(directory);
        accepted(backups, "shop", 1, 500);

        assertThatThrownBy(() -> accepted(backups, "shop", 2, 499)).hasMessageContaining("behind its backup");
        assertThat(names()).containsExactly("ratis-kv-shop-19700101T000001Z-r500-haa_lost.backup");
    }

    @Test
    void a_backup_with_a_lower_revision_than_an_unverified_backup_is_rejected() throws IOException {
        Files.createFile(directory.resolve("ratis-kv-shop-19700101T000001Z-r500-haa.unverified"));

        assertThatThrownBy(() -> accepted(new BackupDirectory(directory), "shop", 2, 499))
                .hasMessageContaining("behind its backup");
    }

    @Test
    void pruning_with_a_keep_count_of_zero_is_rejected() throws IOException {
        BackupDirectory backups = new BackupDirectory(directory);
        Path good = accepted(backups, "shop", 1);
        assertThatThrownBy(() -> backups.prune(good, 0, SHOP)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void statistics_count_successes_and_failures() throws IOException {
        Path file = directory.resolve("kv.prom");
        BackupMetricsFile figures = new BackupMetricsFile(file);
        figures.succeeded(Instant.ofEpochSecond(100), Duration.ofMillis(1_500), 42, 3);
        assertThat(file).content().contains("ratiskv_backup_last_success_timestamp_seconds 100");

        figures.failed(Instant.ofEpochSecond(200));
        assertThat(file)
                .content()
                .contains("ratiskv_backup_last_success_timestamp_seconds 100")
                .contains("ratiskv_backup_last_attempt_good 0")
                .contains("ratiskv_backup_failures 1");
    }

    private Path accepted(BackupDirectory backups, String cluster, int second) throws IOException {
        return accepted(backups, cluster, second, second);
    }

    private Path accepted(BackupDirectory backups, String cluster, int second, long revision) throws IOException {
        return accepted(backups, source(cluster, "aa"), second, revision);
    }

    private Path accepted(BackupDirectory backups, Source source, int second, long revision) throws IOException {
        Files.writeString(backups.draft(), "verified");
        Instant time = Instant.ofEpochSecond(second);
        return backups.accept(
                new Backup("id", source.clusterId(), "n1", "", "0", 1, 1, revision, 0, 0, Duration.ZERO, 0, time, 0, 0),
                source);
    }

    /** Saves a backup every second, and keeps three. */
    private void schedule(Source source, int firstSecond, int lastSecond, long revisionsBefore) throws IOException {
        BackupDirectory backups = new BackupDirectory(directory);
        for (int second = firstSecond; second <= lastSecond; second++) {
            backups.prune(accepted(backups, source, second, revisionsBefore + second), 3, source);
        }
    }

    private void savedByRelease08(int second, String incarnation) throws IOException {
        Path file = directory.resolve("ratis-kv-shop-19700101T00000%dZ-r%d.backup".formatted(second, second));
        // Only the header, and a record whose manifest has only the field 5.
        byte[] name = incarnation.getBytes(UTF_8);
        byte[] body = ByteBuffer.allocate(4 + name.length)
                .put(new byte[] {0x0a, (byte) (2 + name.length), 0x2a, (byte) name.length})
                .put(name)
                .array();
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(4).putInt(body.length).array());
        checksum.update(body);
        ByteBuffer content = ByteBuffer.allocate(20 + body.length)
                .put("RATISKVB".getBytes(UTF_8))
                .putInt(1)
                .putInt(body.length)
                .putInt((int) checksum.getValue())
                .put(body);
        Files.write(file, content.array());
    }

    private static Source source(String cluster, String historyId) {
        return new Source(cluster, new History(historyId, List.of(), false, Acceptance.ACCEPTED), Set.of("current"));
    }

    /** Restored from {@link #SHOP} at second 4. */
    private static Source restored(String cluster, Acceptance acceptance) {
        History.Gap gap = new History.Gap("aa", "shop", 2, Optional.empty(), Optional.of(Instant.ofEpochSecond(4)), 0);
        return new Source(cluster, new History("bb", List.of(gap), false, acceptance), Set.of("current"));
    }

    /** The times of the backups. */
    private List<Integer> seconds() throws IOException {
        return names().stream()
                .map(name -> Integer.valueOf(name.replaceAll(".*T(\\d{6})Z.*", "$1")))
                .sorted()
                .toList();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
