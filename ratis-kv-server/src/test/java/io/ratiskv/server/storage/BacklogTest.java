package io.ratiskv.server.storage;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the buffering of batches that are written together. */
class BacklogTest {
    private static final StoreConfig SMALL = new StoreConfig(1 << 20, 1 << 20, 64, 1, Duration.ofSeconds(10));

    @TempDir
    Path parent;

    private RocksStore store;
    private final Newest newest = new Newest();

    @BeforeEach
    void open() {
        store = RocksStore.open(parent.resolve("db"), SMALL);
        store.writeWith(newest);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void a_reader_sees_pending_writes() {
        writeLater("a", "1");
        assertThat(store.getWritten(Family.LATEST, bytes("a"))).isNull();
        assertThat(store.getWritten(Family.META, bytes("n"))).isNull();

        assertThat(store.get(Family.META, bytes("n"))).isEqualTo(bytes("1"));
        writeLater("b", "2");
        try (StoreCursor cursor = store.cursorOverAll(Family.LATEST)) {
            assertThat(cursor.seek(bytes("b"))).isTrue();
        }
        writeLater("c", "3");
        try (StoreSnapshot snapshot = store.snapshot()) {
            writeLater("d", "4");
            assertThat(snapshot.get(Family.LATEST, bytes("c"))).isEqualTo(bytes("3"));
            assertThat(snapshot.get(Family.LATEST, bytes("d"))).isNull();
        }
    }

    @Test
    void a_buffered_row_of_a_write_once_family_is_readable() {
        StoreBatch batch = store.newBatch();
        batch.put(Family.CHANGES, bytes("1"), bytes("x"));
        store.writeLater(batch, () -> {});
        assertThat(store.get(Family.CHANGES, bytes("1"))).isEqualTo(bytes("x"));
        assertThat(store.get(Family.CHANGES, bytes("2"))).isNull();
    }

    @Test
    void an_immediate_write_comes_after_buffered_writes() {
        writeLater("a", "1");
        StoreBatch batch = store.newBatch();
        batch.put(Family.META, bytes("n"), bytes("at once"));
        store.write(batch);
        assertThat(store.get(Family.META, bytes("n"))).isEqualTo(bytes("at once"));
    }

    @Test
    void a_crash_loses_all_buffered_writes_together() throws IOException {
        writeLater("a", "1");
        store.flush();
        writeLater("a", "2");
        writeLater("b", "2");

        try (RocksStore after = RocksStore.open(copy(), SMALL)) {
            assertThat(after.get(Family.META, bytes("n"))).isEqualTo(bytes("1"));
            assertThat(after.get(Family.LATEST, bytes("a"))).isEqualTo(bytes("1"));
            assertThat(after.get(Family.LATEST, bytes("b"))).isNull();
        }
    }

    @Test
    void the_backlog_is_written_at_its_size_limit_and_a_repeatedly_changed_key_is_written_once() {
        String row = "x".repeat(1_000);
        int changes = 0;
        while (newest.added == 0) {
            writeLater("a", row + changes++);
        }
        assertThat(newest.added).isEqualTo(1);
        store.settle();
        assertThat((long) changes * row.length()).isBetween(SMALL.backlogBytes() / 2, SMALL.backlogBytes());
        assertThat(store.getWritten(Family.LATEST, bytes("a"))).isEqualTo(bytes(row + (changes - 1)));

        newest.added = 0;
        for (int i = 0; newest.added == 0; i++) {
            writeLater("k" + i, row);
        }
        // As much lies in META as in the late rows.
        assertThat((long) newest.added * row.length()).isBetween(SMALL.backlogBytes() / 4, SMALL.backlogBytes());
    }

    @Test
    void rows_are_written_in_the_background_and_adding_blocks_when_the_next_batch_is_full() {
        Semaphore database = new Semaphore(0);
        List<Long> sizes = new ArrayList<>();
        Consumer<StoreBatch> slow = batch -> {
            database.acquireUninterruptibly();
            sizes.add(batch.sizeBytes());
        };
        ExecutorService beside = Executors.newSingleThreadExecutor();
        try {
            Backlog backlog = new Backlog(10_000, store::newBatch, slow, beside);
            for (int i = 0; i < 19; i++) {
                backlog.add(row(1_000), () -> {});
            }
            CompletableFuture<Void> tooMuch = CompletableFuture.runAsync(() -> backlog.add(row(1_000), () -> {}));
            assertThatThrownBy(() -> tooMuch.get(50, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

            database.release();
            tooMuch.join();
            database.release();
            backlog.settle();
            assertThat(sizes).hasSize(2).allMatch(size -> size > 10_000);
            assertThat(backlog.isEmpty()).isTrue();
        } finally {
            beside.shutdownNow();
        }
    }

    @Test
    void adding_continues_while_rows_are_written_for_a_reader() throws Exception {
        addsWhile(Backlog::settle);
    }

    @Test
    void adding_continues_while_a_batch_is_written_immediately() throws Exception {
        addsWhile(backlog -> backlog.write(row(10)));
    }

    private void addsWhile(Consumer<Backlog> others) throws Exception {
        SlowDatabase database = new SlowDatabase();
        Backlog backlog = new Backlog(10_000, store::newBatch, database, Runnable::run);
        backlog.add(row(10), () -> {});
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> others.accept(backlog));
        database.begun.acquire();
        try {
            CompletableFuture.runAsync(() -> backlog.add(row(10), () -> {})).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(other).isNotDone();
        } finally {
            database.goesOn.release(10);
        }
        other.join();
        assertThat(backlog.isEmpty()).isFalse();
        backlog.settle();
        assertThat(backlog.isEmpty()).isTrue();
    }

    @Test
    void a_second_reader_flushes_rows_added_during_the_flush_for_the_first_reader() throws Exception {
        SlowDatabase database = new SlowDatabase();
        Backlog backlog = new Backlog(10_000, store::newBatch, database, Runnable::run);
        backlog.add(row(10), () -> {});
        CompletableFuture<Void> first = CompletableFuture.runAsync(backlog::settle);
        database.begun.acquire();
        backlog.add(row(10), () -> {});
        Thread second = new Thread(backlog::settle);
        second.start();
        try {
            // Until it waits for what is written for the first one.
            while (second.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait();
            }
            database.goesOn.release();
            first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(database.begun.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            database.goesOn.release(10);
        }
        second.join();
        assertThat(backlog.isEmpty()).isTrue();
    }

    @Test
    void a_failed_write_is_retried_first_and_callers_that_need_it_get_the_failure() {
        List<StoreBatch> tried = new ArrayList<>();
        AtomicBoolean full = new AtomicBoolean(true);
        Backlog backlog = new Backlog(
                1_000,
                store::newBatch,
                batch -> {
                    tried.add(batch);
                    if (full.get()) {
                        throw new StoreException(StoreException.Kind.IO, "the disk is full", null);
                    }
                },
                Runnable::run);
        backlog.add(row(1_000), () -> {});
        assertThat(tried).hasSize(1);
        assertThatThrownBy(backlog::settle).isInstanceOf(StoreException.class).hasMessageContaining("full");
        assertThat(backlog.isEmpty()).isFalse();

        full.set(false);
        backlog.add(row(10), () -> {});
        backlog.settle();
        assertThat(tried).hasSize(4);
        assertThat(tried.get(2)).isSameAs(tried.get(0));
        assertThat(tried.get(3)).isNotSameAs(tried.get(0));
        assertThat(backlog.isEmpty()).isTrue();
    }

    @Test
    void a_batch_is_still_written_after_the_background_thread_failed_to_start() {
        List<StoreBatch> written = new ArrayList<>();
        Executor none = task -> {
            throw new InternalError("unable to create native thread");
        };
        Backlog backlog = new Backlog(1_000, store::newBatch, written::add, none);
        assertThatThrownBy(() -> backlog.add(row(1_000), () -> {})).isInstanceOf(InternalError.class);

        backlog.settle();
        assertThat(written).hasSize(1);
    }

    private StoreBatch row(int bytes) {
        StoreBatch batch = store.newBatch();
        batch.put(Family.META, bytes("k"), new byte[bytes]);
        return batch;
    }

    @Test
    void closing_the_store_persists_buffered_writes() {
        writeLater("a", "1");
        store.close();
        try (RocksStore again = RocksStore.open(parent.resolve("db"), SMALL)) {
            assertThat(again.get(Family.LATEST, bytes("a"))).isEqualTo(bytes("1"));
        }
    }

    private void writeLater(String key, String row) {
        StoreBatch batch = store.newBatch();
        batch.put(Family.META, bytes("n"), bytes(row));
        store.writeLater(batch, () -> newest.rows.put(key, row));
    }

    private Path copy() throws IOException {
        Path to = Files.createDirectory(parent.resolve("crashed"));
        try (Stream<Path> files = Files.list(parent.resolve("db"))) {
            for (Path file : files.filter(f -> !f.endsWith("LOCK")).toList()) {
                Files.copy(file, to.resolve(String.valueOf(file.getFileName())));
            }
        }
        return to;
    }

    private static byte[] bytes(@Nullable String text) {
        return String.valueOf(text).getBytes(UTF_8);
    }

    /** Each write blocks until it is released. */
    private static final class SlowDatabase implements Consumer<StoreBatch> {
        private final Semaphore begun = new Semaphore(0);
        private final Semaphore goesOn = new Semaphore(0);

        @Override
        public void accept(StoreBatch batch) {
            begun.release();
            goesOn.acquireUninterruptibly();
        }
    }

    /** Late rows as plain as they can be. */
    private static final class Newest implements DeferredRows {
        private final Map<String, String> rows = new TreeMap<>();
        private int added;

        @Override
        public void addTo(StoreBatch batch) {
            rows.forEach((key, row) -> batch.put(Family.LATEST, bytes(key), bytes(row)));
            added += rows.size();
            rows.clear();
        }

        @Override
        public void written() {
            // They are asked of the store from then on, which these tests do anyway.
        }

        @Override
        public long sizeBytes() {
            return rows.values().stream().mapToLong(String::length).sum();
        }
    }
}
