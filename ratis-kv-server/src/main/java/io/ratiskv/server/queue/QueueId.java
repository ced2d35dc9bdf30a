package io.ratiskv.server.queue;

/**
 * Permanently identifies one queue. A later queue with the same name has another number.
 *
 * @param number identifies the queue in rows
 */
record QueueId(long number, String name) {}
