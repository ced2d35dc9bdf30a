package io.ratiskv.sync.internal.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.relay.RowId;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RetentionCapTest {
    private static final int MIB = 1 << 20;

    /** Counts entries whose ids have gaps, as they do on MySQL, and returns how many of them are kept. */
    private static long kept(RetentionCap cap, int entries, long bytes) {
        LongStream.rangeClosed(1, entries).forEach(n -> cap.count(new RelayedTable.Size(3 * n, bytes)));
        return LongStream.rangeClosed(1, entries)
                .filter(n -> !cap.excludes(entry(3 * n)))
                .count();
    }

    private static RelayedTable.Entry entry(long id) {
        return new RelayedTable.Entry(id, new RowId(id, 0), new Lineage.Point(1, 1), 0);
    }

    @Test
    void the_newest_rows_are_kept_to_within_a_thousandth_of_the_limit() {
        assertThat(kept(new RetentionCap(10_000, Long.MAX_VALUE), 25_003, 100)).isBetween(9_990L, 10_000L);
    }

    @Test
    void large_messages_are_limited_by_their_bytes_for_each_started_day() {
        assertThat(kept(RetentionCap.of(Duration.ofHours(1)), 10_000, MIB)).isBetween(4_090L, 4_096L);
        assertThat(kept(RetentionCap.of(Duration.ofHours(25)), 10_000, MIB)).isBetween(8_180L, 8_192L);
    }

    @Test
    void a_restored_table_is_counted_again() {
        RetentionCap cap = new RetentionCap(2, MIB);
        kept(cap, 10, 1);
        assertThat(cap.restartIfReplaced(0, 30)).isFalse();
        assertThat(cap.restartIfReplaced(0, 6)).isTrue();
        assertThat(cap.excludes(entry(3))).isFalse();

        kept(cap, 10, 1);
        assertThat(cap.restartIfReplaced(1, 30)).isTrue();
        assertThat(cap.countedId()).isZero();
    }
}
