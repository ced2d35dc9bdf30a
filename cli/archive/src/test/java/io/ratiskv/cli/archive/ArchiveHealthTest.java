package io.ratiskv.cli.archive;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.archive.Archiver.Creation;
import io.ratiskv.client.ArchiveSource.Mark;
import io.ratiskv.client.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Damages the archive of a model cluster, and compares what is reported with what a restore does. */
final class ArchiveHealthTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ArchiveKey KEY = key();

    private final MemoryTarget target = new MemoryTarget();
    private final ModelCluster cluster = new ModelCluster();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private ArchiveKey key;
    private Creation creation = Creation.AT_FIRST_START;
    private Duration keep = HOUR.multipliedBy(1000);
    private Duration baseEvery = HOUR;
    private FutureTask<Void> running;
    private Thread thread;

    private enum Harm {
        DELETE,
        FLIP,
        TRUNCATE,
        EMPTY,
        EXTEND,
        FOREIGN,
        MISPLACED
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (thread != null) {
            thread.interrupt();
            thread.join(TIMEOUT.toMillis());
        }
    }

    @Property(tries = 100, seed = "68")
    void damage_to_any_object_is_harmless_to_a_restore_or_is_reported_and_then_repaired_by_the_archiver(
            @ForAll long seed) throws Exception {
        Random random = new Random(seed);
        ArchiveHealthTest run = new ArchiveHealthTest();
        ArchiveHealthTest other = new ArchiveHealthTest();
        run.key = random.nextBoolean() ? KEY : null;
        other.key = random.nextBoolean() ? KEY : null;
        for (int round = random.nextInt(4); round >= 0; round--) {
            long pause = random.nextInt(2) * HOUR.toMillis();
            int entries = 1 + random.nextInt(4);
            for (ArchiveHealthTest one : List.of(run, other)) {
                one.cluster.now += pause;
                one.archive(entries);
            }
        }
        Archive archive = run.open();
        LogCopier log = new LogCopier(archive, run.cluster, run.cluster, run.notes::add);
        ArchiveHealth health = new ArchiveHealth(archive, run.cluster, run.notes::add);
        List<String> names = List.copyOf(run.target.objects.keySet());
        String name = names.get(random.nextInt(names.size()));
        Harm harm = List.of(Harm.values()).get(random.nextInt(Harm.values().length));
        run.harm(name, harm, other.target, random);
        run.notes.clear();

        // What a running archiver does by itself, short of adding a base.
        log.step(false);
        health.check(EndCheck.Sample.SMALL);

        String story = harm + " " + name + ", " + run.notes;
        boolean isRestored = run.restoresTheEnd();
        assertThat(run.survey(false).isRestorable()).as(story).isEqualTo(isRestored);
        if (!isRestored) {
            assertThat(health.isRestorable(log.tail())).as(story).isFalse();
            assertThat(run.notes).as(story).anyMatch(note -> note.contains(name));
            assertThat(name).as(story).matches("(log|files)/.*");
        }
        assertThat(run.archive(random.nextInt(2)).isRestorable()).as(story).isTrue();
        assertThat(run.restoresTheEnd()).as(story).isTrue();
    }

    private void harm(String name, Harm harm, MemoryTarget other, Random random) {
        byte[] object = target.objects.get(name);
        // The names of files differ between archives.
        byte[] foreign = other.objects.getOrDefault(name, other.objects.get("archive"));
        Map.Entry<String, byte[]> next = target.objects.higherEntry(name);
        switch (harm) {
            case DELETE -> target.objects.remove(name);
            case FLIP -> target.flipBit(name, random.nextInt(100_000));
            case TRUNCATE -> target.objects.put(name, Arrays.copyOf(object, random.nextInt(object.length)));
            case EMPTY -> target.objects.put(name, new byte[0]);
            case EXTEND -> target.objects.put(name, Arrays.copyOf(object, object.length + 1 + random.nextInt(99)));
            case FOREIGN -> target.objects.put(name, foreign);
            case MISPLACED -> target.objects.put(name, (next == null ? target.objects.firstEntry() : next).getValue());
        }
    }

    @Test
    void an_encrypted_archive_with_a_lost_header_still_checks_cluster_id_and_key_and_the_header_is_repaired()
            throws Exception {
        key = KEY;
        archive(2);
        String id = open().id();
        target.objects.remove("archive");

        assertThat(open().clusterId()).isEqualTo("shop");
        assertThat(survey(false).problems()).containsExactly("the object archive is missing");
        assertThatThrownBy(() -> Archive.open(target, null)).hasMessageContaining("give its key");
        cluster.id = "billing";
        assertThatThrownBy(() -> archive(0)).hasMessageContaining("archive of cluster 'shop'");
        cluster.id = "shop";

        archive(1);
        assertThat(open().id()).isEqualTo(id);
        assertThat(survey(true).problems()).isEmpty();
    }

    @Test
    void an_archive_of_release_0_3_without_its_header_is_continued_only_by_its_own_cluster() throws Exception {
        archive(2);
        archive(2);
        asRelease03();
        target.objects.remove("archive");
        assertThat(open().clusterId()).isEqualTo("unknown");
        assertThat(restoresTheEnd()).isTrue();

        ModelCluster stranger = new ModelCluster();
        stranger.id = "billing";
        stranger.incarnation = "other";
        stranger.write(9);
        assertThatThrownBy(new Archiver(target, key, stranger, options(), stranger, notes::add)::runOnce)
                .hasMessageContaining("this is not the cluster");
        assertThat(target.objects).doesNotContainKey("archive");

        archive(1);
        assertThat(open().clusterId()).isEqualTo("shop");
        assertThat(target.list("copies/", "")).hasSize(1);
        assertThat(survey(true).problems()).isEmpty();
        assertThat(restoresTheEnd()).isTrue();
    }

    private void asRelease03() throws IOException {
        Archive archive = open();
        target.objects.keySet().removeIf(name -> name.startsWith("copies/") || name.startsWith("checks/"));
        for (long number : archive.pieces(0)) {
            String name = Archive.pieceName(number);
            byte[] content = Envelope.bytes(archive.piece(number).orElseThrow()::write);
            target.objects.put(name, new Envelope(key).wrap(archive.id(), name, content));
        }
    }

    @Test
    void either_piece_of_a_seal_stops_the_archiver_and_ends_a_restore() throws Exception {
        archive(2);
        open().seal(cluster.now);
        open().seal(cluster.now);
        Map<String, byte[]> sealed = new TreeMap<>(target.objects);
        long last = open().tail().number();
        assertThat(open().piece(last - 2).orElseThrow().kind()).isEqualTo(LogPiece.Kind.ENTRIES);

        for (long number : List.of(last - 1, last)) {
            for (Harm harm : List.of(Harm.DELETE, Harm.FLIP)) {
                target.objects.putAll(sealed);
                harm(Archive.pieceName(number), harm, target, new Random(1));

                assertThatThrownBy(() -> archive(0)).hasMessageContaining("sealed");
                assertThat(survey(true).isRestorable()).isTrue();
                assertThat(restoresTheEnd()).isTrue();
            }
        }
    }

    @Test
    void a_new_base_does_not_share_a_damaged_file_that_no_check_has_read() throws Exception {
        archive(1);
        Base parent = open().bases().good().get(0);
        target.flipBit(parent.parts().get(0), 5000);
        cluster.write(1);
        LogCopier log = new LogCopier(open(), cluster, cluster, notes::add);
        log.step(false);

        BaseCopier.Added added =
                new BaseCopier(open(), cluster, cluster, index -> log.tail().piece()).copy(parent);

        assertThat(added.damaged()).containsExactly(parent.parts().get(0));
        assertThat(added.base().parts()).doesNotContainAnyElementsOf(parent.parts());
        assertThat(restoresTheEnd()).isTrue();
    }

    @Test
    void the_full_read_back_finds_damage_that_sampling_misses_and_records_it_in_the_archive() throws Exception {
        baseEvery = HOUR.multipliedBy(1000);
        archive(1);
        LogCopier log = new LogCopier(open(), cluster, cluster, notes::add);
        cluster.write(1);
        log.step(true);
        String damaged = Archive.pieceName(log.tail().number());
        for (int i = 0; i < EndCheck.Sample.LARGE.objects(); i++) {
            log.step(true);
        }
        target.flipBit(damaged, 900);
        ArchiveHealth health = new ArchiveHealth(open(), cluster, notes::add);
        health.check(EndCheck.Sample.LARGE);
        assertThat(health.isReadBackDue(HOUR)).isFalse();
        assertThat(health.damaged()).isEmpty();

        cluster.now += HOUR.toMillis();
        assertThat(health.isReadBackDue(HOUR)).isTrue();
        health.readBack(Long.MAX_VALUE);
        health.repair();

        assertThat(health.isRestorable(log.tail())).isFalse();
        assertThat(survey(false).isRestorable()).isFalse();
        assertThat(survey(false).spans()).extracting(Survey.Span::toIndex).containsExactly(1L);
        Archiver.Status restarted = archive(0);
        assertThat(restarted.verifiedAt()).isEqualTo(health.verifiedAt());
        assertThat(restarted.damaged()).isOne();
        assertThat(restoresTheEnd()).isTrue();
    }

    @Test
    void the_read_back_respects_its_rate_limit() throws Exception {
        archive(1);
        int objects = target.list("files/", "").size() + open().pieces(2).size();
        long start = System.nanoTime();

        // Each object counts as 64 KiB, so this takes a second and a half, of which one is a burst.
        new ReadBack(open(), objects * (64L << 10) * 2 / 3, notes::add, notes::add).run();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(450));
    }

    @Test
    void a_running_archiver_repairs_a_truncated_file_and_reads_the_archive_back_periodically() throws Exception {
        baseEvery = HOUR.multipliedBy(1000);
        archive(1);
        Archiver archiver = start();
        String file = target.list("files/", "").get(0);

        target.objects.put(file, new byte[0]);
        awaitThat(() -> notes.stream().anyMatch(note -> note.contains(file)));
        awaitThat(
                () -> target.list("bases/", "").size() == 2 && archiver.status().isRestorable());
        assertThat(restoresTheEnd()).isTrue();
        assertThat(archiver.status().damaged()).isOne();

        cluster.now += Archiver.Options.VERIFY_EVERY.toMillis();
        awaitThat(() -> open().findings(notes::add).verifiedAt() == cluster.now);
    }

    @Test
    void an_archive_whose_files_cannot_be_read_back_is_not_restorable() throws Exception {
        target.readHook = name -> {
            if (name.startsWith("files/")) {
                throw new IOException("cannot read " + name + ": Input/output error");
            }
        };

        assertThat(archive(1).isRestorable()).isFalse();
        assertThat(notes).anyMatch(note -> note.contains("Input/output error"));
    }

    @Test
    void an_outage_of_the_target_is_retried_at_the_start_and_never_counts_as_damage() throws Exception {
        archive(1);
        AtomicInteger outages = new AtomicInteger(1);
        target.readHook = name -> {
            if (name.startsWith("files/") && outages.getAndDecrement() > 0) {
                throw new TargetException("SlowDown", true, null);
            }
        };

        Archiver archiver = start();

        assertThat(archiver.status().failures()).isOne();
        assertThat(archiver.status().damaged()).isZero();
        assertThat(target.list("bases/", "")).hasSize(1);
    }

    @Test
    void a_target_that_refuses_access_ends_the_archiver_at_its_start() {
        target.readHook = name -> {
            throw new TargetException("AccessDenied", false, null);
        };

        assertThatIOException().isThrownBy(archiver()::run).withMessage("AccessDenied");
    }

    @Test
    void an_archiver_reports_an_unmounted_target_and_stops_without_a_write_when_another_archive_appears()
            throws Exception {
        archive(1);
        Map<String, byte[]> real = new TreeMap<>(target.objects);
        target.objects.clear();
        creation = Creation.ALLOWED;
        archive(1);
        Map<String, byte[]> local = new TreeMap<>(target.objects);
        Archive opened = open();
        Archiver archiver = start();

        target.readHook = name -> {
            throw new TargetException("Stale file handle", true, null);
        };
        awaitThat(() -> !archiver.status().isRestorable());
        target.objects.keySet().retainAll(real.keySet());
        target.objects.putAll(real);
        target.readHook = name -> {};

        assertThatThrownBy(() -> running.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining("now holds another archive");
        assertThat(archiver.status().isRestorable()).isFalse();
        assertThatThrownBy(() -> opened.addPart("files/1", new byte[1])).hasMessageContaining("another archive");
        assertThatThrownBy(() -> opened.repairHeader(notes::add)).hasMessageContaining("another archive");
        assertThatThrownBy(() -> Pruner.prune(opened, HOUR, Long.MAX_VALUE, Set.of()))
                .hasMessageContaining("another archive");
        assertThat(target.objects).isEqualTo(real).isNotEqualTo(local);
    }

    @Test
    void the_first_start_creates_an_archive_unless_that_is_forbidden() throws Exception {
        creation = Creation.NEVER;
        assertThatIOException().isThrownBy(() -> archive(1)).withMessageContaining("--no-create");
        creation = Creation.AT_FIRST_START;
        archive(1);
        archive(1);
        assertThat(notes).containsOnlyOnce("created a new archive of cluster shop at memory");
    }

    @Test
    void a_target_that_has_lost_its_archive_is_refused_although_the_members_keep_no_log_for_it() throws Exception {
        cluster.down.add("n1");
        archive(1);
        cluster.down.clear();
        cluster.archiveIds.clear();
        target.objects.clear();

        cluster.down.addAll(Set.of("n2", "n3"));
        assertThatThrownBy(() -> archive(1)).isInstanceOf(UnavailableException.class);
        cluster.down.remove("n2");
        assertThatIOException().isThrownBy(() -> archive(1)).withMessageContaining("has archived to it before");
        assertThatIOException().isThrownBy(archiver()::run).withMessageContaining("--create");
        assertThat(target.objects).isEmpty();

        creation = Creation.ALLOWED;
        assertThat(archive(1).isRestorable()).isTrue();
    }

    @Test
    void a_trailing_slash_does_not_make_a_lost_archive_a_new_location() throws Exception {
        target.location = "s3://b/shop";
        archive(1);
        target.objects.clear();
        target.location = "s3://b/shop/";

        assertThatIOException().isThrownBy(() -> archive(1)).withMessageContaining("has archived to it before");
    }

    @Test
    void an_empty_target_is_refused_while_the_cluster_has_an_archive_of_unknown_location() throws Exception {
        cluster.recordsTargets = false;
        archive(1);
        target.objects.clear();

        assertThatIOException().isThrownBy(() -> archive(1)).withMessageContaining("location it does not know");
        cluster.recordsTargets = true;
        target.location = "elsewhere";
        assertThatIOException().isThrownBy(() -> archive(1)).withMessageContaining("location it does not know");

        creation = Creation.ALLOWED;
        archive(1);
        creation = Creation.AT_FIRST_START;
        assertThat(archive(1).isRestorable()).isTrue();
    }

    @Test
    void an_archiver_joins_the_archive_that_another_creates_during_its_start() throws Exception {
        archive(1);
        Map<String, byte[]> created = new TreeMap<>(target.objects);
        target.objects.clear();
        cluster.duringQuery = () -> target.objects.putAll(created);

        assertThat(archive(1).isRestorable()).isTrue();
    }

    @Test
    void the_archive_stays_restorable_after_the_log_pieces_around_the_newest_base_are_lost() throws Exception {
        archive(1);
        archive(1);
        cluster.now += HOUR.toMillis();
        archive(1);
        long piece = open().baseNames().get(1).piece();
        target.objects.tailMap(Archive.pieceName(piece - 3)).clear();

        assertThat(archive(1).isRestorable()).isTrue();
        assertThat(restoresTheEnd()).isTrue();
    }

    @Test
    void a_damaged_base_replaces_no_older_one_and_is_pruned_when_it_is_old() throws Exception {
        for (int hour = 0; hour < 3; hour++) {
            cluster.now += HOUR.toMillis();
            archive(1);
        }
        List<Base> bases = open().bases().good();
        Pruner.prune(
                open(),
                Duration.ofMinutes(30),
                cluster.now,
                Set.of(bases.get(1).parts().get(1)));
        assertThat(open().baseNames()).hasSize(3);

        target.flipBit(target.list("bases/", "").get(0), 900);
        target.flipBit(target.list("copies/", "").get(0), 900);
        keep = Duration.ofMinutes(30);
        archive(1);

        assertThat(open().baseNames()).hasSize(2);
        assertThat(survey(true).problems()).isEmpty();
    }

    private static ArchiveKey key() {
        try {
            Path file = Files.writeString(Files.createTempFile("archive", ".key"), "0f".repeat(32));
            ArchiveKey key = ArchiveKey.read(file);
            Files.delete(file);
            return key;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Archiver.Options options() {
        return new Archiver.Options(
                Duration.ofMillis(10), keep, baseEvery, Archiver.Options.VERIFY_EVERY, Long.MAX_VALUE, creation);
    }

    private Archiver archiver() {
        return new Archiver(target, key, cluster, options(), cluster, notes::add);
    }

    /** Writes entries, and runs a new archiver once. */
    private Archiver.Status archive(int entries) throws IOException, InterruptedException {
        cluster.write(entries);
        Archiver archiver = archiver();
        archiver.runOnce();
        return archiver.status();
    }

    private Archiver start() {
        Archiver archiver = archiver();
        running = new FutureTask<>(() -> {
            archiver.run();
            return null;
        });
        thread = new Thread(running);
        thread.start();
        awaitThat(() -> archiver.status().isRestorable());
        return archiver;
    }

    private static void awaitThat(Callable<Boolean> condition) {
        await().until(condition);
    }

    private Archive open() throws IOException {
        return Archive.open(target, key);
    }

    private Survey survey(boolean verify) throws IOException {
        return Survey.of(open(), verify, new ModelReplica());
    }

    /** A restore may refuse, but never yield another state than the cluster's. */
    private boolean restoresTheEnd() throws IOException {
        ModelReplica replica = new ModelReplica();
        Mark expected = cluster.state();
        try {
            new Replay(open(), replica, Replay.Progress.NONE, replica).restore(RestorePoint.LATEST);
        } catch (ArchiveException refused) {
            return false;
        }
        assertThat(replica.state).isEqualTo(expected);
        return true;
    }
}
