package io.ratiskv.client.fake;

import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekResponse;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueResponse;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SendResponse;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SettleResponse;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Serves the requests for queues: first in, first out, without groups, timeouts or dead letters. A failed message is
 * redelivered immediately, and a postponed one after its delay. Guarded by the store.
 */
public final class FakeQueues {
    private static final long HANDLER_MILLIS_DEFAULT = 600_000;

    private State state = new State();
    /** The last extension of each token. */
    private final Map<Long, Long> extensions = new TreeMap<>();

    int peeks;

    /** A message; its token is 0 while no consumer has it. */
    private record Place(SendRequest message, long revision, int failures, long token, long consumer) {
        Place free(int newFailures) {
            return new Place(message, revision, newFailures, 0, 0);
        }
    }

    /** All of it, so that a refused command can be undone. */
    private static final class State {
        private final Map<String, QueueSpec> queues = new TreeMap<>();
        private final TreeMap<Long, Place> messages = new TreeMap<>();
        private final TreeMap<Long, ConsumerRequest> consumers = new TreeMap<>();
        private final Map<Long, Long> postponedUntilNanos = new TreeMap<>();
        private long lastId;
        private long lastToken;

        State copy() {
            State copy = new State();
            copy.queues.putAll(queues);
            copy.messages.putAll(messages);
            copy.consumers.putAll(consumers);
            copy.postponedUntilNanos.putAll(postponedUntilNanos);
            copy.lastId = lastId;
            copy.lastToken = lastToken;
            return copy;
        }
    }

    /** What to call if the command is refused. */
    Runnable undo() {
        State before = state.copy();
        return () -> state = before;
    }

    private static FakeLeases.Refused refused(ErrorCode code, String queue) {
        return new FakeLeases.Refused(Error.newBuilder()
                .setCode(code)
                .setField(queue)
                .setLimit(1)
                .setMessage("fake")
                .build());
    }

    private void require(String queue) {
        if (!state.queues.containsKey(queue)) {
            throw refused(ErrorCode.QUEUE_NOT_FOUND, queue);
        }
    }

    QueueResponse change(QueueRequest request) {
        switch (request.getChangeCase()) {
            case DEFINE -> {
                boolean created = !state.queues.containsKey(request.getDefine().getName());
                if (created || !request.getIfAbsent()) {
                    state.queues.put(request.getDefine().getName(), request.getDefine());
                }
                return QueueResponse.newBuilder().setCreated(created).build();
            }
            case DELETE -> {
                require(request.getDelete());
                if (count(request.getDelete()) > 0) {
                    throw refused(ErrorCode.QUEUE_NOT_EMPTY, request.getDelete());
                }
                state.queues.remove(request.getDelete());
                state.consumers
                        .values()
                        .removeIf(consumer -> consumer.getQueue().equals(request.getDelete()));
            }
            default -> throw refused(ErrorCode.INVALID_ARGUMENT, "");
        }
        return QueueResponse.getDefaultInstance();
    }

    private long count(String queue) {
        return state.messages.values().stream()
                .filter(place -> place.message().getQueue().equals(queue))
                .count();
    }

    QueueStatusResponse status(String queue) {
        require(queue);
        return QueueStatusResponse.newBuilder()
                .setStatus(QueueStatus.newBuilder()
                        .setSpec(state.queues.get(queue))
                        .setReady(count(queue)))
                .build();
    }

    QueueListResponse list() {
        QueueListResponse.Builder response = QueueListResponse.newBuilder();
        state.queues.forEach((name, spec) ->
                response.addQueues(QueueStatus.newBuilder().setSpec(spec).setReady(count(name))));
        return response.build();
    }

    SendResponse send(SendRequest message, long revision) {
        require(message.getQueue());
        int max = state.queues.get(message.getQueue()).getMessagesMax();
        if (max > 0 && count(message.getQueue()) >= max) {
            throw refused(ErrorCode.QUEUE_FULL, message.getQueue());
        }
        state.messages.put(++state.lastId, new Place(message, revision, 0, 0, 0));
        return SendResponse.newBuilder().setId(state.lastId).build();
    }

    SettleResponse settle(SettleRequest request) {
        Map.Entry<Long, Place> found = state.messages.entrySet().stream()
                .filter(entry -> entry.getValue().token() == request.getToken())
                .findFirst()
                .orElseThrow(() -> refused(ErrorCode.DELIVERY_GONE, ""));
        Place place = found.getValue();
        switch (request.getKind()) {
            case DONE, DEAD -> state.messages.remove(found.getKey());
            case RETRY -> state.messages.put(found.getKey(), place.free(place.failures() + 1));
            case RELEASE -> {
                state.messages.put(found.getKey(), place.free(place.failures()));
                state.postponedUntilNanos.put(found.getKey(), System.nanoTime() + request.getMillis() * 1_000_000);
            }
            case EXTEND -> extensions.put(request.getToken(), request.getMillis());
            case UNRECOGNIZED -> {}
        }
        return SettleResponse.getDefaultInstance();
    }

