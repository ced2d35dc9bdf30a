package io.ratiskv.server.fakes;

import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekResponse;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.read.QueueReader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Queues whose only consumer has the messages that it was given here. */
public final class FakeQueues implements QueueReader {
    private final List<Long> tokens = new CopyOnWriteArrayList<>();
    private volatile boolean unknown;
    private volatile int deliverable;

    /** So many messages can be received without a consumer. */
    public void offer(int messages) {
        deliverable = messages;
    }

    /** The consumer has one more message. */
    public void handOut(long token) {
        tokens.add(token);
    }

    /** Whether there is no consumer, as far as this state knows. */
    public void forgetConsumers(boolean none) {
        unknown = none;
    }

    @Override
    public TakeResponse take(TakeRequest request) {
        TakeResponse.Builder response =
                TakeResponse.newBuilder().setUnknown(unknown).setDeliverable(deliverable);
        tokens.stream()
                .filter(token -> token > request.getAfterToken())
                .forEach(token ->
                        response.addMessages(DeliveredMessage.newBuilder().setToken(token)));
        return response.build();
    }

    @Override
    public QueueListResponse list(QueueListRequest request, Caller caller) {
        return QueueListResponse.getDefaultInstance();
    }

    @Override
    public QueueStatusResponse status(QueueStatusRequest request) {
        return QueueStatusResponse.getDefaultInstance();
    }

    @Override
    public PeekResponse peek(PeekRequest request) {
        return PeekResponse.getDefaultInstance();
    }

    @Override
    public TopicListResponse topics(TopicListRequest request, Caller caller) {
        return TopicListResponse.getDefaultInstance();
    }
}
