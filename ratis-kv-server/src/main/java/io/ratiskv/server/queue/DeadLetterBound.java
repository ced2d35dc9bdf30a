package io.ratiskv.server.queue;

import io.ratiskv.server.queue.QueueSettings.Overflow;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes how many dead letters a queue may accumulate. A message that dies is always taken in by its dead-letter
 * queue, so the bound is enforced where messages enter: sends to a queue are refused while a queue that its dead
 * letters reach is full.
 */
final class DeadLetterBound {
    /** Queues that are checked along a chain of dead-letter queues, which may also end in a cycle. */
    private static final int CHAIN_MAX = 8;

    /** The least implicit bounds, so that a few dead letters do not close a small queue. */
    private static final int MESSAGES_MIN = 1_000;

    private static final long BYTES_MIN = 64L << 20;

    private static final int FULL = 1_000;

    /**
     * How full a dead-letter queue is, by the limit that it is closest to.
     *
     * @param thousandths rounded down
     */
    record Use(String queue, int thousandths, long limit, String unit) {
        static final Use NONE = new Use("", 0, 0, "");

        boolean isFull() {
            return thousandths >= FULL;
        }

        /** Why the source queue takes no messages. */
        String refusalFor(String source) {
            return "queue " + source + " accepts no messages, because its dead-letter queue " + queue
                    + " has reached its limit of " + limit + " " + unit + ": redrive or purge " + queue
                    + ", or define it with a higher limit";
        }

        private Use max(Use other) {
            return other.thousandths > thousandths ? other : this;
        }
    }

    private DeadLetterBound() {}

    /** The dead-letter queue's own limit; if it has none, that of the queue that it serves. */
    static int messagesMax(QueueSettings letters, QueueSettings source) {
        return letters.messagesMax() != QueueSettings.NO_MESSAGE_LIMIT
                ? letters.messagesMax()
                : Math.max(MESSAGES_MIN, source.messagesMax());
    }

    /** See {@link #messagesMax}. */
    static long bytesMax(QueueSettings letters, QueueSettings source) {
        return letters.bytesMax() != QueueSettings.NO_BYTE_LIMIT
                ? letters.bytesMax()
                : Math.max(BYTES_MIN, source.bytesMax());
    }

    /**
     * The fullest of the queues that the source's dead letters reach, other than those that delete messages to make
     * room.
     *
     * @param queues by name; null if there is no such queue
     * @param counts whether the queue with this name is considered
     */
    static Use fullest(QueueSettings source, Function<String, @Nullable QueueFill> queues, Predicate<String> counts) {
        Use fullest = Use.NONE;
        QueueSettings from = source;
        for (int i = 0; i < CHAIN_MAX && !from.holdsDeadLetters(); i++) {
            QueueFill fill = queues.apply(from.deadLetterQueue());
            if (fill == null || fill.settings().name().equals(source.name())) {
                break;
            }
            QueueSettings letters = fill.settings();
            if (fill.messages() > 0 && letters.overflow() != Overflow.OLDEST_DELETED && counts.test(letters.name())) {
                fullest = fullest.max(use(letters, fill.messages(), messagesMax(letters, from), "messages"))
                        .max(use(letters, fill.bytes(), bytesMax(letters, from), "bytes"));
            }
            from = letters;
        }
        return fullest;
    }

    private static Use use(QueueSettings letters, long held, long limit, String unit) {
        return new Use(letters.name(), (int) Math.min(Integer.MAX_VALUE, held * FULL / limit), limit, unit);
    }
}
