package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.LeaderLag;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link LeaderLag} and {@link StoreTime} on three simulated disks, with up to four entries in flight. */
class DiskComparisonTest {
    private static final int STEP_MILLIS = 5;
    private static final int FAULT_MILLIS = 10_000;
    private static final int FOREVER = 1_000_000_000;

    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(ints = {5, 50, 300, 800, 1_800})
    void equal_disks_that_sync_at_different_moments_are_never_worth_a_failover(int millis) {
        IntUnaryOperator disk = now -> now < FAULT_MILLIS ? 1 : millis + random.nextInt(1 + millis / 5);
        assertThat(givesWayAfter(disk, disk)).isEmpty();
    }

    @Test
    void erratic_disks_are_not_worth_a_failover() {
        IntUnaryOperator disk = now -> (int) Math.min(5_000, 1_000 * random.nextExponential());
        assertThat(givesWayAfter(disk, disk)).isEmpty();
    }

    @Test
    void one_long_sync_among_slow_disks_is_not_worth_a_failover() {
        assertThat(givesWayAfter(now -> now / 1_000 == FAULT_MILLIS / 1_000 ? 4_500 : 800, now -> 800))
                .isEmpty();
    }

    @Test
    void a_stall_of_all_disks_is_not_worth_a_failover_even_if_it_strikes_the_leader_first() {
        assertThat(givesWayAfter(stall(FAULT_MILLIS, 30_000), stall(FAULT_MILLIS + 30, 30_000)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 100, 400, 1_400, FOREVER})
    void a_slow_or_hung_leader_among_fast_disks_is_worth_a_failover_within_seconds(int millis) {
        assertThat(givesWayAfter(now -> now < FAULT_MILLIS ? 1 : millis, now -> 1)
                        .orElseThrow())
                .isBetween(1_450, 2_500);
    }

    @Test
    void a_hung_leader_among_slow_disks_is_worth_a_failover_once_it_has_cost_as_much() {
        assertThat(givesWayAfter(now -> now < FAULT_MILLIS ? 800 : FOREVER, now -> 800)
                        .orElseThrow())
                .isBetween(5_600, 14_000);
    }

    @Test
    void a_leader_that_does_not_recover_from_a_stall_of_all_disks_is_worth_a_failover() {
        assertThat(givesWayAfter(stall(FAULT_MILLIS, FOREVER), stall(FAULT_MILLIS, FAULT_MILLIS + 60_000))
                        .orElseThrow())
                .isBetween(60_000, 67_000);
    }

    @Test
    void the_lag_of_a_slow_disk_ends_when_the_disk_recovers() {
        LeaderLag lag = new LeaderLag(Duration.ofMillis(STEP_MILLIS));
        int now = 0;
        for (; now < 60_000; now += STEP_MILLIS) {
            lag.sample(now * 1_000_000L, now / 400 + 1, now / 400, now / 400 + 1, Duration.ZERO);
        }
        assertThat(LeaderLag.exceedsFailover(lag.delay(), Duration.ZERO)).isTrue();

        for (; now < 62_000; now += 500) {
            lag.sample(now * 1_000_000L, 1_000, 1_000, 1_000, Duration.ZERO);
        }
        assertThat(LeaderLag.exceedsFailover(lag.delay(), Duration.ZERO)).isFalse();
    }

    private static IntUnaryOperator stall(int from, int until) {
        return now -> now < from ? 1 : Math.max(1, until - now);
    }

    /** Each function maps the start of a sync to its duration. Returns the time since the fault, within ten minutes. */
    private static OptionalInt givesWayAfter(IntUnaryOperator leader, IntUnaryOperator followers) {
        LeaderLag lag = new LeaderLag(Duration.ofMillis(STEP_MILLIS));
        StoreTime storeTime = new StoreTime();
        Disk own = new Disk(leader);
        Disk first = new Disk(followers);
        Disk second = new Disk(followers);
        long end = 0;
        long committed = 0;
        for (int now = 0; now < 600_000; now += STEP_MILLIS) {
            if (now % 20 == 0 && end - committed < 4) {
                end++;
            }
            own.run(now, end);
            first.run(now, end);
            second.run(now, end);
            committed = Math.min(own.stored, Math.max(first.stored, second.stored));
            long both = Math.min(first.stored, second.stored);
            storeTime.sample(now * 1_000_000L, end, Math.max(both, committed));
            lag.sample(now * 1_000_000L, end, own.stored, both, storeTime.last());
            if (LeaderLag.exceedsFailover(lag.delay(), storeTime.expected(true))) {
                return OptionalInt.of(now - FAULT_MILLIS);
            }
        }
        return OptionalInt.empty();
    }

    private static final class Disk {
        private final IntUnaryOperator syncMillis;
        private long stored;
        private long syncing;
        private int doneAt;

        Disk(IntUnaryOperator syncMillis) {
            this.syncMillis = syncMillis;
        }

        void run(int now, long end) {
            if (now >= doneAt) {
                stored = syncing;
                if (end > stored) {
                    syncing = end;
                    doneAt = now + syncMillis.applyAsInt(now);
                }
            }
        }
    }
}
