package io.ratiskv.client.internal.codec;

import io.ratiskv.client.AffectedBindings;
import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.internal.cluster.ConsumerRef;
import io.ratiskv.client.internal.cluster.Taken;
import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.Backoff;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.MessageHeader;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueCounters;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec.Overflow;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.ReceiveRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicBindingOwner;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.protocol.TopicStatus;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts queues and messages to and from protocol messages. */
final class QueueMessages {
    private static final Set<QueueSpec.Setting> ALL_SETTINGS = Set.of(QueueSpec.Setting.values());

    private QueueMessages() {}

    static SendRequest send(Message message) {
        SendRequest.Builder request = SendRequest.newBuilder()
                .setQueue(message.queue())
                .setTopic(message.topic())
                .setBody(Requests.bytes(message.body()))
                .setGroup(message.group())
                .setPriority(message.priority())
                .setDelayMs(millis(message.delay()))
                .setTimeToLiveMs(millis(message.timeToLive()))
                .setMessageId(message.messageId())
                .setRoutingKey(message.routingKey())
                .setRequireBinding(!message.topic().isEmpty());
        message.headers()
                .forEach((name, value) -> request.addHeaders(
                        MessageHeader.newBuilder().setName(name).setValue(value)));
        return request.build();
    }

    static SettleRequest settle(Settlement settlement) {
        return SettleRequest.newBuilder()
                .setToken(settlement.token())
                .setKind(
                        switch (settlement.kind()) {
                            case DONE -> SettleRequest.Kind.DONE;
                            case RETRY -> SettleRequest.Kind.RETRY;
                            case RELEASE -> SettleRequest.Kind.RELEASE;
                            case DEAD -> SettleRequest.Kind.DEAD;
                            case EXTEND -> SettleRequest.Kind.EXTEND;
                        })
                .setMillis(millis(settlement.time()))
                .setReason(settlement.reason())
                .build();
    }

    /** Rounds up, so that nothing happens early and a short time does not become 0, which means unlimited. */
    private static long millis(Duration time) {
        long millis = time.toMillis();
        return Duration.ofMillis(millis).compareTo(time) < 0 ? millis + 1 : millis;
    }

    static TopicSpec.Builder topic(String name, Unrouted unrouted) {
        TopicSpec.Unrouted encoded = switch (unrouted) {
            case REPORT -> TopicSpec.Unrouted.REPORT;
            case DISCARD -> TopicSpec.Unrouted.DISCARD;
            case REFUSE -> TopicSpec.Unrouted.REFUSE;
        };
        return TopicSpec.newBuilder().setName(name).setUnrouted(encoded);
    }

    static Unrouted unrouted(TopicSpec topic) {
        return switch (topic.getUnrouted()) {
            case REPORT, UNRECOGNIZED -> Unrouted.REPORT;
            case DISCARD -> Unrouted.DISCARD;
            case REFUSE -> Unrouted.REFUSE;
        };
    }

    static AffectedBindings affected(AccessResponse response) {
        return new AffectedBindings(
                response.getBindingsList().stream()
                        .map(one -> new AffectedBindings.Entry(
                                new Binding(one.getTopic(), one.getQueue(), one.getPattern()),
                                one.getUser(),
                                one.getDeleted()))
                        .toList(),
                response.getBindingsOmitted());
    }

    static QueueRequest receive(String queue, List<Long> tokens, Duration timeout) {
        return QueueRequest.newBuilder()
                .setReceive(ReceiveRequest.newBuilder()
                        .setQueue(queue)
                        .addAllTokens(tokens)
                        .setTimeoutMs(millis(timeout)))
                .build();
    }

    static io.ratiskv.protocol.QueueSpec spec(QueueSpec spec) {
        io.ratiskv.protocol.QueueSpec.Builder request = io.ratiskv.protocol.QueueSpec.newBuilder()
                .setName(spec.name())
                .setLease(spec.lease())
                .setMessagesMax(spec.messagesMax())
                .setBytesMax(spec.bytesMax())
                .setFailuresMax(spec.failuresMax())
                .setHandlerMs(millis(spec.handlerTime()))
                .setDedupeMs(millis(spec.dedupeTime()))
                .setDeadLetterQueue(spec.deadLetterQueue())
                .setExpiredBecomeDead(spec.keepsExpired())
                .setDeadHoldsGroup(spec.holdsGroups())
                .setOverflow(
                        switch (spec.overflow()) {
                            case REFUSE -> Overflow.REFUSE;
                            case OLDEST_DEAD -> Overflow.OLDEST_DEAD;
                            case OLDEST_DELETED -> Overflow.OLDEST_DELETED;
                        });
        spec.backoff()
                .ifPresent(backoff -> request.setBackoff(Backoff.newBuilder()
                        .setFirstMs(millis(backoff.first()))
                        .setMaxMs(millis(backoff.max()))
                        .setMultiplierThousandths((int) Math.round(backoff.multiplier() * 1_000))));
        spec.timeToLive().ifPresent(time -> request.setTimeToLiveMs(millis(time)));
        return request.build();
    }

