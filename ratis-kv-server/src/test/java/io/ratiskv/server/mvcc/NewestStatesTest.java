package io.ratiskv.server.mvcc;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.testing.TestSeed;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewestStatesTest {
    private static final int BYTES_MAX = 256 * 1024;
    private static final int VALUE_BYTES = 300;
    private static final int MANY = 4 * BYTES_MAX / VALUE_BYTES;

    @TempDir
    Path directory;

    private NewestStates newest = new NewestStates(BYTES_MAX, BYTES_MAX, this::read);
    private RocksStore store;
    private Runnable afterRead = () -> {};
    private int reads;

    @BeforeEach
    void open() {
        store = RocksStore.open(directory.resolve("db"), StateLimits.defaults().store());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void a_stored_key_and_a_missing_one_are_each_read_once() {
        storeUncached(updated("a", 2));

        for (int i = 0; i < 2; i++) {
            assertThat(newest.load(key("a"))).isEqualTo(updated("a", 2).row());
            assertThat(newest.load(key("b"))).isEmpty();
        }
        assertThat(reads).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_neither_waits_for_a_reader_nor_is_replaced_by_its_older_state(boolean reachesStore) {
        storeUncached(updated("a", 2));
        afterRead = () -> CompletableFuture.runAsync(() -> {
                    newest.put(updated("a", 3));
                    if (reachesStore) {
                        writeToStore();
                    }
                })
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();

        newest.load(key("a"));

        assertThat(newest.find(key("a"))).isEqualTo(updated("a", 3).row());
    }

    @Test
    void a_failed_read_leaves_the_key_unknown() {
        afterRead = () -> {
            throw new IllegalStateException("disk");
        };

        assertThatThrownBy(() -> newest.load(key("a"))).hasMessage("disk");
        assertThat(newest.touch(key("a"))).isFalse();
    }

    @Test
    void states_are_evicted_down_to_the_size_limit_only_after_they_are_in_the_store() {
        IntStream.range(0, MANY).forEach(i -> newest.put(updated("k" + i, 2)));
        assertThat(cachedBytes()).isEqualTo(MANY * VALUE_BYTES);
        assertThat(newest.sizeBytes()).isGreaterThan(MANY * VALUE_BYTES);

        writeToStore();

        assertThat(cachedBytes()).isBetween(BYTES_MAX / 4, BYTES_MAX);
        assertThat(newest.sizeBytes()).isZero();
    }

    @Test
    void a_cache_of_the_default_size_holds_a_value_of_a_megabyte() {
        newest = new NewestStates(64 << 20, 64 << 20, this::read);
        KeyVersion large = RowCodec.alive(key("a"), 1, 2, 2, 0, null, ByteBuffer.allocate(1 << 20));
        newest.put(large);
        writeToStore();

        assertThat(newest.find(key("a"))).isEqualTo(large.row());
    }

    @Test
    void a_frequently_read_key_is_not_evicted() {
        newest.put(updated("used", 2));
        for (int i = 0; i < MANY; i++) {
            newest.load(key("used"));
            newest.put(updated("k" + i, 2));
            writeToStore();
        }

        assertThat(reads).isZero();
    }

    @Test
    void a_state_cached_during_a_store_write_goes_into_the_next_write() {
        newest = new NewestStates(0, 0, this::read);
        newest.put(updated("a", 2));
        newest.addTo(store.newBatch());
        newest.put(updated("a", 3));
        newest.written();
        assertThat(newest.find(key("a"))).isEqualTo(updated("a", 3).row());

        writeToStore();

        assertThat(newest.find(key("a"))).isNull();
        assertThat(read(key("a"))).isEqualTo(updated("a", 3).row());
    }

    @Test
    void a_bulk_load_uses_a_small_part_of_the_cache_and_evicts_no_key_that_was_used_again() {
        newest.put(updated("written", 2));
        newest.put(created("read early"));
        newest.put(created("read late"));
        newest.find(key("read early"));
        writeToStore();
        newest.find(key("read late"));

        IntStream.range(0, MANY).forEach(i -> newest.put(created("k" + i)));
        writeToStore();

        assertThat(cachedBytes()).isBetween(1, BYTES_MAX / NewestStates.PROBATION_PART);
        assertThat(new String[] {"written", "read early", "read late"}).allMatch(name -> newest.touch(key(name)));
    }

    @Test
    void every_load_returns_the_last_row_whatever_sizes_are_written_and_evicted() {
        Random random = new Random(TestSeed.get());
        Map<String, byte[]> expected = new HashMap<>();
        int loads = 20_000;
        for (int revision = 1; revision <= loads; revision++) {
            String name = "k" + random.nextInt(1 << random.nextInt(12));
            assertThat(newest.load(key(name))).isEqualTo(expected.getOrDefault(name, new byte[0]));
            byte[] value = new byte[random.nextInt(1 << random.nextInt(revision % 20 == 0 ? 18 : 12))];
            random.nextBytes(value);
            int version = random.nextInt(6);
            if (version < 4) {
                KeyVersion state = version == 0
                        ? RowCodec.tombstone(key(name), revision)
                        : RowCodec.alive(key(name), 1, revision, version, 0, null, ByteBuffer.wrap(value));
                newest.put(state);
                expected.put(name, state.row());
            } else if (version == 4) {
                writeToStore();
            }
        }
        assertThat(reads).isBetween(expected.size(), loads / 2);
    }

    private byte @Nullable [] read(byte[] key) {
        byte[] row = store.get(Family.LATEST, key);
        reads++;
        afterRead.run();
        return row;
    }

    private void storeUncached(KeyVersion state) {
        StoreBatch batch = store.newBatch();
        batch.put(Family.LATEST, state.key(), state.row());
        store.write(batch);
    }

    private void writeToStore() {
        StoreBatch batch = store.newBatch();
        newest.addTo(batch);
        store.write(batch);
        newest.written();
    }

    private int cachedBytes() {
        return IntStream.range(0, MANY)
                .map(i -> newest.touch(key("k" + i)) ? VALUE_BYTES : 0)
                .sum();
    }

    private static KeyVersion updated(String key, long revision) {
        return RowCodec.alive(key(key), 1, revision, 2, 0, null, ByteBuffer.allocate(VALUE_BYTES));
    }

    private static KeyVersion created(String key) {
        return RowCodec.alive(key(key), 2, 2, 1, 0, null, ByteBuffer.allocate(VALUE_BYTES));
    }

    private static byte[] key(String text) {
        return text.getBytes(UTF_8);
    }
}
