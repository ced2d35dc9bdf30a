package io.ratiskv.client.internal.codec;

import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.cluster.RpcSeries;
import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.protocol.TopicStatus;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Declares the administration of queues and topics, for both the blocking and the asynchronous API. */
public final class QueueRpcs {
    private QueueRpcs() {}

    /**
     * Creates a queue unless it exists, and returns whether it did.
     *
     * @param marked sets a field without effect, so that members see another request for the same idempotency key
     */
    public static Rpc<Boolean> create(QueueSpec queue, boolean marked) {
        return change(request()
                        .setDefine(QueueMessages.spec(queue))
                        .setIfAbsent(true)
                        .setWithDeadLetterQueue(marked))
                .map(QueueChangeResult::created);
    }

    /**
     * Reads a queue, and returns the write that changes only its stated settings.
     *
     * @param always whether to return a write even if the queue has these settings
     */
    public static Rpc<Optional<Rpc<?>>> planChange(QueueSpec queue, boolean always) {
        return status(queue.name(), response -> {
            var present = response.getStatus().getSpec();
            var merged = QueueMessages.merged(present, queue);
            if (merged.equals(present) && !always) {
                return Optional.empty();
            }
            QueueRequest.Builder write = request().setDefine(merged);
            if (merged.getDeadLetterQueue().equals(queue.name() + ".dead")
                    && merged.getDeadLetterQueue().equals(present.getDeadLetterQueue())) {
                // Naming a dead-letter queue, even the default one, needs permissions on it.
                write.getDefineBuilder().clearDeadLetterQueue();
            }
            return Optional.of(change(response.getComparesSettings() ? write.setExpected(present) : write));
        });
    }

    public static Rpc<?> pause(String queue) {
        return change(request().setPause(checked(queue)));
    }

    public static Rpc<?> resume(String queue) {
        return change(request().setResume(checked(queue)));
    }

    /** Deletes the messages that no consumer holds. */
    public static RpcSeries<?, Long> purge(String queue) {
        return changeAll(request().setPurge(checked(queue)));
    }

    public static Rpc<Boolean> purge(String queue, long id) {
        return changeOne(request().setPurge(checked(queue)), id);
    }

    /** Moves dead letters back to their original queues. */
    public static RpcSeries<?, Long> redrive(String queue) {
        return changeAll(request().setRedrive(checked(queue)));
    }

    public static Rpc<Boolean> redrive(String queue, long id) {
        return changeOne(request().setRedrive(checked(queue)), id);
    }

    public static Rpc<?> delete(String queue) {
        return change(request().setDelete(checked(queue)));
    }

    /** Deletes the messages, and the queue once it is empty. */
    public static RpcSeries<?, Long> deleteWithMessages(String queue) {
        return changeAll(request().setDelete(checked(queue)).setForce(true));
    }

    public static RpcSeries<?, Long> deleteWithDeadLetterQueue(String queue, boolean withMessages) {
        return changeAll(
                request().setDelete(checked(queue)).setForce(withMessages).setWithDeadLetterQueue(true));
    }

    public static Rpc<Boolean> bind(String topic, String queue, String pattern) {
        TopicBinding.Builder binding = binding(topic, queue);
        // A binding without a pattern matches all messages.
        if (!pattern.equals(Binding.ALL)) {
            binding.setPattern(QueueBounds.name("pattern", pattern));
        }
        return change(request().setBind(binding)).map(QueueChangeResult::created);
    }

    public static Rpc<?> unbind(String topic, String queue) {
        return change(request().setUnbind(binding(topic, queue)));
    }

    public static Rpc<?> unbind(String topic, String queue, String pattern) {
        return change(request().setUnbind(binding(topic, queue).setPattern(QueueBounds.name("pattern", pattern))));
    }

    private static TopicBinding.Builder binding(String topic, String queue) {
        return TopicBinding.newBuilder()
                .setTopic(QueueBounds.name("topic", topic))
                .setQueue(checked(queue));
    }

    public static Rpc<?> defineTopic(String topic, Unrouted unrouted) {
        return change(request().setDefineTopic(QueueMessages.topic(QueueBounds.name("topic", topic), unrouted)));
    }

    public static Rpc<?> acceptRestore() {
        return change(request().setAcceptRestore(true));
    }

    private static QueueRequest.Builder request() {
        return QueueRequest.newBuilder();
    }

    private static String checked(String queue) {
        return QueueSpec.of(queue).name();
    }

    private static Rpc.Write<QueueChangeResult, QueueChangeResult> change(QueueRequest.Builder change) {
        QueueRequest built = change.build();
        return Rpc.write(request -> request.setQueue(built), QueueChangeResult.class);
    }

    /** Restricts the change to one message, and returns whether that was affected. */
    private static Rpc<Boolean> changeOne(QueueRequest.Builder change, long id) {
        if (id < 1) {
            // To members, 0 means every message.
            throw new InvalidArgumentException("id", "must be at least 1, is " + id);
        }
        return change(change.setFirstId(id).setLastId(id)).map(done -> done.messages() > 0);
    }

