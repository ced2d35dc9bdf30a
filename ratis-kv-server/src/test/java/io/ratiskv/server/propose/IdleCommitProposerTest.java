package io.ratiskv.server.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.runtime.Earliest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When an idle leader owes its followers an empty entry, and until when it waits with it. */
class IdleCommitProposerTest {
    private static final Duration AFTER = BatchLimits.defaults().idleCommit().after();

    private final ManualClock clock = new ManualClock();
    private final List<Duration> alarms = new ArrayList<>();
    private final IdleCommitProposer nudge = nudge(true);

    @Test
    void an_empty_entry_is_due_after_the_idle_delay_that_follows_a_commit() {
        nudge.settled(true, now());
        nudge.setAlarm();
        assertThat(alarms).containsExactly(AFTER);
        assertThat(due()).as("not yet").containsExactly(AFTER);

        clock.advance(AFTER.minusNanos(1));
        assertThat(nudge.isDue(now())).isFalse();
        clock.advance(Duration.ofNanos(1));
        assertThat(nudge.isDue(now())).isTrue();
        assertThat(due()).as("no alarm for what is due already").isEmpty();
    }

    @Test
    void the_next_write_restarts_the_wait() {
        nudge.settled(true, now());
        clock.advance(AFTER);
        nudge.settled(true, now());
        assertThat(nudge.isDue(now())).isFalse();
    }

    @Test
    void no_empty_entry_is_due_after_a_failed_entry_or_after_one_was_proposed() {
        nudge.settled(true, now());
        nudge.settled(false, now());
        clock.advance(AFTER);
        assertThat(nudge.isDue(now())).isFalse();

        nudge.settled(true, now());
        nudge.given();
        nudge.setAlarm();
        clock.advance(AFTER);
        assertThat(nudge.isDue(now())).isFalse();
        assertThat(alarms).isEmpty();
    }

    @Test
    void repeated_requests_do_not_postpone_the_empty_entry() {
        nudge.ask(now());
        clock.advance(AFTER);
        nudge.ask(now());
        assertThat(nudge.isDue(now())).isTrue();
        assertThat(alarms).containsExactly(AFTER, Duration.ZERO);
    }

    @Test
    void an_empty_entry_is_due_on_request_even_if_it_is_disabled_after_writes() {
        IdleCommitProposer unwanted = nudge(false);
        unwanted.settled(true, now());
        clock.advance(AFTER);
        assertThat(unwanted.isDue(now())).isFalse();

        unwanted.ask(now());
        clock.advance(AFTER);
        assertThat(unwanted.isDue(now())).isTrue();
    }

    private long now() {
        return clock.getAsLong();
    }

    private List<Duration> due() {
        List<Duration> added = new ArrayList<>();
        Earliest due = new Earliest();
        nudge.addTo(due, now());
        due.set(moment -> added.add(fromNow(moment)));
        return added;
    }

    private IdleCommitProposer nudge(boolean wanted) {
        return new IdleCommitProposer(BatchedWrites.limits(8, 1 << 20, wanted), moment -> alarms.add(fromNow(moment)));
    }

    private Duration fromNow(long moment) {
        return Duration.ofNanos(moment - now());
    }
}
