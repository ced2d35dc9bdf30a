package io.ratiskv.client;

/**
 * The result of sending a {@link Message}.
 *
 * @param revision the store revision after the commit; a send alone creates no revision
 * @param id the message's id, which increases across all queues. The copies from a topic have consecutive ids in the
 *     order of the queue names, and this is the first; 0 if no queue received a copy
 * @param queues the number of queues that received the message
 */
public record SendResult(long revision, long id, int queues) implements OpResult {}
