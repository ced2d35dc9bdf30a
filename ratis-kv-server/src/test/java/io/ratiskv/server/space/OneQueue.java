package io.ratiskv.server.space;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TopicBinding;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue {@code jobs}, which is bound to the topic {@code news}. Each positive token is a delivery of that many
 * bytes.
 */
final class OneQueue implements QueueFacts {
    @Override
    public int messages() {
        return 0;
    }

    @Override
    public int messagesOf(String queue) {
        return 0;
    }

    @Override
    public boolean isSubjectToReserve(long user) {
        return false;
    }

    @Override
    public long messagesSentBy(long user) {
        return 0;
    }

    @Override
    public int knownIds() {
        return 0;
    }

    @Override
    public Function<SendRequest, List<String>> router() {
        return send -> send.getTopic().isEmpty() ? List.of(send.getQueue()) : queuesOf(send.getTopic());
    }

    private static List<String> queuesOf(String topic) {
        return topic.equals("news") ? List.of("jobs") : List.of();
    }

    @Override
    public boolean isBound(TopicBinding binding) {
        return queuesOf(binding.getTopic()).contains(binding.getQueue());
    }

    @Override
    public OptionalInt bytesFreedBy(long token) {
        return token > 0 ? OptionalInt.of((int) token) : OptionalInt.empty();
    }

    @Override
    public @Nullable String deadLetterQueueOf(String queue) {
        return queue.equals("jobs") ? "" : null;
    }
}
