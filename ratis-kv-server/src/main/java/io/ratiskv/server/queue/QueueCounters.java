package io.ratiskv.server.queue;

/** Counts the message events of one queue since this member opened its store. Not replicated. Thread: the writer. */
final class QueueCounters {
    long sent;
    long delivered;
    /** From being ready to being handed out, all deliveries together. */
    long waitedMillis;

    long done;
    long failed;
    long released;
    long dead;
    long expired;
    long refused;
    long evicted;

    QueueCounts now() {
        return new QueueCounts(sent, delivered, waitedMillis, done, failed, released, dead, expired, refused, evicted);
    }
}
