package io.ratiskv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.testing.NextServerMain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the commands that open stored data what a later release has written. The exit codes are those of 0.6. */
final class NewerFormatIT {
    private static final String NEW_MEMBER = " --member=n1 --new-cluster-id=new --data-dir=";
    private static final String SCHEDULE = "snapshot schedule --once --keep=1 --directory=backups --metrics=metrics";

    /** In a backup file and in an object of an archive, the format follows the magic bytes. */
    private static final int FORMAT_OFFSET = 8;

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static EmbeddedMember member;

    @BeforeAll
    static void upgrade_a_cluster_and_activate_the_next_format() throws Exception {
        kvctl = new RealKvctl(directory);
        member = kvctl.embed("--cluster.id=local");
        run(0, "put key old");
        run(0, SCHEDULE + " --checksums-only");
        run(0, "archive run newer-log --once");

        member.parts(NextServerMain.PARTS)
                .set("--raft.log-format=" + (LogFormat.VERSION + 1))
                .restart();
        member.awaitReady();
        // Only this command needs the next format.
        await().untilAsserted(() -> run(0, "protect add protected/ --prefix"));
        run(0, "put key new");
        run(0, "archive run newer-log --once");
        run(0, "archive run newer-base --once");
        run(0, "snapshot save newer.backup");
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    @Test
    void a_schedule_keeps_the_latest_unverified_backups_beside_the_verified_ones() throws Exception {
        List<String> verified = backups(".backup");

        asksForUpgrade(2, SCHEDULE);
        List<String> first = backups(".unverified");
        run(0, "put key newest");
        asksForUpgrade(2, SCHEDULE);

        assertThat(first).hasSize(1);
        assertThat(backups(".unverified")).hasSize(1).isNotEqualTo(first);
        assertThat(backups(".backup")).hasSize(1).isEqualTo(verified);
        assertThat(directory.resolve("metrics")).content().contains("ratiskv_backup_last_attempt_good 0");
        run(
                0,
                "snapshot verify --checksums-only backups/"
                        + backups(".unverified").get(0));
    }

    @Test
    void a_backup_of_a_newer_store_is_neither_verified_nor_restored() throws Exception {
        run(0, "snapshot inspect newer.backup");
        keeps("newer.backup", 1, "snapshot verify newer.backup");
        keeps("newer.backup", 2, "snapshot restore newer.backup" + NEW_MEMBER + "from-file");
    }

    @Test
    void a_newer_backup_file_is_kept() throws Exception {
        byte[] bytes = Files.readAllBytes(directory.resolve("newer.backup"));
        Files.write(
                directory.resolve("file"),
                ByteBuffer.wrap(bytes).putInt(FORMAT_OFFSET, 2).array());

        keeps("file", 2, "snapshot inspect file");
        keeps("file", 1, "snapshot verify file --checksums-only");
        keeps("file", 2, "snapshot restore file" + NEW_MEMBER + "from-newer-file");
    }

    @Test
    void a_replay_stops_at_a_newer_entry_and_keeps_what_it_has_applied() throws Exception {
        keeps("newer-log", 2, "snapshot restore newer-log" + NEW_MEMBER + "from-log");
        keeps("newer-log", 2, "archive show newer-log --deletions");
        keeps("newer-log", 2, "standby run newer-log --data-dir=standby");
        keeps("newer-log", 2, "standby promote" + NEW_MEMBER + "standby");

        assertThat(directory.resolve("from-log/replay.tmp/store")).isNotEmptyDirectory();
        assertThat(directory.resolve("standby/standby/store")).isNotEmptyDirectory();
    }

    @Test
    void a_restore_keeps_a_newer_base_and_the_store_of_an_interrupted_newer_restore() throws Exception {
        Path replay = directory.resolve("from-base/replay.tmp");
        keeps("newer-base", 6, "snapshot restore newer-base" + NEW_MEMBER + "from-base");

        Files.move(replay.resolve("base.tmp"), replay.resolve("store"));
        keeps("newer-base", 6, "snapshot restore newer-base" + NEW_MEMBER + "from-base");
        assertThat(replay.resolve("store")).isNotEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "log", "bases", "copies", "files", "checks"})
    void newer_objects_of_an_archive_are_neither_repaired_nor_pruned(String kind) throws Exception {
        String archive = "objects-" + kind;
        run(0, "archive run --once " + archive);
        for (Path object : contents(archive + "/" + kind).keySet()) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(object)).putInt(FORMAT_OFFSET, 2);
            int end = bytes.capacity() - Integer.BYTES;
            CRC32C checksum = new CRC32C();
            checksum.update(bytes.array(), 0, end);
            Files.write(object, bytes.putInt(end, (int) checksum.getValue()).array());
        }

        keeps(archive, 2, "archive show --verify " + archive);
        keeps(archive + "/" + kind, 2, "archive run --once --keep=1s " + archive);
        if (kind.equals("archive")) {
            Path home = Files.createDirectories(directory.resolve("idle/standby"));
            Files.writeString(home.resolve("standby.properties"), "format=1\npiece=0\nstamp=0\ncomplete=0\n");
            keeps(archive, 2, "standby promote " + archive + NEW_MEMBER + "idle");
        }
    }

    @Test
    void a_newer_standby_directory_is_kept() throws Exception {
        Path home = Files.createDirectories(directory.resolve("next-standby/standby"));
        Files.writeString(home.resolve("standby.properties"), "format=2\n");

        keeps("next-standby", 2, "standby run newer-log --data-dir=next-standby");
        keeps("next-standby", 2, "standby promote" + NEW_MEMBER + "next-standby");
    }

    @Test
    void a_directory_with_a_newer_member_file_is_kept() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("next")).resolve("member.properties"), "format=3\n");

        keeps("next", 6, "snapshot salvage --data-dir=next");
        keeps(
                "next",
                6,
                "member relocate --data-dir=next --peers=n1=" + member.httpEndpoint() + "/" + member.endpoint());
        keeps("next", 6, "snapshot restore newer.backup --keep-own" + NEW_MEMBER + "next");
    }

    @Test
    void a_newer_data_directory_is_neither_salvaged_nor_started_and_remains_usable() throws Exception {
        String salvage = "snapshot salvage salvaged --data-dir=cluster/n1/data";
        // The log of a running member is replayed, whereas the store of a stopped one is opened.
        asksForUpgrade(6, salvage);
        member.stop();
        try {
            keeps("cluster/n1/data", 6, salvage);
            Files.writeString(
                    kvctl.cluster().resolve("cluster.properties"),
                    "cluster.id=local\nnodes=1\nbase.port=" + member.clientPort());
            asksForUpgrade(6, "up --dir=cluster");
        } finally {
            member.start().awaitReady();
        }
        assertThat(run(0, "get key").out()).startsWith("new");
    }

    private static void keeps(String path, int exitCode, String command) throws IOException {
        Map<Path, Integer> before = contents(path);
        asksForUpgrade(exitCode, command);
        assertThat(contents(path)).as(command).isNotEmpty().isEqualTo(before);
    }

    private static void asksForUpgrade(int exitCode, String command) throws IOException {
        assertThat(run(exitCode, command).err())
                .as(command)
                .contains("has format", "upgrade kvctl")
                .doesNotContain("Exception", "do not rely", "use another backup", "aside", "is lost");
    }

    private static RealKvctl.Run run(int exitCode, String command) throws IOException {
        return kvctl.here(command.split(" ")).expect(exitCode);
    }

    private static List<String> backups(String suffix) throws IOException {
        return contents("backups").keySet().stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(suffix))
                .toList();
    }

    private static Map<Path, Integer> contents(String path) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve(path))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
