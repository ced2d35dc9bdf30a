package io.ratiskv.server.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekResponse;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicBindingOwner;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.protocol.TopicStatus;
import io.ratiskv.server.access.AccessTable;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.Visibility;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.BindingOwner;
import io.ratiskv.server.queue.DroppedMessages;
import io.ratiskv.server.queue.MessageInfo;
import io.ratiskv.server.queue.OpenDeliveries;
import io.ratiskv.server.queue.QueueInfo;
import io.ratiskv.server.queue.QueueRoutes;
import io.ratiskv.server.queue.QueueView;
import io.ratiskv.server.queue.StoredBody;
import io.ratiskv.server.queue.StoredReason;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves queries about queues and about the messages that consumers hold. Times are returned in milliseconds from now.
 *
 * <p>Thread: any. It waits while an entry is being applied, and may read message bodies from disk afterwards.
 */
public final class QueueQueries {
    /** Queues, topics, consumers or messages of one page. */
    private static final int PAGE_MAX = 1_000;

    private static final int PEEKED = 100;
    private static final int HELD_GROUPS_MAX = 100;

    /** The maximum bytes of bodies or names in one response, unless a single one is larger. */
    private static final int ANSWER_BYTES_MAX = 2 * 1024 * 1024;

    private final QueueView queues;
    private final AccessTable access;
    private final RocksStore store;
    private final Lock writer;
    private final LongSupplier logTime;
    private final IntSupplier storeFormat;

    QueueQueries(Tables tables, RocksStore store, Lock writer, LongSupplier logTime, IntSupplier storeFormat) {
        this.storeFormat = storeFormat;
        this.queues = tables.queues().view();
        this.access = tables.access();
        this.store = store;
        this.writer = writer;
        this.logTime = logTime;
    }

    private <T> T underLock(Supplier<T> question) {
        writer.lock();
        try {
            return question.get();
        } finally {
            writer.unlock();
        }
    }

    /** Settings of queues and bindings of topics. Does not wait for an entry that is being applied. */
    public QueueRoutes routes() {
        return queues.routes();
    }

    /** The messages that are out. Does not wait for an entry that is being applied. */
    public OpenDeliveries deliveries() {
        return queues.deliveries();
    }

    /** See {@link QueueView#deletedBytes}. Does not wait for an entry that is being applied. */
    public long deletedBytes() {
        return queues.deletedBytes();
    }

    /** What a consumer has that its client does not know, and what the client believes it to have. */
    public TakeResponse take(TakeRequest request) {
        if (!request.getQueue().isEmpty()) {
            return received(request.getQueue(), request.getTokensList());
        }
        TakeResponse.Builder response = TakeResponse.newBuilder();
        Set<Long> gone = new TreeSet<>(request.getTokensList());
        List<MessageInfo> held = underLock(() -> {
            // This member has not applied the latest ones yet: the client was sent them by one that is ahead.
            gone.removeIf(token -> token > queues.lastToken() || queues.holds(request.getConsumer(), token));
            response.setUnknown(!queues.isConsumer(request.getConsumer()));
            List<MessageInfo> unseen = queues.heldBy(request.getConsumer(), request.getAfterToken());
            response.setHandlerMs(unseen.isEmpty() ? 0 : queues.handlerMillisOfConsumer(request.getConsumer()));
            return unseen;
        });
        gone.forEach(response::addGone);
        return withMessages(response, held);
    }

    /** The deliveries without a consumer that have these tokens, and how many messages can be received. */
    private TakeResponse received(String queue, List<Long> tokens) {
        TakeResponse.Builder response = TakeResponse.newBuilder();
        List<MessageInfo> held = underLock(() -> {
            queues.receivable(queue).ifPresentOrElse(response::setDeliverable, () -> response.setUnknown(true));
            List<MessageInfo> found = new ArrayList<>();
            for (long token : tokens) {
                queues.received(queue, token).ifPresentOrElse(found::add, () -> response.addGone(token));
            }
            return found;
        });
        return withMessages(response, held);
    }

    private TakeResponse withMessages(TakeResponse.Builder response, List<MessageInfo> held) {
        int bytes = 0;
        for (MessageInfo message : held) {
            StoredBody body = body(message);
            if (body == null) {
                continue; // Settled meanwhile.
            }
            bytes += message.bytes();
            if (bytes > ANSWER_BYTES_MAX && response.getMessagesCount() > 0) {
                break;
            }
            response.addMessages(DeliveredMessage.newBuilder()
                    .setToken(message.token())
                    .setId(message.id())
                    .setRevision(body.revision())
                    .setSentMs(body.sentMillis())
                    .setFailures(message.failures())
                    .setReason(StoredReason.read(store, message))
                    .setDeliveries(message.deliveries())
                    .setMessage(parsed(body, message)));
        }
        return response.build();
    }

