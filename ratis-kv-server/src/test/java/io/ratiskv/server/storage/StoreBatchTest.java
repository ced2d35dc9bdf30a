package io.ratiskv.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreBatchTest {
    private static final StoreConfig SMALL = new StoreConfig(1 << 20, 1 << 20, 64, 1, Duration.ofSeconds(10));
    private static final int ROWS = 5;
    private static final int ROW_BYTES = 1_000;

    /** Space that a batch reserves in addition to a row's bytes. */
    private static final int BEGIN_BYTES_MAX = 16;

    /** As a new database numbers them. */
    private static final int[] FAMILY_IDS = {0, 1, 2, 3, 4, 5};

    @TempDir
    Path parent;

    @Test
    void a_nearly_full_buffer_is_written_without_being_copied() {
        try (RocksStore store = RocksStore.open(parent.resolve("db"), SMALL)) {
            for (int unused = BEGIN_BYTES_MAX; unused < ROW_BYTES; unused++) {
                StoreBatch batch = leaving(unused);
                int size = Math.toIntExact(batch.sizeBytes());
                byte[] buffer = batch.buffer();

                assertThat(batch.encoded()).hasSize(size + unused).isSameAs(buffer);
                assertThat(batch.sizeBytes()).isEqualTo(size);
                store.write(batch);

                assertThat(store.get(Family.LATEST, key(unused))).isEqualTo(new byte[ROW_BYTES]);
            }
        }
    }

    @Test
    void a_value_given_in_several_parts_is_stored_as_their_concatenation() {
        try (RocksStore store = RocksStore.open(parent.resolve("db"), SMALL)) {
            StoreBatch batch = store.newBatch();
            batch.put(Family.CHANGES, key(1), bytes("head "), bytes(""), bytes("tail"));
            store.write(batch);

            assertThat(store.get(Family.CHANGES, key(1))).isEqualTo(bytes("head tail"));
        }
    }

    @Test
    void a_very_large_batch_keeps_the_order_of_its_records_without_a_large_buffer() {
        int rows = 3 * StoreBatch.CONTIGUOUS_BYTES_MAX / ROW_BYTES;
        Family[] families = Family.values();
        try (RocksStore store = RocksStore.open(parent.resolve("db"), SMALL)) {
            StoreBatch earlier = store.newBatch();
            StoreBatch large = store.newBatch();
            for (Family family : families) {
                earlier.put(family, bytes("deleted"), bytes("earlier"));
                earlier.put(family, bytes("kept"), bytes("earlier"));
                large.put(family, bytes("in a range"), bytes("first"));
            }
            for (int i = 0; i < rows; i++) {
                large.put(families[i % families.length], key(i), Arrays.copyOf(key(i), ROW_BYTES));
            }
            for (Family family : families) {
                large.delete(family, bytes("deleted"));
                large.deleteRange(family, bytes("in"), bytes("io"));
                large.put(family, bytes("wider than a chunk"), new byte[1 << 20]);
                large.put(family, bytes("last"), bytes("row"));
            }
            assertThat(large.buffer().length).isLessThan(StoreBatch.CONTIGUOUS_BYTES_MAX);
            assertThat(large.sizeBytes()).isGreaterThan((long) rows * ROW_BYTES);

            store.writeLater(earlier, () -> {});
            store.writeLater(large, () -> {});
            store.settle();

            for (Family family : families) {
                assertThat(store.get(family, bytes("deleted"))).isNull();
                assertThat(store.get(family, bytes("in a range"))).isNull();
                assertThat(store.get(family, bytes("kept"))).isEqualTo(bytes("earlier"));
                assertThat(store.get(family, bytes("wider than a chunk"))).hasSize(1 << 20);
                assertThat(store.get(family, bytes("last"))).isEqualTo(bytes("row"));
            }
            for (int i = 0; i < rows; i++) {
                assertThat(store.get(families[i % families.length], key(i)))
                        .isEqualTo(Arrays.copyOf(key(i), ROW_BYTES));
            }

            // The backlog reuses both of its batches, which must not write the chunks again.
            for (int i = 0; i < 3; i++) {
                StoreBatch later = store.newBatch();
                later.delete(families[i], key(i));
                store.writeLater(later, () -> {});
                store.settle();
                assertThat(store.get(families[0], key(0))).isNull();
            }
        }
    }

    @Test
    void a_batch_can_exceed_two_gibibytes() {
        StoreBatch large = new StoreBatch(new int[Family.values().length], new byte[64]);
        byte[] row = new byte[1 << 20];
        for (int i = 0; i < 32; i++) {
            large.put(Family.LATEST, new byte[] {(byte) i}, row);
        }
        large.delete(Family.LATEST, new byte[300_000]);
        StoreBatch all = new StoreBatch(new int[Family.values().length], new byte[64]);

        // They share their chunks.
        for (int i = 0; i < 65; i++) {
            all.append(large);
        }

        assertThat(all.sizeBytes()).isGreaterThan(Integer.MAX_VALUE);
    }

    /** A batch that leaves so many bytes of its buffer. */
    private static StoreBatch leaving(int unused) {
        int size =
                Math.toIntExact(filled(new byte[2 * ROWS * ROW_BYTES], unused).sizeBytes());
        return filled(new byte[size + unused], unused);
    }

    private static StoreBatch filled(byte[] buffer, int number) {
        StoreBatch batch = new StoreBatch(FAMILY_IDS, buffer);
        for (int i = 0; i < ROWS; i++) {
            batch.put(Family.LATEST, key(number), new byte[ROW_BYTES]);
        }
        return batch;
    }

    private static byte[] key(int number) {
        return bytes("key " + number);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
