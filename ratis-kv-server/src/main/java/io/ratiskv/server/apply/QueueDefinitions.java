package io.ratiskv.server.apply;

import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.server.queue.Backoff;
import io.ratiskv.server.queue.QueueSettings;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Turns the definition of a queue into its settings, by filling in what the definition omits. */
final class QueueDefinitions {
    private static final int MESSAGES_MAX = 1_000_000;
    private static final long BYTES_MAX = 1L << 30;
    private static final int FAILURES_MAX = 10;
    private static final long HANDLER_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final long DEDUPE_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final String DEAD_SUFFIX = ".dead";

    private QueueDefinitions() {}

    /**
     * @param known the queue's current settings; null if it is new
     * @param knowsDeadLetterQueues whether a queue can be declared as a dead-letter queue, which requires log format 5
     */
    static QueueSettings settings(QueueSpec spec, @Nullable QueueSettings known, boolean knowsDeadLetterQueues) {
        boolean letters = knowsDeadLetterQueues && definesDeadLetterQueue(spec, known);
        String named = spec.getDeadLetterQueue();
        // A definition that omits these two does not reset them.
        Backoff keptBackoff = known == null ? null : known.backoff();
        long keptTimeToLive = known == null ? 0 : known.timeToLiveMillis();
        return new QueueSettings(
                spec.getName(),
                named.isEmpty() && !letters ? spec.getName() + DEAD_SUFFIX : named,
                (int) orElse(spec.getMessagesMax(), letters ? QueueSettings.NO_MESSAGE_LIMIT : MESSAGES_MAX),
                orElse(spec.getBytesMax(), letters ? QueueSettings.NO_BYTE_LIMIT : BYTES_MAX),
                (int) orElse(spec.getFailuresMax(), FAILURES_MAX),
                orElse(spec.getHandlerMs(), HANDLER_MILLIS),
                orElse(spec.getDedupeMs(), DEDUPE_MILLIS),
                spec.getExpiredBecomeDead() ? Expiry.DEAD : Expiry.DELETE,
                switch (spec.getOverflow()) {
                    case REFUSE -> Overflow.REFUSE;
                    case OLDEST_DEAD -> Overflow.OLDEST_DEAD;
                    case OLDEST_DELETED -> Overflow.OLDEST_DELETED;
                    case UNRECOGNIZED -> throw new IllegalStateException("an unknown setting is not valid");
                },
                spec.getDeadHoldsGroup(),
                spec.hasBackoff()
                        ? new Backoff(
                                spec.getBackoff().getFirstMs(),
                                spec.getBackoff().getMaxMs(),
                                spec.getBackoff().getMultiplierThousandths())
                        : keptBackoff,
                spec.hasTimeToLiveMs() ? spec.getTimeToLiveMs() : keptTimeToLive,
                known == null ? spec.getLease() : known.lease());
    }

    /**
     * A queue that has a dead-letter queue keeps it, and one that asks for dead letters gets one: else they would be
     * deleted.
     */
    private static boolean definesDeadLetterQueue(QueueSpec spec, @Nullable QueueSettings known) {
        return spec.getName().endsWith(DEAD_SUFFIX)
                && (known == null || known.holdsDeadLetters())
                && spec.getDeadLetterQueue().isEmpty()
                && !spec.getExpiredBecomeDead()
                && spec.getOverflow() != QueueSpec.Overflow.OLDEST_DEAD;
    }

    private static long orElse(long number, long otherwise) {
        return number == 0 ? otherwise : number;
    }
}
