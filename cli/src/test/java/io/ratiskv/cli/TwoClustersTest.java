package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.History;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.OtherHistory;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What kvctl shows of histories, with members that all have the name n1 and lead. */
final class TwoClustersTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, MemberStatus> members = new LinkedHashMap<>();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"status", "check", "member list"})
    void a_command_fails_if_the_endpoints_have_different_histories(String command) {
        member("h:1", new History("aaaa", List.of(), false, History.Acceptance.ACCEPTED));
        member("h:2", new History("bbbb", List.of(), false, History.Acceptance.ACCEPTED));

        assertThat(kvctl(command)).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("two clusters have one name (history aaaa on n1; history bbbb on n1)");
    }

    @Test
    void status_fails_if_a_member_has_met_another_history() {
        member(
                "h:1",
                new History("aaaa", List.of(), false, History.Acceptance.ACCEPTED),
                new OtherHistory("n2", "bbbb"));

        assertThat(kvctl("status -o json")).isEqualTo(1);
        assertThat(out.toString(UTF_8)).contains("\"twoClusters\":true");
        assertThat(err.toString(UTF_8)).contains("history bbbb on n2");
    }

    @Test
    void a_member_without_a_history_is_no_second_cluster() {
        member("h:1", new History("aaaa", List.of(), true, History.Acceptance.ACCEPTED));
        member("h:2", History.UNKNOWN);

        assertThat(kvctl("status")).isZero();
    }

    @Test
    void status_shows_the_history_and_its_gaps() {
        History.Gap gap = new History.Gap(
                "aaaa", "shop", 17, Optional.of(Instant.EPOCH), Optional.of(Instant.ofEpochSecond(60)), 0);
        member("h:1", new History("bbbb", List.of(gap), false, History.Acceptance.ACCEPTED));

        assertThat(kvctl("status")).isZero();
        assertThat(out.toString(UTF_8).lines().map(String::strip))
                .satisfiesExactly(
                        heading -> assertThat(heading).endsWith("HISTORY"),
                        row -> assertThat(row).endsWith("bbbb"));
        assertThat(err.toString(UTF_8))
                .contains("restored at 1970-01-01T00:01:00Z from cluster shop, history aaaa, up to revision 17");

        assertThat(kvctl("status -o json")).isZero();
        assertThat(out.toString(UTF_8))
                .contains(
                        "\"history\":\"bbbb\",\"gaps\":[{\"cluster\":\"shop\",\"history\":\"aaaa\",\"lastRevision\":17");
    }

    private void member(String endpoint, History history, OtherHistory... others) {
        Duration none = Duration.ZERO;
        MemberSpace space = new MemberSpace(MemberSpace.Level.ROOMY, MemberSpace.Level.ROOMY, 0, 0, 0, 0);
        members.put(
                endpoint,
                new MemberStatus(
                        "shop",
                        "n1",
                        "1",
                        MemberRole.LEADER,
                        1,
                        "n1",
                        1,
                        1,
                        1,
                        1,
                        0,
                        0,
                        0,
                        0,
                        none,
                        none,
                        none,
                        none,
                        List.of(),
                        List.of(),
                        space,
                        OptionalLong.empty(),
                        List.of(),
                        history,
                        List.of(others)));
    }

    private int kvctl(String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.add("--endpoints=" + String.join(",", members.keySet()));
        return Kvctl.run(
                TestConsole.of(directory, out, err), access -> new Responding(), arguments.toArray(String[]::new));
    }

    private final class Responding extends MemoryKv {
        @Override
        public AsyncKvClient async() {
            AsyncAdmin admin = only(
                    AsyncAdmin.class,
                    "status",
                    arguments -> CompletableFuture.completedFuture(members.get((String) arguments[0])));
            return only(AsyncKvClient.class, "admin", arguments -> admin);
        }
    }
}
