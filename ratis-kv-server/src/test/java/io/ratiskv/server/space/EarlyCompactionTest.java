package io.ratiskv.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.mvcc.HistorySize;
import org.junit.jupiter.api.Test;

/** With a quota of 800, pressed from 700 on; a disk that is pressed below 240; and one byte of history a revision. */
class EarlyCompactionTest {
    private static final long PLENTY = Long.MAX_VALUE;

    private final EarlyCompaction early = new EarlyCompaction(Reports.LIMITS);
    private final OneByteEach history = new OneByteEach();

    @Test
    void a_delete_that_makes_space_short_until_tables_are_rewritten_keeps_its_history() {
        history.revision = 300;

        assertThat(needed(780, PLENTY)).as("pressed").isZero();
        assertThat(needed(980, PLENTY)).as("full").isZero();
        assertThat(needed(0, 100)).as("a full disk").isZero();
        assertThat(early.reclaimableBytes(history)).isEqualTo(300);
    }

    @Test
    void a_delete_that_continues_during_a_rewrite_keeps_its_history() {
        history.revision = 300;
        early.keysRewritten(100);

        assertThat(needed(850, PLENTY)).isZero();
    }

    @Test
    void if_rewriting_is_not_enough_the_oldest_history_is_compacted_to_free_a_quarter_of_the_quota() {
        history.revision = 500;
        early.keysRewritten(500);

        assertThat(needed(720, PLENTY)).isEqualTo(120);

        history.compactRevision = 40;
        assertThat(needed(720, PLENTY)).as("partly compacted").isEqualTo(120);
        history.compactRevision = 120;
        assertThat(needed(720, PLENTY)).as("compacted, and not yet rewritten").isZero();
    }

    @Test
    void early_compaction_continues_below_its_start_threshold_until_space_has_recovered() {
        history.revision = 500;
        early.keysRewritten(500);
        assertThat(needed(680, PLENTY)).isZero();
        assertThat(needed(700, PLENTY)).isEqualTo(100);

        assertThat(needed(680, PLENTY)).isEqualTo(80);

        early.roomy(figures(0, PLENTY));
        assertThat(needed(680, PLENTY)).isZero();
    }

    @Test
    void on_a_nearly_full_disk_compaction_targets_the_missing_bytes_and_at_most_all_history() {
        history.revision = 100;
        early.keysRewritten(100);

        assertThat(needed(100, 230)).isEqualTo(50);
        assertThat(needed(100, 10)).isEqualTo(100);
    }

    @Test
    void a_part_of_a_pass_leaves_the_rest_of_its_bytes_reclaimable() {
        history.revision = 500;

        early.keysPartlyRewritten(400, 0.25);

        assertThat(early.reclaimableBytes(history)).isEqualTo(400);
    }

    private long needed(long usedBytes, long freeBytes) {
        return early.revisionNeeded(figures(usedBytes, freeBytes), history);
    }

    private static SpaceMeasurement figures(long usedBytes, long freeBytes) {
        return new SpaceMeasurement(usedBytes, 0, 0, freeBytes, 10_000);
    }

    private static final class OneByteEach implements HistorySize {
        private long revision;
        private long compactRevision;

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public long compactRevision() {
            return compactRevision;
        }

        @Override
        public long scrubbedRevision() {
            return compactRevision;
        }

        @Override
        public long bytes(long afterRevision, long upToRevision) {
            return Math.max(0, upToRevision - afterRevision);
        }
    }
}
