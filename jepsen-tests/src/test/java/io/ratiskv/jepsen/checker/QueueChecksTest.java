package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueueHistoryBuilder.message;
import static io.ratiskv.jepsen.checker.QueuePredicate.BOUNDED;
import static io.ratiskv.jepsen.checker.QueuePredicate.DEAD_EXACT;
import static io.ratiskv.jepsen.checker.QueuePredicate.FROM_NOWHERE;
import static io.ratiskv.jepsen.checker.QueuePredicate.IN_ORDER;
import static io.ratiskv.jepsen.checker.QueuePredicate.KEPT;
import static io.ratiskv.jepsen.checker.QueuePredicate.ONCE;
import static io.ratiskv.jepsen.checker.QueuePredicate.TIMELY;
import static io.ratiskv.jepsen.checker.QueuePredicate.TOGETHER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict.Result;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueResponse.Data;
import io.ratiskv.jepsen.history.QueueSettlement;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueChecksTest {
    private final QueueHistoryBuilder story = new QueueHistoryBuilder();

    /** Everything that may happen: a retry, a death, a duplicate, unknown ends, messages that lead to others. */
    @Test
    void a_history_with_retries_dead_letters_duplicates_and_unknown_outcomes_is_valid() {
        story.send(message("1").group("a").messageId("x"), message("2").group("a"));
        story.refused("DuplicateMessageException: known", message("3").messageId("x"));
        story.receive("1", 1, 1, 0).settle(1, Kind.RETRY);
        story.after(1_000).receive("1", 1, 2, 1).done("1", 2, message("1/2"));
        story.receive("2", 2, 3, 0).done("2", 3);
        story.receive("1/2", 3, 4, 0).settle(4, Kind.DEAD);
        story.letter("1/2", 3, 5, 0).done("dead-1/2", 5);
        story.sendUnknown(true, message("4")).receive("4", 4, 6, 0).settle(6, Kind.RELEASE);
        story.receive("4", 4, 7, 0).done("4", 7);
        story.sendUnknown(false, message("5")).send(message("6").timeToLive(10));
        assertThat(verdicts(story.end())).allMatch(Verdict::valid);
    }

    @Test
    void an_acknowledged_message_that_is_never_delivered_is_a_violation() {
        story.send(message("1"));
        assertOnly(KEPT, "message 1 was never delivered", story.end());
    }

    @Test
    void a_released_message_that_disappears_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.RELEASE);
        assertOnly(KEPT, "message 1 disappeared", story.end());
    }

    @Test
    void a_message_that_takes_effect_twice_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).done("1", 1).put("effect/1", 1);
        assertOnly(ONCE, "key effect/1 was put 2 times", story.end());
    }

    @Test
    void a_redelivery_of_a_completed_message_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).done("1", 1).receive("1", 1, 2, 1);
        assertOnly(ONCE, "message 1 was redelivered", story.end());
    }

    @Test
    void a_settlement_by_a_superseded_delivery_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).after(1).receive("1", 1, 2, 1);
        story.settle(1, Kind.EXTEND).done("1", 2);
        assertOnly(ONCE, "message 1 was settled by an old delivery", story.end());
    }

    @Test
    void two_commits_with_the_same_message_id_are_a_violation() {
        story.send(message("1").messageId("x")).receive("1", 1, 1, 0).done("1", 1);
        story.send(message("2").messageId("x")).receive("2", 2, 2, 0).done("2", 2);
        assertOnly(ONCE, "a message was sent 2 times with the id", story.end());
    }

    @Test
    void a_message_without_its_data_and_data_without_its_message_violate_atomicity() {
        story.sendUnknown(false, message("1")).receive("1", 1, 1, 0).done("1", 1);
        story.sendUnknown(true, message("2"));
        assertThat(reasons(TOGETHER, story.end()))
                .anyMatch(reason -> reason.startsWith("together: message 1 was delivered"))
                .anyMatch(reason -> reason.startsWith("together: message 2 was never delivered"));
    }

    @Test
    void a_message_delivered_before_its_data_is_visible_violates_atomicity() {
        story.send(message("1")).receive("q", new QueueResponse.Received("1", 1, 1, 0, Data.MISSING));
        assertOnly(TOGETHER, "message 1 was delivered", story.done("1", 1).end());
    }

    @Test
    void an_acknowledged_commit_without_its_effect_violates_atomicity() {
        story.send(message("1")).receive("1", 1, 1, 0).done("1", 1).lose("effect/1");
        assertOnly(TOGETHER, "a commit was acknowledged", story.end());
    }

    @Test
    void messages_of_a_group_that_take_effect_out_of_order_are_a_violation() {
        story.send(message("1").group("a"), message("2").group("a"));
        story.receive("2", 2, 1, 0).done("2", 1).receive("1", 1, 2, 0).done("1", 2);
        assertOnly(IN_ORDER, "in group q a message 2 took effect before 1", story.end());
    }

    @Test
    void two_messages_of_one_group_in_flight_simultaneously_are_a_violation() {
        story.send(message("1").group("a"), message("2").group("a"));
        story.receive("1", 1, 1, 0).receive("2", 2, 2, 0).done("1", 1).done("2", 2);
        assertOnly(IN_ORDER, "of group q a messages 1 and 2 were in flight at the same time", story.end());
    }

    @Test
    void a_delivery_more_than_a_millisecond_before_its_delay_elapses_is_a_violation() {
        story.send(message("1").delay(500)).after(499).receive("1", 1, 1, 0).done("1", 1);
        story.send(message("2").delay(500)).after(497).receive("2", 2, 2, 0).done("2", 2);
        assertOnly(TIMELY, "message 2 came 2 ms before its delay", story.end());
    }

    @Test
    void a_retry_before_its_backoff_elapses_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.RETRY);
        story.after(900).receive("1", 1, 2, 1).done("1", 2);
        assertOnly(TIMELY, "message 1 came 99 ms before its backoff", story.end());
    }

    @Test
    void a_delivery_after_half_its_delay_is_valid_only_if_the_clock_may_run_at_double_speed() {
        story.send(message("1").delay(500)).after(250).receive("1", 1, 1, 0).done("1", 1);
        assertThat(QueueChecks.verdicts(story.end(), 2)).noneMatch(verdict -> verdict.result() == Result.INVALID);
        assertOnly(TIMELY, "message 1 came 249 ms before its delay", story.end());
    }

    @Test
    void an_early_redelivery_of_a_message_held_by_a_live_consumer_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).after(300).receive("1", 1, 2, 0);
        story.done("1", 2).after(1).leasesAlive(true);
        assertThat(QueueChecks.verdicts(story.end(), 1.5)).noneMatch(verdict -> verdict.result() == Result.INVALID);
        assertOnly(TIMELY, "message 1 was taken from a consumer that had it for 300 ms", story.end());
    }

    /** A lagging member reports a delivery long after it was made, and after the next one. */
    @Test
    void a_redelivery_is_valid_if_the_first_consumer_received_the_message_after_losing_its_lease() {
        story.send(message("1")).after(1).leasesAlive(false).after(15_000);
        story.receive("1", 1, 2, 0).done("1", 2).after(1).receive("1", 1, 1, 0);
        assertThat(verdicts(story.after(1).leasesAlive(true).end()))
                .noneMatch(verdict -> verdict.result() == Result.INVALID);
    }

    @Test
    void a_redelivery_is_valid_if_the_first_consumer_lost_its_lease() {
        story.send(message("1")).receive("1", 1, 1, 0).after(300).receive("1", 1, 2, 0);
        assertThat(verdicts(story.done("1", 2).after(1).leasesAlive(false).end()))
                .noneMatch(verdict -> verdict.result() == Result.INVALID);
    }

    @Test
    void a_redelivery_is_valid_if_the_first_consumer_is_paused_intermittently() {
        story.isStopped().send(message("1")).receive("1", 1, 1, 0).after(300).receive("1", 1, 2, 0);
        assertThat(verdicts(story.done("1", 2).after(1).leasesAlive(true).end()))
                .noneMatch(verdict -> verdict.result() == Result.INVALID);
    }

    @Test
    void messages_left_in_a_queue_at_the_end_are_a_violation() {
        story.send(message("1")).length("q", 1);
        assertOnly(TIMELY, "queue q still has 1 messages", story.endAsIs());
    }

    @Test
    void a_message_dead_lettered_before_its_failure_limit_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.RETRY);
        story.letter("1", 1, 2, 1).done("1", 2);
        assertOnly(DEAD_EXACT, "message 1 is a dead letter after 1 failures", story.end());
    }

    @Test
    void a_missing_dead_letter_and_a_delivery_beyond_the_failure_limit_are_violations() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.DEAD);
        story.send(message("2")).receive("2", 2, 2, 2).done("2", 2);
        assertThat(reasons(DEAD_EXACT, story.end()))
                .anyMatch(reason -> reason.startsWith("dead-exact: message 1 was declared dead"))
                .anyMatch(reason -> reason.startsWith("dead-exact: message 2 has failed 2 times"));
    }

    @Test
    void a_duplicate_dead_letter_and_a_dead_letter_still_delivered_from_its_queue_are_violations() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.DEAD);
        story.letter("1", 1, 2, 0).letter("1", 7, 3, 0).done("1", 3);
        story.send(message("2")).receive("2", 2, 4, 0).settle(4, Kind.DEAD);
        story.letter("2", 2, 5, 0).receive("2", 2, 6, 0).done("2", 6);
        assertThat(reasons(DEAD_EXACT, story.end()))
                .anyMatch(
                        reason -> reason.startsWith("dead-exact: message 1 is in the dead-letter queue more than once"))
                .anyMatch(reason -> reason.startsWith("dead-exact: message 2 is a dead letter, and was delivered"));
    }

    @Test
    void a_dead_letter_with_the_reason_of_an_earlier_failure_is_a_violation() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.RETRY);
        story.after(1_000).receive("1", 1, 2, 1).settle(2, Kind.DEAD);
        String first = QueueSettlement.REASON + 1;
        story.receive("q.dead", new QueueResponse.Received("1", 1, 3, 1, Data.UNREAD, first));
        assertOnly(
                DEAD_EXACT,
                "message 1 is a dead letter for another reason",
                story.done("1", 3).end());
    }

    @Test
    void a_dead_letter_may_have_the_reason_of_a_failure_in_the_dead_letter_queue() {
        story.send(message("1")).receive("1", 1, 1, 0).settle(1, Kind.DEAD);
        story.receive("q.dead", new QueueResponse.Received("1", 1, 3, 1, Data.UNREAD, "its consumer died"));
        assertThat(reasons(DEAD_EXACT, story.done("1", 3).end())).isEmpty();
    }

    @Test
    void a_delivered_message_that_was_never_sent_or_whose_commit_failed_is_a_violation() {
        story.receive("1", 1, 1, 0)
                .refused("QueueFullException: full", message("2"))
                .receive("2", 2, 2, 0);
        assertThat(reasons(FROM_NOWHERE, story.end()))
                .anyMatch(reason -> reason.endsWith("never sent"))
                .anyMatch(reason -> reason.endsWith("its commit was reported as failed"));
    }

    @Test
    void a_duplicate_rejection_of_a_message_id_that_was_never_sent_is_a_violation() {
        story.refused("DuplicateMessageException: known", message("1").messageId("x"));
        assertOnly(FROM_NOWHERE, "id q x was rejected as a duplicate", story.end());
    }

    @Test
    void a_reported_queue_length_above_the_limit_is_a_violation() {
        story.length("q", 3).length("q", 4);
        assertOnly(BOUNDED, "queue q held 4 messages", story.end());
    }

    @Test
    void accepting_more_messages_than_the_queue_limit_is_a_violation() {
        IntStream.rangeClosed(1, 4).forEach(i -> story.send(message("" + i)));
        IntStream.rangeClosed(1, 4).forEach(i -> story.receive("" + i, i, i, 0).done("" + i, i));
        assertOnly(BOUNDED, "queue q held 4 messages", story.end());
    }

    @Test
    void an_empty_history_gives_unknown_verdicts() {
        assertThat(QueueChecks.verdicts(List.of(), 1)).allMatch(verdict -> verdict.result() == Result.UNKNOWN);
    }

    /** This promise is broken, in this way, and no other. */
    private static void assertOnly(QueuePredicate broken, String how, List<Call<QueueRequest, QueueResponse>> calls) {
        assertThat(reasons(broken, calls)).singleElement().asString().startsWith(broken.checker() + ": " + how);
        assertThat(verdicts(calls))
                .filteredOn(verdict -> verdict.result() == Result.INVALID)
                .extracting(Verdict::checker)
                .containsExactly(broken.checker());
    }

    private static List<Verdict> verdicts(List<Call<QueueRequest, QueueResponse>> calls) {
        return QueueChecks.verdicts(calls, 1);
    }

    private static List<String> reasons(QueuePredicate predicate, List<Call<QueueRequest, QueueResponse>> calls) {
        return verdicts(calls).get(Arrays.asList(QueuePredicate.values()).indexOf(predicate)).violations().stream()
                .map(Violation::reason)
                .toList();
    }
}
