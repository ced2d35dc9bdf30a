package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.Console;
import io.ratiskv.client.Admin;
import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.WatchList;
import io.ratiskv.client.WatchStatus;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl watch list} with a member that has more watches than fit into its response. */
final class WatchListTest {
    private static final WatchStatus WATCH =
            new WatchStatus("127.0.0.1:5", "me", "orders", KeyRange.all(), 7, 0, true, false, 3, 30, 0, 65_536, 0);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    /** One member, which has two more watches than it shows. */
    private static final class Crowded extends MemoryKv {
        @Override
        public AsyncKvClient async() {
            AsyncAdmin admin =
                    only(AsyncAdmin.class, "status", arguments -> CompletableFuture.completedFuture(status()));
            return only(AsyncKvClient.class, "admin", arguments -> admin);
        }

        @Override
        public Admin admin() {
            return only(Admin.class, "watches", arguments -> new WatchList(List.of(WATCH), 2));
        }

        private static MemberStatus status() {
            return new MemberStatus(
                    "c",
                    "m1",
                    "1",
                    MemberRole.LEADER,
                    1,
                    "m1",
                    1,
                    1,
                    7,
                    1,
                    0,
                    0,
                    0,
                    0,
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ZERO,
                    List.of(),
                    List.of(),
                    new MemberSpace(MemberSpace.Level.ROOMY, MemberSpace.Level.ROOMY, 0, 0, 0, 0),
                    OptionalLong.empty(),
                    List.of(),
                    History.UNKNOWN,
                    List.of());
        }
    }

    private int kvctl(String... arguments) {
        Console console = TestConsole.of(directory, out, err);
        return Kvctl.run(console, access -> new Crowded(), arguments);
    }

    @Test
    void the_table_output_reports_how_many_watches_a_member_omitted() {
        assertThat(kvctl("watch", "list")).isZero();
        assertThat(out.toString(UTF_8).lines()).hasSize(2);
        assertThat(err.toString(UTF_8)).contains("m1 has 2 more");
    }

    @Test
    void the_json_output_includes_the_number_of_omitted_watches() {
        assertThat(kvctl("watch", "list", "-o", "json")).isZero();
        assertThat(out.toString(UTF_8))
                .contains("\"name\":\"orders\"")
                .endsWith("],\"leftOut\":2}" + System.lineSeparator());
    }
}
