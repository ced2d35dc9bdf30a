package io.ratiskv.server.queue;

/**
 * The counts of message events in one queue since this member opened its store.
 *
 * @param delivered deliveries, including redeliveries
 * @param waitedMillis the total time between becoming ready and being delivered
 * @param failed retries that consumers requested, and messages whose consumer crashed or timed out
 * @param dead messages that became dead letters
 * @param expired messages whose time to live expired
 * @param refused sends that were refused because the queue was full
 * @param evicted messages deleted to make room
 */
public record QueueCounts(
        long sent,
        long delivered,
        long waitedMillis,
        long done,
        long failed,
        long released,
        long dead,
        long expired,
        long refused,
        long evicted) {}
