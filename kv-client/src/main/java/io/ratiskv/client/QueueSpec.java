package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.client.internal.support.Durations;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The settings of a queue. Instances are immutable; the methods return modified copies. A setting that is not stated
 * has its default in a new queue, and keeps its value in an existing one.
 *
 * <p>The limits and overflow policy of a dead-letter queue bound the number of dead letters. While it is full, sends to
 * the queues that it serves are rejected, unless it has {@link Overflow#OLDEST_DELETED}. An implicitly created
 * dead-letter queue is full at the {@code messagesMax} of the queue that it serves, but not below 1,000 messages.
 *
 * @param name up to 255 bytes of text without control characters
 * @param messagesMax the maximum number of messages, including those that consumers hold; 0 for 1,000,000
 * @param bytesMax the maximum total size of headers and bodies; 0 for 1 GiB
 * @param failuresMax the number of failures after which a message moves to the dead-letter queue; 0 for 10
 * @param handlerTime how long a consumer may hold a message before the delivery times out and counts as a failure; zero
 *     for 10 minutes
 * @param dedupeTime how long message ids are remembered for deduplication, up to 7 days; zero for 10 minutes
 * @param deadLetterQueue the dead-letter queue, which is created if necessary; empty for the queue's name followed by
 *     {@code .dead}
 * @param keepsExpired whether expired messages move to the dead-letter queue instead of being deleted
 * @param holdsGroups whether a dead letter blocks its group until it is redriven or deleted
 * @param overflow what happens when a message is sent to the full queue
 * @param backoff the delays after failures; empty to keep the queue's value, initially {@link Backoff#DEFAULT}
 * @param timeToLive the time to live of messages that have none of their own; zero for unlimited; empty to keep the
 *     queue's value, initially unlimited
 * @param lease the id of the {@linkplain #withLease lease} with which the queue ends; 0 to keep the queue's, initially none
 * @param stated the other settings that {@link Queues#define} changes; all of them in the settings of an existing queue
 */
public record QueueSpec(
        String name,
        int messagesMax,
        long bytesMax,
        int failuresMax,
        Duration handlerTime,
        Duration dedupeTime,
        String deadLetterQueue,
        boolean keepsExpired,
        boolean holdsGroups,
        Overflow overflow,
        Optional<Backoff> backoff,
        Optional<Duration> timeToLive,
        long lease,
        Set<Setting> stated) {
    /** A setting that has no value of its own for "not stated". Its method states it. */
    public enum Setting {
        /** See {@link QueueSpec#messagesMax(int)}. */
        MESSAGES_MAX,
        /** See {@link QueueSpec#bytesMax(long)}. */
        BYTES_MAX,
        /** See {@link QueueSpec#failuresMax(int)}. */
        FAILURES_MAX,
        /** See {@link QueueSpec#handlerTime(Duration)}. */
        HANDLER_TIME,
        /** See {@link QueueSpec#dedupeTime(Duration)}. */
        DEDUPE_TIME,
        /** See {@link QueueSpec#deadLetterQueue(String)}. */
        DEAD_LETTER_QUEUE,
        /** See {@link QueueSpec#keepingExpired(boolean)}. */
        KEEPS_EXPIRED,
        /** See {@link QueueSpec#holdingGroups(boolean)}. */
        HOLDS_GROUPS,
        /** See {@link QueueSpec#overflow(Overflow)}. */
        OVERFLOW
    }

    /**
     * Exponential backoff: after its n-th failure a message waits for {@code first * multiplier ^ (n - 1)}, but no
     * longer than {@code max}.
     */
    public record Backoff(Duration first, Duration max, double multiplier) {
        /** One second, doubling up to five minutes. */
        public static final Backoff DEFAULT = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5), 2);

        public Backoff {
            requireNonNull(first, "first");
            requireNonNull(max, "max");
        }
    }

    /** What happens when a message is sent to a full queue. */
    public enum Overflow {
        /** The send is rejected with {@link QueueFullException}. */
        REFUSE,
        /**
         * The oldest messages that no consumer holds move to the dead-letter queue. Use this for a topic's subscriber
         * that must not block senders when it is slow.
         */
        OLDEST_DEAD,
        /** The oldest messages that no consumer holds are deleted. */
        OLDEST_DELETED
    }

    /** Does not check limits, because members of a later version may send larger values. The methods check them. */
    public QueueSpec {
        requireNonNull(name, "name");
        requireNonNull(handlerTime, "handlerTime");
        requireNonNull(dedupeTime, "dedupeTime");
        requireNonNull(deadLetterQueue, "deadLetterQueue");
        requireNonNull(overflow, "overflow");
        requireNonNull(backoff, "backoff");
        requireNonNull(timeToLive, "timeToLive");
        stated = Set.copyOf(stated);
    }

    /** Returns a definition that states nothing but the name. */
    public static QueueSpec of(String name) {
        // A dead-letter queue makes no dead letters, and members create it without this setting.
        boolean holdsGroups = !name.endsWith(".dead");
        return new QueueSpec(
                        name,
                        0,
                        0,
                        0,
                        Duration.ZERO,
                        Duration.ZERO,
                        "",
                        false,
                        holdsGroups,
                        Overflow.REFUSE,
                        Optional.empty(),
                        Optional.empty(),
                        0,
                        Set.of())
                .checked();
    }

    private QueueSpec checked() {
        QueueBounds.name("queue.define.name", name);
        QueueBounds.within("queue.define.messages_max", messagesMax, 0, Integer.MAX_VALUE);
        QueueBounds.within("queue.define.bytes_max", bytesMax, 0, Long.MAX_VALUE);
        QueueBounds.within("queue.define.failures_max", failuresMax, 0, Integer.MAX_VALUE);
        QueueBounds.time("queue.define.handler_ms", handlerTime);
        Durations.within("queue.define.dedupe_ms", dedupeTime, Duration.ZERO, QueueBounds.DEDUPE_MAX);
        if (!deadLetterQueue.isEmpty()) {
            QueueBounds.name("queue.define.dead_letter_queue", deadLetterQueue);
        }
        if (deadLetterQueue.equals(name)) {
            throw new InvalidArgumentException("queue.define.dead_letter_queue", "is the queue itself");
        }
        backoff.ifPresent(delays -> QueueBounds.backoff(delays.first(), delays.max(), delays.multiplier()));
        timeToLive.ifPresent(time -> QueueBounds.time("queue.define.time_to_live_ms", time));
        return this;
    }

    /** Sets the maximum number of messages. */
    public QueueSpec messagesMax(int newMessagesMax) {
        return stating(Setting.MESSAGES_MAX, draft -> draft.messagesMax = newMessagesMax);
    }

    /** Sets the maximum total size of headers and bodies. */
    public QueueSpec bytesMax(long newBytesMax) {
        return stating(Setting.BYTES_MAX, draft -> draft.bytesMax = newBytesMax);
    }

    /** Sets the number of failures after which a message moves to the dead-letter queue. */
    public QueueSpec failuresMax(int newFailuresMax) {
        return stating(Setting.FAILURES_MAX, draft -> draft.failuresMax = newFailuresMax);
    }

    /** Sets how long a consumer may hold a message before the delivery times out. */
    public QueueSpec handlerTime(Duration newHandlerTime) {
        return stating(Setting.HANDLER_TIME, draft -> draft.handlerTime = newHandlerTime);
    }

    /** Sets how long message ids are remembered for deduplication. */
    public QueueSpec dedupeTime(Duration newDedupeTime) {
        return stating(Setting.DEDUPE_TIME, draft -> draft.dedupeTime = newDedupeTime);
    }

    /** Sets the name of the dead-letter queue. */
    public QueueSpec deadLetterQueue(String newDeadLetterQueue) {
        return stating(Setting.DEAD_LETTER_QUEUE, draft -> draft.deadLetterQueue = newDeadLetterQueue);
    }

    /** Moves expired messages to the dead-letter queue instead of deleting them. */
    public QueueSpec keepingExpired() {
        return keepingExpired(true);
    }

    /** Sets whether expired messages move to the dead-letter queue. By default, they are deleted. */
    public QueueSpec keepingExpired(boolean keeps) {
        return stating(Setting.KEEPS_EXPIRED, draft -> draft.keepsExpired = keeps);
    }

    /** Makes a dead letter block its group, as in a new queue, also if the queue exists. */
    public QueueSpec holdingGroups() {
        return holdingGroups(true);
    }

    /**
     * Sets whether a dead letter blocks its group until it is redriven or deleted, which is the default. With false,
     * the later messages of the group overtake it; use that if groups only prevent concurrent handling.
     */
    public QueueSpec holdingGroups(boolean holds) {
        return stating(Setting.HOLDS_GROUPS, draft -> draft.holdsGroups = holds);
    }

    /** Sets what happens when a message is sent to the full queue. */
    public QueueSpec overflow(Overflow newOverflow) {
        return stating(Setting.OVERFLOW, draft -> draft.overflow = newOverflow);
    }

    /**
     * Sets the delays after failures.
     *
     * @param first the delay after the first failure, at least a millisecond
     * @param max the maximum delay, from {@code first} to 365 days
     * @param multiplier the factor for each further failure, from 1 to 100, rounded to three decimals
     */
    public QueueSpec backoff(Duration first, Duration max, double multiplier) {
        return with(draft -> draft.backoff = Optional.of(new Backoff(first, max, multiplier)));
    }

    /**
     * Sets the time to live of messages that arrive from now on and have none of their own, including dead letters. It
     * counts from their arrival, or from the end of their delay.
     *
     * @param newTimeToLive up to 365 days; zero for unlimited
     */
    public QueueSpec timeToLive(Duration newTimeToLive) {
        return with(draft -> draft.timeToLive = Optional.of(newTimeToLive));
    }

    /**
     * Makes the queue temporary: when the lease ends, the queue is deleted with its messages, its bindings and the
     * default dead-letter queue that it has created. Declaring or defining it fails with {@link InvalidArgumentException}
     * if the queue exists without this lease.
     */
    public QueueSpec withLease(long id) {
        QueueBounds.within("queue.define.lease", id, 1, Long.MAX_VALUE);
        return with(draft -> draft.lease = id);
    }

    private QueueSpec stating(Setting setting, Consumer<Draft> change) {
        return with(change.andThen(draft -> draft.stated.add(setting)));
    }

    private QueueSpec with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.done().checked();
    }

    /** A mutable copy, from which the modified instance is built. */
    private static final class Draft {
        private final String name;
        private int messagesMax;
        private long bytesMax;
        private int failuresMax;
        private Duration handlerTime;
        private Duration dedupeTime;
        private String deadLetterQueue;
        private boolean keepsExpired;
        private boolean holdsGroups;
        private Overflow overflow;
        private Optional<Backoff> backoff;
        private Optional<Duration> timeToLive;
        private long lease;
        private final Set<Setting> stated = EnumSet.noneOf(Setting.class);

        Draft(QueueSpec spec) {
            name = spec.name;
            messagesMax = spec.messagesMax;
            bytesMax = spec.bytesMax;
            failuresMax = spec.failuresMax;
            handlerTime = spec.handlerTime;
            dedupeTime = spec.dedupeTime;
            deadLetterQueue = spec.deadLetterQueue;
            keepsExpired = spec.keepsExpired;
            holdsGroups = spec.holdsGroups;
            overflow = spec.overflow;
            backoff = spec.backoff;
            timeToLive = spec.timeToLive;
            lease = spec.lease;
            stated.addAll(spec.stated);
        }

        QueueSpec done() {
            return new QueueSpec(
                    name,
                    messagesMax,
                    bytesMax,
                    failuresMax,
                    handlerTime,
                    dedupeTime,
                    deadLetterQueue,
                    keepsExpired,
                    holdsGroups,
                    overflow,
                    backoff,
                    timeToLive,
                    lease,
                    stated);
        }
    }
}
