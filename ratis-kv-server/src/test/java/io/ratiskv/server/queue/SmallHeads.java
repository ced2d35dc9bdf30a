package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.List;

/** Changes how many messages and message ids stay in memory. */
public final class SmallHeads {
    private SmallHeads() {}

    /** Also shrinks pages and the cache, so that a few messages exceed them. */
    public static void set(QueueTable queues, int messages) {
        queues.tiers.headMax = messages;
        queues.tiers.headsMax = 3 * messages;
        queues.messages.known().inMemoryMax = messages / 2;
        queues.tiers.cold.pageRowsMax = Math.max(1, Math.min(3, messages));
        queues.tiers.cold.cachedBytesMax = 3_000L * messages;
    }

    /** Nothing turns cold, as below log format 5. */
    public static void unlimited(QueueTable queues) {
        queues.tiers.headMax = Integer.MAX_VALUE;
        queues.tiers.headsMax = Integer.MAX_VALUE;
        queues.messages.known().inMemoryMax = Integer.MAX_VALUE;
    }

    /** Brings all messages into memory for good. */
    public static void warmAll(QueueTable queues) {
        unlimited(queues);
        List<QueuedMessage> all = new ArrayList<>();
        queues.queues.after("").forEach(queue -> queue.all(0).forEachRemaining(all::add));
        all.forEach(queues.tiers::warm);
    }

    public static int coldMessages(QueueTable queues) {
        return queues.tiers.coldMessages();
    }
}
