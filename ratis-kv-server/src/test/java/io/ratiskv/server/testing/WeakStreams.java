package io.ratiskv.server.testing;

import io.ratiskv.protocol.ConsumerRequest;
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
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.read.QueueReader;
import io.ratiskv.server.read.StateReader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A member that takes messages back with the connection that brought them: a consumer that asks here, and had its last message from another
 * member, is closed with the next entry.
 */
final class WeakStreams implements ServerParts {
    /** The last token that each consumer got from here. */
    private final Map<Long, Long> lastTokens = new ConcurrentHashMap<>();

    private final Set<Long> lost = ConcurrentHashMap.newKeySet();

    @Override
    public ReplicatedLog log(RatisMember member) {
        ReplicatedLog log = member.log();
        return new ReplicatedLog() {
            @Override
            public CompletableFuture<List<byte[]>> propose(CommandBatch batch) {
                Set<Long> taken = new HashSet<>(lost);
                lost.removeAll(taken);
                CommandBatch.Builder more = batch.toBuilder();
                taken.forEach(consumer -> more.addCommands(Command.newBuilder()
                        .setConsumer(ConsumerRequest.newBuilder().setId(consumer))));
                return log.propose(more.build()).thenApply(answers -> answers.subList(0, batch.getCommandsCount()));
            }

            @Override
            public LogStatus status() {
                return log.status();
            }
        };
    }

    @Override
    public StateReader state(StateReader live) {
        return new WeakReads.Same(live) {
            @Override
            public QueueReader queues() {
                return new Streams(live.queues());
            }
        };
    }

    private final class Streams implements QueueReader {
        private final QueueReader live;

        Streams(QueueReader live) {
            this.live = live;
        }

        @Override
        public TakeResponse take(TakeRequest request) {
            long consumer = request.getConsumer();
            if (request.getTokensCount() > 0 && request.getAfterToken() > lastTokens.getOrDefault(consumer, 0L)) {
                lost.add(consumer);
            }
            TakeResponse response = live.take(request);
            lastTokens.merge(
                    consumer,
                    response.getMessagesList().stream()
                            .mapToLong(DeliveredMessage::getToken)
                            .reduce(request.getAfterToken(), Math::max),
                    Math::max);
            return response;
        }

        @Override
        public QueueListResponse list(QueueListRequest request, Caller caller) {
            return live.list(request, caller);
        }

        @Override
        public QueueStatusResponse status(QueueStatusRequest request) {
            return live.status(request);
        }

        @Override
        public PeekResponse peek(PeekRequest request) {
            return live.peek(request);
        }

        @Override
        public TopicListResponse topics(TopicListRequest request, Caller caller) {
            return live.topics(request, caller);
        }
    }
}
