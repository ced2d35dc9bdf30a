package io.ratiskv.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.RecordedAlarm;
import io.ratiskv.server.runtime.Earliest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IndexWaitsTest {
    private final ManualClock clock = new ManualClock();
    private final RecordedAlarm alarm = new RecordedAlarm();
    private CompletableFuture<Long> round = new CompletableFuture<>();
    private final IndexWaits waits = new IndexWaits(() -> round, alarm);
    private final List<String> ended = new ArrayList<>();

    @Test
    void a_read_ends_at_its_own_deadline_and_the_others_of_its_round_continue() {
        read("short", Duration.ofMillis(10));
        read("long", Duration.ofMillis(100));
        clock.advance(Duration.ofMillis(10));
        waits.tick(clock.getAsLong(), new Earliest());
        assertThat(ended).containsExactly("short failed");

        round.complete(7L);
        assertThat(ended).containsExactly("short failed", "long 7");
    }

    @Test
    void a_read_that_cannot_continue_does_not_stop_the_others_of_its_round() {
        waits.await(clock.in(Duration.ofSeconds(1)), (index, failure) -> {
            throw new StackOverflowError("broken on purpose");
        });
        read("next", Duration.ofSeconds(1));
        round.complete(7L);

        assertThat(ended).containsExactly("next 7");
    }

    @Test
    void a_request_that_arrives_during_a_round_is_served_by_the_next() {
        read("first", Duration.ofSeconds(1));
        CompletableFuture<Long> begun = round;
        round = new CompletableFuture<>();
        read("second", Duration.ofSeconds(1));
        begun.complete(7L);
        assertThat(ended).containsExactly("first 7");

        round.complete(8L);
        assertThat(ended).containsExactly("first 7", "second 8");
    }

    @Test
    void a_request_that_arrives_after_the_round_is_served_immediately() {
        read("first", Duration.ofSeconds(1));
        round.complete(7L);
        read("second", Duration.ofSeconds(1));

        assertThat(ended).containsExactly("first 7", "second 7");
    }

    @Test
    void the_timer_is_set_to_the_earliest_deadline_of_the_waiting_reads() {
        read("long", Duration.ofMillis(100));
        read("short", Duration.ofMillis(10));
        assertThat(alarm.moments()).contains(clock.in(Duration.ofMillis(10)));

        clock.advance(Duration.ofMillis(10));
        Earliest due = new Earliest();
        waits.tick(clock.getAsLong(), due);
        RecordedAlarm next = new RecordedAlarm();
        due.set(next);
        assertThat(next.moments()).containsExactly(clock.in(Duration.ofMillis(90)));
    }

    private void read(String name, Duration time) {
        waits.await(clock.in(time), (index, failure) -> ended.add(name + (failure == null ? " " + index : " failed")));
    }
}
