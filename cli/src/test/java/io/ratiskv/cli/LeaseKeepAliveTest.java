package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl lease keep-alive} during cluster outages. */
final class LeaseKeepAliveTest {
    private final MemoryKv db = new MemoryKv();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private CompletableFuture<Integer> keepAlive() {
        Console console = TestConsole.of(directory, out, err);
        return CompletableFuture.supplyAsync(() -> Kvctl.run(console, access -> db, "lease", "keep-alive", "5"));
    }

    @Test
    @Tag("extended")
    @Tag("real-time")
    void keep_alive_survives_a_short_outage_and_reports_the_lease_as_lost_after_its_ttl() {
        db.leases().grantOnce(Duration.ofSeconds(2), 5);
        CompletableFuture<Integer> run = keepAlive();
        await().until(() -> answers() >= 1);
        db.cut(true);
        await().until(() -> err.toString(UTF_8).contains("lease 5 is at risk: no member responds"));
        long before = answers();
        db.cut(false);
        await().until(() -> answers() > before);
        assertThat(run).isNotDone();

        db.cut(true);
        assertThat(run.join()).isEqualTo(ExitCode.LOST);
        assertThat(err.toString(UTF_8)).contains("lease 5 is lost: the cluster did not respond for 2");
    }

    @Test
    void keep_alive_of_a_revoked_lease_exits_as_rejected() {
        db.leases().grantOnce(Duration.ofMillis(300), 5);
        CompletableFuture<Integer> run = keepAlive();
        await().until(() -> answers() >= 1);
        db.leases().revoke(5);
        assertThat(run.join()).isEqualTo(ExitCode.REJECTED);
    }

    private long answers() {
        return out.toString(UTF_8).lines().count();
    }
}
