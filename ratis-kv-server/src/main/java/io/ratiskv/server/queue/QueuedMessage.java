package io.ratiskv.server.queue;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory record of one message; its body is in the store. There may be many instances, so every field costs
 * memory. Only the classes of this package modify it.
 */
final class QueuedMessage {
    static final long NEVER = Long.MAX_VALUE;
    static final long NO_SENDER = 0;

    // Values of the tier, as rows have them. An enum would make each instance eight bytes larger.
    static final byte IN_MEMORY = 0;
    static final byte COLD_DELIVERABLE = 1;

    /** Blocked or delayed. */
    static final byte COLD_WAITING = 2;

    // Each send makes about 60 comparisons. Composed comparators share their code, which the JVM then cannot inline.
    static final Comparator<QueuedMessage> BY_ID = (a, b) -> Long.compare(a.id, b.id);

    /** In which messages are handed out: the greatest priority first, and then as they were sent. */
    static final Comparator<QueuedMessage> BY_PRIORITY = (a, b) -> thenById(b.priority - a.priority, a, b);

    static final Comparator<QueuedMessage> BY_GROUP = (a, b) -> thenById(a.group.compareTo(b.group), a, b);

    static final Comparator<QueuedMessage> BY_WAKE_TIME =
            (a, b) -> thenById(Long.compare(a.wakeMillis, b.wakeMillis), a, b);

    final long id;
    /** Of headers and body. */
    final int bytes;

    final byte priority;

    /**
     * 0: the body is its own. Else which copy of a topic's message it is, from 1 on: they share the body of the first.
     */
    final short copy;

    /** Empty: of none. */
    final String group;

    /** The user who sent it. Recorded from log format 5 on. */
    long sender = NO_SENDER;

    /** Dead letters go back there. */
    QueueId sentTo;

    MessageQueue queue;
    MessageState state = MessageState.READY;
    /** A dead letter for which its group waits, in the queue that it was sent to. */
    boolean holdsGroup;

    /** Log time at which it got into this state. */
    long sinceMillis;

    /** Log time at which its time to live is over. */
    long endMillis = NEVER;

    /** Log time at which something happens to it by itself. */
    long wakeMillis = NEVER;

    /** Of its newest delivery; 0 if it was never delivered. */
    long token;

    @Nullable
    Consumer consumer;

    int failures;
    short deliveries;

    /** Consumers that died in a row while they were handling it. Counted from log format 5 on. */
    byte crashes;

    /** Whether its row states why it failed last. The text is not kept in memory. */
    boolean hasReason;

    /** Unless it is {@link #IN_MEMORY}, this instance is a read-only copy of rows; see {@link MessageTiers}. */
    byte tier = IN_MEMORY;

    QueuedMessage(MessageQueue queue, QueueId sentTo, long id, int copy, int bytes, int priority, String group) {
        this.queue = queue;
        this.sentTo = sentTo;
        this.id = id;
        this.copy = (short) copy;
        this.bytes = bytes;
        this.priority = (byte) priority;
        this.group = group;
    }

    private static int thenById(int order, QueuedMessage a, QueuedMessage b) {
        return order != 0 ? order : Long.compare(a.id, b.id);
    }

    /** The id under which its body is stored. */
    long bodyId() {
        return copy == 0 ? id : id - copy + 1;
    }

    boolean isCold() {
        return tier != IN_MEMORY;
    }

    boolean hasGroup() {
        return !group.isEmpty();
    }

    boolean hasEnded(long nowMillis) {
        return endMillis <= nowMillis;
    }

    boolean wasDelivered() {
        return token != 0;
    }

    /** Whether it may be what crashes consumers. It is then kept apart, so that further crashes identify it. */
    boolean isSuspect() {
        return crashes >= QueueBounds.CRASHES_BEFORE_ISOLATION;
    }

    /**
     * Whether a suspect may not even run beside other suspects: its crashes have been counted as its own failures, or
     * one more would reach the limit of failures. Sharing a consumer thus adds no crash to that limit.
     */
    boolean mustRunAlone() {
        return failures >= crashes || crashes + 1 >= Math.min(queue.settings.failuresMax(), Byte.MAX_VALUE);
    }
}
