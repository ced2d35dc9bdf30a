package io.ratiskv.server.storage;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class CompactionGateTest {
    private static final StoreConfig SMALL = new StoreConfig(1 << 20, 1 << 20, 64, 1, Duration.ofSeconds(10));
    private static final int TABLES = 16;
    private static final int TABLE_BYTES = 100_000;

    @TempDir
    Path parent;

    private final AtomicLong free = new AtomicLong(1L << 40);
    private RocksStore store;

    @BeforeEach
    void open() {
        store = RocksStore.open(new StoreDirectory(parent.resolve("db")), SMALL, StoreFormat.OLDEST, free::get);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void no_compaction_starts_that_could_use_the_reserved_free_space() {
        free.set(3 * TABLES * TABLE_BYTES);
        store.space().leaveFree(free.get() - TABLE_BYTES);
        tablesOf(Family.VERSIONS, TABLES); // twice as many as make RocksDB merge them
        assertThat(store.space().compact(Family.VERSIONS)).isFalse();
        assertThat(store.space().figures().levelZeroFiles()).isGreaterThanOrEqualTo(TABLES);
    }

    @Test
    void a_small_compaction_runs_although_a_larger_one_does_not_fit() {
        free.set(0);
        store.space().leaveFree(0);
        tablesOf(Family.VERSIONS, TABLES);
        tablesOf(Family.CHANGES, 2);
        free.set(3 * TABLE_BYTES);
        store.space().leaveFree(0);
        assertThat(store.space().compact(Family.VERSIONS)).isFalse();
        assertThat(store.space().compact(Family.CHANGES)).isTrue();
    }

    @Test
    void a_deferred_compaction_starts_automatically_when_space_is_available() {
        free.set(0);
        store.space().leaveFree(0);
        tablesOf(Family.VERSIONS, TABLES);
        free.set(10 * TABLES * TABLE_BYTES);
        store.space().leaveFree(0);
        await().until(() -> store.space().figures().levelZeroFiles() < TABLES / 2);
        await().until(() -> store.space().size().compactingBytes() == 0);
    }

    @Test
    void compactions_are_not_limited_until_a_reserve_is_set() {
        free.set(0);
        tablesOf(Family.VERSIONS, 3);
        assertThat(store.space().compact(Family.VERSIONS)).isTrue();
    }

    @Test
    void writes_flushes_and_checkpoints_finish_although_no_compaction_may_start() {
        free.set(0);
        store.space().leaveFree(0);

        // RocksDB's defaults would block a flush at 19 tables, and writes at 36.
        assertTimeoutPreemptively(TIMEOUT, () -> {
            for (int i = 0; i < 40; i++) {
                tinyTable(i);
            }
            writeTinyRow(40);
            store.checkpoint(parent.resolve("checkpoint"));
        });

        assertThat(store.space().figures().levelZeroFiles()).isGreaterThan(40);
        assertThat(store.space().figures().stalled()).isTrue();
    }

    @Test
    void a_very_small_compaction_may_use_the_reserve() {
        free.set(10 << 20);
        store.space().leaveFree(64 << 20);
        tinyTable(1);
        tinyTable(2);
        tablesOf(Family.CHANGES, 4);
        store.space().leaveFree(64 << 20);

        assertThat(store.space().compact(Family.VERSIONS)).isTrue();
        assertThat(store.space().compact(Family.CHANGES)).isFalse();
    }

    private void tinyTable(int number) {
        writeTinyRow(number);
        store.flush();
    }

    private void writeTinyRow(int number) {
        StoreBatch batch = store.newBatch();
        batch.put(Family.VERSIONS, new byte[] {'k'}, new byte[] {(byte) number});
        store.write(batch);
    }

    /** Tables of the same keys, which do not compress. */
    private void tablesOf(Family family, int count) {
        Random random = new Random(1);
        for (int i = 0; i < count; i++) {
            byte[] row = new byte[TABLE_BYTES];
            random.nextBytes(row);
            StoreBatch batch = store.newBatch();
            batch.put(family, "k1".getBytes(UTF_8), row);
            batch.put(family, ("k2" + i).getBytes(UTF_8), new byte[1]);
            store.write(batch);
            store.flush();
        }
    }
}