    /**
     * Repeats the change until it is complete, and counts its messages. One command handles a limited number of them,
     * so that it does not delay other writes.
     */
    private static RpcSeries<QueueChangeResult, Long> changeAll(QueueRequest.Builder whole) {
        return new RpcSeries<>(
                change(whole),
                done -> done.nextId() == 0 ? Optional.empty() : Optional.of(change(whole.setFirstId(done.nextId()))),
                all -> all.stream().mapToLong(QueueChangeResult::messages).sum());
    }

    public static Rpc<QueueDetails> details(String queue) {
        return status(queue, QueueMessages::details);
    }

    private static <T> Rpc<T> status(String queue, Function<QueueStatusResponse, T> read) {
        var query = QueueStatusRequest.newBuilder().setQueue(QueueBounds.name("queue", queue));
        return Rpc.query(
                request -> request.setQueueStatus(query),
                Response::hasQueueStatus,
                read.compose(Response::getQueueStatus));
    }

    /** Lists the messages after this id. */
    public static Rpc.Query<List<QueuedMessage>> peek(String queue, long afterId, int limit) {
        var query = PeekRequest.newBuilder()
                .setQueue(QueueBounds.name("queue", queue))
                .setAfterId(afterId)
                .setLimit(QueueBounds.page(limit));
        return Rpc.query(
                request -> request.setPeek(query),
                Response::hasPeek,
                response -> response.getPeek().getMessagesList().stream()
                        .map(QueueMessages::queued)
                        .toList());
    }

    public static RpcSeries<?, List<QueueInfo>> list() {
        return allPages(QueueRpcs::listAfter, QueueInfo::name);
    }

    /** Lists one page of the queues after this name. */
    public static Rpc<ListPage<QueueInfo>> listAfter(String name) {
        var query = QueueListRequest.newBuilder().setAfter(name);
        return Rpc.query(request -> request.setQueueList(query), Response::hasQueueList, response -> {
            var page = response.getQueueList();
            return new ListPage<>(
                    page.getQueuesList().stream().map(QueueMessages::info).toList(), page.getMore());
        });
    }

    public static RpcSeries<?, Map<String, List<String>>> topics() {
        return asMap(allTopics(), (all, topic) -> all.put(topic.getName(), List.copyOf(topic.getQueuesList())));
    }

    public static RpcSeries<?, Map<Binding, BindingOwner>> bindingOwners() {
        return asMap(allTopics(), (all, topic) -> all.putAll(QueueMessages.owners(topic)));
    }

    public static RpcSeries<?, List<Binding>> bindings() {
        return bindingOwners().map(owners -> List.copyOf(owners.keySet()));
    }

    private static RpcSeries<?, List<TopicStatus>> allTopics() {
        return allPages(
                after -> askTopics(
                        TopicListRequest.newBuilder().setAfter(after),
                        page -> new ListPage<>(page.getTopicsList(), page.getMore())),
                TopicStatus::getName);
    }

    public static RpcSeries<?, Map<String, Unrouted>> topicDefinitions() {
        return asMap(
                allPages(QueueRpcs::definitionsAfter, TopicSpec::getName),
                (all, topic) -> all.put(topic.getName(), QueueMessages.unrouted(topic)));
    }

    private static Rpc<ListPage<TopicSpec>> definitionsAfter(String name) {
        return askTopics(
                TopicListRequest.newBuilder().setAfter(name).setDefinitions(true),
                page -> new ListPage<>(page.getDefinitionsList(), page.getMore()));
    }

    /** Asks whether a topic has no binding. */
    public static Rpc<Boolean> isUnbound(String topic) {
        return askTopics(TopicListRequest.newBuilder().setTopic(topic).setLimit(1), TopicListResponse::getUnbound);
    }

    private static <T> Rpc<T> askTopics(TopicListRequest.Builder query, Function<TopicListResponse, T> read) {
        return Rpc.query(
                request -> request.setTopicList(query), Response::hasTopicList, read.compose(Response::getTopicList));
    }

    private static <T> RpcSeries<ListPage<T>, List<T>> allPages(
            Function<String, Rpc<ListPage<T>>> after, Function<T, String> name) {
        return new RpcSeries<>(
                after.apply(""),
                page -> page.more() ? Optional.of(after.apply(name.apply(page.last()))) : Optional.empty(),
                pages -> pages.stream().flatMap(page -> page.items().stream()).toList());
    }

    /** Collects a list into a map that keeps its order. */
    private static <T, K, V> RpcSeries<?, Map<K, V>> asMap(RpcSeries<?, List<T>> list, BiConsumer<Map<K, V>, T> add) {
        return list.map(items -> {
            Map<K, V> all = new LinkedHashMap<>();
            items.forEach(item -> add.accept(all, item));
            return Collections.unmodifiableMap(all);
        });
    }

    /** One page of queues or topics, sorted by name, and whether more follow. */
    public record ListPage<T>(List<T> items, boolean more) {
        T last() {
            return items.get(items.size() - 1);
        }
    }
}