    private @Nullable StoredBody body(MessageInfo message) {
        StoredBody recent = queues.bodies().find(message.bodyId());
        return recent != null ? recent : StoredBody.read(store, message.bodyId());
    }

    private static SendRequest parsed(StoredBody body, MessageInfo message) {
        try {
            // A topic's copies share one body, which names none of their queues.
            return SendRequest.parseFrom(body.body()).toBuilder()
                    .setQueue(message.sentTo())
                    .build();
        } catch (InvalidProtocolBufferException e) {
            throw new StoreException(StoreException.Kind.CORRUPT, "the body of a message cannot be read", e);
        }
    }

    /** A page of the queues that the caller may see. */
    public QueueListResponse list(QueueListRequest request, Caller caller, long nowMillis) {
        int limit = limit(request.getLimit(), PAGE_MAX);
        // Read one more than the limit, to know whether more follow.
        List<QueueInfo> found = underLock(() -> queues.queues(
                request.getAfter(), limit + 1, access.permissions().visibility(caller)::showsQueue));
        QueueListResponse.Builder response = QueueListResponse.newBuilder().setMore(found.size() > limit);
        long now = now(nowMillis);
        found.stream().limit(limit).forEach(queue -> response.addQueues(statusOf(queue, now)));
        return response.build();
    }

    /** One queue with its consumers; empty if there is none. */
    public Optional<QueueStatusResponse> status(QueueStatusRequest request, long nowMillis) {
        String name = request.getQueue();
        return underLock(() -> queues.find(name).map(queue -> {
            long now = now(nowMillis);
            QueueStatusResponse.Builder response = QueueStatusResponse.newBuilder()
                    .setStatus(statusOf(queue, now))
                    .setComparesSettings(storeFormat.getAsInt() >= LogFormat.WORK_BUDGET);
            queues.consumers(name, PAGE_MAX)
                    .forEach(consumer -> response.addConsumers(QueueMessages.consumer(consumer, now)));
            queues.stuckGroups(name, HELD_GROUPS_MAX)
                    .forEach(group -> response.addHeldGroups(QueueMessages.heldGroup(group)));
            for (String topic : queues.topicsOf(name)) {
                if (Math.max(response.getTopicsCount(), response.getBindingsCount()) >= PAGE_MAX) {
                    break;
                }
                response.addTopics(topic)
                        .addAllBindings(QueueMessages.bindings(
                                TopicBinding.newBuilder().setTopic(topic), queues.patternsOf(topic, name)));
            }
            return response.build();
        }));
    }

    /** A page of a queue's messages; empty if there is no such queue. */
    public Optional<PeekResponse> peek(PeekRequest request, long nowMillis) {
        int limit = limit(request.getLimit(), PEEKED);
        Optional<List<MessageInfo>> found = underLock(() -> queues.find(request.getQueue())
                .map(queue -> queues.messages(request.getQueue(), request.getAfterId(), limit + 1)));
        return found.map(messages -> {
            PeekResponse.Builder response = PeekResponse.newBuilder().setMore(messages.size() > limit);
            long now = now(nowMillis);
            int bytes = 0;
            for (MessageInfo message : messages.subList(0, Math.min(limit, messages.size()))) {
                PeekedMessage.Builder peeked =
                        QueueMessages.peeked(message, now).setReason(StoredReason.read(store, message));
                if (!request.getWithoutBodies()) {
                    StoredBody body = body(message);
                    if (body == null) {
                        continue; // Settled meanwhile.
                    }
                    bytes += message.bytes();
                    if (bytes > ANSWER_BYTES_MAX && response.getMessagesCount() > 0) {
                        return response.setMore(true).build();
                    }
                    peeked.setMessage(parsed(body, message))
                            .setRevision(body.revision())
                            .setSentMs(body.sentMillis());
                }
                response.addMessages(peeked);
            }
            return response.build();
        });
    }

