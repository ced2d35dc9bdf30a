package io.ratiskv.cli.archive;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.ArchiveSource.Mark;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives a model of a cluster, and restores it. Entry N creates revision N + 1. */
final class ArchiveTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final MemoryTarget target = new MemoryTarget();
    private final List<String> notes = new ArrayList<>();
    private ModelCluster cluster = new ModelCluster();
    private Archiver.Options options = new Archiver.Options(Duration.ofMillis(1), HOUR.multipliedBy(100), HOUR);
    private ArchiveKey key;

    @TempDir
    Path directory;

    @Test
    void every_revision_and_every_time_is_restored_exactly() throws Exception {
        archive(0);
        long start = cluster.now;
        archive(7);
        archive(5);

        for (int entry = 0; entry < 12; entry++) {
            assertThat(restore(RestorePoint.before(entry + 2)).state).isEqualTo(cluster.states.get(entry));
            assertThat(restore(RestorePoint.at(Instant.ofEpochMilli(start + entry * 1000L + 500))).state)
                    .isEqualTo(cluster.states.get(entry));
        }
        ModelReplica latest = restore(RestorePoint.LATEST);
        assertThat(latest.state).isEqualTo(cluster.state());
        assertThat(latest.verified).isGreaterThanOrEqualTo(3);
        assertThat(cluster.reported).containsOnlyKeys("n1", "n2", "n3").containsValue(12L);
    }

    @Test
    void a_restore_point_outside_the_archive_is_refused_and_the_error_names_the_nearest_valid_point() throws Exception {
        archive(3);
        archive(2);

        assertRefused(RestorePoint.at(cluster.instant().plusSeconds(1)), "--to-index 5, at revision 6");
        assertRefused(RestorePoint.before(8), "--to-index 5");
        assertRefused(RestorePoint.before(4), "first reachable point is 2026-03-02T14:00:03.001Z, revision 4");
        assertThat(restore(RestorePoint.before(7)).notes)
                .singleElement()
                .asString()
                .contains("revision 7 is not in the archive");
    }

    @Test
    void purged_entries_are_fetched_from_another_member_and_a_gap_is_recorded_only_after_the_gap_delay()
            throws Exception {
        archive(1);
        cluster.write(4);
        cluster.purge("n1", "n2");
        cluster.down.add("n3");
        LogCopier copier = copier();
        assertThatThrownBy(() -> copier.step(false)).hasMessage("n3 is down");

        cluster.down.clear();
        copier.step(false);
        assertThat(copier.tail().piece().last()).isEqualTo(5);
        assertThat(copier.tail().piece().newestGap().time()).isZero();

        cluster.write(1);
        cluster.purge("n1", "n2");
        cluster.down.add("n3");
        assertThatThrownBy(() -> copier.step(false)).hasMessage("n3 is down");
        cluster.now += LogCopier.GAP_DELAY.toMillis();
        copier.step(false);
        assertThat(copier.tail().piece().kind()).isEqualTo(LogPiece.Kind.GAP);
    }

    @Test
    void a_gap_is_recorded_and_bridged_by_a_new_base_and_no_point_inside_it_is_restored() throws Exception {
        archive(1);
        archive(2);
        cluster.write(4);
        Instant inside = cluster.instant().minusSeconds(2);
        cluster.purge("n1", "n2", "n3");
        copier().step(false);
        assertThat(notes).anyMatch(note -> note.contains("gap from entry 4 to 7"));
        assertThat(survey(false).isRestorable()).isFalse();
        assertRefused(RestorePoint.LATEST, "gap from entry 4 to 7. The last reachable point is --to-index 3");

        archive(2);

        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
        assertRefused(RestorePoint.at(inside), "gap");
        assertRefused(RestorePoint.before(7), "gap");
        assertThat(survey(false).spans())
                .extracting(Survey.Span::fromRevision, Survey.Span::toRevision, Survey.Span::endsWith)
                .containsExactly(tuple(2L, 4L, "a gap"), tuple(10L, 10L, ""));
    }

    @Test
    void a_base_copies_only_new_files_and_pruning_keeps_the_whole_period_restorable() throws Exception {
        options = new Archiver.Options(Duration.ofMillis(1), HOUR.multipliedBy(2), HOUR);
        for (int hour = 0; hour < 6; hour++) {
            cluster.now += HOUR.toMillis();
            archive(1);
        }

        assertThat(target.list("bases/", "")).hasSize(3);
        assertThat(target.list("files/", "")).hasSize(1 + 3);
        assertThat(target.objects).doesNotContainKey(Archive.pieceName(1));
        assertThat(restore(RestorePoint.at(cluster.instant().minus(options.keep()))).state)
                .isEqualTo(cluster.states.get(4));
        assertThat(survey(true).problems()).isEmpty();
    }

    @Test
    void a_new_base_is_withdrawn_if_its_parent_is_pruned_concurrently() throws Exception {
        options = new Archiver.Options(Duration.ofMillis(1), Duration.ofSeconds(1), HOUR);
        archive(1);
        cluster.now += HOUR.toMillis();
        target.hook = name -> {
            if (name.startsWith("bases/")) {
                target.hook = other -> {};
                // Another archiver copies the table again, and prunes the only base that had it.
                target.objects.remove(target.list("files/", "").get(0));
                for (int hour = 0; hour < 2; hour++) {
                    cluster.now += HOUR.toMillis();
                    archiveUninterrupted();
                }
            }
        };

        assertThatThrownBy(() -> archive(1)).hasMessageContaining("may have been pruned");
        assertThat(survey(true).problems()).isEmpty();
    }

    @Test
    void a_paused_archiver_resumes_after_another_archiver_despite_pruning_and_stops_at_a_seal() throws Exception {
        options = new Archiver.Options(Duration.ofMillis(1), HOUR, HOUR);
        archive(1);
        LogCopier paused = copier();
        for (int hour = 0; hour < 4; hour++) {
            cluster.now += HOUR.toMillis();
            archive(2);
        }
        cluster.write(1);
        paused.step(false);
        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
        assertThat(survey(true).problems()).isEmpty();

        Mark sealed = cluster.state();
        cluster.write(1);
        target.hook = name -> {
            target.hook = other -> {};
            open().seal(cluster.now);
        };
        assertThat(paused.step(false)).isFalse();
        assertThatThrownBy(() -> paused.step(false)).hasMessageContaining("sealed");
        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(sealed);
    }

    @Property(tries = 50, seed = "52")
    void crashes_lost_responses_and_a_concurrent_archiver_leave_every_listed_point_restorable(@ForAll long seed)
            throws Exception {
        ArchiveTest run = new ArchiveTest();
        Random random = new Random(seed);
        run.options = new Archiver.Options(Duration.ofMillis(1), HOUR.multipliedBy(3), HOUR);
        MemoryTarget.Hook faults = new MemoryTarget.Hook() {
            @Override
            public void at(String name) throws IOException {
                int fault = random.nextInt(25);
                if (fault == 0) {
                    throw new IOException("crash");
                }
                if (fault == 1) {
                    run.target.hook = other -> {};
                    run.cluster.now += random.nextInt(3) * HOUR.toMillis();
                    run.archiveUninterrupted();
                    run.target.hook = this;
                }
            }
        };
        for (int round = 0; round < 8; round++) {
            run.target.hook = faults;
            run.cluster.now += random.nextInt(2) * HOUR.toMillis();
            run.cluster.write(random.nextInt(5));
            if (random.nextInt(8) == 0) {
                run.cluster.purge("n1", "n2", "n3");
            }
            try {
                run.archive(0);
            } catch (IOException e) {
                assertThat(e.getMessage()).containsAnyOf("crash", "may have been pruned");
            }
        }
        run.target.hook = name -> {};
        run.archive(1);

        assertThat(run.restore(RestorePoint.LATEST).state).isEqualTo(run.cluster.state());
        for (Survey.Span span : run.survey(true).spans()) {
            for (long revision = span.fromRevision(); revision <= span.toRevision(); revision++) {
                assertThat(run.restore(RestorePoint.before(revision + 1)).state)
                        .isEqualTo(run.cluster.states.get((int) revision - 1));
            }
        }
    }

    @Property(tries = 200, seed = "52")
    void a_flipped_bit_or_a_lost_object_is_named_and_never_yields_another_state(@ForAll long seed) throws Exception {
        ArchiveTest run = new ArchiveTest();
        Random random = new Random(seed);
        run.archive(1);
        run.archive(2);
        run.archive(2);
        List<String> names = List.copyOf(run.target.objects.keySet());
        String name = names.get(random.nextInt(names.size()));
        boolean isFlipped = random.nextBoolean();
        if (isFlipped) {
            run.target.flipBit(name, random.nextInt(100_000));
        } else {
            run.target.objects.remove(name);
        }

        ModelReplica replica = new ModelReplica();
        try {
            new Replay(run.open(), replica, Replay.Progress.NONE, replica).restore(RestorePoint.LATEST);
            assertThat(replica.state).isEqualTo(run.cluster.state());
        } catch (ArchiveException e) {
            assertThat(e.getMessage() + replica.notes)
                    .contains(isFlipped || !name.startsWith("bases/") ? name : "no usable base");
        }
        if (isFlipped && !name.equals("archive")) {
            assertThat(run.survey(true).problems()).singleElement().asString().contains(name);
        }
    }

    @Test
    void a_restore_falls_back_to_an_older_base_and_the_archiver_continues_after_a_damaged_piece() throws Exception {
        archive(1);
        cluster.now += HOUR.toMillis();
        archive(1);
        target.flipBit(target.list("files/", "").get(2), 500);
        ModelReplica replica = restore(RestorePoint.LATEST);
        assertThat(replica.state).isEqualTo(cluster.state());
        assertThat(replica.notes).singleElement().asString().contains("cannot be used", "is damaged");

        target.flipBit(target.objects.lastKey(), 500);
        archive(2);

        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
    }

    @Test
    void a_piece_of_another_archive_or_under_another_name_is_not_applied() throws Exception {
        ArchiveTest other = new ArchiveTest();
        for (ArchiveTest one : List.of(this, other)) {
            one.archive(1);
            one.archive(1);
        }
        String piece = Archive.pieceName(4);
        assertThat(open().piece(4).orElseThrow().entries()).hasSize(1);

        target.objects.put(piece, other.target.objects.get(piece));
        assertRefused(
                RestorePoint.LATEST, piece + " belongs to another archive. The last reachable point is --to-index 1");
        target.objects.put(piece, target.objects.get(Archive.pieceName(3)));
        assertRefused(RestorePoint.LATEST, "is a copy of another object");
    }

    @Test
    void another_cluster_is_refused_even_under_the_same_name_but_replaced_members_are_not() throws Exception {
        archive(1);
        archive(2);
        cluster.incarnation = "replaced";
        archive(1);

        for (int entries : new int[] {1, 9}) {
            cluster = new ModelCluster();
            cluster.incarnation = "rebuilt";
            cluster.write(entries);
            assertThatThrownBy(() -> archive(0)).hasMessageContaining("does not contain the archive's entry 4");
        }
        cluster.purge("n1", "n2", "n3");
        assertThatThrownBy(() -> archive(0)).hasMessageContaining("none of the members that the archive knows");
        cluster.id = "billing";
        assertThatThrownBy(() -> archive(0)).hasMessageContaining("archive of cluster 'shop', not of 'billing'");
    }

    @Test
    void the_archive_continues_when_all_members_are_replaced_within_seconds() throws Exception {
        archive(1);
        LogCopier running = copier();
        running.step(false);
        cluster.changeMembers("n1", "n2", "n3", "n4");
        running.step(false);
        cluster.changeMembers("n4");

        archive(1);

        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
    }

    @Test
    void the_history_id_identifies_a_cluster_whose_members_were_all_replaced_while_the_archiver_was_stopped()
            throws Exception {
        cluster.historyId = "original";
        archive(1);
        cluster.changeMembers("n4");
        cluster.purge("n4");

        cluster.historyId = "restored";
        assertThatThrownBy(() -> archive(0)).hasMessageContaining("this is not the cluster");

        cluster.historyId = "original";
        archive(1);
        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
    }

    @Test
    void storage_without_conditional_writes_and_an_archive_that_disappears_are_refused() throws Exception {
        archive(1);
        LogCopier running = copier();
        target.overwrites = true;
        assertThatThrownBy(() -> archive(0)).hasMessageContaining("conditional writes");

        target.objects.clear();
        cluster.write(1);
        assertThatThrownBy(() -> running.step(false)).hasMessageContaining("has disappeared");
        assertThat(target.objects).isEmpty();
    }

    @Test
    void a_restore_to_a_time_reports_skewed_or_missing_leader_timestamps() throws Exception {
        archive(1);
        cluster.leaderSkew = HOUR.toMillis();
        cluster.write(1);
        cluster.leaderSkew = 0;
        archive(2);
        ModelReplica early = restore(RestorePoint.at(cluster.instant()));
        assertThat(early.state).isEqualTo(cluster.states.get(1));
        assertThat(early.notes).singleElement().asString().contains("may end too early");

        cluster.now += 2 * HOUR.toMillis();
        archive(0);
        cluster.stamps = false;
        archive(3);
        assertRefused(RestorePoint.at(cluster.instant().minusSeconds(1)), "entry 5 has no time");
        assertThat(restore(RestorePoint.before(7)).state).isEqualTo(cluster.states.get(5));
    }

    @Test
    void an_encrypted_archive_contains_no_plaintext_and_opens_only_with_its_key_in_any_key_file_encoding()
            throws Exception {
        String hex = "0f".repeat(32);
        key = key(hex.getBytes(StandardCharsets.US_ASCII));
        archive(1);
        archive(2);
        assertThat(target.objects.values())
                .noneMatch(object -> new String(object, StandardCharsets.ISO_8859_1).contains("secret"));

        for (byte[] saved : List.of(
                ("\ufeff" + hex.toUpperCase(Locale.ROOT) + "\r\n").getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + hex + "\r\n").getBytes(StandardCharsets.UTF_16LE),
                Base64.getEncoder().encode(HexFormat.of().parseHex(hex)),
                HexFormat.of().parseHex(hex))) {
            key = key(saved);
            assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
        }
        key = key("1f".repeat(32).getBytes(StandardCharsets.US_ASCII));
        assertRefused(RestorePoint.LATEST, "another key");
        key = null;
        assertThatThrownBy(() -> archive(0)).hasMessageContaining("give its key with --key-file");
        assertThatThrownBy(() -> key("a password of exactly 32 letters".getBytes(StandardCharsets.US_ASCII)))
                .hasMessageContaining("openssl rand");
    }

    @Test
    void a_standby_applies_the_entries_of_pieces_that_were_lost_and_written_again() throws Exception {
        options = new Archiver.Options(Duration.ofMillis(1), HOUR.multipliedBy(100), HOUR.multipliedBy(100));
        archive(1);
        long kept = open().tail().number();
        archive(1);
        archive(1);
        ModelReplica promoted = new ModelReplica();
        ModelReplica running = new ModelReplica();
        Replay promotion = new Replay(open(), promoted, Replay.Progress.NONE, promoted);
        Replay standby = new Replay(open(), running, Replay.Progress.NONE, running);
        promotion.restore(RestorePoint.LATEST);
        standby.restore(RestorePoint.LATEST);
        target.objects.tailMap(Archive.pieceName(kept + 1)).clear();

        archive(2);
        promotion.restore(RestorePoint.LATEST);
        assertThat(promoted.state).isEqualTo(cluster.state());

        archive(1);
        archive(1);
        standby.advance(RestorePoint.LATEST, RestorePoint.NONE, () -> false);
        assertThat(running.state).isEqualTo(cluster.state());
    }

    @Test
    @Tag("extended")
    void a_promotion_stops_a_standby_whose_archive_does_not_respond() throws Exception {
        archive(1);
        Files.createDirectory(directory.resolve("standby"));
        ModelReplica replica = new ModelReplica();
        StandbyDirectory place = new StandbyDirectory(directory);
        Standby standby = new Standby(open(), replica, place, Duration.ZERO, cluster, replica);
        CountDownLatch hanging = new CountDownLatch(1);
        target.readHook = name -> {
            hanging.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        };
        FutureTask<Standby.End> running = new FutureTask<>(standby::run);
        Thread thread = new Thread(running);
        thread.start();
        hanging.await();
        try (Closeable promotion = place.promoting()) {
            assertThat(running.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Standby.End.PROMOTING);
        } finally {
            thread.interrupt();
        }
    }

    @Test
    @Tag("extended")
    void a_standby_lags_by_its_delay_waits_at_a_gap_and_stops_at_the_seal() throws Exception {
        archive(1);
        archive(2);
        cluster.now += HOUR.toMillis();
        options = new Archiver.Options(Duration.ofMillis(1), HOUR.multipliedBy(100), HOUR.multipliedBy(100));
        archive(2);
        cluster.write(2);
        cluster.purge("n1", "n2", "n3");
        archive(0);
        archive(1);
        Files.createDirectory(directory.resolve("standby"));
        AtomicLong now = new AtomicLong(cluster.now);
        ModelReplica replica = new ModelReplica();
        StandbyDirectory place = new StandbyDirectory(directory);
        Standby standby = new Standby(open(), replica, place, HOUR, () -> Instant.ofEpochMilli(now.get()), replica);
        FutureTask<Standby.End> running = new FutureTask<>(standby::run);
        Thread thread = new Thread(running);
        thread.start();
        try {
            await().until(() -> standby.status().index() == 3);
            now.addAndGet(HOUR.toMillis() - 2000);
            await().until(() -> replica.notes.stream().anyMatch(note -> note.contains("waiting for a newer base")));
            assertThat(replica.state).isEqualTo(cluster.states.get(5));

            open().seal(cluster.now);
            now.addAndGet(HOUR.toMillis());
            assertThat(running.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Standby.End.SEALED);
        } finally {
            thread.interrupt();
        }

        assertThat(replica.state).isEqualTo(cluster.state());
        Replay promotion = new Replay(open(), replica, place.progressIn(open()), replica);
        assertThatThrownBy(() ->
                        promotion.restore(RestorePoint.at(cluster.instant().minusMillis(500))))
                .hasMessageContaining("already beyond");
    }

    @Test
    void entries_that_each_fill_a_chunk_are_archived() throws Exception {
        cluster.chunkEntries = 1;
        archive(1);
        cluster.write(2);
        LogCopier copier = copier();
        copier.step(false);
        cluster.write(2);

        assertThat(copier.step(false)).isTrue();
        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
    }

    @Test
    void a_retried_base_copy_reuses_completed_files_and_avoids_the_member_that_sent_a_damaged_file() throws Exception {
        LogCopier log = new LogCopier(Archive.openOrCreate(target, key, "shop"), cluster, cluster, notes::add);
        log.step(false);
        BaseCopier bases =
                new BaseCopier(open(), cluster, cluster, index -> log.tail().piece());
        cluster.damaged = "n2";
        assertThatThrownBy(() -> bases.copy(null)).hasMessageContaining("member n2 sent a file");
        target.hook = name -> {
            if (name.startsWith("files/") && name.endsWith("-1-0")) {
                throw new IOException("outage");
            }
        };
        assertThatThrownBy(() -> bases.copy(null)).hasMessage("outage");
        target.hook = name -> {};

        BaseCopier.Added added = bases.copy(null);

        assertThat(added.copiedBytes())
                .isEqualTo(added.base().files().get(1).file().size());
        assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
    }

    @Test
    void a_restore_fails_if_the_archive_disappears_while_it_runs() throws Exception {
        archive(1);
        archive(2);
        ModelReplica replica = new ModelReplica();
        Replay replay = new Replay(open(), replica, Replay.Progress.NONE, new Replay.Listener() {
            @Override
            public void note(String sentence) {}

            @Override
            public void at(String what, long done, long total) {
                if (what.equals("applying the log") && done == 1) {
                    target.objects.clear();
                }
            }
        });

        assertThatThrownBy(() -> replay.restore(RestorePoint.LATEST)).hasMessageContaining("is missing");
        assertThatThrownBy(() -> replay.restore(RestorePoint.LATEST)).hasMessageContaining("has disappeared");
    }

    @Test
    void a_point_at_the_end_of_the_archive_is_not_final_and_a_load_can_be_abandoned() throws Exception {
        archive(1);
        archive(2);
        ModelReplica replica = new ModelReplica();
        Replay replay = new Replay(open(), replica, Replay.Progress.NONE, replica);
        assertThat(replay.loadBase(base -> true, () -> true)).isFalse();
        assertThat(replay.position().index()).isNegative();

        RestorePoint end = RestorePoint.before(cluster.state().revision() + 1);
        assertThat(replay.restore(end)).isFalse();
        archive(1);
        assertThat(replay.restore(end)).isTrue();
    }

    @Test
    void an_error_in_the_base_copy_thread_stops_the_archiver() {
        target.hook = name -> {
            if (name.startsWith("files/")) {
                throw new OutOfMemoryError("test");
            }
        };

        assertThatThrownBy(new Archiver(target, key, cluster, options, cluster, note -> {})::run)
                .hasMessageContaining("OutOfMemoryError");
    }

    @Test
    void a_missing_piece_or_file_before_the_end_causes_a_new_base() throws Exception {
        archive(1);
        archive(1);
        for (String lost :
                List.of(Archive.pieceName(4), target.list("files/", "").get(0))) {
            archive(1);
            target.objects.remove(lost);

            archive(1);

            assertThat(notes).anyMatch(note -> note.contains(lost + " is missing"));
            assertThat(restore(RestorePoint.LATEST).state).isEqualTo(cluster.state());
        }
    }

    @Test
    void no_base_is_pruned_without_a_retention_period_or_in_favor_of_a_base_with_a_missing_file() throws Exception {
        options = new Archiver.Options(Duration.ofMillis(1), null, HOUR);
        for (int hour = 0; hour < 3; hour++) {
            cluster.now += HOUR.toMillis();
            archive(1);
        }
        assertThat(target.list("bases/", "")).hasSize(3);
        target.objects.remove(target.list("files/", "").get(2));

        Pruner.prune(open(), Duration.ofMinutes(30), cluster.now, Set.of());

        assertThat(restore(RestorePoint.before(4)).state).isEqualTo(cluster.states.get(2));
    }

    @Test
    void pieces_are_deleted_across_folders() throws Exception {
        archive(1);
        target.objects.keySet().removeIf(name -> name.startsWith("log/"));
        for (long number = 998; number <= 3_002; number++) {
            target.objects.put(Archive.pieceName(number), new byte[0]);
        }

        open().deletePiecesBefore(3_001);

        assertThat(open().pieces(0)).containsExactly(3_001L, 3_002L);
    }

    private ArchiveKey key(byte[] content) throws IOException {
        return ArchiveKey.read(Files.write(directory.resolve("key"), content));
    }

    /** Writes entries, and runs a new archiver once. */
    private void archive(int entries) throws IOException, InterruptedException {
        cluster.write(entries);
        new Archiver(target, key, cluster, options, cluster, notes::add).runOnce();
    }

    private void archiveUninterrupted() throws IOException {
        try {
            archive(1);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private Archive open() throws IOException {
        return Archive.open(target, key);
    }

    private LogCopier copier() throws IOException {
        return new LogCopier(open(), cluster, cluster, notes::add);
    }

    private Survey survey(boolean verify) throws IOException {
        return Survey.of(open(), verify, new ModelReplica());
    }

    private ModelReplica restore(RestorePoint point) throws IOException {
        ModelReplica replica = new ModelReplica();
        new Replay(open(), replica, Replay.Progress.NONE, replica).restore(point);
        return replica;
    }

    private void assertRefused(RestorePoint point, String why) {
        assertThatThrownBy(() -> restore(point))
                .isInstanceOf(ArchiveException.class)
                .hasMessageContaining(why);
    }
}
