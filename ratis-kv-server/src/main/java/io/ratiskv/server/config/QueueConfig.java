package io.ratiskv.server.config;

import java.util.List;

/**
 * Settings for message queues.
 *
 * @param maxMessages the maximum number of messages in all queues together; 0 derives it from the heap size
 */
public record QueueConfig(int maxMessages) {
    /**
     * The heap usage of a waiting message, as {@code bin/benchmarks Message} prints it; 280 if it has its own group.
     */
    private static final int MESSAGE_BYTES = 180;

    private static final int PART_OF_HEAP = 10;

    static final Setting<Integer> MAX_MESSAGES = Setting.count(
            "queue.max-messages",
            0,
            0,
            100_000_000,
            "Maximum number of messages in all queues together; further sends are rejected. Every"
                    + " member keeps every message in memory (about " + MESSAGE_BYTES
                    + " bytes; the body stays on disk), so the smallest value of any member applies. 0 means as"
                    + " many as fit into a tenth of this member's Java heap: 600,000 for 1 GiB.");

    static final List<Setting<?>> SETTINGS = List.of(MAX_MESSAGES);

    static QueueConfig from(Settings settings) {
        return new QueueConfig(settings.get(MAX_MESSAGES));
    }

    /** Returns the effective limit for a member with the given heap size. */
    public int maxMessages(long heapBytes) {
        return maxMessages > 0
                ? maxMessages
                : (int) Math.min(Integer.MAX_VALUE, heapBytes / PART_OF_HEAP / MESSAGE_BYTES);
    }
}
