package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Message;
import io.ratiskv.client.Transaction;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import java.time.Duration;

/** Applies the writes and sends of a recorded commit to a client transaction. */
final class QueueCommit {
    /** Names the key that was put in the commit that sent the message. */
    static final String WITH = "with";

    private QueueCommit() {}

    /** Applies everything but the settlement. It reads nothing, so it cannot conflict. */
    static void write(QueueRequest.Commit commit, Transaction tx) {
        if (!commit.key().isEmpty()) {
            tx.put(commit.key(), Long.toString(commit.token()));
        }
        commit.sends().forEach(message -> tx.send(message(message, commit.key())));
    }

    /** @param with see {@link #WITH}; empty: none */
    static Message message(QueueMessage message, String with) {
        return Message.to(message.queue())
                .body(message.name())
                .header(WITH, with)
                .group(message.group())
                .priority(message.priority())
                .delay(Duration.ofMillis(message.delayMillis()))
                .timeToLive(Duration.ofMillis(message.timeToLiveMillis()))
                .messageId(message.messageId());
    }
}
