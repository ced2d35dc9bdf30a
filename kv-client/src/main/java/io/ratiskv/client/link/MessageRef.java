package io.ratiskv.client.link;

import io.ratiskv.client.ReceivedMessage;

/** Identifies a message of the source. A restored cluster uses ids again, but with higher revisions. */
record MessageRef(long id, long revision) {
    static MessageRef of(ReceivedMessage message) {
        return new MessageRef(message.id(), message.revision());
    }
}