    /** Returns the present settings of a queue, with the stated ones replaced. */
    static io.ratiskv.protocol.QueueSpec merged(io.ratiskv.protocol.QueueSpec present, QueueSpec queue) {
        io.ratiskv.protocol.QueueSpec wanted = spec(queue);
        io.ratiskv.protocol.QueueSpec.Builder merged = present.toBuilder();
        for (QueueSpec.Setting setting : queue.stated()) {
            merged = switch (setting) {
                case MESSAGES_MAX -> merged.setMessagesMax(wanted.getMessagesMax());
                case BYTES_MAX -> merged.setBytesMax(wanted.getBytesMax());
                case FAILURES_MAX -> merged.setFailuresMax(wanted.getFailuresMax());
                case HANDLER_TIME -> merged.setHandlerMs(wanted.getHandlerMs());
                case DEDUPE_TIME -> merged.setDedupeMs(wanted.getDedupeMs());
                case DEAD_LETTER_QUEUE -> merged.setDeadLetterQueue(wanted.getDeadLetterQueue());
                case KEEPS_EXPIRED -> merged.setExpiredBecomeDead(wanted.getExpiredBecomeDead());
                case HOLDS_GROUPS -> merged.setDeadHoldsGroup(wanted.getDeadHoldsGroup());
                case OVERFLOW -> merged.setOverflow(wanted.getOverflow());
            };
        }
        if (wanted.hasBackoff()) {
            merged.setBackoff(wanted.getBackoff());
        }
        if (wanted.hasTimeToLiveMs()) {
            merged.setTimeToLiveMs(wanted.getTimeToLiveMs());
        }
        return merged.build();
    }

    static ConsumerRequest consumer(ConsumerRef consumer) {
        return ConsumerRequest.newBuilder()
                .setId(consumer.id())
                .setQueue(consumer.queue())
                .setLease(consumer.lease())
                .setPrefetch(consumer.prefetch())
                .setWorkers(consumer.workers())
                .setName(consumer.name())
                .build();
    }

    static QueueInfo info(QueueStatus status) {
        io.ratiskv.protocol.QueueSpec spec = status.getSpec();
        return new QueueInfo(
                new QueueSpec(
                        spec.getName(),
                        spec.getMessagesMax(),
                        spec.getBytesMax(),
                        spec.getFailuresMax(),
                        Duration.ofMillis(spec.getHandlerMs()),
                        Duration.ofMillis(spec.getDedupeMs()),
                        spec.getDeadLetterQueue(),
                        spec.getExpiredBecomeDead(),
                        spec.getDeadHoldsGroup(),
                        switch (spec.getOverflow()) {
                            case REFUSE, UNRECOGNIZED -> QueueSpec.Overflow.REFUSE;
                            case OLDEST_DEAD -> QueueSpec.Overflow.OLDEST_DEAD;
                            case OLDEST_DELETED -> QueueSpec.Overflow.OLDEST_DELETED;
                        },
                        spec.hasBackoff() ? Optional.of(backoff(spec.getBackoff())) : Optional.empty(),
                        spec.hasTimeToLiveMs()
                                ? Optional.of(Duration.ofMillis(spec.getTimeToLiveMs()))
                                : Optional.empty(),
                        spec.getLease(),
                        ALL_SETTINGS),
                status.getPaused(),
                status.getReady(),
                status.getDelayed(),
                status.getOut(),
                status.getBytes(),
                Duration.ofMillis(status.getOldestReadyMs()),
                status.getConsumers(),
                status.getHeldGroups(),
                counters(status.getCounters()),
                status.getDeadLettersUsedThousandths() / 1_000.0);
    }

    private static QueueSpec.Backoff backoff(Backoff backoff) {
        return new QueueSpec.Backoff(
                Duration.ofMillis(backoff.getFirstMs()),
                Duration.ofMillis(backoff.getMaxMs()),
                backoff.getMultiplierThousandths() / 1_000.0);
    }

    private static QueueInfo.Counters counters(QueueCounters counters) {
        return new QueueInfo.Counters(
                counters.getSent(),
                counters.getDelivered(),
                counters.getDone(),
                counters.getFailed(),
                counters.getReleased(),
                counters.getDead(),
                counters.getExpired(),
                counters.getRefused());
    }

    /** Returns the bindings of a topic, in the order of queue and pattern. */
    static Map<Binding, BindingOwner> owners(TopicStatus topic) {
        Function<String, Stream<String>> patterns = patternsBy(TopicBinding::getQueue, topic.getBindingsList());
        Iterator<TopicBindingOwner> owners = topic.getOwnersList().iterator();
        Map<Binding, BindingOwner> bindings = new LinkedHashMap<>();
        for (String queue : topic.getQueuesList()) {
            for (String pattern : patterns.apply(queue).toList()) {
                TopicBindingOwner owner = owners.hasNext() ? owners.next() : TopicBindingOwner.getDefaultInstance();
                bindings.put(new Binding(topic.getName(), queue, pattern), owner(owner));
            }
        }
        return bindings;
    }

