package io.ratiskv.server.queue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The queued messages of each user who sent some. Rebuilt from the rows at each start. Thread: any; never waits for an
 * entry.
 */
public final class SenderTotals {
    /** @param bytes of headers and bodies; each copy of a topic's message counts */
    public record Total(long messages, long bytes) {
        private static final Total NONE = new Total(0, 0);

        private Total plus(Total other) {
            return new Total(messages + other.messages, bytes + other.bytes);
        }
    }

    private final Map<Long, Total> bySender = new TreeMap<>();

    SenderTotals() {}

    void added(QueuedMessage message) {
        change(message, 1);
    }

    void deleted(QueuedMessage message) {
        change(message, -1);
    }

    private void change(QueuedMessage message, long sign) {
        if (message.sender != QueuedMessage.NO_SENDER) {
            add(message.sender, new Total(sign, sign * message.bytes));
        }
    }

    synchronized void add(long sender, Total change) {
        if (bySender.merge(sender, change, Total::plus).messages() == 0) {
            bySender.remove(sender);
        }
    }

    /** Of these users together. */
    public synchronized Total of(List<Long> senders) {
        Total sum = Total.NONE;
        for (Long sender : senders) {
            Total own = bySender.get(sender);
            sum = own == null ? sum : sum.plus(own);
        }
        return sum;
    }
}
