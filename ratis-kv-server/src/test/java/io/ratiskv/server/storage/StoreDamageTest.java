package io.ratiskv.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreDamageTest {
    private static final StoreConfig SMALL = new StoreConfig(1 << 20, 1 << 20, 64, 1, Duration.ofSeconds(10));
    private static final byte[] KEY = {1};

    /** Twice as many as make RocksDB merge them. */
    private static final int TABLES = 16;

    @TempDir
    Path path;

    @BeforeEach
    void writeDamagedTable() throws IOException {
        try (RocksStore store = RocksStore.open(path, SMALL)) {
            writeTable(store, 50_000);
        }
        try (Stream<Path> files = Files.list(path)) {
            TestTables.damage(files.filter(file -> StoreFiles.isTable(file.toString()))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow());
        }
    }

    @Test
    void a_store_whose_damage_a_read_has_found_is_not_compacted_and_accepts_writes() {
        try (RocksStore store = RocksStore.open(path, SMALL)) {
            assertThatThrownBy(() -> store.get(Family.LATEST, KEY)).isInstanceOf(StoreException.class);
            store.space().leaveFree(0);
            assertAcceptsWrites(store);
        }
    }

    @Test
    @Tag("extended")
    void a_store_whose_damage_a_compaction_has_found_opens_again_and_accepts_writes() {
        try (RocksStore store = RocksStore.open(path, SMALL)) {
            writeTable(store, 1);
            assertThatThrownBy(() -> store.space().compact(Family.LATEST)).isInstanceOf(StoreException.class);
        }
        try (RocksStore store = RocksStore.open(path, SMALL)) {
            assertThat(store.damage().found().orElseThrow()).contains(".sst");
            assertAcceptsWrites(store);
        }
    }

    @Test
    void a_late_finding_about_a_closed_store_does_not_mark_its_successor() {
        RocksStore closed = RocksStore.open(path, SMALL);
        closed.close();
        closed.damage().report("late");
        try (RocksStore store = RocksStore.open(path, SMALL)) {
            assertThat(store.damage().found()).isEmpty();
        }
    }

    private static void assertAcceptsWrites(RocksStore store) {
        for (int i = 0; i < TABLES; i++) {
            writeTable(store, 1);
        }
        assertThat(store.space().compact(Family.LATEST)).isFalse();
        writeTable(store, 1);
        assertThat(store.get(Family.LATEST, KEY)).hasSize(1);
    }

    private static void writeTable(RocksStore store, int bytes) {
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        StoreBatch batch = store.newBatch();
        batch.put(Family.LATEST, KEY, value);
        // With one key each, tables would not overlap, and a compaction would move them without reading them.
        batch.put(Family.LATEST, new byte[] {2}, KEY);
        store.write(batch);
        store.flush();
    }
}
