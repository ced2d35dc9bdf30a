package io.ratiskv.spring;

/**
 * Published when a {@linkplain KvListener#temporary temporary} queue was lost with its lease, and has been created and
 * bound again. The listener has missed the messages that were in the queue or were sent in between.
 *
 * @param queue the name of the queue
 */
public record KvQueueRecreatedEvent(String queue) {}
