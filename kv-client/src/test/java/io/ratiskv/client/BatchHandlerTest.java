package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** Many messages in one call of a handler, and in one commit. */
class BatchHandlerTest extends QueueFixture {
    private static final Consume FOUR = Consume.from("jobs").batch(4, Duration.ofMinutes(1));

    /** The end of the longest batch wait must not satisfy this wait. */
    @Override
    void awaitEmpty() {
        eventually().atMost(FOUR.batchWait().minusSeconds(5)).until(() -> store.messages("jobs"), List::isEmpty);
    }

    private void write(List<ReceivedMessage> messages, Transaction tx) {
        handled.add(
                String.join("", messages.stream().map(ReceivedMessage::bodyText).toList()));
        messages.forEach(message -> tx.put("effect/" + message.bodyText(), "1"));
    }

    private List<String> effects() {
        return db.range(Range.prefix("effect/")).entries().stream()
                .map(entry -> entry.keyText().substring("effect/".length()))
                .toList();
    }

    @Test
    void a_batch_waits_until_it_is_full_and_is_one_commit() {
        queues.consumeBatches(FOUR, this::write);
        send("a", "b", "c", "d");
        awaitEmpty();
        assertThat(handled).containsExactly("abcd");
        assertThat(effects()).containsExactly("a", "b", "c", "d");
        assertThat(seen(BodyCase.COMMIT)).hasSize(1);
        assertThat(seen(BodyCase.CONSUMER).get(0).getConsumer().getWorkers()).isEqualTo(4);
    }

    @Test
    void a_partial_batch_starts_after_its_wait_time() {
        send("a", "b");
        queues.consumeBatches(Consume.from("jobs").batch(4, Duration.ofMillis(50)), this::write);
        awaitEmpty();
        assertThat(handled).containsExactly("ab");
    }

    @Test
    void only_the_bad_message_of_a_batch_fails_and_it_is_retried_alone() {
        send("a", "x", "c", "d");
        queues.consumeBatches(FOUR, (messages, tx) -> {
            write(messages, tx);
            if (messages.stream().anyMatch(message -> message.bodyText().equals("x") && message.failures() == 0)) {
                throw new IllegalStateException("bad");
            }
        });
        awaitEmpty();
        assertThat(handled).containsExactly("axcd", "ax", "a", "x", "cd", "x");
        assertThat(settlements(Kind.RETRY)).hasSize(1);
    }

    @Test
    void a_batch_whose_commit_is_too_large_is_split() {
        for (var member : List.of(one, two)) {
            member.script(request ->
                    request.getCommit().getWritesCount() > 4 ? Action.error(ErrorCode.TOO_LARGE) : Action.SERVE);
        }
        send("a", "b", "c", "d");
        queues.consumeBatches(FOUR, this::write);
        awaitEmpty();
        assertThat(handled).containsExactly("abcd", "ab", "cd");
        assertThat(settlements(Kind.RETRY)).isEmpty();
    }

    @Test
    void a_handler_may_settle_single_messages_of_its_batch() {
        send("a", "b", "c", "d");
        queues.consumeBatches(FOUR, (messages, tx) -> tx.settle(Settlement.dead(messages.get(1), "bad")));
        awaitEmpty();
        assertThat(settlements())
                .extracting(SettleRequest::getKind)
                .containsExactly(Kind.DEAD, Kind.DONE, Kind.DONE, Kind.DONE);
    }

    @Test
    void the_rest_of_a_batch_is_handled_again_when_one_delivery_times_out() {
        send("a", "b", "c", "d");
        queues.consumeBatches(FOUR, (messages, tx) -> {
            write(messages, tx);
            if (messages.size() == 4) {
                store.timeOut("b");
                new Semaphore(0).acquire();
            }
        });
        awaitEmpty();
        assertThat(handled).containsExactly("abcd", "ac", "d", "b");
    }
}
