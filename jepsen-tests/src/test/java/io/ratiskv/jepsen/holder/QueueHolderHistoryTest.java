package io.ratiskv.jepsen.holder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.MergedHistory;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueHolderHistoryTest {
    private static final List<EventFile.Line> LINES = List.of(
            new EventFile.Line(1, true, 1_010, List.of("receive", "q")),
            new EventFile.Line(1, false, 1_020, List.of("ok", "m", "7", "8", "1")),
            new EventFile.Line(2, true, 1_030, List.of("done", "effect/m", "8")));

    @Test
    void a_commit_that_was_in_flight_when_the_process_died_is_unknown() {
        List<Call<QueueRequest, QueueResponse>> calls = QueueHolderHistory.of(LINES, 1_000, 3);
        assertThat(calls).extracting(Call::completion).containsExactly(Completion.OK, Completion.INFO);
        assertThat(calls.get(0).output())
                .isEqualTo(new QueueResponse.Received("m", 7, 8, 1, QueueResponse.Data.UNREAD));
        assertThat(calls.get(1).input())
                .isInstanceOfSatisfying(
                        QueueRequest.Commit.class,
                        commit -> assertThat(commit.token()).isEqualTo(8));
    }

    @Test
    void calls_of_two_processes_are_merged_in_clock_order() {
        List<Call<QueueRequest, QueueResponse>> one = QueueHolderHistory.of(LINES, 1_000, 1);
        List<Call<QueueRequest, QueueResponse>> later = QueueHolderHistory.of(LINES, 985, 2);
        List<Call<QueueRequest, QueueResponse>> merged = MergedHistory.of(List.of(one, later));
        assertThat(merged).extracting(Call::process).containsExactly(1, 2, 1, 2);
        assertThat(merged).extracting(Call::invokedAt).containsExactly(0, 2, 3, 5);
        assertThat(merged).extracting(Call::endedAt).containsExactly(1, 4, Call.NEVER, Call.NEVER);
    }
}
