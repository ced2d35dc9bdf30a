package io.ratiskv.server.mvcc;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key's past, found from its newest state. Each revision's value is that revision. */
class HistoryTest {
    @TempDir
    Path parent;

    private RocksStore store;
    private MvccStore mvcc;
    private int lookUps;
    private final StoreReader counting = new StoreReader() {
        @Override
        public byte @Nullable [] get(Family family, byte[] key) {
            lookUps++;
            return store.get(family, key);
        }

        @Override
        public StoreCursor cursor(Family family, byte[] from, byte @Nullable [] to) {
            return store.cursor(family, from, to);
        }
    };

    @BeforeEach
    void open() {
        store = RocksStore.open(parent.resolve("db"), StateLimits.defaults().store());
        mvcc = MvccStore.load(store, 1 << 20, 1 << 20);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void every_revision_of_a_frequently_written_key_is_found_in_a_few_steps() {
        for (int i = 0; i < 1_000; i++) {
            put(HistoryLayout.WITH_CHANGES, "a");
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            lookUps = 0;
            assertThat(valueAt("a", revision)).isEqualTo("" + revision);
            assertThat(lookUps).as("steps to revision %d", revision).isLessThanOrEqualTo(2 * HistoryIndex.EVERY);
        }
    }

    @Test
    void every_revision_of_a_repeatedly_deleted_and_recreated_key_is_found_in_a_few_steps() {
        for (int i = 0; i < 200; i++) {
            put(HistoryLayout.WITH_CHANGES, "a");
            delete("a");
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            lookUps = 0;
            assertThat(valueAt("a", revision)).isEqualTo(revision % 2 == 0 ? "" + revision : null);
            assertThat(lookUps).isLessThanOrEqualTo(2 * HistoryIndex.EVERY);
        }
    }

    @Test
    void keys_that_are_written_together_are_distinguished() {
        for (int i = 0; i < 40; i++) {
            put(HistoryLayout.WITH_CHANGES, "a", "b", "c");
            put(HistoryLayout.WITH_CHANGES, "c", "a");
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            assertThat(valueAt("a", revision)).isEqualTo("" + revision);
            assertThat(valueAt("b", revision)).isEqualTo("" + (revision - revision % 2));
            assertThat(valueAt("c", revision)).isEqualTo("" + revision);
        }
    }

    @Test
    void every_revision_of_a_key_written_twice_per_command_is_found_in_a_few_steps() {
        put(HistoryLayout.WITH_CHANGES, "a");
        for (int i = 0; i < 100; i++) {
            put(HistoryLayout.WITH_CHANGES, "a", "a"); // Versions 3, 5, 7, ...
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            lookUps = 0;
            assertThat(valueAt("a", revision)).isEqualTo("" + revision);
            assertThat(lookUps).isLessThanOrEqualTo(2 * HistoryIndex.EVERY);
        }
    }

    @Test
    void history_written_in_the_older_layout_stays_readable_after_writes_in_the_newer_layout() {
        for (int i = 0; i < 30; i++) {
            put(HistoryLayout.MOVED, "b", "a");
        }
        for (int i = 0; i < 30; i++) {
            put(HistoryLayout.WITH_CHANGES, "b", "a");
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            assertThat(valueAt("a", revision)).isEqualTo("" + revision);
            assertThat(valueAt("b", revision)).isEqualTo("" + revision);
        }
    }

    @Test
    void a_state_of_the_older_layout_is_found_in_a_few_steps_however_often_the_key_was_written_after_it() {
        for (int i = 0; i < 100; i++) {
            put(HistoryLayout.MOVED, "a");
        }
        for (int i = 0; i < 1_000; i++) {
            put(HistoryLayout.WITH_CHANGES, "a");
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            lookUps = 0;
            assertThat(valueAt("a", revision)).isEqualTo("" + revision);
            assertThat(lookUps).as("steps to revision %d", revision).isLessThanOrEqualTo(2 * HistoryIndex.EVERY);
        }
    }

    @Test
    void every_revision_of_a_key_that_each_commit_deletes_and_rewrites_is_found_in_a_few_steps() {
        for (int i = 0; i < 500; i++) {
            replace("a");
        }

        for (long revision = 2; revision <= mvcc.revision(); revision++) {
            lookUps = 0;
            assertThat(valueAt("a", revision)).isEqualTo("" + revision);
            assertThat(lookUps).as("steps to revision %d", revision).isLessThanOrEqualTo(2 * HistoryIndex.EVERY);
        }
        compact(mvcc.revision());
        assertThat(rows()).isEqualTo(Map.of(Family.LATEST, 1));
    }

    @Test
    void compaction_deletes_all_superseded_rows_of_both_layouts() {
        for (int i = 0; i < 30; i++) {
            put(HistoryLayout.MOVED, "b", "a");
        }
        for (int i = 0; i < 50; i++) {
            put(HistoryLayout.WITH_CHANGES, "b", "a", "a");
        }
        delete("a");
        long kept = mvcc.revision();
        put(HistoryLayout.WITH_CHANGES, "b");
        compact(kept);

        assertThat(rows()).isEqualTo(Map.of(Family.LATEST, 1, Family.CHANGES, 1));
        assertThat(valueAt("b", kept)).isEqualTo("" + (kept - 1));
    }

    @Test
    void history_is_freed_while_an_entry_is_being_applied() throws Exception {
        ReentrantLock writer = new ReentrantLock();
        for (int i = 0; i < 10; i++) {
            put(HistoryLayout.WITH_CHANGES, "a");
        }
        passed(mvcc.revision());
        writer.lock();
        try {
            CompletableFuture<Boolean> more = CompletableFuture.supplyAsync(() -> mvcc.scrub(100, writer));
            assertThat(more.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isFalse();
        } finally {
            writer.unlock();
        }
        assertThat(rows().get(Family.CHANGES)).isNull();
    }

    @Test
    void a_key_recreated_while_its_tombstone_is_being_scrubbed_is_kept() throws Exception {
        ReentrantLock writer = new ReentrantLock();
        put(HistoryLayout.WITH_CHANGES, "a");
        delete("a");
        passed(mvcc.revision());
        CompletableFuture<Boolean> more;
        writer.lock();
        try {
            more = CompletableFuture.supplyAsync(() -> mvcc.scrub(100, writer));
            while (!writer.hasQueuedThreads()) {
                assertThat(more).isNotDone();
                Thread.onSpinWait();
            }
            put(HistoryLayout.WITH_CHANGES, "a");
        } finally {
            writer.unlock();
        }
        assertThat(more.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isFalse();
        assertThat(valueAt("a", mvcc.revision())).isEqualTo("" + mvcc.revision());
    }

    private void compact(long revision) {
        passed(revision);
        while (mvcc.scrub(7, new ReentrantLock())) {
            // until nothing is left
        }
    }

    private void passed(long revision) {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        txn.compact(revision);
        txn.commitCommand(change -> {});
        write(txn);
    }

    private Map<Family, Integer> rows() {
        Map<Family, Integer> rows = new HashMap<>();
        for (Family family : List.of(Family.LATEST, Family.VERSIONS, Family.CHANGES)) {
            try (StoreCursor cursor = store.cursorOverAll(family)) {
                for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                    rows.merge(family, 1, Integer::sum);
                }
            }
        }
        return rows;
    }

    private void put(HistoryLayout layout, String... keys) {
        WriteTxn txn = mvcc.begin(layout);
        txn.beginCommand();
        for (String key : keys) {
            txn.put(bytes(key), ByteBuffer.wrap(bytes("" + txn.nextRevision())), 0);
        }
        txn.commitCommand(change -> {});
        write(txn);
    }

    private void delete(String key) {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        txn.deleteRange(KeyInterval.single(bytes(key)));
        txn.commitCommand(change -> {});
        write(txn);
    }

    private void replace(String key) {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        txn.deleteRange(KeyInterval.single(bytes(key)));
        txn.put(bytes(key), ByteBuffer.wrap(bytes("" + txn.nextRevision())), 0);
        txn.commitCommand(change -> {});
        write(txn);
    }

    private void write(WriteTxn txn) {
        txn.finish();
        mvcc.write(txn);
    }

    private @Nullable String valueAt(String key, long revision) {
        KeyVersion newest = Objects.requireNonNull(mvcc.newest(bytes(key)));
        KeyVersion state = newest.modRevision() <= revision
                ? newest
                : new History(counting).find(bytes(key), revision, newest.modRevision(), newest.event());
        return state == null || state.isTombstone() ? null : new String(state.value(), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
