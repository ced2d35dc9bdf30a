package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.WatchHistoryBuilder.ALL;
import static io.ratiskv.jepsen.checker.WatchHistoryBuilder.delete;
import static io.ratiskv.jepsen.checker.WatchHistoryBuilder.put;
import static io.ratiskv.jepsen.checker.WatchPredicate.ATOMIC;
import static io.ratiskv.jepsen.checker.WatchPredicate.BOOKMARKABLE;
import static io.ratiskv.jepsen.checker.WatchPredicate.FILTERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.FROM_NOWHERE;
import static io.ratiskv.jepsen.checker.WatchPredicate.ORDERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.PREVIOUS;
import static io.ratiskv.jepsen.checker.WatchPredicate.RELIABLE;
import static io.ratiskv.jepsen.checker.WatchPredicate.RESUMABLE;
import static io.ratiskv.jepsen.checker.WatchPredicate.UNIQUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict.Result;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.ReceivedEvent;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.ReceivedState;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchChecksTest {
    /** In the order of the verdicts. */
    private static final List<WatchPredicate> PREDICATES = List.of(WatchPredicate.values());

    private final WatchHistoryBuilder story = new WatchHistoryBuilder();
    private long first;
    private long second;
    private long third;
    private long fourth;

    @BeforeEach
    void four_revisions() {
        first = story.write(put("a", "1a"), put("b", "1b"));
        second = story.write(put("a", "2a"));
        third = story.write(delete("b"), put("c", "3c"));
        fourth = story.write(put("c", "4c"), put("d", "4d"));
    }

    @Test
    void a_correct_watch_history_passes_all_nine_checks() {
        story.watcher(ALL.at(first).withPrevious())
                .right(first, second)
                .resume(third)
                .right(third, fourth);
        story.readAll(0);
        assertThat(WatchChecks.verdicts(story.calls()))
                .hasSize(9)
                .allSatisfy(verdict ->
                        assertThat(verdict.result()).as("%s", verdict).isEqualTo(Result.VALID));
    }

    @Test
    void filters_progress_notifications_snapshots_and_coalescing_are_valid() {
        story.watcher(ALL.at(first).onlyDeletes()).right(third).delivers(ReceivedItem.progress(fourth));
        story.watcher(ALL.at(first).onlyPuts()).right(first, second, third, fourth);
        story.watcher(new WatchSpec("k/b", "k/c", WatchSpec.Start.REVISION, 1, false, true, true, false, true))
                .right(first, third)
                .delivers(ReceivedItem.progress(fourth));
        WatchHistoryBuilder.Watcher behind = story.watcher(ALL.at(first).coalescing());
        // Of a there is a newer state, and of c.
        behind.delivers(ReceivedItem.changes(first, List.of()), first).right(second);
        behind.delivers(ReceivedItem.changes(third, List.of(ReceivedEvent.deletion("k/b", third, null))), third);
        behind.right(fourth);
        story.watcher(ALL.snapshot()).delivers(ReceivedItem.snapshot(fourth, story.state(), true));
        long fifth = story.write(put("e", "5e"));
        behind.right(fifth);
        assertThat(broken()).isEmpty();
    }

    @Test
    void a_reset_after_compaction_is_valid_if_it_has_the_state_and_the_removed_keys() {
        story.watcher(ALL.at(first))
                .right(first)
                .delivers(ReceivedItem.reset(fourth, story.state().subList(0, 1), false, List.of(), true, third), first)
                .delivers(ReceivedItem.reset(fourth, story.state().subList(1, 3), true, List.of("k/b"), true, third));
        assertThat(broken()).isEmpty();
    }

    @Test
    void a_restarted_reset_is_valid_if_it_reports_the_removed_keys_of_its_discarded_part() {
        ReceivedItem part = ReceivedItem.reset(fourth, story.state().subList(0, 1), false, List.of(), true, third);
        long fifth = story.write(delete("a"));
        story.watcher(ALL.at(first))
                .right(first)
                .delivers(part, first)
                .delivers(ReceivedItem.reset(fifth, story.state(), true, List.of("k/a", "k/b"), true, third));
        assertThat(broken()).isEmpty();
    }

    @Test
    void a_snapshot_that_restarts_at_an_older_revision_violates_ordering() {
        story.watcher(ALL.snapshot())
                .delivers(ReceivedItem.snapshot(fourth, story.state().subList(0, 1), false), 0)
                .delivers(ReceivedItem.snapshot(
                        third, List.of(story.written(second, "k/a"), story.written(third, "k/c")), true));
        assertThat(broken()).contains(ORDERED);
        assertThat(reasons(ORDERED)).anyMatch(reason -> reason.contains("after a part of one at " + fourth));
    }

    @Test
    void a_restarted_reset_that_omits_a_removed_key_of_its_discarded_part_violates_reliability() {
        ReceivedItem part = ReceivedItem.reset(fourth, story.state().subList(2, 3), false, List.of(), true, third);
        long fifth = story.write(delete("d"));
        story.watcher(ALL.at(first))
                .right(first)
                .delivers(part, first)
                .delivers(ReceivedItem.reset(fifth, story.state(), true, List.of("k/b"), true, third));
        assertThat(broken()).containsExactly(RELIABLE);
        assertThat(reasons(RELIABLE)).anyMatch(reason -> reason.contains("does not report k/d as deleted"));
    }

    @Test
    void writes_with_unknown_outcomes_count_as_applied_once_they_are_received_or_resolved() {
        long fifth = story.unknown(put("a", "5a"), delete("d"));
        story.watcher(ALL.at(fourth).withPrevious()).right(fourth, fifth);
        story.unknown(delete("c"));
        story.resolved(true);
        story.watcher(ALL.at(fourth)).right(fourth, fifth, story.revision());
        story.ask(put("z", "never told")).unknown("timeout");
        story.readAll(0);
        assertThat(broken()).containsExactly(RELIABLE);
        assertThat(reasons(RELIABLE)).allMatch(reason -> reason.contains("reached revision " + fifth));
    }

    @Test
    void an_older_revision_after_a_newer_revision_violates_ordering() {
        story.watcher(ALL.at(first)).right(first, third, second, fourth);
        assertThat(broken()).containsExactly(ORDERED);
    }

    @Test
    void reordered_events_within_a_revision_violate_ordering() {
        WatchHistoryBuilder.Watcher watcher = story.watcher(ALL.at(fourth).withPrevious());
        List<ReceivedEvent> events = watcher.events(fourth);
        watcher.delivers(ReceivedItem.changes(fourth, List.of(events.get(1), events.get(0))));
        assertThat(broken()).containsExactly(ORDERED);
    }

    @Test
    void a_progress_notification_for_an_older_revision_violates_ordering() {
        story.watcher(ALL.at(first)).right(first, second).delivers(ReceivedItem.progress(first), second);
        assertThat(broken()).containsExactly(ORDERED);
    }

    @Test
    void an_event_delivered_twice_violates_uniqueness() {
        story.watcher(ALL.at(first))
                .right(first, second)
                .delivers(ReceivedItem.changes(second, List.of(new ReceivedEvent(true, state("a", second), null))));
        assertThat(broken()).containsExactly(UNIQUE);
    }

    @Test
    void a_partly_delivered_revision_violates_atomicity() {
        WatchHistoryBuilder.Watcher watcher =
                story.watcher(ALL.at(third).withPrevious()).right(third);
        watcher.delivers(ReceivedItem.changes(fourth, watcher.events(fourth).subList(0, 1)));
        assertThat(broken()).containsExactly(ATOMIC);
    }

    @Test
    void a_revision_split_across_two_items_violates_atomicity() {
        WatchHistoryBuilder.Watcher watcher =
                story.watcher(ALL.at(third).withPrevious()).right(third);
        watcher.delivers(ReceivedItem.changes(fourth, watcher.events(fourth).subList(0, 1)));
        watcher.delivers(ReceivedItem.changes(fourth, watcher.events(fourth).subList(1, 2)));
        assertThat(broken()).containsExactly(ATOMIC);
    }

    @Test
    void a_skipped_revision_violates_reliability() {
        story.watcher(ALL.at(first)).right(first, second, fourth);
        assertThat(broken()).containsExactly(RELIABLE);
    }

    @Test
    void revisions_skipped_before_a_progress_notification_violate_reliability() {
        story.watcher(ALL.at(first)).right(first, second).delivers(ReceivedItem.progress(fourth));
        assertThat(broken()).containsExactly(RELIABLE);
        assertThat(reasons(RELIABLE)).hasSize(4);
    }

    @Test
    void a_watch_that_stops_delivering_events_violates_reliability() {
        story.watcher(ALL.at(first)).right(first, second);
        story.readAll(0);
        assertThat(broken()).containsExactly(RELIABLE);
    }

    @Test
    void a_coalescing_watch_that_omits_the_latest_state_of_a_key_violates_reliability() {
        WatchHistoryBuilder.Watcher watcher =
                story.watcher(ALL.at(first).coalescing()).right(first, second, third);
        watcher.delivers(ReceivedItem.progress(fourth));
        assertThat(broken()).containsExactly(RELIABLE);
    }

    @Test
    void an_incomplete_or_stale_snapshot_violates_reliability() {
        story.watcher(ALL.snapshot())
                .delivers(ReceivedItem.snapshot(fourth, story.state().subList(0, 2), true));
        story.watcher(ALL.snapshot()).delivers(ReceivedItem.snapshot(second, List.of(), true));
        assertThat(broken()).containsExactly(RELIABLE);
        assertThat(reasons(RELIABLE))
                .anyMatch(reason -> reason.contains("k/d=4d") && reason.contains("is missing"))
                .anyMatch(reason -> reason.contains("was acknowledged before"));
    }

    @Test
    void a_reset_that_omits_a_removed_key_or_occurs_without_compaction_violates_reliability() {
        story.watcher(ALL.at(first))
                .right(first)
                .delivers(ReceivedItem.reset(fourth, story.state(), true, List.of(), true, third));
        story.watcher(ALL.at(first))
                .right(first)
                .delivers(ReceivedItem.reset(fourth, story.state(), true, List.of("k/b"), true, first));
        assertThat(broken()).containsExactly(RELIABLE);
        assertThat(reasons(RELIABLE))
                .anyMatch(reason -> reason.contains("does not report k/b as deleted"))
                .anyMatch(reason -> reason.contains("is not compacted"));
    }

    @Test
    void a_gap_after_a_resume_violates_resumability() {
        story.watcher(ALL.at(first)).right(first).resume(second).right(third, fourth);
        assertThat(broken()).containsExactly(RESUMABLE);
    }

    @Test
    void a_repeated_event_after_a_resume_violates_resumability() {
        WatchHistoryBuilder.Watcher watcher =
                story.watcher(ALL.at(first)).right(first, second).resume(third);
        watcher.delivers(
                ReceivedItem.changes(second, List.of(new ReceivedEvent(true, state("a", second), null))), second);
        assertThat(broken()).contains(RESUMABLE).doesNotContain(UNIQUE);
    }

    @Test
    void an_event_already_covered_by_a_progress_notification_violates_bookmarkability() {
        story.watcher(ALL.at(first))
                .right(first, second)
                .delivers(ReceivedItem.progress(third))
                .delivers(ReceivedItem.changes(
                        third,
                        List.of(
                                ReceivedEvent.deletion("k/b", third, null),
                                new ReceivedEvent(true, state("c", third), null))));
        assertThat(broken()).containsExactly(BOOKMARKABLE);
    }

    @Test
    void a_resume_position_that_no_item_had_violates_bookmarkability() {
        story.watcher(ALL.at(first))
                .delivers(
                        ReceivedItem.changes(
                                first,
                                List.of(
                                        new ReceivedEvent(true, state("a", first), null),
                                        new ReceivedEvent(true, state("b", first), null))),
                        second);
        assertThat(broken()).containsExactly(BOOKMARKABLE);
    }

    @Test
    void unrequested_keys_event_kinds_previous_values_and_resets_violate_filtering() {
        WatchSpec narrow = new WatchSpec("k/a", "k/b", WatchSpec.Start.REVISION, first, false, true, true, false, true);
        story.watcher(narrow)
                .delivers(ReceivedItem.changes(
                        first,
                        List.of(
                                new ReceivedEvent(true, state("a", first), null),
                                new ReceivedEvent(true, state("b", first), null))));
        story.watcher(ALL.at(third).onlyPuts())
                .delivers(ReceivedItem.changes(
                        third,
                        List.of(
                                ReceivedEvent.deletion("k/b", third, null),
                                new ReceivedEvent(true, state("c", third), null))));
        story.watcher(ALL.at(second))
                .delivers(ReceivedItem.changes(
                        second, List.of(new ReceivedEvent(true, state("a", second), state("a", first)))));
        story.watcher(ALL)
                .delivers(ReceivedItem.changes(second, List.of(new ReceivedEvent(true, state("a", second), null))));
        story.watcher(ALL.at(fourth).withoutResets())
                .delivers(ReceivedItem.reset(fourth + 1, story.state(), true, List.of(), true, fourth + 1));
        assertThat(broken()).containsExactly(FILTERED);
        assertThat(reasons(FILTERED)).hasSize(5);
    }

    @Test
    void a_wrong_or_missing_previous_value_is_a_violation() {
        story.watcher(ALL.at(second).withPrevious())
                .delivers(ReceivedItem.changes(
                        second, List.of(new ReceivedEvent(true, state("a", second), state("b", first)))));
        story.watcher(ALL.at(second).withPrevious())
                .delivers(ReceivedItem.changes(second, List.of(new ReceivedEvent(true, state("a", second), null))));
        assertThat(broken()).containsExactly(PREVIOUS);
        assertThat(reasons(PREVIOUS)).hasSize(2);
    }

    @Test
    void a_missing_previous_value_is_accepted_after_compaction() {
        story.watcher(ALL.at(second).withPrevious())
                .delivers(ReceivedItem.changes(second, List.of(new ReceivedEvent(true, state("a", second), null))));
        story.watcher(ALL.at(fourth)).right(fourth);
        story.readAll(second);
        assertThat(broken()).containsExactly(RELIABLE);
    }

    @Test
    void events_for_failed_invented_or_future_writes_are_violations() {
        story.failed(put("f", "refused"));
        WatchHistoryBuilder.Watcher watcher = story.watcher(ALL.at(fourth + 1));
        long fifth = fourth + 1;
        watcher.delivers(
                ReceivedItem.changes(fifth, List.of(new ReceivedEvent(true, delivers("f", "refused", fifth), null))));
        watcher.delivers(ReceivedItem.changes(
                fifth + 1, List.of(new ReceivedEvent(true, delivers("g", "invented", fifth + 1), null))));
        watcher.delivers(ReceivedItem.changes(fifth + 2, List.of(ReceivedEvent.deletion("k/a", fifth + 2, null))));
        watcher.delivers(ReceivedItem.changes(
                fifth + 3, List.of(new ReceivedEvent(true, delivers("h", "soon", fifth + 3), null))));
        CallRecorder<WatchRequest, WatchResult>.OpenCall soon = story.ask(put("h", "soon"));
        soon.ok(new WatchResult.Written(fifth + 3, List.of()));
        assertThat(broken()).containsExactly(FROM_NOWHERE);
        assertThat(reasons(FROM_NOWHERE)).hasSize(4);
    }

    @Test
    void an_event_with_a_wrong_version_is_a_violation() {
        story.watcher(ALL.at(second))
                .delivers(ReceivedItem.changes(
                        second,
                        List.of(new ReceivedEvent(true, new ReceivedState("k/a", "2a", first, second, 7), null))));
        assertThat(broken()).containsExactly(FROM_NOWHERE);
    }

    @Test
    void a_history_without_deliveries_gives_unknown_verdicts() {
        assertThat(WatchChecks.verdicts(story.calls())).allMatch(verdict -> verdict.result() == Result.UNKNOWN);
    }

    /** The key as it was written at this revision. */
    private ReceivedState state(String key, long revision) {
        return story.written(revision, "k/" + key);
    }

    private static ReceivedState delivers(String key, String value, long revision) {
        return new ReceivedState("k/" + key, value, revision, revision, 1);
    }

    private Set<WatchPredicate> broken() {
        EnumSet<WatchPredicate> broken = EnumSet.noneOf(WatchPredicate.class);
        List<Verdict> verdicts = WatchChecks.verdicts(story.calls());
        Arrays.stream(WatchPredicate.values())
                .filter(p -> verdicts.get(PREDICATES.indexOf(p)).result() == Result.INVALID)
                .forEach(broken::add);
        return broken;
    }

    private List<String> reasons(WatchPredicate predicate) {
        return WatchChecks.verdicts(story.calls()).get(PREDICATES.indexOf(predicate)).violations().stream()
                .map(Violation::reason)
                .toList();
    }
}
