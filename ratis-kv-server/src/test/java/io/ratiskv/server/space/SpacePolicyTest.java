package io.ratiskv.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpacePolicyTest {
    private final SpacePolicy policy = new SpacePolicy(Reports.LIMITS, 0);

    @Test
    void the_quota_level_rises_to_pressed_and_full_without_affecting_the_disk_level() {
        assertThat(used(699).quotaLevel()).isEqualTo(SpaceLevel.ROOMY);
        assertThat(used(700).quotaLevel()).isEqualTo(SpaceLevel.PRESSED);
        assertThat(used(800).quotaLevel()).isEqualTo(SpaceLevel.FULL);
        assertThat(used(8_000).quotaLevel()).isEqualTo(SpaceLevel.FULL);
        assertThat(used(8_000).diskLevel()).isEqualTo(SpaceLevel.ROOMY);
    }

    @Test
    void the_disk_level_rises_to_pressed_full_and_critical_as_free_space_falls() {
        assertThat(free(240).diskLevel()).isEqualTo(SpaceLevel.ROOMY);
        assertThat(free(239).diskLevel()).isEqualTo(SpaceLevel.PRESSED);
        assertThat(free(159).diskLevel()).isEqualTo(SpaceLevel.FULL);
        assertThat(free(63).diskLevel()).isEqualTo(SpaceLevel.CRITICAL);
    }

    @Test
    void the_space_level_rises_immediately_and_falls_with_hysteresis() {
        assertThat(free(159).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(free(160).level()).as("writers at the brim").isEqualTo(SpaceLevel.FULL);
        assertThat(free(169).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(free(170).level()).isEqualTo(SpaceLevel.PRESSED);
        assertThat(used(800).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(used(760).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(used(749).level()).isEqualTo(SpaceLevel.PRESSED);
    }

    @Test
    void a_large_gain_of_space_goes_from_critical_directly_to_roomy() {
        assertThat(free(1).level()).isEqualTo(SpaceLevel.CRITICAL);
        assertThat(free(9_000).level()).isEqualTo(SpaceLevel.ROOMY);
    }

    @Test
    void without_limits_the_space_level_is_always_roomy() {
        SpacePolicy boundless = new SpacePolicy(new SpaceLimits(0, 0, 1 << 20), 0);
        assertThat(boundless
                        .evaluate(new SpaceMeasurement(1L << 40, 0, 0, 0, 1))
                        .level())
                .isEqualTo(SpaceLevel.ROOMY);
    }

    @Test
    void the_critical_threshold_is_capped_at_half_of_the_minimum_free_space() {
        assertThat(new SpaceLimits(0, 100, 512).criticalFreeBytes()).isEqualTo(50);
    }

    @Test
    void the_budget_for_deletes_is_the_free_space_minus_the_reserve_and_buffered_bytes() {
        assertThat(free(1_000).movableBytes()).isEqualTo(SpaceReport.ANY);
        assertThat(Reports.of(0, 30, 150).movableBytes()).isEqualTo(150 - 30 - 32);
        assertThat(Reports.of(0, 300, 150).movableBytes()).isZero();
    }

    @Test
    void deletes_leave_space_for_one_compaction_except_for_a_step_at_a_time_and_never_take_the_reserve() {
        assertThat(compacting(0, 150).movableBytes()).isEqualTo(150 - 32 - 70);
        assertThat(compacting(50, 150).movableBytes())
                .as("most of it is under way")
                .isEqualTo(150 - 32 - 20);
        assertThat(compacting(90, 150).movableBytes()).as("more is under way").isEqualTo(150 - 32);
        assertThat(compacting(0, 80).movableBytes()).isEqualTo(SpaceReport.ONE_STEP);
        assertThat(compacting(0, 32).movableBytes()).isEqualTo(SpaceReport.NOTHING);
    }

    @Test
    void deletes_are_paced_before_the_disk_is_full() {
        assertThat(free(240).movableBytes()).isEqualTo(SpaceReport.ANY);
        assertThat(free(239).movableBytes()).isEqualTo(239 - 32);
    }

    @Test
    void compactions_leave_more_space_free_while_growth_is_still_allowed() {
        assertThat(free(170).leftByCompactionsBytes()).isEqualTo(64);
        assertThat(free(150).leftByCompactionsBytes()).isEqualTo(32);
    }

    @Test
    void the_required_free_space_is_the_sum_of_reserve_write_buffer_and_one_compaction() {
        assertThat(Reports.LIMITS.enoughFreeBytes(10, 70)).isEqualTo(32 + 10 + 70);
    }

    private static SpaceReport compacting(long bytes, long freeBytes) {
        return new SpacePolicy(Reports.LIMITS, 70).evaluate(new SpaceMeasurement(0, 0, bytes, freeBytes, 10_000));
    }

    private SpaceReport used(long bytes) {
        return policy.evaluate(new SpaceMeasurement(bytes, 0, 0, 10_000, 10_000));
    }

    private SpaceReport free(long bytes) {
        return policy.evaluate(new SpaceMeasurement(0, 0, 0, bytes, 10_000));
    }
}
