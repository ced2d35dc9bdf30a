package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.HistoryRecorder;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Test;

class RevisionOrderTest {
    private final HistoryRecorder recorder = new HistoryRecorder();

    @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
    void correct_histories_pass_and_every_history_rejected_by_the_zone_checker_is_rejected(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 60) int calls,
            @ForAll @IntRange(min = 1, max = 6) int clients,
            @ForAll @DoubleRange(max = 0.4) double unknown) {
        assertThat(RevisionOrder.check(Histories.of(seed, calls, clients, 3, 0, unknown)))
                .isEmpty();
        History stale = Histories.of(seed, calls, clients, 3, 0.3, unknown);
        if (!RegisterZones.check(stale).isEmpty()) {
            assertThat(RevisionOrder.check(stale)).isNotEmpty();
        }
    }

    @Property(tries = 5_000, edgeCases = EdgeCasesMode.NONE)
    void verdicts_match_a_replay_in_revision_order(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 9) int calls,
            @ForAll @IntRange(min = 1, max = 3) int keys,
            @ForAll @IntRange(max = 40) int unknownPercent,
            @ForAll @IntRange(max = 2) int changes) {
        History history = RevisionHistories.of(seed, calls, keys, unknownPercent, changes);
        boolean canBe = RevisionHistories.canBe(history);
        assertThat(RevisionOrder.check(history).isEmpty())
                .as("%s %s", history.operations(), RevisionOrder.check(history))
                .isEqualTo(canBe);
        assertThat(canBe || changes > 0).isTrue();
        Statistics.label("can be")
                .collect(canBe)
                .coverage(share -> share.check(false).percentage(p -> p > 5));
    }

    @Test
    void a_stale_read_is_reported_with_the_call_that_makes_it_stale() {
        recorder.write(0, "k", "a").written(2);
        recorder.write(0, "k", "b").written(3);
        recorder.read(1, "k").found("a", 2, 2);
        assertThat(RevisionOrder.check(recorder.history())).singleElement().satisfies(violation -> {
            assertThat(violation.reason()).isEqualTo("a stale read");
            assertThat(violation.operations()).hasSize(2);
        });
    }

    @Test
    void a_read_at_a_revision_older_than_an_acknowledged_write_to_another_key_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        recorder.write(0, "l", "b").written(3);
        recorder.read(1, "k").found("a", 2, 2);
        assertThat(RegisterZones.check(recorder.history())).isEmpty();
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_read_of_an_old_value_at_a_newer_revision_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        HistoryRecorder.Invocation write = recorder.write(0, "k", "b");
        recorder.read(1, "k").found("a", 3, 2);
        write.written(3);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_lost_write_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        recorder.read(1, "k").found(null, 5, 0);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void two_writes_at_one_revision_are_a_violation() {
        HistoryRecorder.Invocation first = recorder.write(0, "k", "a");
        HistoryRecorder.Invocation second = recorder.write(1, "k", "b");
        first.written(2);
        second.written(2);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_read_of_a_write_reported_as_failed_is_a_violation() {
        recorder.write(0, "k", "a").failed("not leader");
        recorder.read(2, "k").found("a", 2, 2);
        assertThat(RevisionOrder.check(recorder.history()))
                .anyMatch(v -> v.reason().contains("reported as not applied"));
    }

    @Test
    void a_write_with_an_unknown_outcome_counts_as_applied_once_it_is_read() {
        recorder.write(0, "k", "a").unknown("timeout");
        recorder.read(1, "k").found("a", 2, 2);
        recorder.cas(1, "k", 2, "b").written(3);
        assertThat(RevisionOrder.check(recorder.history())).isEmpty();
        recorder.read(1, "k").found("a", 4, 2);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_write_with_an_unknown_outcome_counts_as_applied_once_a_failed_compare_and_set_observes_it() {
        recorder.write(0, "k", "a").written(2);
        recorder.cas(0, "k", 2, "b").unknown("timeout");
        recorder.cas(1, "k", 2, "c").refused("b", 4, 3);
        recorder.cas(1, "k", 3, "d").written(5);
        assertThat(RevisionOrder.check(recorder.history())).isEmpty();
        recorder.read(1, "k").found("b", 6, 3);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void the_value_returned_by_a_failed_compare_and_set_is_checked_like_a_read() {
        recorder.write(0, "k", "a").written(2);
        recorder.write(0, "k", "b").written(3);
        recorder.cas(1, "k", 0, "c").refused("a", 2, 2);
        assertThat(RevisionOrder.check(recorder.history()))
                .extracting(Violation::reason)
                .containsExactly("a stale read");
    }

    @Test
    void a_compare_and_set_that_fails_although_its_expected_revision_matches_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        recorder.cas(1, "k", 2, "b").refused("a", 2, 2);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_successful_compare_and_set_over_a_newer_write_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        recorder.write(0, "k", "b").written(3);
        recorder.cas(1, "k", 2, "c").written(4);
        assertThat(RevisionOrder.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_correct_history_of_ten_thousand_calls_passes() {
        History history = Histories.of(7, 10_000, 20, 5, 0, 0.02);
        assertThat(RevisionOrder.check(history)).isEmpty();
        assertThat(RegisterZones.check(history)).isEmpty();
    }
}
