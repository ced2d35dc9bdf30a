package io.ratiskv.cli;

import static io.ratiskv.cli.RealKvctl.withLongElectionTimeouts;
import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests local clusters with real member processes and real data. */
final class LocalClusterIT {
    private static final Pattern KEPT_CLASSES = Pattern.compile("-XX:SharedArchiveFile=([^\\x00]+)");

    @TempDir
    Path directory;

    private RealKvctl kvctl;

    @BeforeEach
    void find_ports() throws IOException {
        kvctl = new RealKvctl(directory);
    }

    @AfterEach
    void stop_members() throws IOException, InterruptedException {
        if (Files.exists(kvctl.cluster().resolve("cluster.properties"))) {
            kvctl.here("down", "--wipe").expect(0);
        }
    }

    // Over a minute. Run it when kv-client/examples/time-zones/run changes: no other test runs that script.
    @Test
    @Tag("soak")
    void the_demo_on_real_data_loses_nothing_when_the_leader_is_killed() throws Exception {
        Path out = directory.resolve("demo.out");
        Path err = directory.resolve("demo.err");
        Path script = RealKvctl.ROOT.resolve("kv-client/examples/time-zones/run");
        Process demo = kvctl.start(List.of(script.toString()), out, err);
        assertThat(demo.waitFor(8, java.util.concurrent.TimeUnit.MINUTES)).isTrue();
        assertThat(demo.exitValue()).as(() -> read(out) + read(err)).isZero();
        assertThat(read(out)).contains("247 countries, 418 zones", "No data was lost.");
        assertThat(read(err)).contains("3 members are equal");
    }

    @Test
    void up_keeps_the_data_and_restarts_dead_members_and_top_and_doctor_show_which_members_are_up() throws Exception {
        String[] create = withLongElectionTimeouts("up", "--nodes=3", "--base-port=" + kvctl.basePort());
        assertThat(kvctl.here(create).expect(0).err())
                .contains("http://127.0.0.1:" + (kvctl.basePort() + 200) + "/metrics");
        kvctl.here("put", "a", "1").expect(0);
        topAndDoctorSeeThree();
        assertThat(up("3").err()).contains("already running");
        assertThat(kvctl.here("up", "--nodes", "1").expect(2).err()).contains("has 3 members, not 1");
        kvctl.here("kill", "n2").expect(0);
        // On a busy machine, a refused connection may take a while to be noticed. Until then the request times out.
        await().untilAsserted(
                        () -> assertThat(kvctl.here("status").expect(1).out()).contains("unreachable"));
        assertThat(kvctl.here("doctor").expect(1).out())
                .contains("n2", "does not respond", "only 2 of 3 members respond", "restart it");
        assertThat(kvctl.here("top", "--once", "--timeout", TIMEOUT_TEXT)
                        .expect(0)
                        .out())
                .containsAnyOf("unreachable", "no answer");
        assertThat(up("3").err()).contains("starting n2");
        try (Stream<Path> files = Files.walk(kvctl.cluster())) {
            assertThat(files.filter(file -> file.toString().contains("librocksdbjni")))
                    .as("native code is unpacked once, and not left in the temporary directory by whoever is killed")
                    .hasSize(1);
        }
        assertThat(kvctl.here("snapshot", "take").expect(0).out()).contains("n1", "n2", "n3");
        kvctl.here("check").expect(0);
        assertThat(kvctl.here("down").expect(0).out()).contains("n1 stopped", "n2 stopped", "n3 stopped");
        assertThat(kvctl.here("get", "a", "--timeout", "2s").expect(3).err()).contains("kvctl status");
        assertThat(kvctl.here("status").expect(3).err()).contains("no member is running; start them with 'kvctl up'");
        up("3");
        assertThat(kvctl.here("get", "a").expect(0).out()).isEqualTo("1\n");
        for (String member : List.of("n1", "n2", "n3")) {
            String pid = Files.readString(kvctl.cluster().resolve(member).resolve("pid"));
            Path process = Path.of("/proc", pid.split(" ")[0]);
            assertThat(process.resolve("maps"))
                    .as("native code in the memory of %s", member)
                    .content()
                    .contains("/native-code/");
            // Not every JVM supports class archives.
            Matcher classes = KEPT_CLASSES.matcher(Files.readString(process.resolve("cmdline")));
            if (classes.find()) {
                assertThat(process.resolve("maps"))
                        .as("kept classes in the memory of %s", member)
                        .content()
                        .contains(classes.group(1));
            }
        }
        assertThat(kvctl.here("get", "b").expect(1).err()).contains("no such key: b");
        assertThat(kvctl.here("get", "a", "--rev", "1000000").expect(5).err()).contains("current revision");
        upWarnsOfARemovedMember();
    }

    private void upWarnsOfARemovedMember() throws Exception {
        assertThat(up("3").err()).doesNotContain("removed");
        await().untilAsserted(() -> kvctl.here("member", "remove", "n3").expect(0));
        await().untilAsserted(() -> assertThat(up("3").err())
                .contains(
                        "starting n3",
                        "n3 has been removed",
                        "kvctl member add n3 --raft=127.0.0.1:" + (kvctl.basePort() + 102)));
    }

    private void topAndDoctorSeeThree() throws Exception {
        String top = kvctl.here("top", "--once", "--timeout", TIMEOUT_TEXT, "-o", "json")
                .expect(0)
                .out();
        assertThat(top)
                .contains("\"member\":\"n1\"", "\"member\":\"n2\"", "\"member\":\"n3\"", "\"role\":\"leader\"")
                .containsPattern("\"lag\":[0-9]+")
                .containsPattern("\"free\":[1-9][0-9]+");
        // The machine of the test may have a slow disk or few open files: only such findings are allowed.
        assertThat(kvctl.here("doctor", "-o", "json").out())
                .contains("\"members\":3")
                .doesNotContain("\"severity\":\"critical\"")
                .doesNotContain("serves no metrics");
    }

    @Test
    void up_reports_a_port_in_use_and_starts_no_member() throws Exception {
        try (ServerSocket taken = new ServerSocket(kvctl.basePort() + 1, 1, InetAddress.getLoopbackAddress())) {
            RealKvctl.Run up = kvctl.here("up", "--base-port", Integer.toString(kvctl.basePort()))
                    .expect(6);
            assertThat(up.err()).contains("port " + taken.getLocalPort() + " (client port of n2) is in use");
            assertThat(kvctl.here("get", "a", "--timeout", "100ms").err())
                    .contains("goes to another process at 127.0.0.1:" + taken.getLocalPort());
            assertThat(kvctl.here("down").expect(0).out()).contains("no member of");
        }
    }

    @Test
    void a_member_that_cannot_start_is_shown_with_the_end_of_its_log_and_starts_without_the_bad_setting()
            throws Exception {
        RealKvctl.Run up = kvctl.here(
                        "up",
                        "--nodes",
                        "1",
                        "--base-port",
                        Integer.toString(kvctl.basePort()),
                        "--set",
                        "no.such.setting=1")
                .expect(6);
        assertThat(up.err()).contains("member n1 has exited", "no.such.setting");
        up("1");
    }

    private RealKvctl.Run up(String nodes) throws IOException {
        return kvctl.here("up", "--nodes", nodes, "--base-port", Integer.toString(kvctl.basePort()))
                .expect(0);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
