package io.ratiskv.server.queue;

/**
 * The result of sending a {@link NewMessage}.
 *
 * @param id the id of its first copy, which the others follow consecutively; 0 if there is no copy
 * @param queues the number of queues that got a copy
 */
public record SentMessage(long id, int queues) {}
