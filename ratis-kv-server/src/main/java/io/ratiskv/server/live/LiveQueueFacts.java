package io.ratiskv.server.live;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.queue.QueueRoutes;
import io.ratiskv.server.queue.QueueSettings;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.space.QueueFacts;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the queues of the live state. While a snapshot is being installed it reports none; the member is not the
 * leader then.
 */
public final class LiveQueueFacts implements QueueFacts {
    private final LiveState live;

    public LiveQueueFacts(LiveState live) {
        this.live = live;
    }

    @Override
    public int messages() {
        return state().map(ReplicatedState::queuedMessages).orElse(0);
    }

    @Override
    public int messagesOf(String queue) {
        return state().map(state -> state.queues().routes().messagesOf(queue)).orElse(0);
    }

    @Override
    public boolean isSubjectToReserve(long user) {
        return state().map(state -> state.access().permissions().isSubjectToReserve(user))
                .orElse(false);
    }

    @Override
    public long messagesSentBy(long user) {
        return state().map(state -> state.quotas().messagesSentBy(user)).orElse(0L);
    }

    @Override
    public int knownIds() {
        return state().map(ReplicatedState::knownMessageIds).orElse(0);
    }

    @Override
    public Function<SendRequest, List<String>> router() {
        Optional<QueueRoutes.Router> router =
                state().map(state -> state.queues().routes().router());
        return send -> send.getTopic().isEmpty()
                ? List.of(send.getQueue())
                : router.map(topics -> topics.queuesOf(send.getTopic(), send.getRoutingKey()))
                        .orElse(List.of());
    }

    @Override
    public boolean isBound(TopicBinding binding) {
        return state().map(state ->
                        state.queues().routes().isBound(binding.getTopic(), binding.getQueue(), binding.getPattern()))
                .orElse(false);
    }

    @Override
    public OptionalInt bytesFreedBy(long token) {
        return state().flatMap(state -> state.queues().deliveries().sizeOf(token))
                .map(size -> OptionalInt.of(size.sharesBody() ? 0 : size.bytes()))
                .orElse(OptionalInt.empty());
    }

    @Override
    public @Nullable String deadLetterQueueOf(String queue) {
        QueueSettings settings =
                state().map(state -> state.queues().routes().settingsOf(queue)).orElse(null);
        return settings == null ? null : settings.deadLetterQueue();
    }

    private Optional<ReplicatedState> state() {
        try {
            return Optional.of(live.get());
        } catch (NotAppendedException installing) {
            return Optional.empty();
        }
    }
}
