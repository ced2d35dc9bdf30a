package io.ratiskv.server.apply;

import io.ratiskv.protocol.ConsumerStatus;
import io.ratiskv.protocol.HeldGroup;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueCounters;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.server.queue.Backoff;
import io.ratiskv.server.queue.ConsumerInfo;
import io.ratiskv.server.queue.MessageInfo;
import io.ratiskv.server.queue.QueueCounts;
import io.ratiskv.server.queue.QueueInfo;
import io.ratiskv.server.queue.QueueSettings;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.queue.StuckGroup;
import io.ratiskv.server.queue.Unrouted;
import java.util.List;

/** Converts the statistics of queues into protocol messages. */
final class QueueMessages {
    private QueueMessages() {}

    static QueueStatus status(QueueInfo queue, List<String> withheldTopics, long nowMillis) {
        return QueueStatus.newBuilder()
                .setSpec(spec(queue.settings()))
                .setPaused(queue.paused())
                .setReady(queue.ready())
                .setBlocked(queue.blocked())
                .setDelayed(queue.delayed())
                .setOut(queue.out())
                .setBytes(queue.bytes())
                .setOldestReadyMs(
                        queue.readySinceMillis() == QueueTable.NEVER ? 0 : nowMillis - queue.readySinceMillis())
                .setConsumers(queue.consumers())
                .setHeldGroups(queue.heldGroups())
                .setDeadLetters(queue.deadLetters())
                .setDeadLettersUsedThousandths(queue.deadLettersUsedThousandths())
                .addAllWithheldTopics(withheldTopics)
                .setCounters(counters(queue.counts()))
                .build();
    }

    static QueueSpec spec(QueueSettings settings) {
        QueueSpec.Builder spec = QueueSpec.newBuilder()
                .setName(settings.name())
                .setLease(settings.lease())
                .setDeadLetterQueue(settings.deadLetterQueue())
                .setMessagesMax(settings.messagesMax())
                .setBytesMax(settings.bytesMax())
                .setFailuresMax(settings.failuresMax())
                .setHandlerMs(settings.handlerMillis())
                .setDedupeMs(settings.dedupeMillis())
                .setExpiredBecomeDead(settings.expiry() == Expiry.DEAD)
                .setDeadHoldsGroup(settings.deadHoldsGroup())
                .setOverflow(
                        switch (settings.overflow()) {
                            case REFUSE -> QueueSpec.Overflow.REFUSE;
                            case OLDEST_DEAD -> QueueSpec.Overflow.OLDEST_DEAD;
                            case OLDEST_DELETED -> QueueSpec.Overflow.OLDEST_DELETED;
                        });
        // Absent unless set, so that a client can send the spec back to a cluster of any log format.
        Backoff backoff = settings.backoff();
        if (backoff != null) {
            spec.getBackoffBuilder()
                    .setFirstMs(backoff.firstMillis())
                    .setMaxMs(backoff.maxMillis())
                    .setMultiplierThousandths(backoff.multiplierThousandths());
        }
        if (settings.timeToLiveMillis() > 0) {
            spec.setTimeToLiveMs(settings.timeToLiveMillis());
        }
        return spec.build();
    }

    static TopicSpec topic(String name, Unrouted unrouted) {
        return TopicSpec.newBuilder()
                .setName(name)
                .setUnrouted(
                        switch (unrouted) {
                            case REPORT -> TopicSpec.Unrouted.REPORT;
                            case DISCARD -> TopicSpec.Unrouted.DISCARD;
                            case REFUSE -> TopicSpec.Unrouted.REFUSE;
                        })
                .build();
    }

    /** One binding for each pattern; none if the only pattern matches everything. */
    static List<TopicBinding> bindings(TopicBinding.Builder binding, List<String> patterns) {
        return patterns.equals(List.of("#"))
                ? List.of()
                : patterns.stream()
                        .map(pattern -> binding.setPattern(pattern).build())
                        .toList();
    }

    private static QueueCounters counters(QueueCounts counts) {
        return QueueCounters.newBuilder()
                .setSent(counts.sent())
                .setDelivered(counts.delivered())
                .setDone(counts.done())
                .setFailed(counts.failed())
                .setReleased(counts.released())
                .setDead(counts.dead())
                .setExpired(counts.expired())
                .setRefused(counts.refused())
                .setEvicted(counts.evicted())
                .setWaitedMs(counts.waitedMillis())
                .build();
    }

    static ConsumerStatus consumer(ConsumerInfo consumer, long nowMillis) {
        return ConsumerStatus.newBuilder()
                .setId(consumer.id())
                .setName(consumer.name())
                .setLease(consumer.lease())
                .setPrefetch(consumer.prefetch())
                .setWorkers(consumer.workers())
                .setMessages(consumer.messages())
                .setOldestId(consumer.oldestId())
                .setOldestMs(consumer.messages() == 0 ? 0 : nowMillis - consumer.oldestSinceMillis())
                .build();
    }

    static HeldGroup heldGroup(StuckGroup group) {
        return HeldGroup.newBuilder()
                .setGroup(group.group())
                .setFailedId(group.failedId())
                .setWaiting(group.waiting())
                .build();
    }

    /** Without what is in the store only: the body and the failure reason. */
    static PeekedMessage.Builder peeked(MessageInfo message, long nowMillis) {
        return PeekedMessage.newBuilder()
                .setId(message.id())
                .setState(
                        switch (message.state()) {
                            case READY -> PeekedMessage.State.READY;
                            case DELAYED -> PeekedMessage.State.DELAYED;
                            case OUT -> PeekedMessage.State.OUT;
                        })
                .setStateMs(nowMillis - message.sinceMillis())
                .setFailures(message.failures())
                .setConsumer(message.consumer())
                .setDueMs(message.wakeMillis() == QueueTable.NEVER ? -1 : Math.max(0, message.wakeMillis() - nowMillis))
                .setBytes(message.bytes())
                .setGroup(message.group())
                .setSentTo(message.sentTo());
    }
}
