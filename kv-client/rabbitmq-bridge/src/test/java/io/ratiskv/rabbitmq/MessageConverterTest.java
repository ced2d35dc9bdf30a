package io.ratiskv.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.impl.LongStringHelper;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.TooLargeException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MessageConverterTest {
    private final MessageConverter converter = new MessageConverter("shop");

    private static BasicProperties.Builder properties() {
        return new BasicProperties.Builder();
    }

    private BasicProperties outbound(ReceivedMessage message) {
        return converter.outbound(message, "orders", 0);
    }

    private Message inbound(String queue, BasicProperties properties, byte[] body) {
        return converter.inbound(queue, new Envelope(1, false, "", "orders"), properties, body);
    }

    private static ReceivedMessage received(Message message) {
        return new ReceivedMessage(message, 42, 7, 1, 0, "", 9, Optional.empty(), Optional.empty());
    }

    @Test
    void overlong_ids_are_hashed_overlong_properties_stay_headers_and_overlong_header_names_are_rejected()
            throws IOException {
        String long255 = "x".repeat(255);
        BasicProperties out = outbound(received(
                Message.to(long255).header("amqp.correlation-id", long255 + "x").header(long255, "y")));
        assertThat(out.toFrame(1, 0).size()).isPositive();
        assertThat(out.getMessageId()).startsWith("sha256:");
        assertThat(out.getHeaders())
                .containsEntry("amqp.correlation-id", long255 + "x")
                .containsEntry(long255, "y");

        assertThatThrownBy(() -> outbound(received(Message.to("orders").header(long255 + "x", "y"))))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("255");
    }

    @Test
    void an_outbound_message_is_persistent_and_has_a_deterministic_id() {
        BasicProperties out = outbound(received(Message.to("orders").body("x")));
        assertThat(out.getDeliveryMode()).isEqualTo(2);
        assertThat(out.getMessageId()).isEqualTo("shop/orders/42");
        assertThat(out).isEqualTo(outbound(received(Message.to("orders").body("x"))));
    }

    @Test
    void a_row_that_is_sent_again_after_a_restore_has_the_same_id() {
        Origin origin = Origin.named("row", Instant.EPOCH);
        Message sent = Message.to("orders");
        ReceivedMessage before = new ReceivedMessage(sent, 42, 7, 1, 0, "", 9, Optional.of(origin), Optional.empty());
        ReceivedMessage after = new ReceivedMessage(sent, 99, 8, 1, 0, "", 9, Optional.of(origin), Optional.empty());

        assertThat(new MessageConverter("shop-2").outbound(after, "orders", 0).getMessageId())
                .isEqualTo(outbound(before).getMessageId())
                .isEqualTo("origin:" + origin.id());
    }

    @Test
    void a_row_that_is_sent_again_without_its_colliding_id_is_published_like_the_original() {
        assertThat(outbound(received(Message.to("orders").header("ratis-kv.message-id", "daily"))))
                .isEqualTo(outbound(received(Message.to("orders").messageId("daily"))));
    }

    @Test
    void the_message_id_of_the_sender_is_preserved_in_both_directions() {
        assertThat(outbound(received(Message.to("orders").messageId("order-7"))).getMessageId())
                .isEqualTo("order-7");
        assertThat(inbound("orders", properties().messageId("order-7").build(), new byte[0])
                        .messageId())
                .isEqualTo("order-7");
    }

    @Test
    void amqp_properties_survive_a_round_trip() {
        Instant time = Instant.parse("2026-01-02T03:04:05Z");
        BasicProperties there = properties()
                .contentType("application/json")
                .correlationId("c1")
                .replyTo("answers")
                .type("created")
                .appId("shop")
                .timestamp(Date.from(time))
                .priority(3)
                .build();
        Message here = inbound("orders", there, "{}".getBytes(UTF_8));
        assertThat(here.headers())
                .containsEntry("amqp.reply-to", "answers")
                .containsEntry("amqp.timestamp", time.toString());
        assertThat(here.priority()).isEqualTo(3);
        BasicProperties back = outbound(received(here));
        assertThat(back.getContentType()).isEqualTo("application/json");
        assertThat(back.getCorrelationId()).isEqualTo("c1");
        assertThat(back.getReplyTo()).isEqualTo("answers");
        assertThat(back.getType()).isEqualTo("created");
        assertThat(back.getAppId()).isEqualTo("shop");
        assertThat(back.getTimestamp()).isEqualTo(Date.from(time));
        assertThat(back.getPriority()).isEqualTo(3);
        assertThat(back.getHeaders()).doesNotContainKey("amqp.reply-to");
    }

    @Test
    void inbound_headers_of_all_types_are_converted_to_text() {
        Map<String, Object> headers = new TreeMap<>(Map.of(
                "text",
                LongStringHelper.asLongString("ä \"b\""),
                "number",
                5L,
                "yes",
                true,
                "bytes",
                new byte[] {1, 2},
                "x-death",
                List.of(Map.of("queue", LongStringHelper.asLongString("a\nb"), "count", 1L))));
        headers.put("nothing", null);
        Message message = inbound("orders", properties().headers(headers).build(), new byte[0]);
        assertThat(message.headers())
                .containsEntry("text", "ä \"b\"")
                .containsEntry("number", "5")
                .containsEntry("yes", "true")
                .containsEntry("bytes", "AQI=")
                .containsEntry("nothing", "");
        assertThat(message.headers().get("x-death"))
                .contains("\"queue\":\"a\\u000ab\"")
                .contains("\"count\":1");
    }

    @Test
    void an_id_that_is_too_long_or_has_control_characters_is_replaced_by_its_digest() {
        String longId = "x".repeat(256);
        Message message = inbound("orders", properties().messageId(longId).build(), new byte[0]);
        assertThat(message.messageId()).startsWith("sha256:").hasSize(71);
        assertThat(inbound("orders", properties().messageId(longId).build(), new byte[0])
                        .messageId())
                .isEqualTo(message.messageId());
        assertThat(inbound("orders", properties().messageId("a\nb").build(), new byte[0])
                        .messageId())
                .startsWith("sha256:");
    }

    @Test
    void an_amqp_expiration_becomes_the_time_to_live() {
        assertThat(inbound("orders", properties().expiration("1500").build(), new byte[0])
                        .timeToLive())
                .isEqualTo(Duration.ofMillis(1_500));
        assertThat(inbound("orders", properties().expiration("0").build(), new byte[0])
                        .timeToLive())
                .isEqualTo(Duration.ofMillis(1));
    }

    @Test
    void a_message_that_keeps_returning_to_its_queue_is_delayed_and_never_refused() {
        Message message = Message.to("orders");
        for (int pass = 1; pass <= 2_000; pass++) {
            message = inbound("orders", outbound(received(message)), new byte[0]);
            assertThat(message.delay()).isEqualTo(pass < 4 ? Duration.ZERO : Duration.ofMinutes(1));
        }
        assertThat(inbound("answers", outbound(received(message)), new byte[0]).delay())
                .isZero();
    }

    @Test
    void the_routing_key_of_an_exchange_becomes_that_of_the_message() {
        Message message = converter.inbound(
                "users",
                new Envelope(1, false, "events", "user.created"),
                properties().build(),
                new byte[0]);
        assertThat(message.routingKey()).isEqualTo("user.created");
        assertThat(message.headers()).containsEntry("amqp.exchange", "events");
        assertThat(MessageConverter.routingKey(message.routingKey(""))).isEqualTo("user.created");
    }

    @Test
    void the_name_of_a_queue_does_not_become_a_routing_key() {
        assertThat(MessageConverter.routingKey(inbound("users", properties().build(), new byte[0])))
                .isEmpty();
    }

    @Test
    void a_routing_key_survives_a_round_trip_through_a_rabbitmq_queue() {
        BasicProperties out = outbound(received(Message.to("users").routingKey("user.created")));
        assertThat(inbound("users", out, new byte[0]).routingKey()).isEqualTo("user.created");
    }

    @Test
    void a_message_with_a_derived_id_is_published_with_its_original_id() {
        Message derived = MessageConverter.withDerivedId(Message.to("orders").messageId("1"), "abc");
        assertThat(derived.messageId()).isEqualTo("amqp:abc");
        assertThat(outbound(received(derived)).getMessageId()).isEqualTo("1");
        assertThat(outbound(received(derived.messageId("2"))).getMessageId()).isEqualTo("2");
    }

    @Test
    void a_timestamp_that_rabbitmq_cannot_represent_stays_a_header() {
        String time = "+999999999-01-01T00:00:00Z";
        BasicProperties out = outbound(received(Message.to("orders").header("amqp.timestamp", time)));
        assertThat(out.getTimestamp()).isNull();
        assertThat(out.getHeaders()).containsEntry("amqp.timestamp", time);
    }

    @Test
    void headers_that_exceed_a_frame_are_refused_before_they_are_published() {
        ReceivedMessage large = received(Message.to("orders").header("h", "x".repeat(5_000)));
        assertThatThrownBy(() -> converter.outbound(large, "orders", 4_096)).hasMessageContaining("frame_max");
    }

    @Test
    void only_copies_of_a_message_have_the_same_fingerprint() {
        Message message = Message.to("all").messageId("1").body("a").header("h", "x");
        String fingerprint = Fingerprints.of("orders", message);
        assertThat(Fingerprints.of("orders", message.header("x-delivery-count", "3")))
                .isEqualTo(fingerprint);
        assertThat(List.of(
                        fingerprint,
                        Fingerprints.of("refunds", message),
                        Fingerprints.of("orders", message.messageId("2")),
                        Fingerprints.of("orders", message.body("b")),
                        Fingerprints.of("orders", message.header("h", "y")),
                        Fingerprints.of("orders", message.messageId("1a").body(""))))
                .doesNotHaveDuplicates();
    }

    @Test
    void an_oversized_inbound_body_or_header_is_rejected_with_the_field_name() {
        assertThatThrownBy(() -> inbound("orders", properties().build(), new byte[Message.BODY_BYTES_MAX + 1]))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("body");
        Map<String, Object> headers = Map.of("h", "x".repeat(Message.HEADERS_BYTES_MAX));
        assertThatThrownBy(() -> inbound("orders", properties().headers(headers).build(), new byte[0]))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("headers");
    }
}
