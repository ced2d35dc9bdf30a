package io.ratiskv.server.consensus;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.fakes.FakeLeadership;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.fakes.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OutageMeterTest {
    private static final long WALL = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final LogStatus LEADER = FakeLog.leader(2);

    private final ManualClock time = new ManualClock();
    private final LogClock clock = new LogClock(() -> 0, time);
    private final Map<String, CompletableFuture<Long>> asked = new HashMap<>();
    private final Deque<CompletableFuture<Boolean>> entries = new ArrayDeque<>();
    private long ownWall = WALL;
    private boolean hasExpiringKeys = true;
    private final OutageMeter meter = new OutageMeter(
            new FakeLeadership(LEADER, "a", "a", "b", "c"),
            clock,
            () -> ownWall,
            peer -> asked.compute(peer.memberId(), (_, _) -> new CompletableFuture<>()),
            () -> hasExpiringKeys);

    OutageMeterTest() {
        meter.proposeWith(() -> {
            entries.add(new CompletableFuture<>());
            return entries.getLast();
        });
    }

    @Test
    void writes_wait_for_a_majority_and_reads_for_the_entry_with_its_clocks() {
        CompletableFuture<Long> read = meter.countedIndex(LEADER);
        assertThat(meter.holdsWrites(LEADER)).isTrue();
        assertThat(meter.offset()).isNull();

        answer("b", WALL);
        assertThat(meter.holdsWrites(LEADER)).isFalse();
        assertThat(meter.offset()).isEqualTo(offset(WALL - 1, WALL + 1, true));
        assertThat(read).isNotDone();

        entries.remove().complete(true);
        assertThat(read).isCompletedWithValue(LEADER.commitIndex());
    }

    @Test
    void a_leader_whose_clock_is_wrong_is_outvoted() {
        ownWall = WALL + HOUR;
        meter.check();
        answer("b", WALL);
        assertThat(meter.offset()).isNull();

        answer("c", WALL);
        assertThat(meter.offset()).isEqualTo(offset(WALL - 1, WALL + 1, true));
    }

    @Test
    void two_clocks_that_differ_while_the_third_is_silent_give_both_as_bounds() {
        meter.check();
        answer("b", WALL + HOUR);
        assertThat(meter.holdsWrites(LEADER)).isTrue();

        run(OutageMeter.OTHERS_WAIT_MILLIS);

        assertThat(meter.offset()).isEqualTo(offset(WALL - 1, WALL + HOUR + 1, true));
    }

    @Test
    void a_pause_is_an_outage_and_the_regular_poll_is_none() {
        settle();
        run(OutageMeter.POLL_EVERY_MILLIS);
        answer("b", ownWall);
        assertThat(requireNonNull(meter.offset()).getAfterOutage()).isFalse();
        assertThat(entries).isEmpty();

        time.advance(Duration.ofMinutes(1));
        ownWall += 60_000;
        assertThat(meter.holdsWrites(LEADER)).isTrue();
        answer("b", ownWall);
        assertThat(meter.offset()).isEqualTo(offset(WALL + 59_999, WALL + 60_001, true));
    }

    @Test
    void a_measurement_whose_entry_has_failed_is_proposed_again_unchanged() {
        CompletableFuture<Long> read = meter.countedIndex(LEADER);
        answer("b", WALL + 400);
        entries.remove().complete(false);
        assertThat(read).isCompletedExceptionally();

        meter.check();
        assertThat(entries).hasSize(1);
        assertThat(meter.offset()).isEqualTo(offset(WALL - 1, WALL + 401, true));
    }

    @Test
    void writes_continue_in_time_if_no_majority_answers() {
        meter.check();
        fail("b");
        fail("c");
        run(OutageMeter.WRITES_WAIT_MILLIS - 100);
        assertThat(meter.holdsWrites(LEADER)).isTrue();

        run(100);
        assertThat(meter.holdsWrites(LEADER)).isFalse();
        assertThat(meter.offset()).isNull();
    }

    @Test
    void nothing_waits_and_no_entry_is_written_without_expiring_keys() {
        hasExpiringKeys = false;
        meter.check();

        assertThat(meter.holdsWrites(LEADER)).isFalse();
        assertThat(meter.countedIndex(LEADER)).isCompleted();
        answer("b", WALL);
        assertThat(meter.offset()).isEqualTo(offset(WALL - 1, WALL + 1, false));
        assertThat(entries).isEmpty();
    }

    private void settle() {
        meter.check();
        answer("b", ownWall);
        entries.remove().complete(true);
    }

    private void run(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            time.advance(Duration.ofMillis(100));
            ownWall += 100;
            meter.check();
        }
    }

    private void answer(String member, long wallMillis) {
        requireNonNull(asked.get(member)).complete(wallMillis);
    }

    private void fail(String member) {
        requireNonNull(asked.get(member)).completeExceptionally(new IllegalStateException("refused"));
    }

    private static ClockOffset offset(long min, long max, boolean afterOutage) {
        return ClockOffset.newBuilder()
                .setMinMs(min)
                .setMaxMs(max)
                .setAfterOutage(afterOutage)
                .build();
    }
}
