package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.QueueBounds;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A message for a queue or topic. Send it on its own with {@link Queues#send}, or atomically with the data that it
 * refers to, with {@link Transaction#send} or as an operation of a {@link Txn}. Instances are immutable; the methods
 * return modified copies.
 *
 * @param queue the destination queue; in a received message, the queue that it was sent to or that received this copy
 *     from the topic
 * @param topic the topic, from which each queue with a matching binding receives a copy; empty if the message is sent
 *     directly to a queue
 * @param body the payload, up to {@link #BODY_BYTES_MAX} bytes
 * @param headers metadata in insertion order, up to {@link #HEADERS_BYTES_MAX} bytes in total
 * @param group the messages of a group are delivered one at a time, in the order in which they were sent; empty for no
 *     group. By default, a dead letter {@linkplain QueueSpec#holdingGroups(boolean) blocks its group}
 * @param priority from 0 to {@link #PRIORITY_MAX}. Higher priorities are delivered first, but do not change the order
 *     within a group
 * @param delay the minimum time before delivery. The message joins the order of its group only when the delay ends, so
 *     later messages of the group can overtake it
 * @param timeToLive the time from the send until the message expires; zero for the
 *     {@linkplain QueueSpec#timeToLive(Duration) queue's default}
 * @param messageId a deduplication id that the sender chooses; empty for none. While the queue remembers the id, a
 *     second message with it is rejected with {@link DuplicateMessageException}, together with the rest of its commit
 * @param routingKey words separated by dots, up to 255 bytes, which are matched against the topic's {@linkplain Binding
 *     patterns}; empty for none.
 */
public record Message(
        String queue,
        String topic,
        Bytes body,
        Map<String, String> headers,
        String group,
        int priority,
        Duration delay,
        Duration timeToLive,
        String messageId,
        String routingKey)
        implements Op {
    /** The maximum size of a body. */
    public static final int BODY_BYTES_MAX = 1024 * 1024;
    /** The maximum total size of the headers. */
    public static final int HEADERS_BYTES_MAX = 16 * 1024;
    /** The highest priority. */
    public static final int PRIORITY_MAX = 9;

    /** Does not check limits, because members of a later version may send larger values. The methods check them. */
    public Message {
        requireNonNull(queue, "queue");
        requireNonNull(topic, "topic");
        requireNonNull(body, "body");
        headers = Collections.unmodifiableMap(new LinkedHashMap<>(headers));
        requireNonNull(group, "group");
        requireNonNull(delay, "delay");
        requireNonNull(timeToLive, "timeToLive");
        requireNonNull(messageId, "messageId");
        requireNonNull(routingKey, "routingKey");
    }

    /** Returns an empty message for a queue. */
    public static Message to(String queue) {
        return empty(queue, "");
    }

    /**
     * Returns an empty message for a topic. Either every queue with a matching binding receives a copy or none does: if
     * one of them is full, the send fails. It also fails, with {@link NoBindingException}, if the topic has no binding
     * at all; see {@link Unrouted}.
     */
    public static Message toTopic(String topic) {
        return empty("", QueueBounds.name("send.topic", topic));
    }

    private static Message empty(String queue, String topic) {
        return new Message(queue, topic, Bytes.EMPTY, Map.of(), "", 0, Duration.ZERO, Duration.ZERO, "", "").checked();
    }

    private Message checked() {
        if (topic.isEmpty()) {
            QueueBounds.name("send.queue", queue);
        }
        QueueBounds.atMost("send.body", body.length(), BODY_BYTES_MAX);
        QueueBounds.atMost("send.headers", QueueBounds.headersBytes(headers), HEADERS_BYTES_MAX);
        QueueBounds.atMost("send.group", QueueBounds.bytes(group), QueueBounds.NAME_BYTES_MAX);
        QueueBounds.within("send.priority", priority, 0, PRIORITY_MAX);
        QueueBounds.time("send.delay_ms", delay);
        QueueBounds.time("send.time_to_live_ms", timeToLive);
        QueueBounds.atMost("send.message_id", QueueBounds.bytes(messageId), QueueBounds.NAME_BYTES_MAX);
        QueueBounds.atMost("send.routing_key", QueueBounds.bytes(routingKey), QueueBounds.NAME_BYTES_MAX);
        return this;
    }

    /** Sets the body. */
    public Message body(Bytes newBody) {
        return with(draft -> draft.body = newBody);
    }

    /** Sets the body. */
    public Message body(byte[] newBody) {
        return body(Bytes.of(newBody));
    }

    /** Sets the body, encoded as UTF-8. */
    public Message body(String newBody) {
        return body(Bytes.of(newBody));
    }

    /** Returns the body decoded as UTF-8. */
    public String bodyText() {
        return body.utf8();
    }

    /** Adds a header, replacing any header with the same name. */
    public Message header(String name, String value) {
        return with(draft -> draft.headers.put(requireNonNull(name, "name"), requireNonNull(value, "value")));
    }

    /**
     * Sets the group, whose messages are delivered one at a time and in order. By default, a dead letter
     * {@linkplain QueueSpec#holdingGroups(boolean) blocks its group} until it is redriven or deleted.
     */
    public Message group(String newGroup) {
        return with(draft -> draft.group = newGroup);
    }

    /** Sets the priority, from 0 to {@link #PRIORITY_MAX}. */
    public Message priority(int newPriority) {
        return with(draft -> draft.priority = newPriority);
    }

    /** Sets the minimum time before delivery. */
    public Message delay(Duration newDelay) {
        return with(draft -> draft.delay = newDelay);
    }

    /**
     * Sets the delay to the time from now until {@code time}, by this machine's clock. A time in the past means no
     * delay.
     */
    public Message deliverAt(Instant time) {
        Duration left = Duration.between(Instant.now(), time);
        return delay(left.isNegative() ? Duration.ZERO : left);
    }

    /** Sets the time from the send until the message expires. */
    public Message timeToLive(Duration newTimeToLive) {
        return with(draft -> draft.timeToLive = newTimeToLive);
    }

    /** Sets the id by which the queue detects duplicates. */
    public Message messageId(String newMessageId) {
        return with(draft -> draft.messageId = newMessageId);
    }

    /** Sets the key that is matched against the {@linkplain Binding patterns} of the topic. */
    public Message routingKey(String newRoutingKey) {
        return with(draft -> draft.routingKey = newRoutingKey);
    }

    /** Returns a copy that is addressed to another queue, to forward a received message. */
    public Message passedTo(String newQueue) {
        return with(draft -> {
            draft.queue = newQueue;
            draft.topic = "";
        });
    }

    /** Returns this message. Every message to a topic requires a binding. */
    public Message requireBinding() {
        return this;
    }

    private Message with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done().checked();
    }

    /** A mutable copy, from which the modified instance is built. */
    private static final class Draft {
        private String queue;
        private String topic;
        private Bytes body;
        private final Map<String, String> headers;
        private String group;
        private int priority;
        private Duration delay;
        private Duration timeToLive;
        private String messageId;
        private String routingKey;

        Draft(Message message) {
            queue = message.queue;
            topic = message.topic;
            body = message.body;
            headers = new LinkedHashMap<>(message.headers);
            group = message.group;
            priority = message.priority;
            delay = message.delay;
            timeToLive = message.timeToLive;
            messageId = message.messageId;
            routingKey = message.routingKey;
        }

        Message done() {
            return new Message(queue, topic, body, headers, group, priority, delay, timeToLive, messageId, routingKey);
        }
    }
}
