package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Queue requests that the client or a member rejects. */
class QueuesTest extends QueueFixture {
    @Test
    void invalid_arguments_are_rejected_with_the_field_name_before_any_request_is_sent() {
        int before = seen(BodyCase.TXN).size();
        String long256 = "x".repeat(256);
        assertField("send.queue", () -> Message.to(""));
        assertField("send.queue", () -> Message.to("a\nb"));
        assertField("send.queue", () -> Message.to(long256));
        assertField("send.topic", () -> Message.toTopic(""));
        Message message = Message.to("jobs");
        assertField("send.body", () -> message.body(new byte[Message.BODY_BYTES_MAX + 1]));
        assertField("send.headers", () -> message.header("a", "x".repeat(Message.HEADERS_BYTES_MAX)));
        assertField("send.group", () -> message.group(long256));
        assertField("send.message_id", () -> message.messageId(long256));
        assertField("send.priority", () -> message.priority(10));
        assertField("send.delay_ms", () -> message.delay(Duration.ofDays(366)));
        assertField("send.time_to_live_ms", () -> message.timeToLive(Duration.ofMillis(-1)));
        assertField("queue.define.dedupe_ms", () -> QueueSpec.of("a").dedupeTime(Duration.ofDays(8)));
        assertField("queue.define.dead_letter_queue", () -> QueueSpec.of("a").deadLetterQueue("a"));
        assertField("send.routing_key", () -> message.routingKey(long256));
        Duration second = Duration.ofSeconds(1);
        assertField("queue.define.backoff.first_ms", () -> QueueSpec.of("a").backoff(Duration.ZERO, second, 2));
        assertField("queue.define.backoff.max_ms", () -> QueueSpec.of("a").backoff(second.plus(second), second, 2));
        assertField("queue.define.backoff.multiplier", () -> QueueSpec.of("a").backoff(second, second, Double.NaN));
        assertField("queue.define.time_to_live_ms", () -> QueueSpec.of("a").timeToLive(Duration.ofDays(366)));
        assertField("pattern", () -> queues.bind("news", "jobs", ""));
        assertField("consumer.prefetch", () -> Consume.from("a").prefetch(1_001));
        assertField("consumer.workers", () -> Consume.from("a").workers(0));
        assertField("id", () -> queues.purge("jobs", 0));
        assertField("id", () -> queues.redrive("jobs.dead", 0));
        assertField("limit", () -> queues.peek("jobs", 0, 0));
        assertThat(seen(BodyCase.TXN)).hasSize(before);
    }

    private static void assertField(String field, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        InvalidRequestException.class,
                        e -> assertThat(e.field()).isEqualTo(field));
    }

    @Test
    void declaring_never_changes_an_existing_queue() {
        AsyncQueues async = db.async().queues();

        assertThat(queues.declare(QueueSpec.of("new").messagesMax(1))).isTrue();
        assertThat(queues.declare(QueueSpec.of("new").messagesMax(2))).isFalse();
        assertThat(async.declare(QueueSpec.of("new").messagesMax(3)).join()).isFalse();
        assertThat(async.declare(QueueSpec.of("newer")).join()).isTrue();

        assertThat(queues.details("new").info().spec().messagesMax()).isEqualTo(1);
    }

    @Test
    void a_long_settlement_reason_is_truncated_at_a_character_boundary() {
        ReceivedMessage message =
                new ReceivedMessage(Message.to("a"), 1, 1, 1, 0, "", 1, Optional.empty(), Optional.empty());
        String reason =
                Settlement.dead(message, "x" + "\uD83D\uDE00".repeat(300)).reason();
        assertThat(reason).isEqualTo("x" + "\uD83D\uDE00".repeat(255));
    }

    @Test
    void queue_errors_name_the_queue_and_roll_back_the_transaction() {
        queues.define(QueueSpec.of("small").messagesMax(1));
        queues.send(Message.to("small"));
        assertThatThrownBy(() -> db.transact(tx -> {
                    tx.put("a", "1");
                    tx.send(Message.to("small"));
                    return null;
                }))
                .isInstanceOfSatisfying(QueueFullException.class, full -> {
                    assertThat(full.queue()).isEqualTo("small");
                    assertThat(full.limit()).isEqualTo(1);
                    assertThat(full.retryable()).isTrue();
                });
        assertThat(db.get("a")).isEmpty();
        assertThatThrownBy(() -> queues.delete("small"))
                .isInstanceOfSatisfying(
                        QueueNotEmptyException.class, e -> assertThat(e.queue()).isEqualTo("small"));
        assertThatThrownBy(() -> queues.consume(Consume.from("none"), (message, tx) -> {}))
                .isInstanceOfSatisfying(
                        QueueNotFoundException.class, e -> assertThat(e.queue()).isEqualTo("none"));
        assertThat(store.consumers()).isEmpty();
        assertThat(db.async().queues().find("small").join().orElseThrow().ready())
                .isEqualTo(1);
        assertThat(queues.find("none")).isEmpty();
    }
}
