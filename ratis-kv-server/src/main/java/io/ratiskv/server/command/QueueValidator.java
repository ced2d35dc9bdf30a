package io.ratiskv.server.command;

import io.ratiskv.protocol.Backoff;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.MessageHeader;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.ReceiveRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicSpec;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Validates queue requests without regard to the state. Field names are relative to the message. */
final class QueueValidator {
    static final int NAME_BYTES_MAX = 255;
    static final int BODY_BYTES_MAX = 1024 * 1024;
    static final int HEADERS_BYTES_MAX = 16 * 1024;
    static final int REASON_BYTES_MAX = 1_024;
    static final int PRIORITY_MAX = 9;

    /** Of one consumer; {@code queue.QueueBounds} has the bounds that depend on the state. */
    static final int PREFETCH_MAX = 1_000;

    /** What a client may believe to have: its prefetch, and what it has settled meanwhile. */
    static final int TOKENS_MAX = 10_000;

    /** The messages that one command receives; one transaction can settle them all. */
    private static final int RECEIVED_MAX = 100;

    /** The tokens of consumers' deliveries never reach it. */
    private static final long RECEIVED_TOKEN_MIN = 1L << 62;

    /** Of delays, times to live and times for handlers. */
    static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(365);

    static final long DEDUPE_MILLIS_MAX = TimeUnit.DAYS.toMillis(7);

    /** Each word is one step of matching a routing key. */
    static final int PATTERN_WORDS_MAX = 32;

    private static final int MULTIPLIER_THOUSANDTHS_MIN = 1_000;
    private static final int MULTIPLIER_THOUSANDTHS_MAX = 100_000;

    private QueueValidator() {}

    static @Nullable Error send(SendRequest send) {
        Error problem;
        if (send.getTopic().isEmpty()) {
            problem = name("queue", send.getQueue());
        } else {
            problem = send.getQueue().isEmpty()
                    ? name("topic", send.getTopic())
                    : Problem.invalid("topic", "and queue exclude each other");
        }
        if (problem == null) {
            problem = atMost("body", send.getBody().size(), BODY_BYTES_MAX);
        }
        if (problem == null) {
            int headers = 0;
            for (MessageHeader header : send.getHeadersList()) {
                headers += header.getSerializedSize();
            }
            problem = atMost("headers", headers, HEADERS_BYTES_MAX);
        }
        if (problem == null) {
            problem = atMost("group", send.getGroupBytes().size(), NAME_BYTES_MAX);
        }
        if (problem == null) {
            problem = atMost("message_id", send.getMessageIdBytes().size(), NAME_BYTES_MAX);
        }
        if (problem == null) {
            problem = atMost("routing_key", send.getRoutingKeyBytes().size(), NAME_BYTES_MAX);
        }
        if (problem == null && (send.getPriority() < 0 || send.getPriority() > PRIORITY_MAX)) {
            problem = Problem.invalid("priority", "must be 0 to " + PRIORITY_MAX + ", is " + send.getPriority());
        }
        if (problem == null) {
            problem = time("delay_ms", send.getDelayMs());
        }
        return problem != null ? problem : time("time_to_live_ms", send.getTimeToLiveMs());
    }

    static @Nullable Error settle(SettleRequest settle) {
        Error problem = Problem.unlessPositive("token", settle.getToken());
        if (problem == null && settle.getKind() == SettleRequest.Kind.UNRECOGNIZED) {
            problem = Problem.invalid("kind", "is not known: " + settle.getKindValue());
        }
        if (problem == null) {
            problem = settle.getKind() == SettleRequest.Kind.EXTEND
                    ? Problem.unlessPositive("millis", settle.getMillis())
                    : null;
        }
        if (problem == null) {
            problem = time("millis", settle.getMillis());
        }
        return problem != null
                ? problem
                : atMost("reason", settle.getReasonBytes().size(), REASON_BYTES_MAX);
    }

