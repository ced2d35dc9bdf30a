package io.ratiskv.server.queue;

/**
 * Limits on the replicated state of queues. They are the same in every build, because refusals are part of the state.
 */
public final class QueueBounds {
    /** From this log format on, the methods below replace five of the constants, for 2,000 pods with 20 queues each. */
    private static final int RAISED_SINCE = 8;

    /** Below log format 9, the copies of one command for topics of more than {@link #QUEUES_OF_TOPIC_MAX} queues. */
    static final int COPIES_PER_COMMAND_MAX = 100_000;

    public static final int QUEUES_MAX = 10_000;
    public static final int CONSUMERS_MAX = 10_000;
    public static final int TOPICS_MAX = 10_000;
    public static final int QUEUES_OF_TOPIC_MAX = 64;

    /** Patterns of all queues of a topic; bounds the work of routing one message. */
    public static final int PATTERNS_OF_TOPIC_MAX = 256;

    /** Patterns other than {@code #} of all topics; each takes up to 2 KB of heap. */
    public static final int PATTERNS_MAX = 10_000;

    /**
     * Removed bindings whose queues are still withheld, at which new bindings are refused. Together with the limits on
     * bindings, this bounds the records of {@link WithheldQueues}.
     */
    static final int UNBOUND_WITHHELD_MAX = 10_000;

    /** Messages that one consumer has at a time. */
    public static final int PREFETCH_MAX = 1_000;

    /** The prefetch of all consumers together, from log format 5 on. Held messages are always on the heap. */
    static final int TOTAL_PREFETCH_MAX = 400_000;

    /** What a consumer gets beyond {@link #TOTAL_PREFETCH_MAX}, so that no others can starve it. */
    static final int PREFETCH_ALWAYS_ALLOWED = 16;

    /** Messages that are held without a consumer, over all queues. They are always on the heap. */
    static final int RECEIVED_MAX = 100_000;

    /**
     * The bytes of the messages that one command receives, unless the first is larger. One commit can carry them on.
     */
    static final int RECEIVED_BYTES_MAX = 1024 * 1024;

    /**
     * Message ids that are remembered over all queues below log format 5; members with little memory take fewer. Each costs about 220
     * bytes.
     */
    public static final int KNOWN_IDS_MAX = 1_000_000;

    /** Message ids that are remembered over all queues from log format 5 on, when most are on disk. */
    public static final int KNOWN_IDS_ON_DISK_MAX = 100_000_000;

    /** Messages whose time has come that one entry deals with; the rest comes with the next entries. */
    public static final int DUE_PER_ENTRY_MAX = 4_096;

    /** Messages that one entry hands out, from log format 5 on; the next entries hand out the rest. */
    public static final int HANDED_OUT_PER_ENTRY_MAX = 10_000;

    /**
     * Messages after which one entry stops taking back those of ended consumers, from log format 5 on. A consumer's
     * messages are taken back together, so an entry may exceed this by less than {@link #PREFETCH_MAX}.
     */
    public static final int TAKEN_BACK_PER_ENTRY_MAX = 10_000;

    /** Messages that one command purges or moves; below log format 9, also those that it evicts from each queue. */
    public static final int MOVED_PER_COMMAND_MAX = 10_000;

    /** Below log format 5, after so many deliveries a message is dead, although no handler reported a failure. */
    public static final int DELIVERIES_MAX = 1_000;

    /** A message that was being handled when so many consumers died is a suspect, from log format 5 on. */
    static final int CRASHES_BEFORE_ISOLATION = 2;

    /** Characters of a message id that take up to as much heap as the rest of its record. */
    private static final int ID_CHARS_PER_WEIGHT = 100;

    private QueueBounds() {}

    public static int queuesMax(int format) {
        return format < RAISED_SINCE ? QUEUES_MAX : 100_000;
    }

    public static int consumersMax(int format) {
        return format < RAISED_SINCE ? CONSUMERS_MAX : 100_000;
    }

    public static int patternsMax(int format) {
        return format < RAISED_SINCE ? PATTERNS_MAX : 100_000;
    }

    /** Of all topics. From log format 9 on, this bounds their heap, and the work of a lease's end or a change of access. */
    public static int bindingsMax(int format) {
        return format < 9 ? Integer.MAX_VALUE : 250_000;
    }

    public static int queuesOfTopicMax(int format) {
        return format < RAISED_SINCE ? QUEUES_OF_TOPIC_MAX : 4_096;
    }

    public static int patternsOfTopicMax(int format) {
        return format < RAISED_SINCE ? PATTERNS_OF_TOPIC_MAX : 16_384;
    }

    /**
     * How many ids one counts as against {@code queue.max-messages} if this text is kept for it. Changes no entry's
     * effect.
     */
    public static int weightOfId(String text) {
        return 1 + text.length() / ID_CHARS_PER_WEIGHT;
    }
}
