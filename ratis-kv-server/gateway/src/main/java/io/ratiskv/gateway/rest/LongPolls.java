package io.ratiskv.gateway.rest;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Txn;
import io.ratiskv.gateway.call.Budget;
import io.ratiskv.gateway.call.Call;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code POST /v1/queues/NAME/receive}. A poll takes messages only when the queue has some, so it holds nothing
 * while it waits. Messages that cannot be written to the caller's connection are released without a failure.
 *
 * <p>A poll needs a slot to take messages, which bounds the bodies that the memory budget does not count yet. It takes
 * nothing until it has the slot, so a poll that gets none affects no message.
 *
 * <p>Thread-safe; each poll runs on the event loop of its connection.
 */
final class LongPolls {
    /** Half of the connections of a gateway, so that polls cannot keep their callers from settling. */
    static final int WAITING_MAX = 5_000;

    /** Each fetches up to 1 MiB. With the slots of range reads, they fit the heap beyond the memory budget. */
    private static final int RECEIVING_MAX = 32;

    private static final int MESSAGES_MAX = 100;
    private static final Logger LOG = LoggerFactory.getLogger(LongPolls.class);

    private final WaitingLines lines = new WaitingLines();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Budget slots;

    LongPolls() {
        // Not the slots of range reads, which must not wait for writes when there is no leader.
        this(new Budget("polls", RECEIVING_MAX));
    }

    LongPolls(Budget slots) {
        this.slots = slots;
    }

    /** Returns the number of polls that wait for messages. */
    int waiting() {
        return waiting.get();
    }

    CompletableFuture<Reply> serve(RestCall call) {
        return new Poll(call).start();
    }

    private final class Poll {
        private final Call call;
        private final AsyncKvClient db;
        private final String queue;
        private final int max;
        private final Duration wait;
        private final Duration timeout;
        /** Completes when the poll must not wait any longer. */
        private final CompletableFuture<Void> over = new CompletableFuture<>();

        private final long startNanos = System.nanoTime();
        private boolean stopped;

        Poll(RestCall request) {
            Fields json = request.body().allow("max", "wait", "timeout");
            call = request.transport();
            db = request.client();
            queue = request.text("queue");
            max = json.integer("max", 1, MESSAGES_MAX, 1);
            wait = json.seconds("wait", RestCall.WAIT_MAX);
            timeout = json.has("timeout") ? json.positiveSeconds("timeout") : Duration.ZERO;
        }

        CompletableFuture<Reply> start() {
            call.onStop(() -> {
                stopped = true;
                over.complete(null);
            });
            if (wait.isZero()) {
                over.complete(null);
            } else {
                call.afterWait(wait, () -> over.complete(null));
                call.onEnd(() -> over.complete(null));
            }
            // Its own read sees every message that was sent before, and reports a missing queue or permission at once.
            return call.resume(db.queues().awaitMessages(queue, Duration.ZERO))
                    .thenCompose(count -> count > 0 ? receive() : nothing())
                    .thenCompose(this::orWait)
                    .thenApply(this::reply);
        }

        private CompletableFuture<List<ReceivedMessage>> receive() {
            if (call.isEnded()) {
                return nothing();
            }
            // A refused poll would lose its place, so it keeps it for as long as its caller is willing to wait.
            Duration left = wait.minusNanos(System.nanoTime() - startNanos);
            return slots.run(
                    call,
                    left.compareTo(Budget.WAIT_MAX) > 0 ? left : Budget.WAIT_MAX,
                    () -> stopped ? nothing() : db.queues().receive(queue, max, timeout));
        }

        private CompletableFuture<List<ReceivedMessage>> orWait(List<ReceivedMessage> messages) {
            CompletableFuture<List<ReceivedMessage>> result = new CompletableFuture<>();
            finishOrWait(messages, result);
            return result;
        }

        /** Completes one future however many turns are lost, because a chain of futures would grow with each. */
        private void finishOrWait(List<ReceivedMessage> messages, CompletableFuture<List<ReceivedMessage>> result) {
            if (!messages.isEmpty() || over.isDone()) {
                result.complete(messages);
                return;
            }
            WaitingLines.Place place = join();
            call.resume(CompletableFuture.anyOf(place.turn(), over))
                    .whenComplete((any, failure) -> waiting.decrementAndGet())
                    .thenCompose(any -> place.turn().isDone() ? receive() : nothing())
                    .whenComplete((any, failure) -> place.leave())
                    .thenAccept(next -> finishOrWait(next, result))
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }

        private WaitingLines.Place join() {
            if (waiting.get() >= WAITING_MAX) {
                throw new Problem(ProblemType.TOO_MANY_REQUESTS, WAITING_MAX + " polls are waiting at this gateway");
            }
            WaitingLines.Place place = lines.join(call.caller().client(), db.queues(), queue, max);
            waiting.incrementAndGet();
            return place;
        }

        private Reply reply(List<ReceivedMessage> messages) {
            Reply reply = Reply.json(200, json -> json.objects("messages", messages, Messages::writeReceived));
            if (messages.isEmpty()) {
                return reply;
            }
            Txn release = Txn.of(messages.stream().map(Settlement::release).toArray(Op[]::new));
            return reply.ifUndelivered(() -> call.resume(db.txn(release)).exceptionally(failure -> {
                LOG.warn(
                        "Could not release messages of queue {}; they return after their timeout: {}",
                        queue,
                        failure.toString());
                return null;
            }));
        }
    }

    private static CompletableFuture<List<ReceivedMessage>> nothing() {
        return CompletableFuture.completedFuture(List.of());
    }
}
