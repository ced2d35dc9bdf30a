package io.ratiskv.cli;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static io.ratiskv.client.MemberRole.CANDIDATE;
import static io.ratiskv.client.MemberRole.FOLLOWER;
import static io.ratiskv.client.MemberRole.LEADER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.health.FakeMembers;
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
    void status_of_a_healthy_cluster_succeeds_without_notes() {
        assertThat(status("n1", LEADER, FOLLOWER, FOLLOWER)).isZero();
        assertThat(notes()).isEmpty();
    }

    @Test
    void status_distinguishes_a_member_that_times_out_from_an_unreachable_member() {
        assertThat(status("n1", LEADER, FakeMembers.LATE, FakeMembers.REFUSED)).isEqualTo(1);
        assertThat(out.toString(UTF_8)).containsPattern("n2 .*no answer").containsPattern("n3 .*unreachable");
        assertThat(notes())
                .contains("127.0.0.1:7102 did not respond in time: it may be busy")
                .contains("127.0.0.1:7103 does not respond: cannot connect: Connection refused")
                .doesNotContain("leader", "kvctl up");
    }

    @Test
    void member_list_does_not_take_another_process_of_the_same_name_for_the_member() {
        String endpoints = "127.0.0.1:7100," + THREE;
        ClientFactory down = access ->
                new FakeMembers("n1", LEADER, FOLLOWER, FakeMembers.REFUSED).withNamesake("n3", "127.0.0.1:7100");
        assertThat(kvctl(down, endpoints, "member", "list")).isEqualTo(1);
        assertThat(out.toString(UTF_8)).containsPattern("n3 .*unreachable");

        ClientFactory up =
                access -> new FakeMembers("n1", LEADER, FOLLOWER, FOLLOWER).withNamesake("n3", "127.0.0.1:7100");
        assertThat(kvctl(up, endpoints, "member", "list")).isZero();
        assertThat(out.toString(UTF_8)).containsPattern("n3 .*follower");
    }

    @Test
    void json_output_marks_unresponsive_members_as_unreachable_and_distinguishes_a_timeout_from_a_refusal() {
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
    void a_leader_that_times_out_is_still_reported_as_the_leader() {
        assertThat(status("n1", FakeMembers.LATE, FOLLOWER, FOLLOWER)).isEqualTo(1);
        assertThat(notes())
                .contains("n1 is the leader according to the other members, but did not respond in time")
                .doesNotContain("wait");
    }

    @Test
    void without_a_leader_status_reports_a_lost_quorum_or_a_pending_election() {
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
    void status_suggests_kvctl_up_only_for_a_local_cluster_with_no_running_member() throws IOException {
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
    void a_closed_port_is_shown_as_unreachable_and_an_unresponsive_port_as_no_answer() throws IOException {
        ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        closed.close();
        String refuses = "127.0.0.1:" + closed.getLocalPort();
        assertThat(kvctl(ClientFactory.OVER_NETWORK, refuses, "status", "--timeout", TIMEOUT_TEXT))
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
    void snapshot_take_addresses_the_named_members_or_all_members_by_default() {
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
