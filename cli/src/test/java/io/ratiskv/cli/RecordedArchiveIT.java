package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.archive.Archive;
import io.ratiskv.cli.archive.ArchiveKey;
import io.ratiskv.cli.archive.ArchivedCluster;
import io.ratiskv.cli.archive.Archiver;
import io.ratiskv.cli.archive.DirectoryTarget;
import io.ratiskv.cli.archive.LogPiece;
import io.ratiskv.client.ArchiveSource;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Member;
import io.ratiskv.client.Message;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Range;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies, continues and restores the archives of each release; see {@code src/test/resources/compat}. */
final class RecordedArchiveIT {
    private static final Path RELEASES = Path.of("src", "test", "resources", "compat");
    private static final String PLAIN = "archive";
    private static final String ENCRYPTED = "encrypted-archive";
    private static final String KEY = "0123456789abcdef".repeat(4);
    private static final long LEASE = 42;
    private static final Message IN_BASE = Message.to("mails").body("in the base");
    private static final Message IN_PIECE =
            Message.to("mails").body("in a piece").group("ann").header("trace", "1");

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static Path keyFile;

    /** A cluster of one member in this JVM. */
    private record Cluster(EmbeddedMember member, String endpoint, KvClient db) implements AutoCloseable {
        static Cluster start(String id, Path data) throws IOException, InterruptedException {
            EmbeddedMember member = EmbeddedMember.startAlone(data, "--cluster.id=" + id);
            String endpoint = member.endpoint();
            return new Cluster(
                    member,
                    endpoint,
                    KvClient.builder().endpoints(endpoint).deadline(TIMEOUT).build());
        }

        @Override
        public void close() throws IOException, InterruptedException {
            db.close();
            member.close();
        }
    }

    /** {@code deploy/release/record-compat RELEASE} sets the property. */
    @BeforeAll
    static void prepare() throws Exception {
        kvctl = new RealKvctl(directory);
        keyFile = Files.writeString(directory.resolve("archive.key"), KEY);
        Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        String release = System.getProperty("ratiskv.record", "");
        if (!release.isEmpty()) {
            record();
            for (String name : List.of(PLAIN, ENCRYPTED)) {
                replace(RELEASES.resolve(release).resolve(name), directory.resolve(name));
            }
        }
    }

    private static void record() throws Exception {
        try (Cluster cluster = Cluster.start("recorded", directory.resolve("original"))) {
            KvClient db = cluster.db();
            List.of("kept", "changed", "deleted").forEach(key -> db.put(key, "base"));
            db.leases().grantOnce(Duration.ofHours(24), LEASE);
            db.put(Put.of("leased/1", "base").withLease(LEASE));
            db.queues().define(QueueSpec.of("mails"));
            db.queues().send(Message.to("mails").body("acknowledged"));
            db.queues().send(IN_BASE);
            archive(cluster);

            db.put("changed", "piece");
            db.delete("deleted");
            db.put(Put.of("leased/2", "piece").withLease(LEASE));
            archive(cluster);

            try (Deliveries deliveries = db.queues().take(Consume.from("mails"))) {
                deliveries.poll(TIMEOUT).orElseThrow().done();
            }
            db.queues().send(IN_PIECE);
            archive(cluster);

            db.put("last", "piece");
            archive(cluster);
        }
    }

    /** The first call adds a base, and each later one a piece. */
    private static void archive(Cluster cluster) throws IOException {
        for (String name : List.of(PLAIN, ENCRYPTED)) {
            run(directory.resolve(name), "archive", "run", "--once", "--create", "--endpoints=" + cluster.endpoint());
        }
    }

