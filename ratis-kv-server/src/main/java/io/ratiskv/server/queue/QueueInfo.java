package io.ratiskv.server.queue;

/**
 * The settings and statistics of a queue at one moment.
 *
 * @param ready the messages that are deliverable or are waiting for their group
 * @param blocked the ready messages that are waiting for earlier messages of their group
 * @param delayed the messages that are waiting for a delay to pass
 * @param out the messages that consumers hold
 * @param readySinceMillis the log time since which the first deliverable message has waited; {@link QueueTable#NEVER}
 *     if there is none
 * @param heldGroups the groups that wait because one of their messages failed or is a dead letter
 * @param deadLetters the messages in this queue that were sent to another queue
 * @param deadLettersUsedThousandths the utilization of the fullest queue that its dead letters can reach
 */
public record QueueInfo(
        QueueSettings settings,
        boolean paused,
        int ready,
        int blocked,
        int delayed,
        int out,
        long bytes,
        long readySinceMillis,
        int consumers,
        int heldGroups,
        int deadLetters,
        int deadLettersUsedThousandths,
        QueueCounts counts) {
    static QueueInfo of(MessageQueue queue, QueueDirectory queues) {
        return new QueueInfo(
                queue.settings,
                queue.paused,
                queue.ready(),
                queue.blocked(),
                queue.delayed(),
                queue.out(),
                queue.bytes(),
                queue.readySinceMillis(),
                queue.consumers(),
                queue.groups().stuck(),
                queue.deadLetters(),
                queues.deadLetterUse(queue, any -> true).thousandths(),
                queue.counters.now());
    }

    /** All messages in it. */
    public int messages() {
        return ready + delayed + out;
    }
}
