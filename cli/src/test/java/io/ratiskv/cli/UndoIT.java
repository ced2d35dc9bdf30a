package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.text.Words;
import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kvctl undo} against one real member. */
@TestMethodOrder(OrderAnnotation.class)
final class UndoIT {
    private static final int QUOTA_BYTES = 64 << 20;
    private static final int VALUE_BYTES = 64 << 10;

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static EmbeddedMember member;
    private static KvClient db;
    private static String endpoint;

    @BeforeAll
    static void start_a_member() throws Exception {
        kvctl = new RealKvctl(directory);
        member = kvctl.embed("--storage.quota-bytes=" + QUOTA_BYTES);
        endpoint = member.endpoint();
        db = KvClient.builder().endpoints(endpoint).deadline(TIMEOUT).build();
    }

    @AfterAll
    static void stop_it() throws Exception {
        db.close();
        member.close();
    }

    @Test
    @Order(1)
    void undo_refuses_to_apply_a_period_with_mixed_changes_and_the_printed_command_applies_the_preview()
            throws Exception {
        db.put("a b/1", "one");
        db.put("a b/2", "two");
        db.put(Put.of("a b/leased", "x")
                .withLease(db.leases().grant(Duration.ofMinutes(5)).id()));
        long wrong = db.deleteRange(KeyRange.prefix("a b/")).revision();
        db.put("a b/2", "good");

        assertThat(run("undo 'a b/' --prefix --since 10m --apply").expect(2).err())
                .contains("nothing was changed", "--only-deletes");
        String preview =
                run("undo 'a b/' --prefix --since 10m --only-deletes").expect(1).out();
        assertThat(preview)
                .contains("would restore 1 key", "changed later", "attached to a lease")
                .doesNotContain("unknown");
        assertThat(db.get("a b/1")).isEmpty();

        String command = preview.substring(preview.indexOf("kvctl undo") + "kvctl ".length())
                .strip();
        assertThat(command)
                .isEqualTo("undo 'a b/' --prefix --only-deletes --revisions " + wrong + ".." + wrong + " --apply");
        assertThat(run(command).expect(1).out()).contains("restored 1 key");
        assertThat(run(command + " -o json").expect(1).out())
                .contains("\"restored\":0", "\"unchanged\":1", "\"skipped\":2");
        assertThat(db.range(Range.prefix("a b/")).entries())
                .extracting(entry -> entry.valueText())
                .containsExactly("one", "good");
        db.delete("a b/1");
        assertThat(run("undo 'a b/1' 'a b/2' --range --since 10m --only-deletes")
                        .out())
                .contains("kvctl undo 'a b/1' 'a b/2' --range --only-deletes --revisions ");
    }

    @Test
    @Order(2)
    void an_ambiguous_since_time_causes_a_warning_in_the_preview_and_is_rejected_with_apply() throws Exception {
        Instant within;
        do {
            long revision = db.put("busy", "v" + System.nanoTime()).revision();
            var span = db.admin().revisionTimes().spanOf(revision).orElseThrow();
            within = span.latest().isAfter(span.earliest()) ? span.latest() : null;
        } while (within == null);

        assertThat(run("undo busy --since " + within).expect(0).err()).contains("may be older than --since");
        run("undo busy --apply --since " + within).expect(2);
    }

    @Test
    @Order(3)
    void a_protected_key_needs_a_fence_and_compacted_history_is_explained() throws Exception {
        db.put("jobs/1", "v");
        long wrong = db.delete("jobs/1").revision();
        db.admin().protect(KeyRange.prefix("jobs/"));
        db.admin().compact(wrong - 1);

        assertThat(run("undo jobs/1 --apply --revisions " + wrong).expect(1).out())
                .contains("needs --fence");
        assertThat(run("undo jobs/1 --fence other/=1 --revisions " + wrong).out())
                .contains("needs --fence");
        FencedLock lock = FencedLock.of(db, "locks/jobs", Duration.ofMinutes(10));
        run("undo jobs/1 --apply --fence " + lock.lockAndGetFence() + " --revisions " + wrong)
                .expect(0);
        lock.unlock();
        assertThat(db.get("jobs/1")).isPresent();
        for (String window : List.of("--since 1h", "--revisions " + (wrong - 1))) {
            assertThat(run("undo jobs/1 " + window).expect(5).err())
                    .contains("only revisions from " + wrong + " on", "Changes after 20", "--source");
        }
        run("undo jobs/1 --revisions 999999").expect(5);
        assertThat(run("undo jobs/ --prefix --apply --source " + endpoint)
                        .expect(0)
                        .out())
                .contains("1 already as before");
    }

    @Test
    @Order(3)
    void a_preview_suggests_only_deletes_for_keys_that_were_created_and_deleted_in_its_revisions() throws Exception {
        long created = db.put("notes/1", "v").revision();
        String preview = "undo notes/1 --revisions " + created + ".."
                + db.delete("notes/1").revision();

        assertThat(run(preview).expect(0).err()).contains("--only-deletes");
        assertThat(run(preview + " --only-deletes").expect(0).out()).contains("would restore 1 key");
    }

