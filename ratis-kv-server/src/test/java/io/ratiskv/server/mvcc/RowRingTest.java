package io.ratiskv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.TestSeed;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RowRingTest {
    private static final int BYTES_MIN = 64 * 1024;
    private static final int BYTES_MAX = 16 * BYTES_MIN;
    private static final byte[] ROW = new byte[266];

    /** So many records of {@link #ROW} fill the ring. */
    private static final int KEYS = BYTES_MAX / 300;

    private final RowRing ring = new RowRing(BYTES_MIN, BYTES_MAX);

    @Test
    void it_grows_beyond_its_minimum_and_keeps_nearly_all_keys_that_fit() {
        int keys = KEYS * 9 / 10;

        IntStream.range(0, keys).forEach(i -> put(i, ROW));

        assertThat(IntStream.range(0, keys).map(i -> keys - 1 - i).limit(keys * 3 / 4))
                .filteredOn(this::isCached)
                .hasSizeGreaterThan(keys * 3 / 4 * 99 / 100);
        assertThat(ring.allocatedBytes()).isBetween(BYTES_MAX * 3L / 4, (long) BYTES_MAX);
    }

    @Test
    void one_key_takes_a_page_and_no_large_table() {
        put(0, ROW);

        assertThat(ring.allocatedBytes()).isLessThan(BYTES_MIN / 4);
    }

    @Test
    void a_few_keys_that_change_constantly_do_not_make_it_grow() {
        for (int i = 0; i < 10 * KEYS; i++) {
            put(i % 10, new byte[i / 10 % 2 * ROW.length]);
            put(1_000 + i, ROW);
            ring.remove(key(1_000 + i), hash(1_000 + i));
        }

        assertThat(ring.allocatedBytes()).isLessThanOrEqualTo(BYTES_MIN);
    }

    @Test
    void it_frees_its_oldest_rows_at_once_for_others_and_grows_again_afterwards() {
        IntStream.range(0, KEYS).forEach(i -> put(i, ROW));

        ring.leaveRoomFor(BYTES_MAX / 2);
        assertThat(ring.allocatedBytes()).isBetween(BYTES_MAX / 3L, BYTES_MAX / 2L);
        assertThat(isCached(KEYS / 3)).isFalse();
        assertThat(isCached(KEYS - 1)).isTrue();
        IntStream.range(0, KEYS).forEach(i -> put(i, ROW));
        assertThat(ring.allocatedBytes()).isLessThanOrEqualTo(BYTES_MAX / 2);

        ring.leaveRoomFor(2 * BYTES_MAX);
        assertThat(isCached(KEYS - 100)).as("within the minimum").isTrue();

        ring.leaveRoomFor(0);
        IntStream.range(0, KEYS).forEach(i -> put(i, ROW));
        assertThat(ring.allocatedBytes()).isGreaterThan(BYTES_MAX * 9L / 10);
    }

    @Test
    void it_returns_the_last_row_or_none_whatever_is_written_removed_and_freed() {
        Random random = new Random(TestSeed.get());
        Map<Integer, byte[]> expected = new HashMap<>();
        int steps = 100_000;
        int hits = 0;
        int room = 0;
        for (int step = 0; step < steps; step++) {
            int id = random.nextInt(1 << random.nextInt(13));
            byte[] found = ring.get(key(id), hash(id));
            if (found != null) {
                hits++;
                assertThat(Arrays.equals(found, expected.get(id)))
                        .as("step %d", step)
                        .isTrue();
            }
            int action = random.nextInt(1_000);
            if (action == 0) {
                room = random.nextInt(BYTES_MAX);
                ring.leaveRoomFor(room);
            } else if (action < 100) {
                expected.remove(id);
                ring.remove(key(id), hash(id));
            } else if (action < 600) {
                byte[] row = new byte[random.nextInt(1 << random.nextInt(action < 110 ? 19 : 11))];
                random.nextBytes(row);
                expected.put(id, row);
                put(id, row);
            }
            // The table, which is a sixteenth, does not shrink.
            assertThat(ring.allocatedBytes())
                    .isLessThanOrEqualTo(Math.max(BYTES_MIN + BYTES_MAX / 16, BYTES_MAX - room));
        }
        assertThat(hits).isGreaterThan(steps / 2);
    }

    private void put(int id, byte[] row) {
        ring.put(key(id), hash(id), row);
    }

    private boolean isCached(int id) {
        return ring.touch(key(id), hash(id));
    }

    private static byte[] key(int id) {
        return ByteBuffer.allocate(16).putInt(id).array();
    }

    /** Pairs of keys collide. */
    private static int hash(int id) {
        return id / 2 * 0x9E3779B9;
    }
}
