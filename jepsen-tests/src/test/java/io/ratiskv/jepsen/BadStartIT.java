package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A member that must not start logs the reason and exits. */
class BadStartIT {
    private static final int FAULT = 1;
    private static final int BAD_CONFIGURATION = 2;
    private static final int NO_PORT = 3;
    private static final int BAD_DATA_DIRECTORY = 4;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start(Scenario.spec("bad-start"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void startup_fails_on_the_data_directory_of_another_member_and_names_the_member_and_the_directory() {
        Member member = stopped();
        String own = member.dataDirectory().toString();
        Member other =
                cluster.members().stream().filter(m -> m != member).findFirst().orElseThrow();
        other.kill();
        member.set("member.data-directory", other.dataDirectory().toString());
        assertRefused(
                member, BAD_DATA_DIRECTORY, other.id(), other.dataDirectory().toString());
        member.set("member.data-directory", own);
        other.start();
        cluster.awaitServing(other, TIMEOUT);
    }

    @Test
    void startup_fails_on_the_data_directory_of_another_cluster_and_names_both_cluster_ids() {
        Member member = stopped();
        member.set("cluster.id", "elsewhere");
        assertRefused(member, BAD_DATA_DIRECTORY, "elsewhere", cluster.clusterId());
        member.set("cluster.id", cluster.clusterId());
    }

    @Test
    void startup_fails_on_a_data_directory_in_use_and_names_the_directory() {
        Member running = cluster.awaitLeader(TIMEOUT);
        try (Member twin = running.twin(FreePorts.free())) {
            assertRefused(twin, BAD_DATA_DIRECTORY, running.dataDirectory().toString());
        }
        cluster.awaitServing(running, TIMEOUT);
    }

    @Test
    void startup_fails_on_a_client_port_in_use_and_names_the_port() throws IOException {
        Member member = stopped();
        try (ServerSocket taken = new ServerSocket(member.clientPort(), 1, InetAddress.getLoopbackAddress())) {
            assertRefused(member, NO_PORT, Integer.toString(taken.getLocalPort()));
        }
    }

    @Test
    void startup_fails_on_a_raft_port_in_use_and_names_the_port() throws IOException {
        Member member = stopped();
        try (ServerSocket taken = new ServerSocket(member.raftPort(), 1, InetAddress.getLoopbackAddress())) {
            assertRefused(member, NO_PORT, Integer.toString(taken.getLocalPort()));
        }
    }

    @Test
    void startup_fails_on_an_unknown_setting_and_names_the_setting() {
        Member member = stopped();
        ServerCommand command = member.command();
        member.set("raft.elektion", "1s");
        assertRefused(member, BAD_CONFIGURATION, "raft.elektion");
        member.startNextAs(command);
    }

    @Test
    void a_native_library_that_fails_to_load_is_not_reported_as_damaged_data() throws IOException {
        Member member = stopped();
        ServerCommand command = member.command();
        List<String> flags = new ArrayList<>(command.jvmFlags());
        flags.removeIf(flag -> flag.startsWith("-Dratiskv.native-code="));
        // Where members of the tests unpack it.
        Path home = member.dataDirectory().resolveSibling("librocksdbjni-linux64.so");
        Path inTheWay = Files.createDirectories(home.resolve("in-the-way"));
        member.startNextAs(new ServerCommand(command.mainClass(), flags, command.arguments(), command.classPath()));
        assertRefused(member, FAULT, "native library", "java.io.tmpdir", "was not touched");
        Files.delete(inTheWay);
        Files.delete(home);
        member.startNextAs(command);
    }

    /** One that does not run; two are enough for the others. Tests leave it stopped, with its own settings. */
    private static Member stopped() {
        return cluster.members().stream()
                .filter(m -> !m.process().isAlive())
                .findFirst()
                .orElseGet(() -> {
                    Member member = cluster.follower();
                    member.kill();
                    return member;
                });
    }

    private static void assertRefused(Member member, int exitCode, String... named) {
        int before = member.process().log().length();
        member.start();
        assertThat(member.process().awaitExit(TIMEOUT)).hasValue(exitCode);
        String output = member.process().log().substring(before);
        // After our own note of the command line, which names everything.
        assertThat(output.substring(output.indexOf('\n'))).contains(named).doesNotContain("\tat ");
    }
}
