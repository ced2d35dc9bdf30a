package io.ratiskv.cli.health;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members in this JVM, of which one has a wrong row or a different hash. */
final class MembersDifferIT {
    private static final String NO_PAUSE = "--compare.rows-pause=0s";
    private static final String OUTVOTED = "ratiskv_compare_outvoted_state";
    private static final String UNDECIDED = "ratiskv_compare_undecided_state";
    private static final String INSTALLED = "ratiskv_raft_loaded_stores_total";

    @TempDir
    Path directory;

    private ScrapedMembers members;
    private KvClient db;

    @BeforeEach
    void start() throws Exception {
        members = new ScrapedMembers(directory);
        for (int i = 0; i < 3; i++) {
            members.start(i, NO_PAUSE);
        }
        db = KvClient.builder().endpoints(members.endpoints()).deadline(TIMEOUT).build();
        await().until(() -> members.total("ratiskv_member_ready_state") == 3);
        db.put("key", "value");
    }

    @AfterEach
    void stop() throws Exception {
        db.close(Duration.ZERO);
        members.close();
    }

    @Test
    void a_corrupt_row_is_detected_under_constant_writes_and_replacing_the_disk_clears_the_finding() throws Exception {
        int wrong = members.follower();
        await().until(() -> members.value(wrong, "ratiskv_mvcc_live_keys") == 1);
        members.stop(wrong);
        flipValue(wrong, "key");

        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    while (writing.get()) {
                        db.put("other", "value");
                    }
                },
                task -> new Thread(task, "writer").start());
        try {
            members.start(wrong, NO_PAUSE);
            awaitOutvoted(wrong);
        } finally {
            writing.set(false);
            writer.join();
        }
        assertNamed(wrong, "their stored rows differ");

        replaceDisk(wrong);
        members.start(wrong, NO_PAUSE);
        await().until(() -> members.total("ratiskv_member_ready_state") == 3 && members.total(OUTVOTED) == 0);
        assertThat(kvctl(0, "check", "--wait", TIMEOUT_TEXT)).contains("3 members are equal");
    }

    @Test
    void a_leader_with_a_different_hash_is_found_on_an_idle_cluster_and_steps_down() throws Exception {
        int wrong = members.leader();
        members.misapplyPuts(wrong);
        db.put("key", "again");

        awaitOutvoted(wrong);
        await().untilAsserted(() -> assertThat(members.leader()).isNotEqualTo(wrong));
        assertNamed(wrong, "their state hashes differ");
    }

    @Test
    void a_leader_whose_state_no_majority_confirms_sends_no_snapshot_to_an_empty_member() throws Exception {
        int empty = members.follower();
        replaceDisk(empty);
        members.misapplyPuts(members.leader());
        db.put("key", "again");
        await().until(() -> members.total(UNDECIDED) == 2);
        List<Integer> others = List.of((empty + 1) % 3, (empty + 2) % 3);
        others.forEach(member -> db.admin().snapshot(members.endpoint(member)));
        assertThat(kvctl(1, "doctor")).contains("no majority agrees");

        members.start(empty, NO_PAUSE);
        await().until(() -> members.value(empty, INSTALLED) == 1);
        await().during(Duration.ofSeconds(6)).until(() -> members.value(empty, INSTALLED) == 1);

        // The operator overrides the refusal.
        for (int member : others) {
            members.stop(member);
            members.start(member, "--compare.enabled=false");
        }
        await().until(() -> members.value(empty, INSTALLED) > 1);
    }

    @Test
    void doctor_names_old_data_that_contradicts_the_cluster_until_it_is_moved_away() throws Exception {
        int member = members.follower();
        members.stop(member);
        Path kept = Files.createDirectory(directory.resolve("n" + member).resolve("earlier.1"));
        Files.createFile(kept.resolve("contradicts-cluster"));
        members.start(member, NO_PAUSE);
        await().until(() -> members.total("ratiskv_member_ready_state") == 3);

        assertThat(kvctl(1, "doctor")).contains("earlier.1 may have the only copy");
        assertThat(members.total("ratiskv_member_kept_writes_state")).isEqualTo(1);

        Files.move(kept, directory.resolve("saved"));
        await().until(() -> members.total("ratiskv_member_kept_writes_state") == 0);
    }

    private void awaitOutvoted(int member) {
        await().until(() -> members.total(OUTVOTED + "{peer=\"n" + member + "\"}") == 3);
    }

    private void assertNamed(int wrong, String what) throws IOException {
        assertThat(members.total(OUTVOTED)).isEqualTo(3);
        assertThat(members.page(wrong, "/readyz")).contains("[-] comparison");
        for (String output : List.of(kvctl(1, "doctor"), kvctl(1, "check", "--wait", TIMEOUT_TEXT))) {
            assertThat(output).contains("n" + wrong + " differs from the majority", what);
        }
    }

    private void flipValue(int member, String key) {
        Path store = directory.resolve("n" + member).resolve("store");
        try (RocksStore rows = RocksStore.open(store, StateLimits.defaults().store(), LogFormat.VERSION)) {
            byte[] row = Objects.requireNonNull(rows.get(Family.LATEST, key.getBytes(UTF_8)));
            row[row.length - 1] ^= 1;
            StoreBatch batch = rows.newBatch();
            batch.put(Family.LATEST, key.getBytes(UTF_8), row);
            rows.write(batch);
        }
    }

    private void replaceDisk(int member) throws IOException, InterruptedException {
        members.stop(member);
        Files.move(directory.resolve("n" + member), directory.resolve("replaced"));
    }

    /** Returns everything that the command prints. */
    private String kvctl(int exitCode, String... arguments) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Map<String, String> environment = Map.of(
                "HOME", directory.toString(),
                "KVCTL_TIMEOUT", TIMEOUT_TEXT,
                "KVCTL_ENDPOINTS", String.join(",", members.endpoints()));
        int exited = Kvctl.run(
                TestConsole.of(directory, environment, "", printed, printed), ClientFactory.OVER_NETWORK, arguments);
        assertThat(exited).as(printed.toString(UTF_8)).isEqualTo(exitCode);
        return printed.toString(UTF_8);
    }
}
