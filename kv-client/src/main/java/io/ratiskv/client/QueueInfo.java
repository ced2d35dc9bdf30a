package io.ratiskv.client;

import java.time.Duration;

/**
 * The settings and statistics of a queue.
 *
 * @param spec the effective settings, with the members' defaults filled in
 * @param paused whether the queue accepts messages but delivers none
 * @param ready the number of messages that can be delivered or wait behind others of their group
 * @param delayed the number of messages whose delay has not ended
 * @param held the number of messages that consumers hold
 * @param bytes the total size of the headers and bodies of all messages
 * @param oldestReady how long the oldest immediately deliverable message has waited; zero if there is none
 * @param consumers the number of registered consumers
 * @param heldGroups the number of groups that are blocked by a failed message or a dead letter
 * @param counters the counts of sends, deliveries and their outcomes
 * @param deadLettersUsed the used fraction of the dead-letter queue; at 1, sends to this queue are rejected
 */
public record QueueInfo(
        QueueSpec spec,
        boolean paused,
        long ready,
        long delayed,
        long held,
        long bytes,
        Duration oldestReady,
        int consumers,
        int heldGroups,
        Counters counters,
        double deadLettersUsed) {
    /**
     * Message counts since the responding member started. They restart when another member becomes the leader.
     *
     * @param delivered deliveries, including redeliveries
     * @param failed retries, timeouts and consumer crashes
     * @param released messages that were returned without a failure
     * @param refused sends that were rejected because the queue or its dead-letter queue was full
     */
    public record Counters(
            long sent, long delivered, long done, long failed, long released, long dead, long expired, long refused) {
        /** Counters that are all zero. */
        public static final Counters NONE = new Counters(0, 0, 0, 0, 0, 0, 0, 0);
    }

    /** Returns the name of the queue. */
    public String name() {
        return spec.name();
    }

    /** Returns the total number of ready, delayed and held messages. */
    public long messages() {
        return ready + delayed + held;
    }
}
