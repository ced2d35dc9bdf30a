package io.ratiskv.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Backoff;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.MessageHeader;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TopicBinding;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class QueueValidatorTest {
    private static final CommandValidator VALIDATOR = new CommandValidator(CommandLimits.defaults());
    private static final long YEAR_MILLIS = 365L * 24 * 60 * 60 * 1_000;

    @Test
    void an_oversized_message_field_is_refused_with_its_name_and_limit() {
        assertTooLarge(send().setBody(ByteString.copyFrom(new byte[(1 << 20) + 1])), "body", 1 << 20);
        assertTooLarge(
                send().addHeaders(MessageHeader.newBuilder().setName("h").setValue("x".repeat(16 << 10))),
                "headers",
                16 << 10);
        assertTooLarge(send().setGroup("g".repeat(256)), "group", 255);
        assertTooLarge(send().setMessageId("i".repeat(256)), "message_id", 255);
        assertTooLarge(send().setQueue("q".repeat(256)), "queue", 255);
        assertThat(check(send().setBody(ByteString.copyFrom(new byte[1 << 20]))))
                .isNull();
    }

    @Test
    void a_message_goes_to_a_queue_or_to_a_topic() {
        assertThat(check(send())).isNull();
        assertThat(check(SendRequest.newBuilder().setTopic("news"))).isNull();
        assertInvalid(check(SendRequest.newBuilder()), "queue");
        assertInvalid(check(send().setTopic("news")), "topic");
        assertInvalid(check(send().setQueue("a\nb")), "queue");
    }

    @Test
    void delays_priorities_and_times_have_bounds() {
        assertInvalid(check(send().setDelayMs(-1)), "delay_ms");
        assertInvalid(check(send().setDelayMs(YEAR_MILLIS + 1)), "delay_ms");
        assertThat(check(send().setDelayMs(YEAR_MILLIS))).isNull();
        assertInvalid(check(send().setTimeToLiveMs(Long.MAX_VALUE)), "time_to_live_ms");
        assertInvalid(check(send().setPriority(10)), "priority");
    }

    @Test
    void a_settlement_with_a_missing_token_an_invalid_duration_or_an_unknown_kind_is_refused() {
        assertInvalid(check(SettleRequest.newBuilder()), "token");
        assertInvalid(check(SettleRequest.newBuilder().setToken(1).setKind(SettleRequest.Kind.EXTEND)), "millis");
        assertInvalid(check(SettleRequest.newBuilder().setToken(1).setMillis(-1)), "millis");
        assertInvalid(check(SettleRequest.newBuilder().setToken(1).setKindValue(9)), "kind");
    }

    @Test
    void a_consumer_has_at_most_a_thousand_messages() {
        ConsumerRequest.Builder consumer =
                ConsumerRequest.newBuilder().setId(1).setQueue("orders").setLease(1);
        assertThat(check(consumer.setPrefetch(1_000))).isNull();
        assertInvalid(check(consumer.setPrefetch(1_001)), "consumer.prefetch");
    }

    @Test
    void invalid_queue_requests_are_refused_with_the_name_of_the_field() {
        assertInvalid(
                check(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setName("a").setDeadLetterQueue("a"))),
                "queue.define.dead_letter_queue");
        assertInvalid(
                check(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setName("a").setOverflowValue(7))),
                "queue.define.overflow");
        assertInvalid(
                check(QueueRequest.newBuilder()
                        .setBind(TopicBinding.newBuilder().setQueue("a"))),
                "queue.bind.topic");
        assertInvalid(check(QueueRequest.newBuilder().setPurge("a").setLastId(-1)), "queue.last_id");
    }

    @Test
    void invalid_peek_and_take_requests_are_refused() {
        assertThat(VALIDATOR.check(PeekRequest.getDefaultInstance())).isPresent();
        assertThat(VALIDATOR.check(TakeRequest.getDefaultInstance())).isPresent();
        assertThat(VALIDATOR.check(TakeRequest.newBuilder()
                        .setConsumer(1)
                        .addAllTokens(Collections.nCopies(10_001, 1L))
                        .build()))
                .map(Error::getField)
                .contains("take.tokens");
    }

    private static SendRequest.Builder send() {
        return SendRequest.newBuilder().setQueue("orders");
    }

    @Test
    void routing_keys_and_patterns_have_bounds() {
        assertTooLarge(send().setRoutingKey("k".repeat(256)), "routing_key", 255);
        assertThat(checkPattern("order.*.#")).isNull();
        assertThat(checkPattern("#.".repeat(31) + "#")).isNull();
        assertThat(checkPattern("#.".repeat(32) + "#").getLimit()).isEqualTo(32);
        assertThat(checkPattern("p".repeat(256)).getLimit()).isEqualTo(255);
        assertInvalid(checkPattern("order*"), "bind.pattern");
        assertInvalid(checkPattern("a.##"), "bind.pattern");
    }

    @Test
    void backoff_and_retention_have_bounds() {
        assertThat(checkBackoff(1, YEAR_MILLIS, 100_000)).isNull();
        assertInvalid(checkBackoff(0, 10, 2_000), "define.backoff.first_ms");
        assertInvalid(checkBackoff(11, 10, 2_000), "define.backoff.max_ms");
        assertInvalid(checkBackoff(1, 10, 999), "define.backoff.multiplier_thousandths");
        assertInvalid(
                check(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setName("q").setTimeToLiveMs(-1))),
                "define.time_to_live_ms");
        assertInvalid(check(QueueRequest.newBuilder().setDelete("q").setIfAbsent(true)), "if_absent");
    }

    private static Error checkPattern(String pattern) {
        return check(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder().setTopic("t").setQueue("q").setPattern(pattern)));
    }

    private static Error checkBackoff(long firstMillis, long maxMillis, int thousandths) {
        Backoff.Builder backoff =
                Backoff.newBuilder().setFirstMs(firstMillis).setMaxMs(maxMillis).setMultiplierThousandths(thousandths);
        return check(QueueRequest.newBuilder()
                .setDefine(QueueSpec.newBuilder().setName("q").setBackoff(backoff)));
    }

    private static Error check(SendRequest.Builder send) {
        return check(Operation.newBuilder().setSend(send));
    }

    private static Error check(SettleRequest.Builder settle) {
        return check(Operation.newBuilder().setSettle(settle));
    }

    private static Error check(Operation.Builder write) {
        return VALIDATOR
                .check(Command.newBuilder()
                        .setCommit(CommitRequest.newBuilder().addWrites(write))
                        .build())
                .orElse(null);
    }

    private static Error check(ConsumerRequest.Builder consumer) {
        return VALIDATOR
                .check(Command.newBuilder().setConsumer(consumer).build())
                .orElse(null);
    }

    private static Error check(QueueRequest.Builder queue) {
        return VALIDATOR.check(Command.newBuilder().setQueue(queue).build()).orElse(null);
    }

    private static void assertTooLarge(SendRequest.Builder send, String field, long limit) {
        Error error = check(send);
        assertThat(error.getCode()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(error.getField()).endsWith("send." + field);
        assertThat(error.getLimit()).isEqualTo(limit);
    }

    private static void assertInvalid(Error error, String field) {
        assertThat(error.getCode()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(error.getField()).endsWith(field);
    }
}
