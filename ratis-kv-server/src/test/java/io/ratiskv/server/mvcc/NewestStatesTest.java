package io.ratiskv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewestStatesTest {
    private static final long ROOM_FOR_TWO = 2 * (NewestStates.ENTRY_BYTES + 100);

    private NewestStates newest = new NewestStates(ROOM_FOR_TWO);

    @TempDir
    Path directory;

    private RocksStore store;

    @BeforeEach
    void open() {
        store = RocksStore.open(directory.resolve("db"), StoreConfig.defaults());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void a_lookup_returns_the_last_written_state_of_a_key() {
        write(alive("a", 2));
        write(alive("a", 3));
        assertThat(revisionOf("a")).isEqualTo(3);
        assertThat(newest.find(key("b"))).isNull();
    }

    @Test
    void a_tombstone_is_cached_only_until_it_is_written_to_the_store() {
        write(alive("a", 2));
        write(RowCodec.tombstone(key("a"), 3));
        assertThat(revisionOf("a")).isEqualTo(3);

        reachTheStore();
        assertThat(newest.find(key("a"))).isNull();
        assertThat(newest.find(key("a"), k -> RowCodec.tombstone(k, 3))).isNull();

        write(alive("a", 4));
        assertThat(revisionOf("a")).isEqualTo(4);
    }

    @Test
    void a_state_loaded_from_the_store_is_cached() {
        assertThat(newest.find(key("a"), k -> alive("a", 2))).isNotNull();
        assertThat(revisionOf("a")).isEqualTo(2);
        assertThat(newest.find(key("b"), absent -> null)).isNull();
    }

    @Test
    void a_late_reader_does_not_overwrite_a_newer_state_with_an_older_one() {
        Thread writer = new Thread(() -> write(alive("a", 3)), "writer");

        newest.find(key("a"), k -> {
            // The write arrives after the reader has read the store, and before it has cached the result.
            writer.start();
            await().until(() -> writer.getState() == Thread.State.BLOCKED || !writer.isAlive());
            return alive("a", 2);
        });
        await().until(() -> !writer.isAlive());

        assertThat(revisionOf("a")).isEqualTo(3);
    }

    @Test
    void a_write_replaces_a_state_that_a_reader_cached_after_the_lookup_of_the_writer() {
        KnownKey notKnown = newest.peek(key("a"));
        newest.find(key("a"), k -> alive("a", 2));
        newest.written(alive("a", 3), notKnown);
        assertThat(revisionOf("a")).isEqualTo(3);
    }

    @Test
    void eviction_keeps_the_cache_within_its_size_limit() {
        for (int i = 0; i < 100; i++) {
            write(alive("k" + i, i + 2));
            reachTheStore();
            newest.evictOldest();
        }
        assertThat(known(100)).isEqualTo(2);

        NewestStates none = new NewestStates(0);
        none.written(alive("a", 2), null);
        none.addTo(store.newBatch());
        none.written();
        none.evictOldest();
        assertThat(none.find(key("a"))).isNull();
    }

    @Test
    void states_not_yet_written_to_the_store_are_never_evicted() {
        for (int i = 0; i < 100; i++) {
            write(alive("k" + i, i + 2));
            newest.evictOldest();
        }
        assertThat(known(100)).isEqualTo(100);
        assertThat(newest.sizeBytes()).isGreaterThan(100 * 60);

        reachTheStore();
        newest.evictOldest();
        assertThat(known(100)).isEqualTo(2);
        assertThat(newest.sizeBytes()).isZero();
    }

    @Test
    void a_frequently_read_key_is_not_evicted() {
        write(alive("used", 2));
        for (int i = 0; i < 100; i++) {
            newest.find(key("used"));
            write(alive("k" + i, i + 3));
            reachTheStore();
            newest.evictOldest();
        }
        assertThat(revisionOf("used")).isEqualTo(2);
    }

    @Test
    void a_key_evicted_between_lookup_and_write_is_cached_again() {
        write(alive("a", 2));
        reachTheStore();
        KnownKey found = newest.peek(key("a"));
        for (int i = 0; i < 10; i++) {
            write(alive("k" + i, i + 3));
            reachTheStore();
            newest.evictOldest();
        }
        assertThat(newest.peek(key("a"))).isNull();

        newest.written(alive("a", 20), found);
        assertThat(revisionOf("a")).isEqualTo(20);
    }

    @Test
    void a_state_cached_during_a_store_write_goes_into_the_next_write() {
        write(alive("a", 2));
        newest.addTo(store.newBatch());
        write(RowCodec.tombstone(key("a"), 3));
        newest.written();
        assertThat(revisionOf("a")).isEqualTo(3);

        StoreBatch next = store.newBatch();
        newest.addTo(next);
        store.write(next);
        assertThat(store.get(Family.LATEST, key("a")))
                .isEqualTo(RowCodec.tombstone(key("a"), 3).row());
        newest.written();
        assertThat(newest.find(key("a"))).isNull();
    }

    @Test
    void a_bulk_load_of_new_keys_uses_a_small_part_of_the_cache_and_evicts_no_older_key() {
        newest = new NewestStates(NewestStates.PROBATION_PART * ROOM_FOR_TWO);
        write(alive("old", 2));

        load(100);

        assertThat(known(100)).isEqualTo(2);
        assertThat(revisionOf("k99")).isPositive();
        assertThat(revisionOf("old")).isEqualTo(2);
    }

    @Test
    void a_new_key_that_is_read_or_written_again_survives_a_bulk_load() {
        newest = new NewestStates(NewestStates.PROBATION_PART * ROOM_FOR_TWO);
        write(created("read", 2));
        write(created("written", 3));
        newest.find(key("read"));
        write(alive("written", 4));

        load(100);

        assertThat(revisionOf("read")).isEqualTo(2);
        assertThat(revisionOf("written")).isEqualTo(4);
    }

    @Test
    void a_new_key_is_not_evicted_before_it_is_written_to_the_store() {
        write(created("a", 2));
        newest.addTo(store.newBatch());
        write(created("k0", 3));

        newest.written();

        assertThat(newest.peek(key("a"))).isNull();
        assertThat(known(1)).isOne();
    }

    @Test
    void new_keys_whose_values_grow_stay_within_the_size_limit() {
        int bytesMax = 1 << 20;
        newest = new NewestStates(bytesMax);
        load(100);
        assertThat(known(100)).isEqualTo(100);

        for (int i = 0; i < 100; i++) {
            write(RowCodec.alive(key("k" + i), i + 10, i + 200, 2, 0, ByteBuffer.allocate(bytesMax / 10)));
            reachTheStore();
            newest.evictOldest();
        }

        assertThat(known(100)).isBetween(1L, 10L);
    }

    private void load(int keys) {
        for (int i = 0; i < keys; i++) {
            write(created("k" + i, i + 10));
            reachTheStore();
            newest.evictOldest();
        }
    }

    private void reachTheStore() {
        newest.addTo(store.newBatch());
        newest.written();
    }

    private void write(KeyVersion state) {
        newest.written(state, newest.peek(state.key()));
    }

    private long known(int keys) {
        return IntStream.range(0, keys)
                .filter(i -> newest.peek(key("k" + i)) != null)
                .count();
    }

    private long revisionOf(String key) {
        @Nullable KeyVersion found = newest.find(key(key));
        return found == null ? 0 : found.modRevision();
    }

    private static KeyVersion alive(String key, long revision) {
        return RowCodec.alive(key(key), 1, revision, 2, 0, ByteBuffer.allocate(60));
    }

    private static KeyVersion created(String key, long revision) {
        return RowCodec.alive(key(key), revision, revision, 1, 0, ByteBuffer.allocate(60));
    }

    private static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
