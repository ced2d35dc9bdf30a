package io.ratiskv.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Envelope;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.TooLargeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages between the two systems. The cluster's headers are text. RabbitMQ's headers are typed, and its
 * messages also have properties, which become headers whose names start with {@link #PROPERTY}.
 */
final class MessageConverter {
    /** The prefix of the headers that represent RabbitMQ properties. */
    static final String PROPERTY = "amqp.";

    static final String EXCHANGE = PROPERTY + "exchange";

    /** Also set where the message has a routing key. */
    static final String ROUTING_KEY = PROPERTY + "routing-key";

    /** The original id of a message that has a derived one. */
    static final String MESSAGE_ID = PROPERTY + "message-id";

    /** Set by quorum queues: how often the message was delivered before. */
    static final String DELIVERY_COUNT = "x-delivery-count";

    /** The cluster queues that a message has left through a bridge, one on each line, oldest first. */
    static final String PASSED = "ratis-kv.passed";

    /** The message's number in the cluster. */
    static final String ID = "ratis-kv.id";

    /** In RabbitMQ: the original routing key of a message that was published with a different one. */
    static final String OWN_ROUTING_KEY = "ratis-kv.routing-key";

    /** The id of a message that an outbox has sent again without it, because its queue knew that id. */
    private static final String RESENT_ID = "ratis-kv.message-id";

    private static final String DERIVED_ID = "amqp:";
    private static final String ORIGIN_ID = "origin:";
    private static final int PERSISTENT = 2;

    /**
     * RabbitMQ has one byte for the length of a property, a routing key and a header's name; the cluster's limit is the
     * same.
     */
    private static final int SHORT_BYTES_MAX = 255;

    /** Keeps {@link #PASSED} within the limit of headers. */
    private static final int PASSED_MAX = 16;

    /**
     * A message that has left the same queue this often is probably in a loop. This is a heuristic, so the message is
     * only delayed.
     */
    private static final int LOOP_PASSES = 4;

    private static final Duration LOOP_DELAY = Duration.ofMinutes(1);
    private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(365);

    private final String clusterId;

    MessageConverter(String clusterId) {
        this.clusterId = clusterId;
    }

    /** The routing key of a message in the cluster; empty if it has none. */
    static String routingKey(Message message) {
        return message.routingKey().isEmpty() ? message.headers().getOrDefault(ROUTING_KEY, "") : message.routingKey();
    }

    /**
     * @param routingKey that the message is published with
     * @param frameBytesMax of the connection; 0 = no limit
     * @throws InvalidArgumentException if RabbitMQ cannot take the message
     */
    BasicProperties outbound(ReceivedMessage message, String routingKey, int frameBytesMax) {
        Message sent = message.sent();
        if (!isShort(routingKey)) {
            throw new InvalidArgumentException("routing_key", "is longer than " + SHORT_BYTES_MAX + " bytes");
        } else if (!sent.headers().keySet().stream().allMatch(MessageConverter::isShort)) {
            throw new InvalidArgumentException(
                    "headers", "the name of a header is longer than " + SHORT_BYTES_MAX + " bytes");
        }
        Map<String, Object> headers = new HashMap<>(sent.headers());
        headers.keySet().removeAll(List.of(EXCHANGE, ROUTING_KEY, MESSAGE_ID, OWN_ROUTING_KEY, RESENT_ID));
        String ownKey = routingKey(sent);
        if (!ownKey.isEmpty() && !ownKey.equals(routingKey)) {
            headers.put(OWN_ROUTING_KEY, ownKey);
        }
        headers.put(ID, Long.toString(message.id()));
        List<String> passed = passed(sent);
        passed.add(place(sent.queue()));
        headers.put(PASSED, String.join("\n", passed.subList(Math.max(0, passed.size() - PASSED_MAX), passed.size())));
        BasicProperties properties = new BasicProperties.Builder()
                .deliveryMode(PERSISTENT)
                .messageId(fitting(outboundId(message)))
                .priority(sent.priority() == 0 ? null : sent.priority())
                .contentType(takeProperty(headers, "content-type"))
                .contentEncoding(takeProperty(headers, "content-encoding"))
                .correlationId(takeProperty(headers, "correlation-id"))
                .replyTo(takeProperty(headers, "reply-to"))
                .type(takeProperty(headers, "type"))
                .appId(takeProperty(headers, "app-id"))
                .timestamp(takeTimestamp(headers))
                .headers(headers)
                .build();
        requireOneFrame(properties, frameBytesMax);
        return properties;
    }

    private String outboundId(ReceivedMessage message) {
        Message sent = message.sent();
        String id = sent.messageId().isEmpty() ? sent.headers().getOrDefault(RESENT_ID, "") : sent.messageId();
        if (id.isEmpty()) {
            // A restore changes the cluster's name, and the number of a message that is sent again.
            return message.origin()
                    .map(origin -> ORIGIN_ID + origin.id())
                    .orElse(place(sent.queue()) + "/" + message.id());
        }
        return id.startsWith(DERIVED_ID) ? sent.headers().getOrDefault(MESSAGE_ID, id) : id;
    }

    /** A value that is too long for a property stays a header. */
    private static @Nullable String takeProperty(Map<String, Object> headers, String name) {
        if (headers.get(PROPERTY + name) instanceof String value && isShort(value)) {
            headers.remove(PROPERTY + name);
            return value;
        }
        return null;
    }

    /** A value that is not a time stays a header. */
    private static @Nullable Date takeTimestamp(Map<String, Object> headers) {
        if (!(headers.get(PROPERTY + "timestamp") instanceof String text)) {
            return null;
        }
        try {
            Date time = Date.from(Instant.parse(text));
            headers.remove(PROPERTY + "timestamp");
            return time;
        } catch (DateTimeException | IllegalArgumentException notATime) {
            return null;
        }
    }

    /**
     * The client would refuse it only after it has used a sequence number, and then match confirms to the wrong
     * messages.
     */
    private static void requireOneFrame(BasicProperties properties, int frameBytesMax) {
        try {
            if (frameBytesMax > 0 && properties.toFrame(0, 0).size() > frameBytesMax) {
                throw new InvalidArgumentException(
                        "headers", "are larger than RabbitMQ's frame_max of " + frameBytesMax + " bytes");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the frame is written to memory", e);
        }
    }

    /** The number in the cluster of a message that this bridge has published. */
    static long clusterMessageId(BasicProperties properties) {
        return Long.parseLong(HeaderText.of(properties.getHeaders().get(ID)));
    }

    private static boolean isShort(String text) {
        return text.getBytes(UTF_8).length <= SHORT_BYTES_MAX;
    }

    private static List<String> passed(Message message) {
        return new ArrayList<>(
                message.headers().getOrDefault(PASSED, "").lines().toList());
    }

    private String place(String queue) {
        return clusterId + "/" + queue;
    }

    /** @throws io.ratiskv.client.InvalidRequestException if the cluster cannot take the message */
    Message inbound(String queue, Envelope envelope, BasicProperties properties, byte[] body) {
        if (body.length > Message.BODY_BYTES_MAX) {
            // Checked here because Message.body copies it first.
            String problem = "body: " + body.length + " bytes, the limit is " + Message.BODY_BYTES_MAX;
            throw new TooLargeException("body", Message.BODY_BYTES_MAX, body.length, problem);
        }
        Message message = Message.to(queue).body(body);
        if (properties.getHeaders() != null) {
            for (Map.Entry<String, Object> header : properties.getHeaders().entrySet()) {
                message = message.header(header.getKey(), HeaderText.of(header.getValue()));
            }
        }
        // On the default exchange the routing key is only the name of the queue.
        String routingKey = envelope.getExchange().isEmpty()
                ? message.headers().getOrDefault(OWN_ROUTING_KEY, "")
                : envelope.getRoutingKey();
        message = message.header(EXCHANGE, envelope.getExchange()).header(ROUTING_KEY, routingKey);
        if (isShort(routingKey)) {
            message = message.routingKey(routingKey);
        }
        message = with(message, "content-type", properties.getContentType());
        message = with(message, "content-encoding", properties.getContentEncoding());
        message = with(message, "correlation-id", properties.getCorrelationId());
        message = with(message, "reply-to", properties.getReplyTo());
        message = with(message, "type", properties.getType());
        message = with(message, "app-id", properties.getAppId());
        message = with(message, "user-id", properties.getUserId());
        Date time = properties.getTimestamp();
        message = with(
                message, "timestamp", time == null ? null : time.toInstant().toString());
        if (properties.getPriority() != null) {
            message = message.priority(Math.min(Message.PRIORITY_MAX, Math.max(0, properties.getPriority())));
        }
        message = message.timeToLive(timeToLive(properties.getExpiration()));
        // The delay must not make a message expire.
        if (Collections.frequency(passed(message), place(queue)) >= LOOP_PASSES
                && message.timeToLive().isZero()) {
            message = message.delay(LOOP_DELAY);
        }
        String id = properties.getMessageId();
        return id == null || id.isEmpty() ? message : message.messageId(fitting(id));
    }

    /** Replaces the id by one that only copies of this message share, and keeps the original in a header. */
    static Message withDerivedId(Message message, String fingerprint) {
        return message.header(MESSAGE_ID, message.messageId()).messageId(DERIVED_ID + fingerprint);
    }

    private static Message with(Message message, String property, @Nullable String value) {
        return value == null ? message : message.header(PROPERTY + property, value);
    }

    /** RabbitMQ accepts only numbers as expirations. Zero means "immediately" there and "never" in the cluster. */
    private static Duration timeToLive(@Nullable String expiration) {
        if (expiration == null) {
            return Duration.ZERO;
        }
        try {
            Duration time = Duration.ofMillis(Math.max(1, Long.parseLong(expiration)));
            return time.compareTo(TIME_TO_LIVE_MAX) > 0 ? Duration.ZERO : time;
        } catch (NumberFormatException e) {
            throw new InvalidArgumentException("expiration", "is not a number of milliseconds");
        }
    }

    /** Replaces an id that is too long, or has control characters, by its hash. */
    private static String fitting(String id) {
        if (isShort(id) && id.chars().noneMatch(Character::isISOControl)) {
            return id;
        }
        return "sha256:" + HexFormat.of().formatHex(Fingerprints.sha256().digest(id.getBytes(UTF_8)));
    }
}
