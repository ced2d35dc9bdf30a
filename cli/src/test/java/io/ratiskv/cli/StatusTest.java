package io.ratiskv.cli;

import static io.ratiskv.client.MemberRole.CANDIDATE;
import static io.ratiskv.client.MemberRole.FOLLOWER;
import static io.ratiskv.client.MemberRole.LEADER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code kvctl status} reports when members do not respond or there is no leader. */
final class StatusTest {
    private static final String THREE = "127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private int kvctl(ClientFactory clients, String endpoints, String... arguments) {
        out.reset();
        err.reset();
        Console console = TestConsole.of(
                directory,
                endpoints.isEmpty()
                        ? Map.of("HOME", directory.toString())
                        : Map.of("HOME", directory.toString(), "KVCTL_ENDPOINTS", endpoints),
                "",
                out,
                err);
        return Kvctl.run(console, clients, arguments);
    }

    private int status(Object leader, Object... states) {
        return kvctl(access -> new FakeMembers((String) leader, states), THREE, "status");
    }

    private String notes() {
        return err.toString(UTF_8);
    }

    @Test
    void a_healthy_cluster_needs_no_words() {
        assertThat(status("n1", LEADER, FOLLOWER, FOLLOWER)).isZero();
        assertThat(notes()).isEmpty();
    }

    @Test
    void a_member_that_is_late_is_not_called_unreachable_and_one_that_is_gone_is() {
        assertThat(status("n1", LEADER, FakeMembers.LATE, FakeMembers.REFUSED)).isEqualTo(1);
        assertThat(out.toString(UTF_8)).containsPattern("n2 .*no answer").containsPattern("n3 .*unreachable");
        assertThat(notes())
                .contains("127.0.0.1:7102 did not respond in time: it may be busy")
                .contains("127.0.0.1:7103 does not respond: cannot connect: Connection refused")
                .doesNotContain("leader", "kvctl up");
    }

    @Test
    void programs_find_every_silent_member_by_its_role_and_why_it_is_silent_beside_it() {
        ClientFactory clients = access -> new FakeMembers("n1", LEADER, FakeMembers.LATE, FakeMembers.REFUSED);
        for (String[] command : List.of(new String[] {"status"}, new String[] {"member", "list"})) {
            assertThat(kvctl(
                            clients,
                            THREE,
                            Stream.concat(Stream.of(command), Stream.of("-o", "json"))
                                    .toArray(String[]::new)))
                    .isEqualTo(1);
            assertThat(out.toString(UTF_8))
                    .containsPattern("n1.*\"role\":\"leader\".*\"answer\":\"yes\"")
                    .containsPattern("n2.*\"role\":\"unreachable\".*\"answer\":\"late\"")
                    .containsPattern("n3.*\"role\":\"unreachable\".*\"answer\":\"no\"");
        }
    }

    @Test
    void a_leader_that_is_late_still_leads() {
        assertThat(status("n1", FakeMembers.LATE, FOLLOWER, FOLLOWER)).isEqualTo(1);
        assertThat(notes())
                .contains("n1 is the leader according to the other members, but did not respond in time")
                .doesNotContain("wait");
    }

    @Test
    void without_a_leader_it_says_how_many_are_missing_or_that_an_election_is_due() {
        status("", FakeMembers.REFUSED, FakeMembers.REFUSED, CANDIDATE);
        assertThat(notes())
                .contains("1 of 3 members respond")
                .contains("are blocked until 2 members can reach each other");
        status("", FakeMembers.REFUSED, FakeMembers.LATE, CANDIDATE);
        assertThat(notes())
                .contains("1 of 3 members respond and know of no leader")
                .doesNotContain("blocked");
        status("", FOLLOWER, FOLLOWER, CANDIDATE);
        assertThat(notes()).contains("blocked until one is elected").doesNotContain("are blocked until 2");
        status("n1", FakeMembers.REFUSED, FOLLOWER, FOLLOWER);
        assertThat(notes()).contains("blocked until one is elected");
    }

    @Test
    void up_is_advised_only_for_the_cluster_that_it_made_and_only_if_no_member_runs() throws IOException {
        Object[] gone = {FakeMembers.REFUSED, FakeMembers.REFUSED, FakeMembers.REFUSED};
        assertThat(status("", gone)).isEqualTo(3);
        assertThat(notes()).contains("no member is reachable").doesNotContain("kvctl up");
        assertThat(status("", FakeMembers.REFUSED, FakeMembers.LATE, FakeMembers.REFUSED))
                .isEqualTo(3);
        assertThat(notes()).contains("they may still be running").doesNotContain("kvctl up");

        Files.createDirectories(directory.resolve(".ratis-kv"));
        Files.writeString(
                directory.resolve(".ratis-kv/cluster.properties"), "cluster.id=local\nnodes=3\nbase.port=7101\n");
        ClientFactory allGone = access -> new FakeMembers("", gone);
        assertThat(kvctl(allGone, "", "status")).isEqualTo(3);
        assertThat(notes()).contains("no member is running; start them with 'kvctl up'");
        assertThat(kvctl(allGone, "127.0.0.1:9101", "status")).isEqualTo(3);
        assertThat(notes()).doesNotContain("kvctl up");
    }

    @Test
    void a_stopped_process_accepts_and_keeps_silent_and_a_closed_port_refuses() throws IOException {
        ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        closed.close();
        String refuses = "127.0.0.1:" + closed.getLocalPort();
        assertThat(kvctl(ClientFactory.OVER_NETWORK, refuses, "status", "--timeout", "1m"))
                .isEqualTo(3);
        assertThat(out.toString(UTF_8)).as(notes()).containsPattern(refuses + " +unreachable");
        try (ServerSocket stopped = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String accepts = "127.0.0.1:" + stopped.getLocalPort();
            assertThat(kvctl(ClientFactory.OVER_NETWORK, accepts, "status", "--timeout", "300ms"))
                    .isEqualTo(3);
            assertThat(out.toString(UTF_8)).as(notes()).containsPattern(accepts + " +no answer");
        }
    }

    @Test
    void snapshots_are_taken_by_those_that_are_named_or_by_all() {
        FakeMembers members = new FakeMembers("n1", LEADER, FOLLOWER, FakeMembers.REFUSED);
        ClientFactory clients = access -> members;
        assertThat(kvctl(clients, THREE, "snapshot", "take", "n2")).isZero();
        assertThat(members.snapshots).containsExactly("127.0.0.1:7102");
        assertThat(out.toString(UTF_8)).containsPattern("n2 +41");
        assertThat(kvctl(clients, THREE, "snapshot", "take")).isEqualTo(1);
        assertThat(members.snapshots).containsExactly("127.0.0.1:7102", "127.0.0.1:7101", "127.0.0.1:7102");
        assertThat(notes()).contains("n3 at 127.0.0.1:7103 does not respond");
        assertThat(kvctl(clients, THREE, "snapshot", "take", "n9")).isEqualTo(2);
        assertThat(notes()).contains("unknown member n9; the members are n1, n2, n3");
    }
}
