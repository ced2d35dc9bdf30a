package io.ratiskv.cli;

import static io.ratiskv.cli.RealKvctl.withLongElectionTimeouts;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ratiskv.protocol.platform.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Saves and restores backups as an operator would, with the launcher script, processes and files. */
@TestMethodOrder(OrderAnnotation.class)
class SnapshotIT {
    @TempDir
    static Path directory;

    private static RealKvctl kvctl;

    @BeforeAll
    static void start_a_member() throws Exception {
        kvctl = new RealKvctl(directory);
        up(kvctl.cluster(), "1");
    }

    @AfterAll
    static void stop_members() throws IOException {
        for (Path cluster : List.of(kvctl.cluster(), directory.resolve("restored"))) {
            if (Files.exists(cluster.resolve("cluster.properties"))) {
                kvctl.here("down", "--wipe", "--dir", cluster.toString()).expect(0);
            }
        }
    }

    @Test
    @Order(1)
    void a_backup_is_written_to_standard_output_and_a_full_target_is_an_error() throws Exception {
        List<String> save = List.of(RealKvctl.ROOT.resolve("bin/kvctl").toString(), "snapshot", "save", "-");
        Path piped = directory.resolve("piped.backup");
        Path err = directory.resolve("piped.err");

        assertThat(kvctl.start(save, piped, err)
                        .onExit()
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .exitValue())
                .isZero();
        assertThat(kvctl.here("snapshot", "verify", piped.toString(), "--checksums-only")
                        .expect(0)
                        .out())
                .startsWith("good: ");

        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full));
        assertThat(kvctl.start(save, full, err)
                        .onExit()
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .exitValue())
                .isEqualTo(6);
        assertThat(err).content().contains("the backup is incomplete");
    }

    @Test
    @Order(1)
    void a_salvaged_backup_is_written_to_standard_output_and_leaves_no_file() throws Exception {
        Path work = Files.createDirectory(directory.resolve("work"));
        Path piped = directory.resolve("salvaged.backup");
        List<String> salvage = List.of(
                RealKvctl.ROOT.resolve("bin/kvctl").toString(),
                "snapshot",
                "salvage",
                "-",
                "--data-dir=" + kvctl.cluster().resolve("n1/data"),
                "--work=" + work);

        assertThat(kvctl.start(salvage, piped, directory.resolve("salvaged.err"))
                        .onExit()
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .exitValue())
                .isZero();

        kvctl.here("snapshot", "verify", piped.toString(), "--checksums-only").expect(0);
        assertThat(work).isEmptyDirectory();
    }

    /** Stops the member. */
    @Test
    @Order(2)
    void a_backup_of_one_member_is_saved_verified_and_restored_as_a_cluster_of_three() throws Exception {
        kvctl.here("put", "kept", "yes").expect(0);
        String file = directory.resolve("monday.backup").toString();

        assertThat(kvctl.run("snapshot", "save", file).expect(0).out())
                .contains("saved")
                .contains("2 keys");
        assertThat(kvctl.here("snapshot", "inspect", file, "-o", "json")
                        .expect(0)
                        .out())
                .contains("\"revision\":5", "\"keys\":2", "\"stateHash\"");
        assertThat(kvctl.here("snapshot", "verify", file).expect(0).out()).startsWith("good: ");
        assertThat(kvctl.here("snapshot", "verify", file, "--checksums-only")
                        .expect(0)
                        .out())
                .startsWith("good: ");
        assertThat(kvctl.here("snapshot", "save", file).expect(6).err()).contains("never overwrites");

        refusals(file);

        kvctl.here("down").expect(0);
        Path restored = directory.resolve("restored");
        String[] restore = {
            "snapshot", "restore", file, "--dir", restored.toString(), "--base-port", "" + kvctl.basePort()
        };
        RealKvctl.Run done = kvctl.run(restore).expect(0);
        assertThat(done.out()).contains("members n1, n2, n3");
        assertThat(done.err()).contains("kvctl restore accept");
        assertThat(kvctl.here(append(restore, "--paused")).expect(2).err()).contains("a restore creates a new one");
        up(restored, "3");
        String endpoints = "127.0.0.1:" + kvctl.basePort() + ",127.0.0.1:" + (kvctl.basePort() + 1);
        assertThat(kvctl.here("get", "kept", "--endpoints", endpoints).expect(0).out())
                .contains("yes");
        assertThat(kvctl.here("put", "kept", "on", "-o", "json", "--endpoints", endpoints)
                        .expect(0)
                        .out())
                .containsPattern("\"revision\":[0-9]{16}\\b");
        kvctl.here("check", "--endpoints", endpoints).expect(0);
        assertThat(kvctl.here("restore", "accept", "--endpoints", endpoints)
                        .expect(0)
                        .out())
                .contains("messages are delivered again");
        String lost = directory.resolve("backups").toString();
        FileTrees.delete(Path.of(lost));
        kvctl.here("snapshot", "schedule", "--once", "--checksums-only", "--directory", lost, "--endpoints", endpoints)
                .expect(0);
    }

    private void refusals(String file) throws IOException {
        String live = kvctl.cluster().resolve("n1").resolve("data").toString();
        assertThat(kvctl.here(
                                "snapshot",
                                "restore",
                                file,
                                "--data-dir",
                                live,
                                "--member",
                                "n1",
                                "--new-cluster-id",
                                "x")
                        .expect(6)
                        .err())
                .contains("in use by a running member")
                .contains("Restore into an empty directory");
        assertThat(kvctl.here(
                                "snapshot",
                                "restore",
                                file,
                                "--data-dir",
                                directory.resolve("n").toString())
                        .expect(2)
                        .err())
                .contains("requires --member and --new-cluster-id");
        String cluster = Files.readAllLines(kvctl.cluster().resolve("cluster.properties")).stream()
                .filter(line -> line.startsWith("cluster.id="))
                .map(line -> line.substring("cluster.id=".length()))
                .findFirst()
                .orElseThrow();
        assertThat(kvctl.here(
                                "snapshot",
                                "restore",
                                file,
                                "--data-dir",
                                directory.resolve("n").toString(),
                                "--member",
                                "n1",
                                "--new-cluster-id",
                                cluster)
                        .expect(2)
                        .err())
                .contains("--same-cluster-id");

        byte[] bytes = Files.readAllBytes(Path.of(file));
        bytes[bytes.length / 2] ^= 4;
        String damaged = Files.write(directory.resolve("damaged.backup"), bytes).toString();
        assertThat(kvctl.here("snapshot", "verify", damaged).expect(1).err()).contains("does not match");
        assertThat(kvctl.here("snapshot", "verify", damaged, "--checksums-only")
                        .expect(1)
                        .err())
                .contains("does not match");
        assertThat(kvctl.here(
                                "snapshot",
                                "restore",
                                damaged,
                                "--dir",
                                directory.resolve("r").toString())
                        .expect(2)
                        .err())
                .contains("does not match");
        assertThat(directory.resolve("r").resolve("cluster.properties")).doesNotExist();

        String text = Files.writeString(directory.resolve("text"), "no backup").toString();
        assertThat(kvctl.here("snapshot", "inspect", text).expect(2).err()).contains("not a ratis-kv backup");
        assertThat(kvctl.here("snapshot", "inspect", "nothing").expect(2).err()).contains("there is no file");
        assertThat(kvctl.here(
                                "snapshot",
                                "save",
                                directory.resolve("unreachable").toString(),
                                "--endpoints",
                                "127.0.0.1:1",
                                "--timeout",
                                "1s")
                        .expect(3)
                        .err())
                .contains("127.0.0.1:1");
        assertThat(kvctl.here("snapshot", "save", directory.resolve("other").toString(), "--cluster-id", "another")
                        .expect(2)
                        .err())
                .contains("WRONG_CLUSTER");
    }

    @Test
    @Order(1)
    void scheduled_backups_are_verified_and_pruned_to_the_keep_count() throws Exception {
        Path backups = directory.resolve("backups");
        Path metrics = directory.resolve("kv.prom");
        String[] schedule = {
            "snapshot",
            "schedule",
            "--once",
            "--keep",
            "2",
            "--directory",
            backups.toString(),
            "--metrics",
            metrics.toString()
        };
        for (int i = 0; i < 3; i++) {
            kvctl.here("put", "count", "" + i).expect(0);
            kvctl.here(schedule).expect(0);
        }
        List<String> kept = names(backups);
        assertThat(kept).hasSize(2).allMatch(name -> name.matches("ratis-kv-local-.*-r[34]-h[0-9a-f]{16}\\.backup"));
        assertThat(metrics).content().contains("ratiskv_backup_last_attempt_good 1");
        for (String name : kept) {
            kvctl.here("snapshot", "verify", backups.resolve(name).toString(), "--checksums-only")
                    .expect(0);
        }

        assertThat(kvctl.here(append(schedule, "--timeout", "1s", "--endpoints", "127.0.0.1:1"))
                        .exitCode())
                .isEqualTo(3);
        assertThat(names(backups)).as("nothing is deleted when a backup fails").isEqualTo(kept);
        assertThat(metrics).content().contains("ratiskv_backup_last_attempt_good 0");

        Files.move(backups, directory.resolve("unmounted"));
        assertThat(kvctl.here(schedule).expect(6).err()).contains("is mounted", "--create");
        assertThat(backups).doesNotExist();
        Files.createDirectory(backups);
        kvctl.here(schedule).expect(6);
        assertThat(names(backups)).isEmpty();
        kvctl.here(append(schedule, "--create", "--checksums-only")).expect(0);
        assertThat(names(backups)).hasSize(1);
    }

    private static void up(Path cluster, String nodes) throws IOException, InterruptedException {
        String[] up = {"up", "--dir", cluster.toString(), "--nodes", nodes, "--base-port", "" + kvctl.basePort()};
        kvctl.run(nodes.equals("1") ? up : withLongElectionTimeouts(up)).expect(0);
    }

    private static String[] append(String[] words, String... more) {
        return Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new);
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".backup"))
                    .sorted()
                    .toList();
        }
    }
}
