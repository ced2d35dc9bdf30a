package io.ratiskv.rabbitmq;

import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a duplicate of a message from a different message with the same ID. RabbitMQ does not require IDs to be
 * unique, and its {@code redelivered} flag says only that a message was delivered before, not that it was committed.
 *
 * <p>The commit that sends a message also sends a receipt: an empty message to {@code QUEUE.bridge-receipts} that
 * expires immediately, and whose ID is the message's fingerprint. The cluster remembers that ID, and therefore rejects
 * a duplicate from any bridge. The message itself keeps its ID, which consumers and older bridges rely on, unless a
 * different message has already used it.
 *
 * <p>Without a receipt queue, the fingerprint replaces the ID of every message. Not thread-safe.
 */
final class Receipts {
    private static final Logger LOG = LoggerFactory.getLogger(RabbitBridge.class);
    private static final String SUFFIX = ".bridge-receipts";
    private static final Duration TIME_TO_LIVE = Duration.ofMillis(1);

    /** How many of the cluster's newest messages are searched for a copy that has no receipt. */
    private static final int SEARCHED_IDS_MAX = 10_000;

    private static final int PAGE = 1_000;

    private final Queues queues;
    private final String target;
    private final String queue;

    private @Nullable String unavailable;
    /**
     * Fingerprints of the target's messages without a receipt, up to {@link #searchedId}; cleared by {@link #prepare}.
     */
    private final Set<String> found = new HashSet<>();

    private long searchedId;

    Receipts(Queues queues, String target) {
        this.queues = queues;
        this.target = target;
        this.queue = target + SUFFIX;
    }

    /** Creates the receipt queue, or gives it the dedupe time that the target has now. */
    void prepare() {
        found.clear();
        searchedId = 0;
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
        boolean fingerprintIsKnown = refusal.queue().equals(queue) || arrival.idIsTaken() || unavailable != null;
        return fingerprintIsKnown || (arrival.redelivered() && isInTarget(arrival.message()));
    }

    /**
     * An older bridge writes no receipts: the only evidence of its commit is the message itself, until that is
     * consumed.
     */
    private boolean isInTarget(Message message) {
        // Message numbers increase across all queues.
        long newestId = queues.send(emptyReceipt());
        searchedId = Math.max(searchedId, newestId - SEARCHED_IDS_MAX);
        try {
            while (searchedId < newestId) {
                List<QueuedMessage> page = queues.peek(target, searchedId, PAGE);
                for (QueuedMessage queued : page) {
                    Message sent = queued.sent();
                    if (!sent.messageId().isEmpty() && !sent.headers().containsKey(MessageConverter.EXCHANGE)) {
                        found.add(Fingerprints.withoutOrigin(sent));
                    }
                }
                searchedId =
                        page.isEmpty() ? newestId : page.get(page.size() - 1).id();
            }
        } catch (PermissionDeniedException noEvidence) {
            return false;
        }
        return found.contains(Fingerprints.withoutOrigin(message));
    }
}