    void consumer(ConsumerRequest consumer) {
        if (consumer.getPrefetch() == 0) {
            end(consumer.getId());
        } else {
            require(consumer.getQueue());
            state.consumers.put(consumer.getId(), consumer);
        }
    }

    private void end(long consumer) {
        state.consumers.remove(consumer);
        state.messages.replaceAll((id, place) -> place.consumer() == consumer ? place.free(place.failures()) : place);
    }

    void leaseEnded(long lease) {
        List.copyOf(state.consumers.values()).stream()
                .filter(consumer -> consumer.getLease() == lease)
                .forEach(consumer -> end(consumer.getId()));
    }

    /** The time until the next postponed message is due. */
    long nanosUntilDue() {
        return state.postponedUntilNanos.values().stream()
                .mapToLong(until -> until - System.nanoTime())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** After each command, as the real ones. */
    void handOut() {
        state.postponedUntilNanos.values().removeIf(until -> until - System.nanoTime() <= 0);
        for (ConsumerRequest consumer : state.consumers.values()) {
            for (Map.Entry<Long, Place> entry : state.messages.entrySet()) {
                Place place = entry.getValue();
                boolean wanted = place.token() == 0
                        && !state.postponedUntilNanos.containsKey(entry.getKey())
                        && place.message().getQueue().equals(consumer.getQueue());
                if (wanted && held(consumer.getId()).size() < consumer.getPrefetch()) {
                    entry.setValue(new Place(
                            place.message(), place.revision(), place.failures(), ++state.lastToken, consumer.getId()));
                }
            }
        }
    }

    private NavigableMap<Long, DeliveredMessage> held(long consumer) {
        TreeMap<Long, DeliveredMessage> held = new TreeMap<>();
        state.messages.forEach((id, place) -> {
            if (place.consumer() == consumer) {
                held.put(
                        place.token(),
                        DeliveredMessage.newBuilder()
                                .setToken(place.token())
                                .setMessage(place.message())
                                .setId(id)
                                .setRevision(place.revision())
                                .setFailures(place.failures())
                                .build());
            }
        });
        return held;
    }

    TakeResponse take(TakeRequest request) {
        NavigableMap<Long, DeliveredMessage> held = held(request.getConsumer());
        List<Long> gone = new ArrayList<>(request.getTokensList());
        gone.removeAll(held.keySet());
        boolean reports = held.higherKey(request.getAfterToken()) != null;
        return TakeResponse.newBuilder()
                .setHandlerMs(
                        reports
                                ? handlerMillis(held.firstEntry()
                                        .getValue()
                                        .getMessage()
                                        .getQueue())
                                : 0)
                .addAllMessages(held.tailMap(request.getAfterToken(), false).values())
                .addAllGone(gone)
                .setUnknown(!state.consumers.containsKey(request.getConsumer()))
                .build();
    }

    private long handlerMillis(String queue) {
        QueueSpec spec = state.queues.get(queue);
        return spec == null || spec.getHandlerMs() == 0 ? HANDLER_MILLIS_DEFAULT : spec.getHandlerMs();
    }

    /** Shows the next message if a consumer holds it, as if no time had passed since its delivery or extension. */
    PeekResponse peek(PeekRequest request) {
        peeks++;
        PeekResponse.Builder response = PeekResponse.newBuilder();
        Map.Entry<Long, Place> next = state.messages.higherEntry(request.getAfterId());
        if (next != null && next.getValue().token() != 0) {
            response.addMessages(PeekedMessage.newBuilder()
                    .setId(next.getKey())
                    .setState(PeekedMessage.State.OUT)
                    .setMessage(next.getValue().message())
                    .setDueMs(extensions.getOrDefault(next.getValue().token(), handlerMillis(request.getQueue()))));
        }
        return response.build();
    }

    void timeOut(String body) {
        state.messages.replaceAll((id, place) ->
                place.message().getBody().toStringUtf8().equals(body) ? place.free(place.failures() + 1) : place);
    }

    /** Bodies of the messages that are not settled, oldest first. */
    List<String> left(String queue) {
        return state.messages.values().stream()
                .filter(place -> place.message().getQueue().equals(queue))
                .map(place -> place.message().getBody().toStringUtf8())
                .toList();
    }

    List<Long> consumers() {
        return List.copyOf(state.consumers.keySet());
    }
}
