package io.ratiskv.server.propose;

import static io.ratiskv.server.fakes.Outcomes.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.Outcomes;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The outcome of writes when their time is over, and for when the alarm is set on their behalf. */
class WriteDeadlinesTest {
    private static final Duration SOON = Duration.ofMillis(700);
    private static final Duration LATER = Duration.ofSeconds(3);

    private final ManualClock clock = new ManualClock();
    private final Outcomes outcomes = new Outcomes();
    private final WaitingWrites waiting = new WaitingWrites(1 << 20, 100);
    private final InFlightWindow window = new InFlightWindow(() -> 4);
    private final WriteDeadlines deadlines = new WriteDeadlines(waiting, window);

    @Test
    void queued_calls_fail_as_not_executed_and_calls_in_flight_with_an_unknown_outcome() {
        waits("in flight", SOON);
        InFlightWindow.Flight flight = window.open(waiting.poll(1 << 20, 100, DrainRate.BUDGET_MIN), clock.getAsLong());
        waits("waits", SOON);
        waits("patient", LATER);
        clock.advance(SOON);
        deadlines.pass(clock.getAsLong());

        assertThat(outcomes.received("in flight")).containsExactly("OUTCOME_UNKNOWN");
        assertThat(outcomes.received("waits")).containsExactly("DEADLINE_EXCEEDED");
        assertThat(outcomes.received("patient")).isEmpty();
        assertThat(waiting.size()).isOne();
        assertThat(window.close(flight)).as("the entry kept its place").isTrue();
    }

    @Test
    void a_write_that_has_expired_when_an_entry_is_created_is_left_out_and_no_longer_pending() {
        waits("late", SOON);
        waits("in time", LATER);
        clock.advance(SOON);
        List<PendingWrite> polled = waiting.poll(1 << 20, 100, DrainRate.BUDGET_MIN);

        assertThat(deadlines.shed(polled, clock.getAsLong())).containsExactly(polled.get(1));
        assertThat(outcomes.received("late")).containsExactly("DEADLINE_EXCEEDED");
        assertThat(outcomes.received("in time")).isEmpty();
        assertThat(waiting.pendingCommands()).isOne();
    }

    @Test
    void the_timer_is_set_to_the_earliest_deadline_of_the_unanswered_writes() {
        waits("late", SOON);
        waits("patient", LATER);
        window.open(waiting.poll(1 << 20, 1, DrainRate.BUDGET_MIN), clock.getAsLong());
        assertThat(due()).containsExactly(SOON);

        clock.advance(SOON);
        deadlines.pass(clock.getAsLong());
        assertThat(due()).containsExactly(LATER.minus(SOON));
    }

    @Test
    void a_batch_sets_the_timer_for_its_first_request_and_an_empty_batch_sets_none() {
        List<Duration> alarms = new ArrayList<>();
        Alarm alarm = moment -> alarms.add(Duration.ofNanos(moment - clock.getAsLong()));
        waits("patient", LATER);
        waits("hasty", SOON);

        WriteDeadlines.setAlarm(waiting.poll(1 << 20, 100, DrainRate.BUDGET_MIN), alarm);
        WriteDeadlines.setAlarm(List.of(), alarm);
        assertThat(alarms).containsExactly(SOON);
    }

    private void waits(String name, Duration timeout) {
        PendingWrite write =
                new PendingWrite(put(name), clock.getAsLong(), clock.in(timeout), outcomes.of(name), send -> 1, 0);
        assertThat(waiting.offer(write)).isTrue();
    }

    private List<Duration> due() {
        List<Duration> added = new ArrayList<>();
        Earliest due = new Earliest();
        deadlines.addTo(due);
        due.set(moment -> added.add(Duration.ofNanos(moment - clock.getAsLong())));
        return added;
    }
}
