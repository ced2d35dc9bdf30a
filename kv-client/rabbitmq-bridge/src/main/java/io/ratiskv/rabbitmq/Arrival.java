package io.ratiskv.rabbitmq;

import io.ratiskv.client.Message;

/**
 * A message from RabbitMQ that has not been committed in the cluster yet.
 *
 * @param tag the delivery tag
 * @param fingerprint see {@link Fingerprints#of}; empty if the message has no ID
 * @param idIsTaken whether a different message in the target queue has already used its ID
 */
record Arrival(long tag, Message message, String fingerprint, boolean idIsTaken) {
    Arrival withTakenId() {
        return new Arrival(tag, message, fingerprint, true);
    }
}