    static @Nullable Error consumer(ConsumerRequest consumer) {
        Error problem = Problem.unlessPositive("id", consumer.getId());
        if (problem == null && (consumer.getPrefetch() < 0 || consumer.getPrefetch() > PREFETCH_MAX)) {
            problem = Problem.invalid("prefetch", "must be 0 to " + PREFETCH_MAX + ", is " + consumer.getPrefetch());
        }
        if (problem == null && consumer.getPrefetch() > 0) {
            problem = name("queue", consumer.getQueue());
            if (problem == null) {
                problem = Problem.unlessPositive("lease", consumer.getLease());
            }
        }
        if (problem == null) {
            problem = atMost("name", consumer.getNameBytes().size(), NAME_BYTES_MAX);
        }
        return problem != null ? problem : Problem.ifNegative("workers", consumer.getWorkers());
    }

    static @Nullable Error queue(QueueRequest queue) {
        Error problem = switch (queue.getChangeCase()) {
            case DEFINE -> Problem.in("define", spec(queue.getDefine()));
            case PAUSE -> name("pause", queue.getPause());
            case RESUME -> name("resume", queue.getResume());
            case PURGE -> name("purge", queue.getPurge());
            case REDRIVE -> name("redrive", queue.getRedrive());
            case DELETE -> name("delete", queue.getDelete());
            case BIND -> Problem.in("bind", binding(queue.getBind()));
            case UNBIND -> Problem.in("unbind", binding(queue.getUnbind()));
            case DEFINE_TOPIC -> Problem.in("define_topic", topic(queue.getDefineTopic()));
            case RECEIVE -> Problem.in("receive", receive(queue.getReceive()));
            case ACCEPT_RESTORE -> queue.getAcceptRestore() ? null : Problem.invalid("accept_restore", "must be true");
            case CHANGE_NOT_SET -> Problem.invalid("change", "is empty");
        };
        if (problem == null && queue.getIfAbsent() && !queue.hasDefine()) {
            problem = Problem.invalid("if_absent", "applies to a definition only");
        }
        if (problem == null && queue.hasExpected() && !queue.hasDefine()) {
            problem = Problem.invalid("expected", "applies to a definition only");
        }
        if (problem == null) {
            problem = Problem.ifNegative("first_id", queue.getFirstId());
        }
        return problem != null ? problem : Problem.ifNegative("last_id", queue.getLastId());
    }

    private static @Nullable Error topic(TopicSpec topic) {
        return topic.getUnrouted() == TopicSpec.Unrouted.UNRECOGNIZED
                ? Problem.invalid("unrouted", "is not known: " + topic.getUnroutedValue())
                : name("name", topic.getName());
    }

    private static @Nullable Error receive(ReceiveRequest receive) {
        Error problem = name("queue", receive.getQueue());
        if (problem == null) {
            problem = within("tokens", receive.getTokensCount(), 1, RECEIVED_MAX);
        }
        for (int i = 0; problem == null && i < receive.getTokensCount(); i++) {
            problem = within("tokens[" + i + "]", receive.getTokens(i), RECEIVED_TOKEN_MIN, Long.MAX_VALUE);
        }
        return problem != null ? problem : time("timeout_ms", receive.getTimeoutMs());
    }

    private static @Nullable Error binding(TopicBinding binding) {
        Error problem = name("topic", binding.getTopic());
        if (problem == null && !binding.getPattern().isEmpty()) {
            problem = pattern(binding.getPattern());
        }
        return problem != null ? problem : name("queue", binding.getQueue());
    }

    private static @Nullable Error pattern(String pattern) {
        Error problem = name("pattern", pattern);
        if (problem != null) {
            return problem;
        }
        String[] words = pattern.split("\\.", -1);
        if (words.length > PATTERN_WORDS_MAX) {
            return Problem.tooLarge("pattern", "words", PATTERN_WORDS_MAX, words.length);
        }
        for (String word : words) {
            if (word.length() > 1 && (word.contains("*") || word.contains("#"))) {
                return Problem.invalid(
                        "pattern",
                        "has a wildcard inside the word '" + word
                                + "': * and # stand for whole words between dots, as in order.*");
            }
        }
        return null;
    }

    static @Nullable Error peek(PeekRequest request) {
        Error problem = name("queue", request.getQueue());
        if (problem == null) {
            problem = Problem.ifNegative("after_id", request.getAfterId());
        }
        return problem != null ? problem : Problem.ifNegative("limit", request.getLimit());
    }

