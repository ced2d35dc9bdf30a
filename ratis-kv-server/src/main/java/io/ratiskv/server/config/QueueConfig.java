package io.ratiskv.server.config;

import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.protocol.settings.ValueType;
import java.util.List;

/** Settings for message queues. */
public final class QueueConfig {
    /**
     * The heap usage of a waiting message in memory; 280 if it has its own group.
     */
    private static final int MESSAGE_BYTES = 180;

    private static final int PART_OF_HEAP = 10;

    /** With small messages the limit, which rejects only sends, is reached before the quota, which rejects all writes. */
    private static final int QUOTA_BYTES_PER_MESSAGE = 512;

    private static final int MESSAGES_MAX = 100_000_000;

    static final Setting<Integer> MAX_MESSAGES = Setting.of(
            "queue.max-messages",
            ValueType.count(0, MESSAGES_MAX),
            "0",
            "Maximum number of messages in all queues together, and of remembered message IDs; further sends are"
                    + " rejected. The smallest value of any member applies. 0 means one for every "
                    + QUOTA_BYTES_PER_MESSAGE
                    + " bytes of storage.quota-bytes (16.8 million for 8 GiB), but no fewer than about 600,000"
                    + " for each GiB of this member's Java heap.");

    static final List<Setting<?>> SETTINGS = List.of(MAX_MESSAGES);

    private QueueConfig() {}

    /** Returns the effective limit. A quota of 0 is unlimited. */
    public static int maxMessages(Settings settings, long heapBytes) {
        int maxMessages = settings.get(MAX_MESSAGES);
        long quotaBytes = settings.get(StorageConfig.QUOTA_BYTES);
        long byQuota = quotaBytes == 0 ? MESSAGES_MAX : Math.min(MESSAGES_MAX, quotaBytes / QUOTA_BYTES_PER_MESSAGE);
        return maxMessages > 0 ? maxMessages : (int) Math.max(byQuota, maxMessagesInMemory(settings, heapBytes));
    }

    /** Returns how many messages the heap can hold. Members report it for {@code Space.queue_messages_max}. */
    public static int maxMessagesInMemory(Settings settings, long heapBytes) {
        int maxMessages = settings.get(MAX_MESSAGES);
        return maxMessages > 0
                ? maxMessages
                : (int) Math.min(Integer.MAX_VALUE, heapBytes / PART_OF_HEAP / MESSAGE_BYTES);
    }
}