    /** A page of topics, with the bindings that the caller may see. */
    public TopicListResponse topics(TopicListRequest request, Caller caller) {
        if (!request.getTopic().isEmpty()) {
            Optional<QueueView.Topic> topic = underLock(() -> queues.topic(request.getTopic(), (name, queue) -> true));
            return TopicListResponse.newBuilder().setUnbound(topic.isEmpty()).build();
        }
        int limit = limit(request.getLimit(), PAGE_MAX);
        Visibility visible = access.permissions().visibility(caller);
        if (request.getDefinitions()) {
            return definitions(request.getAfter(), limit, visible);
        }
        List<QueueView.Topic> found = SlicedScan.page(
                writer,
                request.getAfter(),
                limit + 1,
                queues::topicsAfter,
                name -> queues.topic(name, visible::showsBinding));
        TopicListResponse.Builder response = TopicListResponse.newBuilder();
        int bytes = 0;
        for (QueueView.Topic topic : found) {
            TopicStatus.Builder bound = TopicStatus.newBuilder().setName(topic.name());
            topic.patterns().forEach((queue, owners) -> {
                TopicBinding.Builder binding = TopicBinding.newBuilder().setQueue(queue);
                bound.addQueues(queue).addAllBindings(QueueMessages.bindings(binding, List.copyOf(owners.keySet())));
                owners.values().forEach(owner -> bound.addOwners(owner(owner, caller)));
            });
            TopicStatus status = bound.build();
            bytes += status.getSerializedSize();
            if (response.getTopicsCount() == limit || (bytes > ANSWER_BYTES_MAX && response.getTopicsCount() > 0)) {
                return response.setMore(true).build();
            }
            response.addTopics(status);
        }
        return response.build();
    }

    private TopicBindingOwner.Builder owner(long owner, Caller caller) {
        Permissions now = access.permissions();
        long self = now.idOf(caller);
        TopicBindingOwner.Builder shown = TopicBindingOwner.newBuilder();
        if (owner == BindingOwner.ADMINISTRATOR) {
            shown.setAdministrator(true).setCaller(now.administers(self));
        } else if (owner != BindingOwner.UNKNOWN) {
            shown.setUser(now.administers(self) ? now.nameOf(owner) : "").setCaller(owner == self);
        }
        return shown;
    }

    private TopicListResponse definitions(String after, int limit, Visibility visible) {
        List<TopicSpec> found = SlicedScan.page(
                writer,
                after,
                limit + 1,
                queues::definedTopicsAfter,
                name -> Optional.of(QueueMessages.topic(name, queues.unroutedOf(name)))
                        .filter(any -> visible.showsDefinition(name)));
        return TopicListResponse.newBuilder()
                .addAllDefinitions(found.subList(0, Math.min(limit, found.size())))
                .setMore(found.size() > limit)
                .build();
    }

    /** Returns the messages that were deleted without an acknowledgement, by the reason in lower case. */
    public Map<String, Long> dropped() {
        Map<String, Long> totals = new TreeMap<>();
        for (DroppedMessages.Reason reason : DroppedMessages.Reason.values()) {
            totals.put(reason.name().toLowerCase(Locale.ROOT), queues.dropped().total(reason));
        }
        return totals;
    }

    /**
     * The messages of one topic that matched no binding.
     *
     * @param lastMillis the log time of the latest one
     * @param isProblem whether to alert operators
     */
    public record Discards(String topic, long messages, long lastMillis, boolean isProblem) {}

    /** Returns the topics that have most recently discarded messages. */
    public List<Discards> discards() {
        return underLock(() -> queues.dropped().topics().stream()
                .map(one -> new Discards(one.topic(), one.messages(), one.lastMillis(), !queues.isDefined(one.topic())))
                .toList());
    }

    /** The number of queues. */
    public int count() {
        return underLock(queues::count);
    }

    /** Queues that have dead letters or are withheld, then those with the most messages. */
    public List<QueueStatus> largest(int limit, long nowMillis) {
        List<QueueInfo> found = underLock(() -> queues.largest(limit));
        long now = now(nowMillis);
        return found.stream().map(queue -> statusOf(queue, now)).toList();
    }

    private QueueStatus statusOf(QueueInfo queue, long nowMillis) {
        return QueueMessages.status(
                queue, underLock(() -> queues.withheldTopics(queue.settings().name())), nowMillis);
    }

    private static int limit(int asked, int usual) {
        return asked == 0 ? usual : Math.min(PAGE_MAX, asked);
    }

    private long now(long nowMillis) {
        return Math.max(nowMillis, logTime.getAsLong());
    }
}