    private static BindingOwner owner(TopicBindingOwner owner) {
        BindingOwner.Kind kind = switch (owner.getKindCase()) {
            case ADMINISTRATOR -> BindingOwner.Kind.ADMINISTRATOR;
            case USER -> BindingOwner.Kind.USER;
            case KIND_NOT_SET -> BindingOwner.Kind.UNKNOWN;
        };
        return new BindingOwner(kind, owner.getUser(), owner.getCaller());
    }

    private static List<Binding> bindings(QueueStatusResponse response) {
        String queue = response.getStatus().getSpec().getName();
        Function<String, Stream<String>> patterns = patternsBy(TopicBinding::getTopic, response.getBindingsList());
        return response.getTopicsList().stream()
                .flatMap(topic -> patterns.apply(topic).map(pattern -> new Binding(topic, queue, pattern)))
                .toList();
    }

    /** Looks up patterns by name. Members do not list a binding whose single pattern matches everything. */
    private static Function<String, Stream<String>> patternsBy(
            Function<TopicBinding, String> name, List<TopicBinding> listed) {
        Map<String, List<String>> byName = listed.stream()
                .collect(
                        Collectors.groupingBy(name, Collectors.mapping(TopicBinding::getPattern, Collectors.toList())));
        return wanted -> byName.getOrDefault(wanted, List.of(Binding.ALL)).stream();
    }

    static QueueDetails details(QueueStatusResponse response) {
        return new QueueDetails(
                info(response.getStatus()),
                response.getConsumersList().stream()
                        .map(consumer -> new QueueDetails.Consumer(
                                consumer.getId(),
                                consumer.getName(),
                                consumer.getLease(),
                                consumer.getPrefetch(),
                                consumer.getWorkers(),
                                consumer.getMessages(),
                                consumer.getOldestId(),
                                Duration.ofMillis(consumer.getOldestMs())))
                        .toList(),
                response.getHeldGroupsList().stream()
                        .map(held -> new QueueDetails.HeldGroup(held.getGroup(), held.getWaiting(), held.getFailedId()))
                        .toList(),
                List.copyOf(response.getTopicsList()),
                bindings(response),
                List.copyOf(response.getStatus().getWithheldTopicsList()));
    }

    static QueuedMessage queued(PeekedMessage peeked) {
        return new QueuedMessage(
                withoutOrigin(message(peeked.getMessage())),
                peeked.getId(),
                peeked.getRevision(),
                switch (peeked.getState()) {
                    case READY, UNRECOGNIZED -> QueuedMessage.State.READY;
                    case DELAYED -> QueuedMessage.State.DELAYED;
                    case OUT -> QueuedMessage.State.HELD;
                },
                Duration.ofMillis(peeked.getStateMs()),
                peeked.getDueMs() < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(peeked.getDueMs())),
                peeked.getFailures(),
                peeked.getReason(),
                peeked.getConsumer(),
                peeked.getBytes(),
                Responses.timeIfKnown(peeked.getSentMs()));
    }

    static Taken taken(TakeResponse response) {
        return new Taken(
                response.getMessagesList().stream().map(QueueMessages::received).toList(),
                response.getGoneList(),
                response.getUnknown(),
                Duration.ofMillis(response.getHandlerMs()));
    }

    private static ReceivedMessage received(DeliveredMessage delivered) {
        Message stored = message(delivered.getMessage());
        return new ReceivedMessage(
                withoutOrigin(stored),
                delivered.getId(),
                delivered.getRevision(),
                delivered.getDeliveries(),
                delivered.getFailures(),
                delivered.getReason(),
                delivered.getToken(),
                Origin.of(stored),
                Responses.timeIfKnown(delivered.getSentMs()));
    }

    /** A message that an application makes from this one must not count as its duplicate. */
    private static Message withoutOrigin(Message stored) {
        if (!stored.headers().containsKey(Origin.HEADER)) {
            return stored;
        }
        Map<String, String> headers = new LinkedHashMap<>(stored.headers());
        headers.remove(Origin.HEADER);
        return new Message(
                stored.queue(),
                stored.topic(),
                stored.body(),
                headers,
                stored.group(),
                stored.priority(),
                stored.delay(),
                stored.timeToLive(),
                stored.messageId(),
                stored.routingKey());
    }

    private static Message message(SendRequest sent) {
        Map<String, String> headers = new LinkedHashMap<>();
        sent.getHeadersList().forEach(header -> headers.put(header.getName(), header.getValue()));
        return new Message(
                sent.getQueue(),
                sent.getTopic(),
                Responses.bytes(sent.getBody()),
                headers,
                sent.getGroup(),
                sent.getPriority(),
                Duration.ofMillis(sent.getDelayMs()),
                Duration.ofMillis(sent.getTimeToLiveMs()),
                sent.getMessageId(),
                sent.getRoutingKey());
    }
}
