package io.ratiskv.cli.command.tx;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.command.tx.SagaTracesCommand.Interval;
import io.ratiskv.client.History;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SagaTracesCommandTest {
    @Test
    void the_lost_intervals_of_recent_earlier_restores_are_examined_too() {
        History history =
                new History("now", List.of(gap("01"), gap("18"), gap("20")), false, History.Acceptance.ACCEPTED);

        assertThat(SagaTracesCommand.intervals(history))
                .containsExactly(
                        new Interval(at("18", "09:55"), at("18", "11:05")),
                        new Interval(at("20", "09:55"), Instant.MAX));
    }

    private static History.Gap gap(String day) {
        return new History.Gap(day, "test", 1, Optional.of(at(day, "10:00")), Optional.of(at(day, "11:00")), 0);
    }

    private static Instant at(String day, String time) {
        return Instant.parse("2026-03-" + day + "T" + time + ":00Z");
    }
}
