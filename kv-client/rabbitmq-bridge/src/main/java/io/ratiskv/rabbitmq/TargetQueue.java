package io.ratiskv.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.History;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.Txn;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.rabbitmq.RouteMonitor.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Commits the messages of an inbound route to the cluster's queue. Not thread-safe. */
final class TargetQueue {
    /** How soon a changed dedupe time or permission takes effect. */
    private static final long REFRESH_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long RESOLVE_NANOS_MAX = Duration.ofMinutes(5).toNanos();
    private static final long RESOLVE_PAUSE_MILLIS = 500;

    /** The size of the numeric fields of a stored message, and of a derived ID with its header. */
    private static final int OVERHEAD_BYTES_MAX = 100;

    private final KvClient db;
    private final String queue;
    private final Receipts receipts;
    private final RouteMonitor monitor;
    private final Backoff resolvePauses;

    private long refreshNanos = System.nanoTime();
    private boolean receiptsArePrepared;

    /** The value of {@link KvClient#historyChanges} at which the cluster was found not to be paused. */
    private long unpausedAt = -1;

    TargetQueue(KvClient db, String queue, RouteMonitor monitor, CountDownLatch closing) {
        this.db = db;
        this.queue = queue;
        this.receipts = new Receipts(db.queues(), queue);
        this.monitor = monitor;
        this.resolvePauses = new Backoff(RESOLVE_PAUSE_MILLIS, RESOLVE_PAUSE_MILLIS, closing);
    }

    /**
     * Commits all messages or none.
     *
     * @throws KvException if they are not known to be committed
     */
    void commit(List<Arrival> batch) throws InterruptedException {
        requireUnpaused();
        if (System.nanoTime() - refreshNanos > REFRESH_NANOS) {
            refreshNanos = System.nanoTime();
            receiptsArePrepared = false;
        }
        List<Message> messages = new ArrayList<>();
        for (Arrival arrival : batch) {
            if (arrival.fingerprint().isEmpty()) {
                messages.add(arrival.message());
            } else {
                prepareReceipts();
                messages.addAll(receipts.messagesFor(arrival));
            }
        }
        try {
            send(messages);
        } catch (QueueNotFoundException missing) {
            receiptsArePrepared = false;
            throw missing;
        } catch (PermissionDeniedException denied) {
            // The receipt queue may have been unusable only because of the same refusal.
            receiptsArePrepared &= receipts.problem().isEmpty();
            throw denied;
        }
    }

    /**
     * The operator may still discard a paused restore, and with it the only copy of a message. Only a restore begins a
     * pause, so one answer holds for a whole history.
     */
    private void requireUnpaused() {
        long changes = db.historyChanges();
        if (changes != unpausedAt && db.admin().history().acceptance() == History.Acceptance.PAUSED) {
            throw new UnavailableException(
                    "it is paused after a restore, until 'kvctl restore accept'", List.of(), null);
        }
        unpausedAt = changes;
    }

    private void prepareReceipts() {
        if (!receiptsArePrepared) {
            receipts.prepare();
            receiptsArePrepared = true;
            receipts.problem().ifPresent(monitor::messageProblem);
        }
    }

    private void send(List<Message> messages) throws InterruptedException {
        try {
            db.txn(Txn.of(messages.toArray(Op[]::new)));
        } catch (OutcomeUnknownException unknown) {
            Resolution resolution = resolve(unknown);
            if (resolution.rejection().isPresent()) {
                throw resolution.rejection().get();
            } else if (resolution.outcome() != Outcome.APPLIED) {
                throw unknown;
            }
        }
    }

    /** Determines the outcome of a commit, because resending blindly would duplicate the messages that have no ID. */
    private Resolution resolve(OutcomeUnknownException unknown) throws InterruptedException {
        long begunNanos = System.nanoTime();
        while (System.nanoTime() - begunNanos < RESOLVE_NANOS_MAX) {
            try {
                return db.resolve(unknown.id());
            } catch (OutcomeUnknownException | UnavailableException unresolved) {
                monitor.blocked(Obstacle.CLUSTER, "the cluster takes no messages: " + unresolved.getMessage());
                resolvePauses.pause();
            }
        }
        db.abandon(unknown.id());
        throw unknown;
    }

    /** See {@link Receipts#isCopy}. */
    boolean isCopy(Arrival arrival, DuplicateMessageException refusal) {
        return receipts.isCopy(arrival, refusal);
    }

    /** Whether the message, which was refused in a commit of its own, would not fit even if the queue were empty. */
    boolean neverFits(Message message, QueueFullException refusal) {
        boolean limitIsBytes = refusal.detail().kind() == ErrorDetail.Kind.QUEUE_BYTES;
        return refusal.queue().equals(queue) && limitIsBytes && bytesMax(message) > refusal.limit();
    }

    /** An upper bound of the bytes that the message occupies in the queue. */
    private static long bytesMax(Message message) {
        long bytes = (long) message.body().length() + OVERHEAD_BYTES_MAX;
        bytes += bytes(message.queue()) + bytes(message.messageId()) + bytes(message.routingKey());
        for (Map.Entry<String, String> header : message.headers().entrySet()) {
            bytes += bytes(header.getKey()) + bytes(header.getValue());
        }
        return bytes;
    }

    /** With room for the field's tag and length, and those of the enclosing header. */
    private static int bytes(String text) {
        return text.getBytes(UTF_8).length + 6;
    }
}
