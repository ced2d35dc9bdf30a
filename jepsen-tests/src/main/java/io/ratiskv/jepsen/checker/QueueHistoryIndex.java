package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Indexes a queue history for the checks. Immutable after construction. */
final class QueueHistoryIndex {
    static final String DEAD_SUFFIX = ".dead";

    /** Whether a commit took effect. */
    enum Happened {
        YES,
        NO,
        UNKNOWN
    }

    /** A message that a consumer was given. */
    record Delivery(String queue, QueueResponse.Received received, Call<QueueRequest, QueueResponse> call) {
        long token() {
            return received.token();
        }

        boolean isLetter() {
            return queue.endsWith(DEAD_SUFFIX);
        }
    }

    /** What is known of one message. */
    static final class Story {
        final QueueMessage message;
        final Call<QueueRequest, QueueResponse> sent;
        /** In the order in which they were handed out. */
        final List<Delivery> deliveries = new ArrayList<>();

        private Story(QueueMessage message, Call<QueueRequest, QueueResponse> sent) {
            this.message = message;
            this.sent = sent;
        }
    }

    final List<Call<QueueRequest, QueueResponse>> calls;
    final List<Call<QueueRequest, QueueResponse>> commits = new ArrayList<>();
    final Map<String, QueueRequest.Define> queues = new HashMap<>();
    /** By name of the message. */
    final Map<String, Story> stories = new LinkedHashMap<>();
    /** Processes that were given messages. */
    final Set<Integer> consumers = new HashSet<>();
    /** Deliveries of messages that were never sent. */
    final List<Delivery> unknownMessages = new ArrayList<>();
    /** What was done with each delivery, by token. */
    private final Map<Long, List<Call<QueueRequest, QueueResponse>>> settled = new HashMap<>();

    private final Map<String, QueueResponse.Key> keys = new HashMap<>();
    private final Map<String, Long> left = new HashMap<>();
    private boolean isRead;

    QueueHistoryIndex(List<Call<QueueRequest, QueueResponse>> calls) {
        this.calls = calls;
        calls.forEach(this::take);
        for (Call<QueueRequest, QueueResponse> call : calls) {
            if (call.input() instanceof QueueRequest.Receive asked
                    && call.output() instanceof QueueResponse.Received received) {
                consumers.add(call.process());
                Delivery delivery = new Delivery(asked.queue(), received, call);
                Story story = stories.get(received.name());
                (story == null ? unknownMessages : story.deliveries).add(delivery);
            }
        }
        stories.values().forEach(story -> story.deliveries.sort(Comparator.comparingLong(Delivery::token)));
    }

    private void take(Call<QueueRequest, QueueResponse> call) {
        if (call.input() instanceof Commit commit) {
            commits.add(call);
            commit.sends().forEach(message -> stories.put(message.name(), new Story(message, call)));
            if (commit.settles() != null) {
                settled.computeIfAbsent(commit.token(), t -> new ArrayList<>()).add(call);
            }
        } else if (call.input() instanceof QueueRequest.Define define && call.completion() != Completion.FAIL) {
            queues.put(define.queue(), define);
        } else if (call.input() instanceof QueueRequest.Length asked
                && call.output() instanceof QueueResponse.Messages messages) {
            left.put(asked.queue(), messages.count());
        } else if (call.output() instanceof QueueResponse.State state) {
            isRead = true;
            keys.clear();
            state.keys().forEach(key -> keys.put(key.name(), key));
        }
    }

    static Commit commit(Call<QueueRequest, QueueResponse> call) {
        return (Commit) call.input();
    }

    /** As the last read found it; null: not there. */
    QueueResponse.@Nullable Key key(String name) {
        return keys.get(name);
    }

    /** Returns the reported outcome or, if that is unknown, the one that the final read shows. */
    Happened happened(Call<QueueRequest, QueueResponse> call) {
        if (call.completion() != Completion.INFO) {
            return call.ok() ? Happened.YES : Happened.NO;
        }
        return isSeen(call);
    }

    /** Returns whether the final read found the key that the commit put. */
    Happened isSeen(Call<QueueRequest, QueueResponse> call) {
        Commit commit = commit(call);
        if (commit.key().isEmpty() || !isRead) {
            return Happened.UNKNOWN;
        }
        QueueResponse.Key key = keys.get(commit.key());
        if (key != null && key.token() == commit.token()) {
            return Happened.YES;
        }
        // Another commit may have put the key once more.
        return key != null && key.version() > 1 ? Happened.UNKNOWN : Happened.NO;
    }

    /** Returns the settlements of a delivery, in invocation order. */
    List<Call<QueueRequest, QueueResponse>> settled(Delivery delivery) {
        return settled.getOrDefault(delivery.token(), List.of());
    }

    /** Calls that may have settled a delivery of this message in this way. */
    List<Call<QueueRequest, QueueResponse>> settled(List<Delivery> deliveries, Kind kind) {
        return deliveries.stream()
                .flatMap(delivery -> settled(delivery).stream())
                .filter(call -> commit(call).is(kind) && happened(call) != Happened.NO)
                .toList();
    }

    /** Returns the queue's length at the last query, or 0 if there was none. */
    long left(String queue) {
        return left.getOrDefault(queue, 0L);
    }

    /** Returns whether the queue and its dead-letter queue are empty, so that any message not accounted for is lost. */
    boolean isDrained(String queue) {
        return isRead && left.containsKey(queue) && left(queue) == 0 && left(queue + DEAD_SUFFIX) == 0;
    }
}
