package io.ratiskv.rabbitmq;

import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a duplicate of a message from a different message with the same ID. RabbitMQ does not require IDs to be
 * unique, and its {@code redelivered} flag says only that a message was delivered before, not that it was committed.
 *
 * <p>The commit that sends a message also sends a receipt: an empty message to {@code QUEUE.bridge-receipts} that
 * expires immediately, and whose ID is the message's fingerprint. The cluster remembers that ID, and therefore rejects
 * a duplicate from any bridge. The message itself keeps its ID, which consumers rely on, unless a
 * different message has already used it.
 *
 * <p>Without a receipt queue, the fingerprint replaces the ID of every message. Not thread-safe.
 */
final class Receipts {
    private static final Logger LOG = LoggerFactory.getLogger(RabbitBridge.class);
    private static final String SUFFIX = ".bridge-receipts";
    private static final Duration TIME_TO_LIVE = Duration.ofMillis(1);

    private final Queues queues;
    private final String target;
    private final String queue;

    private @Nullable String unavailable;

    Receipts(Queues queues, String target) {
        this.queues = queues;
        this.target = target;
        this.queue = target + SUFFIX;
    }

    /** Creates the receipt queue, or gives it the dedupe time that the target has now. */
    void prepare() {
        try {
            defineIfAllowed();
            queues.send(emptyReceipt());
            unavailable = null;
        } catch (PermissionDeniedException
                | QueueNotFoundException
                | LimitReachedException
                | InvalidRequestException e) {
            if (e instanceof QueueNotFoundException missing && missing.queue().equals(target)) {
                throw missing;
            }
            unavailable = "message ids are moved to header " + MessageConverter.MESSAGE_ID
                    + ", because the bridge cannot use queue " + queue + ": " + e.getMessage();
        }
    }

    private void defineIfAllowed() {
        try {
            Duration wanted = queues.find(target)
                    .map(Receipts::dedupeTime)
                    .orElseThrow(() -> new QueueNotFoundException("there is no queue " + target, target, null));
            if (!queues.find(queue).map(Receipts::dedupeTime).equals(Optional.of(wanted))) {
                queues.define(QueueSpec.of(queue).dedupeTime(wanted));
            }
        } catch (PermissionDeniedException denied) {
            // An operator may have defined it for a bridge that may only send.
            LOG.debug("The bridge may not define queue {}", queue, denied);
        }
    }

    private static Duration dedupeTime(QueueInfo info) {
        return info.spec().dedupeTime();
    }

    /** Why messages cannot keep their ids. */
    Optional<String> problem() {
        return Optional.ofNullable(unavailable);
    }

    /** What to commit for a message that has an id. The receipt is first, so that the cluster checks it first. */
    List<Message> messagesFor(Arrival arrival) {
        if (unavailable != null) {
            return List.of(MessageConverter.withDerivedId(arrival.message(), arrival.fingerprint()));
        }
        return List.of(
                emptyReceipt().messageId(arrival.fingerprint()),
                arrival.idIsTaken()
                        ? MessageConverter.withDerivedId(arrival.message(), arrival.fingerprint())
                        : arrival.message());
    }

    private Message emptyReceipt() {
        return Message.to(queue).timeToLive(TIME_TO_LIVE);
    }

    /** Whether the message, which was rejected in a commit of its own, is certainly a duplicate. */
    boolean isCopy(Arrival arrival, DuplicateMessageException refusal) {
        return refusal.queue().equals(queue) || arrival.idIsTaken() || unavailable != null;
    }
}