    static @Nullable Error take(TakeRequest request) {
        Error problem;
        if (request.getQueue().isEmpty()) {
            problem = Problem.unlessPositive("consumer", request.getConsumer());
        } else {
            problem = request.getConsumer() == 0
                    ? name("queue", request.getQueue())
                    : Problem.invalid("queue", "and consumer exclude each other");
        }
        if (problem == null && request.getTokensCount() > TOKENS_MAX) {
            problem = Problem.tooLarge("tokens", "tokens", TOKENS_MAX, request.getTokensCount());
        }
        return problem != null ? problem : Problem.ifNegative("wait_ms", request.getWaitMs());
    }

    static @Nullable Error list(QueueListRequest request) {
        return Problem.ifNegative("limit", request.getLimit());
    }

    private static @Nullable Error spec(QueueSpec spec) {
        Error problem = name("name", spec.getName());
        if (problem == null && !spec.getDeadLetterQueue().isEmpty()) {
            problem = spec.getDeadLetterQueue().equals(spec.getName())
                    ? Problem.invalid("dead_letter_queue", "is the queue itself")
                    : name("dead_letter_queue", spec.getDeadLetterQueue());
        }
        if (problem == null) {
            problem = Problem.ifNegative("messages_max", spec.getMessagesMax());
        }
        if (problem == null) {
            problem = Problem.ifNegative("bytes_max", spec.getBytesMax());
        }
        if (problem == null) {
            problem = Problem.ifNegative("failures_max", spec.getFailuresMax());
        }
        if (problem == null) {
            problem = time("handler_ms", spec.getHandlerMs());
        }
        if (problem == null && spec.getOverflow() == QueueSpec.Overflow.UNRECOGNIZED) {
            problem = Problem.invalid("overflow", "is not known: " + spec.getOverflowValue());
        }
        if (problem == null && (spec.getDedupeMs() < 0 || spec.getDedupeMs() > DEDUPE_MILLIS_MAX)) {
            problem = Problem.invalid("dedupe_ms", "must be 0 to " + DEDUPE_MILLIS_MAX + ", is " + spec.getDedupeMs());
        }
        if (problem == null) {
            problem = Problem.ifNegative("lease", spec.getLease());
        }
        if (problem == null && spec.hasBackoff()) {
            problem = Problem.in("backoff", backoff(spec.getBackoff()));
        }
        return problem != null ? problem : time("time_to_live_ms", spec.getTimeToLiveMs());
    }

    private static @Nullable Error backoff(Backoff backoff) {
        Error problem = within("first_ms", backoff.getFirstMs(), 1, MILLIS_MAX);
        if (problem == null) {
            problem = within("max_ms", backoff.getMaxMs(), backoff.getFirstMs(), MILLIS_MAX);
        }
        return problem != null
                ? problem
                : within(
                        "multiplier_thousandths",
                        backoff.getMultiplierThousandths(),
                        MULTIPLIER_THOUSANDTHS_MIN,
                        MULTIPLIER_THOUSANDTHS_MAX);
    }

    private static @Nullable Error within(String field, long number, long min, long max) {
        return number < min || number > max
                ? Problem.invalid(field, "must be " + min + " to " + max + ", is " + number)
                : null;
    }

    private static @Nullable Error time(String field, long millis) {
        return millis < 0 || millis > MILLIS_MAX
                ? Problem.invalid(field, "must be 0 to " + MILLIS_MAX + " (a year), is " + millis)
                : null;
    }

    static @Nullable Error name(String field, String name) {
        if (name.isEmpty()) {
            return Problem.invalid(field, "is empty");
        }
        if (name.chars().anyMatch(Character::isISOControl)) {
            return Problem.invalid(field, "has a control character");
        }
        return atMost(field, name.getBytes(java.nio.charset.StandardCharsets.UTF_8).length, NAME_BYTES_MAX);
    }

    private static @Nullable Error atMost(String field, int bytes, int limit) {
        return bytes > limit ? Problem.tooLarge(field, "bytes", limit, bytes) : null;
    }
}