    static List<Path> archives() throws IOException {
        try (Stream<Path> releases = Files.list(RELEASES)) {
            return releases.flatMap(release -> Stream.of(release.resolve(PLAIN), release.resolve(ENCRYPTED)))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void the_archive_of_a_release_verifies_and_restores_its_keys_lease_and_messages(Path recorded, @TempDir Path work)
            throws Exception {
        Path archive = work.resolve(recorded.getFileName());
        replace(archive, recorded);
        Path data = work.resolve("data");

        run(archive, "archive", "show", "--verify", "--max-age=36500d");
        // The other objects tell which archive this is.
        Files.delete(archive.resolve("archive"));
        assertThat(open(archive).headerProblem()).contains("is missing");
        continueIdle(archive);
        run(archive, "archive", "show", "--verify");
        run(archive, "snapshot", "restore", "--data-dir=" + data, "--member=n1", "--new-cluster-id=restored");

        try (Cluster cluster = Cluster.start("restored", data)) {
            KvClient db = cluster.db();
            assertThat(db.range(Range.all()).entries())
                    .extracting(entry -> entry.keyText() + "=" + entry.valueText() + " v" + entry.version())
                    .containsExactly(
                            "changed=piece v2",
                            "kept=base v1",
                            "last=piece v1",
                            "leased/1=base v1",
                            "leased/2=piece v1");
            assertThat(db.leases().timeToLive(LEASE, true).keys())
                    .containsExactlyInAnyOrder(Bytes.of("leased/1"), Bytes.of("leased/2"));
            assertThat(db.queues().peek("mails", 0, 10))
                    .extracting(QueuedMessage::sent)
                    .containsExactly(IN_BASE, IN_PIECE);
        }
    }

    @Test
    void a_single_run_starts_a_second_archive_with_a_warning_but_refuses_a_target_that_has_lost_its_archive(
            @TempDir Path work) throws Exception {
        try (Cluster cluster = Cluster.start("shop", work.resolve("data"))) {
            String endpoints = "--endpoints=" + cluster.endpoint();
            RealKvctl.Run first = kvctl.here("archive", "run", work + "/shop", "--once", endpoints);
            assertThat(first.expect(0).err()).contains("created a new archive");

            kvctl.here("archive", "run", work + "/tuesday/shop", "--once", "--no-create", endpoints)
                    .expect(6);
            assertThat(work.resolve("tuesday")).doesNotExist();
            RealKvctl.Run second = kvctl.here("archive", "run", work + "/tuesday/shop", "--once", endpoints);
            assertThat(second.expect(0).err()).contains("warning", "has one elsewhere");

            Files.move(work.resolve("tuesday"), work.resolve("unmounted"));
            RealKvctl.Run third = kvctl.here("archive", "run", work + "/./tuesday/shop", "--once", endpoints);
            assertThat(third.expect(6).err()).contains("has archived to it before", "--create");
            assertThat(work.resolve("tuesday")).doesNotExist();
        }
    }

    private static ArchiveKey keyOf(Path archive) throws IOException {
        return archive.endsWith(ENCRYPTED) ? ArchiveKey.read(keyFile) : null;
    }

    private static Archive open(Path archive) throws IOException {
        return Archive.open(new DirectoryTarget(archive), keyOf(archive));
    }

    /** Runs this build's archiver once. The recorded cluster is gone, so an idle one with its members stands in. */
    private static void continueIdle(Path archive) throws IOException, InterruptedException {
        LogPiece tail = open(archive).tail().piece();
        Duration never = Duration.ofDays(36_500);
        Archiver archiver = new Archiver(
                new DirectoryTarget(archive),
                keyOf(archive),
                new IdleCluster(tail.incarnations().iterator().next(), tail.complete()),
                new Archiver.Options(TIMEOUT, null, never),
                InstantSource.system(),
                note -> {});
        archiver.runOnce();

        assertThat(archiver.status().isRestorable()).isTrue();
        assertThat(open(archive).tail().number()).isGreaterThan(tail.number());
        assertThat(open(archive).clusterId()).isEqualTo("recorded");
    }

    private record IdleCluster(String incarnation, LogPiece.Complete end) implements ArchivedCluster, ArchiveSource {
        @Override
        public String id() {
            return "recorded";
        }

        @Override
        public List<Member> members() {
            return List.of(new Member("n1", "", "n1", incarnation));
        }

        @Override
        public ArchiveSource source() {
            return this;
        }

        @Override
        public Chunk readLog(String endpoint, long fromIndex) {
            return new Chunk(id(), incarnation, end.mark(), false, List.of());
        }

        @Override
        public void archived(String endpoint, String archiveId, long index) {}

        @Override
        public List<String> archives(String endpoint) {
            return List.of();
        }

        @Override
        public List<String> targets(String endpoint, List<String> used) {
            return used;
        }

        @Override
        public Copy openCopy(String endpoint) {
            throw new AssertionError("the recorded base is intact");
        }
    }

    /** Runs a command on the archive, and requires exit code 0. */
    private static void run(Path archive, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of(command));
        words.add(archive.toString());
        if (archive.endsWith(ENCRYPTED)) {
            words.add("--key-file=" + keyFile);
        }
        kvctl.here(words.toArray(String[]::new)).expect(0);
    }

    private static void replace(Path target, Path source) throws IOException {
        Files.createDirectories(target);
        try (Stream<Path> old = Files.walk(target)) {
            for (Path path : old.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.toList()) {
                Files.copy(path, target.resolve(source.relativize(path)));
            }
        }
    }
}