    @Test
    @Order(4)
    void undo_restores_expiries_and_sums_but_no_expired_key() throws Exception {
        run("put ttl/deleted v --ttl 1h").expect(0);
        run("txn 'put ttl/permanent v; put ttl/untouched v ttl 8s; add ttl/sum 5 ttl 1h'")
                .expect(0);
        Instant deleted = expiry("ttl/deleted");
        Instant sum = expiry("ttl/sum");
        db.put(Put.of("ttl/cleared", "v").withTtl(Duration.ofHours(1)));
        long before = db.txn(Txn.of(
                        Put.of("ttl/gone", "v").withTtl(Duration.ofSeconds(8)),
                        Put.of("ttl/overwritten", "v").withTtl(Duration.ofSeconds(8))))
                .revision();
        Instant gone = expiry("ttl/gone");
        long wrong = db.txn(Txn.of(
                        Delete.key("ttl/deleted"),
                        Delete.key("ttl/gone"),
                        Put.of("ttl/overwritten", "v"),
                        Put.of("ttl/cleared", "v"),
                        Put.of("ttl/permanent", "v").withTtl(Duration.ofMillis(1)),
                        Add.of("ttl/sum", 2)))
                .revision();
        await().until(() -> Instant.now().isAfter(gone)
                && db.get("ttl/untouched").isEmpty()
                && db.get("ttl/permanent").isEmpty());
        long latest = db.range(Range.key("ttl/")).revision();

        assertThat(run("undo ttl/ --prefix --revisions " + (before + 1) + ".." + latest)
                        .out())
                .contains("--revisions " + wrong + ".." + wrong)
                .doesNotContain("untouched");
        assertThat(run("undo ttl/ --prefix --apply --revisions " + wrong)
                        .expect(1)
                        .out())
                .containsPattern("ttl/gone +skip .* has expired")
                .contains("restored 4 keys, deleted 1, skipped 1");
        assertThat(db.range(Range.prefix("ttl/")).entries())
                .map(entry -> entry.keyText() + "=" + entry.valueText() + " "
                        + entry.expiresAt().isPresent())
                .containsExactly("ttl/cleared=v true", "ttl/deleted=v true", "ttl/permanent=v false", "ttl/sum=5 true");
        assertThat(expiry("ttl/deleted")).isBetween(deleted, deleted.plusSeconds(60));
        assertThat(expiry("ttl/sum")).isBetween(sum, sum.plusSeconds(60));
    }

    @Test
    @Order(4)
    void a_key_keeps_its_expiry_through_cas_dump_and_load() throws Exception {
        db.put("kept/a", "v");
        run("cas kept/b 1 --absent --ttl 1h").expect(0);
        Instant expiry = expiry("kept/b");
        run("cas kept/b 2 --expect 1").expect(0);
        assertThat(run("range kept/ --prefix -o table").out()).contains("EXPIRES AT", expiry.toString());

        String past = "{\"key\":\"kept/c\",\"value\":\"\",\"expiresAt\":\"2001-01-01T00:00:00Z\"}\n";
        String dump = run("dump kept/").out().replace("\"keys\":2", "\"keys\":3");
        Path file = Files.writeString(directory.resolve("kept.dump"), past + dump);
        long deleted = db.deleteRange(KeyRange.prefix("kept/")).revision();

        assertThat(run("load " + file).expect(0).err()).contains("because they have expired: 1");
        assertThat(db.range(Range.prefix("kept/").modifiedBetween(deleted, 0)).entries())
                .map(entry -> entry.keyText() + " " + entry.expiresAt().isPresent())
                .containsExactly("kept/a false", "kept/b true");
        assertThat(expiry("kept/b")).isBetween(expiry, expiry.plusSeconds(60));
    }

    private static Instant expiry(String key) {
        return db.get(key).orElseThrow().expiresAt().orElseThrow();
    }

    @Test
    @Order(5)
    void a_delete_at_80_percent_of_the_quota_is_undone_and_no_concurrent_write_is_lost() throws Exception {
        int keys = QUOTA_BYTES / VALUE_BYTES * 8 / 10;
        Map<String, Bytes> expected = new HashMap<>();
        Random random = new Random(1);
        for (int i = 0; i < keys; i++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            String key = (i % 5 == 0 ? "orders/" : "keep/") + i;
            db.put(key, value);
            if (i % 5 == 0) {
                expected.put(key, Bytes.of(value));
            }
        }
        run("snapshot take").expect(0);
        MemberSpace space = db.admin().status(endpoint).space();
        assertThat(space.usedBytes()).isGreaterThan(QUOTA_BYTES * 78L / 100);
        long wrong = db.deleteRange(KeyRange.prefix("orders/")).revision();

        AtomicBoolean undone = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (!undone.get()) {
                String key = "orders/" + 5 * random.nextInt(keys / 20) * 4;
                try {
                    db.put(key, "later");
                    expected.put(key, Bytes.of("later"));
                    if (random.nextBoolean()) {
                        db.delete(key);
                        expected.remove(key);
                    }
                } catch (OutOfSpaceException notApplied) {
                    assertThat(notApplied.retryable()).isTrue();
                }
            }
        });
        Run undo;
        try {
            undo = run("undo orders/ --prefix --apply --revisions " + wrong);
        } finally {
            undone.set(true);
        }
        writer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(undo.expect(1).out()).contains("changed later");
        Map<String, Bytes> found = new HashMap<>();
        db.scan(Range.prefix("orders/")).forEach(entry -> found.put(entry.keyText(), entry.value()));
        assertThat(found.keySet()).isEqualTo(expected.keySet());
        assertThat(found.keySet()).allMatch(key -> found.get(key).equals(expected.get(key)));
    }

    private static Run run(String line) throws IOException {
        return kvctl.here(Words.of(line).toArray(String[]::new));
    }
}
