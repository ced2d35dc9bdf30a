package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.session.Console;
import io.ratiskv.client.Delete;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the output of {@code kvctl watch} during concurrent changes. The script 'watch' has the single-threaded cases.
 */
final class WatchCommandTest {
    private final MemoryKv db = new MemoryKv();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private CompletableFuture<Integer> kvctl(String... arguments) {
        Console console = TestConsole.of(directory, out, err);
        return CompletableFuture.supplyAsync(() -> Kvctl.run(console, access -> db, arguments));
    }

    @Test
    void a_watch_prints_the_snapshot_and_then_each_change_as_it_happens() {
        db.put("k1", "1");
        db.put("k2", "2");
        CompletableFuture<Integer> run = kvctl("watch", "k", "--prefix", "--snapshot", "--events", "2", "-o", "json");
        await().until(() -> out.toString(UTF_8).contains("SNAPSHOT_END"));
        db.put("k1", "changed");
        await().until(() -> out.toString(UTF_8).contains("changed"));
        assertThat(run).isNotDone();
        db.delete("k2");
        assertThat(run.join()).isZero();
        assertThat(out.toString(UTF_8).lines())
                .containsExactly(
                        "{\"revision\":2,\"type\":\"SNAPSHOT\",\"key\":\"k1\",\"value\":\"1\",\"createRevision\":2,\"version\":1}",
                        "{\"revision\":3,\"type\":\"SNAPSHOT\",\"key\":\"k2\",\"value\":\"2\",\"createRevision\":3,\"version\":1}",
                        "{\"revision\":3,\"type\":\"SNAPSHOT_END\"}",
                        "{\"revision\":4,\"type\":\"PUT\",\"key\":\"k1\",\"value\":\"changed\",\"createRevision\":2,\"version\":2}",
                        "{\"revision\":5,\"type\":\"DELETE\",\"key\":\"k2\"}");
    }

    @Test
    void a_watch_from_a_compacted_revision_resets_to_the_current_state_and_reports_deleted_keys() {
        db.put("gone", "1");
        db.txn(Txn.of(Delete.key("gone"), Put.of("k1", "2")));
        db.store().compact();
        CompletableFuture<Integer> run = kvctl("watch", "--all", "--from-revision", "2", "--reset", "--events", "1");
        await().until(() -> out.toString(UTF_8).contains("gone"));
        db.put("k1", "3");
        assertThat(run.join()).isZero();
        assertThat(out.toString(UTF_8).lines())
                .containsExactly("3\tRESET\tk1\t2", "3\tDELETE\tgone\t", "4\tPUT\tk1\t3");
        assertThat(err.toString(UTF_8)).contains("were compacted (up to revision 3)");

        assertThat(kvctl("watch", "--all", "--from-revision", "2", "--no-reset").join())
                .isEqualTo(5);
        assertThat(kvctl("watch", "--all", "--from-revision", "2", "--events", "1"))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(5);
        assertThat(err.toString(UTF_8)).contains("with --reset, kvctl continues");
    }

    @Test
    void a_watch_exits_as_unavailable_when_its_client_is_closed() {
        CompletableFuture<Integer> run = kvctl("watch", "k", "--progress");
        await().until(() -> out.toString(UTF_8).contains("PROGRESS"));
        db.close();
        assertThat(run.join()).isEqualTo(3);
    }
}
