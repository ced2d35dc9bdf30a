package io.ratiskv.client.connection;

import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Builds the requests for queues and consumers, and converts their responses. Messages are sent and settled through
 * transactions.
 */
final class QueueCalls {
    /** How long a member holds a long poll that has no result. A member that does not respond by then is given up. */
    private static final Duration TAKE_WAIT = Duration.ofSeconds(5);

    private final Calls calls;

    QueueCalls(Calls calls) {
        this.calls = calls;
    }

    Call<QueueChangeResult> change(QueueChange change, CallOptions options) {
        return calls.write(request -> request.setQueue(QueueMessages.change(change)), QueueChangeResult.class, options);
    }

    Call<Page<QueueInfo>> queues(String after, CallOptions options) {
        return calls.ask(
                request -> request.setQueueList(QueueListRequest.newBuilder().setAfter(after)),
                Route.LEADER,
                frames -> {
                    QueueListResponse page =
                            Calls.only(frames, Response::hasQueueList).getQueueList();
                    return new Page<>(
                            page.getQueuesList().stream()
                                    .map(QueueMessages::info)
                                    .toList(),
                            page.getMore());
                },
                options);
    }

    Call<QueueDetails> details(String queue, CallOptions options) {
        return calls.ask(
                request ->
                        request.setQueueStatus(QueueStatusRequest.newBuilder().setQueue(queue)),
                Route.LEADER,
                frames -> QueueMessages.details(
                        Calls.only(frames, Response::hasQueueStatus).getQueueStatus()),
                options);
    }

    Call<List<QueuedMessage>> peek(String queue, long afterId, int limit, CallOptions options) {
        return calls.ask(
                request -> request.setPeek(PeekRequest.newBuilder()
                        .setQueue(queue)
                        .setAfterId(afterId)
                        .setLimit(limit)),
                Route.LEADER,
                frames -> Calls.only(frames, Response::hasPeek).getPeek().getMessagesList().stream()
                        .map(QueueMessages::queued)
                        .toList(),
                options);
    }

    Call<Page<Topic>> topics(String after, CallOptions options) {
        return calls.ask(
                request -> request.setTopicList(TopicListRequest.newBuilder().setAfter(after)),
                Route.LEADER,
                frames -> {
                    TopicListResponse page =
                            Calls.only(frames, Response::hasTopicList).getTopicList();
                    return new Page<>(
                            page.getTopicsList().stream()
                                    .map(QueueMessages::topic)
                                    .toList(),
                            page.getMore());
                },
                options);
    }

    /**
     * Like keep-alives, this ignores the limit on calls in flight: consumers must register again when the application
     * is busy, and unregister while the client closes.
     */
    Call<QueueChangeResult> consumer(ConsumerRef consumer, CallOptions options) {
        return calls.writeAtOnce(
                request -> request.setConsumer(QueueMessages.consumer(consumer)), QueueChangeResult.class, options);
    }

    Call<Taken> take(long consumer, long afterToken, Collection<Long> tokens, CallOptions options) {
        return calls.askAtOnce(
                request -> request.setTake(TakeRequest.newBuilder()
                        .setConsumer(consumer)
                        .setAfterToken(afterToken)
                        .addAllTokens(tokens)
                        .setWaitMs(TAKE_WAIT.toMillis())),
                Route.LEADER,
                frames -> QueueMessages.taken(
                        Calls.only(frames, Response::hasTake).getTake()),
                options.withDeadline(options.deadline().plus(TAKE_WAIT)));
    }
}
