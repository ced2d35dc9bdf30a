package io.ratiskv.server.queue;

import io.ratiskv.server.queue.ColdRows.Range;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Moves waiting messages between memory and {@link ColdRows}, and keeps the indexes that span all queues in both tiers:
 * timers and shared bodies.
 *
 * <p>A message is either in memory, with a row that each start loads, or <em>cold</em>, with rows that are read on
 * demand. A cold message never changes: it is {@linkplain #warm warmed} first. Each lookup merges both tiers, so moving
 * a message affects no result, and members need not agree on which messages are cold.
 */
final class MessageTiers {
    /** The waiting messages that one queue keeps in memory. */
    private static final int HEAD_MAX = 10_000;

    /** The waiting messages that all queues keep in memory; about 20 MiB. */
    private static final int HEADS_MAX = 100_000;

    /** One save cools as many messages as it has changed rows, and so many more: a surplus shrinks in steps. */
    private static final int COOLED_SURPLUS_MAX = 1_000;

    private static final Range TIMERS = new Range(
            new byte[] {ColdRows.TIMER},
            ColdRows.PAGE_ROWS,
            (key, row) -> ColdQueue.messageKey(ColdRows.number(row, 0), key));

    // Tests change these.
    int headMax = HEAD_MAX;
    int headsMax = HEADS_MAX;

    final ColdRows cold;
    private final QueueRows rows;
    private final QueueDirectory queues;

    private final NavigableSet<QueuedMessage> byWakeTime = new TreeSet<>(QueuedMessage.BY_WAKE_TIME);

    /** How many messages in memory share a body, by its id. */
    private final Map<Long, Integer> copies = new LinkedHashMap<>();

    /** Queues that may have more than {@link #headMax} waiting messages in memory. */
    private final Set<MessageQueue> overfull = new LinkedHashSet<>();

    private int coldMessages;

    MessageTiers(ColdRows cold, QueueRows rows, QueueDirectory queues) {
        this.cold = cold;
        this.rows = rows;
        this.queues = queues;
    }

    int coldMessages() {
        return coldMessages;
    }

    /** Counts the cold messages of a queue that is being loaded. */
    void restored(int messages) {
        coldMessages += messages;
    }

    void restoreSenders(SenderTotals senders) {
        cold.all(ColdRows.SENDER_TOTALS)
                .forEach((key, row) -> senders.add(
                        KeyLayout.numberOfRow(key, 0),
                        new SenderTotals.Total(ColdRows.number(row, 0), ColdRows.number(row, 1))));
    }

    /** Sets the timer of a message in memory. */
    void wakeAt(QueuedMessage message, long millis) {
        byWakeTime.remove(message);
        message.wakeMillis = millis;
        if (millis != QueuedMessage.NEVER) {
            byWakeTime.add(message);
        }
    }

    void cancelTimer(QueuedMessage message) {
        byWakeTime.remove(message);
    }

    /** The log time of the first timer; {@link QueuedMessage#NEVER} if there is none. */
    long nextWakeMillis() {
        long inMemory = byWakeTime.isEmpty() ? QueuedMessage.NEVER : byWakeTime.first().wakeMillis;
        Map.Entry<byte[], byte[]> timer = firstColdTimer();
        return timer == null ? inMemory : Math.min(inMemory, TIMERS.number(timer.getKey(), 0));
    }

    /** Returns the message with the first timer, in memory. There must be one. */
    QueuedMessage nextToWake() {
        Map.Entry<byte[], byte[]> timer = firstColdTimer();
        if (timer == null) {
            return byWakeTime.first();
        }
        long wakeMillis = TIMERS.number(timer.getKey(), 0);
        long id = TIMERS.number(timer.getKey(), 1);
        if (!byWakeTime.isEmpty()) {
            QueuedMessage first = byWakeTime.first();
            if (first.wakeMillis < wakeMillis || (first.wakeMillis == wakeMillis && first.id < id)) {
                return first;
            }
        }
        return warm(queues.numbered(ColdRows.number(timer.getValue(), 0)).cold.message(id));
    }

    private Map.@Nullable Entry<byte[], byte[]> firstColdTimer() {
        return coldMessages == 0 ? null : cold.first(TIMERS);
    }

    /** Counts a message in memory as a user of its body. */
    void retainBody(QueuedMessage message) {
        if (message.copy > 0) {
            copies.merge(message.bodyId(), 1, Integer::sum);
        }
    }

    /** Whether another message has the body of this one, which is in memory. */
    boolean sharesBody(QueuedMessage message) {
        return message.copy > 0
                && (copies.getOrDefault(message.bodyId(), 1) > 1
                        || (coldMessages > 0 && cold.get(copiesKey(message)) != null));
    }

    /** The inverse of {@link #retainBody}. Returns whether no other message has the body. */
    boolean releaseBody(QueuedMessage message) {
        return message.copy == 0
                || (releaseCopy(message) && (coldMessages == 0 || cold.get(copiesKey(message)) == null));
    }

    /** Returns whether it was the last copy in memory. */
    private boolean releaseCopy(QueuedMessage message) {
        return copies.computeIfPresent(message.bodyId(), (id, count) -> count == 1 ? null : count - 1) == null;
    }

    /** A message has begun to wait in the queue's memory. */
    void grown(MessageQueue queue) {
        if (queue.waitingInMemory() > headMax) {
            overfull.add(queue);
        }
    }

    void deleted(MessageQueue queue) {
        overfull.remove(queue);
        queue.cold.forget();
    }

    /**
     * Cools the waiting messages that exceed the limits. Called between commands, from log format 5 on.
     *
     * @param waitingInMemory of all queues
     */
    void coolSurplus(int waitingInMemory, RocksStore store) {
        if (!cold.hasStore() || (overfull.isEmpty() && waitingInMemory <= headsMax)) {
            return;
        }
        int coldBefore = coldMessages;
        int coldMax = coldBefore + rows.unsavedRows() + COOLED_SURPLUS_MAX;
        for (Iterator<MessageQueue> each = overfull.iterator(); each.hasNext(); ) {
            if (shrink(each.next(), headMax, coldMax, store)) {
                each.remove();
            }
        }
        if (waitingInMemory - (coldMessages - coldBefore) > headsMax) {
            // Half of an equal share, so that the next saves need not visit all queues again.
            int share = headsMax / 2 / Math.max(1, queues.size());
            queues.after("").forEach(queue -> shrink(queue, share, coldMax, store));
        }
    }

    /** Returns whether the queue is within the limit now. */
    private boolean shrink(MessageQueue queue, int limit, int coldMax, RocksStore store) {
        while (queue.waitingInMemory() > limit && coldMessages < coldMax) {
            cool(queue.leastUrgent(), store);
        }
        return queue.waitingInMemory() <= limit;
    }

    private void cool(QueuedMessage message, RocksStore store) {
        if (message.hasReason) {
            cold.put(reasonKey(message.id), rows.reason(message, store).getBytes(StandardCharsets.UTF_8));
        }
        rows.cooled(message);
        message.queue.cool(message);
        if (message.wakeMillis != QueuedMessage.NEVER) {
            byWakeTime.remove(message);
            cold.put(TIMERS, timerKey(message), ColdRows.row(message.queue.id.number()));
        }
        if (message.copy > 0) {
            releaseCopy(message);
        }
        countCold(message, 1);
    }

    /**
     * Brings a message into memory unless it is there, and returns it. This instance becomes the message; other copies
     * that were read from its rows must not be used any more.
     */
    QueuedMessage warm(QueuedMessage message) {
        if (!message.isCold()) {
            return message;
        }
        message.queue.warm(message);
        if (message.hasReason) {
            byte[] reason = cold.get(reasonKey(message.id));
            if (reason == null) {
                throw QueueRows.corrupt("a message without its failure reason");
            }
            rows.setReason(message, new String(reason, StandardCharsets.UTF_8));
            cold.delete(reasonKey(message.id));
        }
        rows.changed(message);
        if (message.wakeMillis != QueuedMessage.NEVER) {
            cold.delete(TIMERS, timerKey(message));
            byWakeTime.add(message);
        }
        retainBody(message);
        countCold(message, -1);
        return message;
    }

    /** @param sign 1 if the message has become cold, -1 if it no longer is */
    private void countCold(QueuedMessage message, int sign) {
        coldMessages += sign;
        if (message.copy > 0) {
            cold.add(copiesKey(message), sign);
        }
        if (message.sender != QueuedMessage.NO_SENDER) {
            cold.add(KeyLayout.row(ColdRows.SENDER_TOTALS, message.sender), sign, (long) sign * message.bytes);
        }
        if (message.holdsGroup) {
            MessageQueue home = queues.find(message.sentTo);
            if (home != null) {
                home.groups().moveDeadLetterHold(message.group, sign);
            } else if (sign < 0) {
                ColdQueue.dropHold(cold, message.sentTo.number(), message.group);
            }
        }
    }

    static byte[] reasonKey(long message) {
        return KeyLayout.row(ColdRows.REASON, message);
    }

    private static byte[] timerKey(QueuedMessage message) {
        return TIMERS.key(message.wakeMillis, message.id);
    }

    private static byte[] copiesKey(QueuedMessage message) {
        return KeyLayout.row(ColdRows.COPIES, message.bodyId());
    }
}
