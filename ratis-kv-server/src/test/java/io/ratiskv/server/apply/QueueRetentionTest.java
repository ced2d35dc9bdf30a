package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Backoff;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.QueueSpec.Overflow;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SettleRequest.Kind;
import io.ratiskv.server.command.Command;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many messages and dead letters queues keep, for how long, and which definitions change that. */
class QueueRetentionTest extends QueueScenario {
    private static final long WORKER = 7;

    /** Every message but the newest becomes a dead letter. */
    private static Command unattended() {
        return define(spec("jobs").setMessagesMax(1).setOverflow(Overflow.OLDEST_DEAD));
    }

    private void sendOneByOne(int messages) {
        run(Collections.nCopies(messages, commit(send(to("jobs")))).toArray(Command[]::new));
    }

    private Error refusalOfSend() {
        return answers(commit(send(to("jobs")))).get(0).getError();
    }

    @Test
    void by_default_senders_are_refused_when_the_dead_letters_reach_their_bound() {
        run(unattended());
        sendOneByOne(1_001);
        reload();

        Error refusal = refusalOfSend();
        assertThat(refusal.getCode()).isEqualTo(ErrorCode.QUEUE_FULL);
        assertThat(refusal.getMessage()).contains("jobs.dead", "1000 messages");
        assertThat(status("jobs").getDeadLettersUsedThousandths()).isEqualTo(1_000);
        assertThat(status("jobs.dead").getReady()).isEqualTo(1_000);

        run(change(QueueRequest.newBuilder().setPurge("jobs.dead").setLastId(1)));
        sendOneByOne(1);
    }

    @Test
    void a_full_queue_further_down_the_chain_of_dead_letters_refuses_senders_too() {
        run(
                define(spec("jobs").setDeadLetterQueue("retry")),
                define(spec("retry")),
                define(spec("retry.dead").setBytesMax(100)));
        run(commit(send(to("retry.dead").setBody(ByteString.copyFrom(new byte[86])))));

        assertThat(refusalOfSend().getMessage()).contains("retry.dead", "100 bytes");
    }

    @Test
    void the_consumer_of_a_full_dead_letter_queue_can_send_its_letters_back() {
        run(define(spec("jobs")), define(spec("jobs.dead").setMessagesMax(1)), commit(send(to("jobs.dead"))));
        run(grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs.dead", LEASE, 1));
        assertThat(refusalOfSend().getCode()).isEqualTo(ErrorCode.QUEUE_FULL);

        run(commit(send(to("jobs")), settle(token(WORKER), Kind.DONE, "")));

        assertThat(ids("jobs")).hasSize(1);
    }

    @Test
    void a_full_dead_letter_queue_evicts_its_oldest_messages_if_its_overflow_policy_says_so() {
        run(unattended(), define(spec("jobs.dead").setMessagesMax(2).setOverflow(Overflow.OLDEST_DELETED)));

        sendOneByOne(6);

        assertThat(ids("jobs.dead")).containsExactly(4L, 5L);
        assertThat(status("jobs.dead").getCounters().getEvicted()).isEqualTo(3);
        assertThat(status("jobs.dead").getSpec().getDeadLetterQueue()).isEmpty();
    }

    @Test
    void raising_the_format_deletes_no_letters_that_are_beyond_the_limit() {
        format = 4;
        QueueSpec.Builder letters = spec("jobs.dead").setMessagesMax(2).setOverflow(Overflow.OLDEST_DELETED);
        run(unattended(), define(letters));
        sendOneByOne(6);

        format = 5;
        run(define(letters));
        assertThat(ids("jobs.dead")).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(status("jobs.dead").getSpec().getDeadLetterQueue()).isEqualTo("jobs.dead.dead");
        sendOneByOne(1);
        assertThat(ids("jobs.dead")).containsExactly(2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void format_4_accepts_sends_to_a_queue_with_a_full_dead_letter_queue() {
        format = 4;
        run(unattended(), define(spec("jobs.dead").setMessagesMax(2)));

        sendOneByOne(5);

        assertThat(state.queues().routes().messagesOf("jobs.dead")).isGreaterThan(2);
    }

    @Test
    void the_time_to_live_of_a_queue_applies_to_messages_without_their_own_and_begins_after_a_delay() {
        run(define(spec("jobs").setTimeToLiveMs(1_000)));
        run(commit(
                send(to("jobs")),
                send(to("jobs").setTimeToLiveMs(9_000)),
                send(to("jobs").setDelayMs(2_000))));
        assertThat(state.nextLeaseDeadlineMillis())
                .as("when an idle leader proposes an entry")
                .isEqualTo(1_000);

        pass(2_999);
        assertThat(ids("jobs")).containsExactly(2L, 3L);
        pass(1);
        assertThat(ids("jobs")).containsExactly(2L);
    }

    @Test
    void dead_letters_expire_by_the_time_to_live_of_their_queue_unless_they_are_redriven() {
        run(
                define(spec("jobs.dead").setTimeToLiveMs(5_000)),
                define(spec("jobs").setExpiredBecomeDead(true)));
        run(commit(Collections.nCopies(2, send(to("jobs").setTimeToLiveMs(1_000)))));
        pass(1_000);
        reload();
        run(change(QueueRequest.newBuilder().setRedrive("jobs.dead").setLastId(1)));

        pass(4_999);
        assertThat(ids("jobs.dead")).containsExactly(2L);
        pass(1);
        assertThat(ids("jobs.dead")).isEmpty();
        assertThat(ids("jobs")).containsExactly(1L);
    }

    @Test
    void a_definition_by_an_older_client_keeps_the_settings_that_it_does_not_know() {
        Backoff backoff = Backoff.newBuilder()
                .setFirstMs(5)
                .setMaxMs(50)
                .setMultiplierThousandths(3_000)
                .build();
        run(define(spec("jobs").setBackoff(backoff).setTimeToLiveMs(1_000)));

        run(define(spec("jobs")));
        assertThat(status("jobs").getSpec().getBackoff()).isEqualTo(backoff);
        assertThat(status("jobs").getSpec().getTimeToLiveMs()).isEqualTo(1_000);

        run(define(spec("jobs").setTimeToLiveMs(0)));
        assertThat(status("jobs").getSpec().hasTimeToLiveMs()).isFalse();
    }

    @Test
    void a_conditional_definition_never_changes_an_existing_queue() {
        List<Response> answers = answers(
                change(QueueRequest.newBuilder()
                        .setDefine(spec("jobs").setFailuresMax(3))
                        .setIfAbsent(true)),
                change(QueueRequest.newBuilder()
                        .setDefine(spec("jobs").setFailuresMax(4))
                        .setIfAbsent(true)));

        assertThat(answers).extracting(answer -> answer.getQueue().getCreated()).containsExactly(true, false);
        assertThat(status("jobs").getSpec().getFailuresMax()).isEqualTo(3);
    }
}
