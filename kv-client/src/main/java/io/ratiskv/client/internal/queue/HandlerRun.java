package io.ratiskv.client.internal.queue;

import static io.ratiskv.client.internal.support.ClientLog.LOG;

import io.ratiskv.client.BatchHandler;
import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.Consume;
import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.DeliveryRpcs;
import io.ratiskv.client.internal.kv.BatchRead;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.client.internal.kv.Contention;
import io.ratiskv.client.internal.support.Locks;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs a handler on one message or batch and settles it. A message is acknowledged only by the commit of a handler that
 * has returned normally and was not interrupted.
 *
 * <p>Thread: {@link #run} on the worker that created it; the other methods on any.
 */
final class HandlerRun {
    /** What the runs of one consumer share. */
    record Context(
            Cluster cluster,
            CallOptions options,
            Consume consume,
            BatchHandler handler,
            OpenConsumer consumer,
            ConsumerHealth health) {}

    /** The longest handler time. As for a handler that blocks, the end of the delivery interrupts the wait. */
    private static final Duration STAGES_WAIT_MAX = Duration.ofDays(365);

    private final Context context;
    private final OpenConsumer consumer;
    private final List<ReceivedMessage> messages;
    private final Thread worker = Thread.currentThread();
    private final AtomicBoolean givenBack = new AtomicBoolean();
    private final ReentrantLock lock = new ReentrantLock();
    /** Only the handler is interrupted: an interrupted commit would have an unknown outcome. */
    private boolean inHandler;

    private boolean interrupted;

    HandlerRun(Context context, List<ReceivedMessage> messages) {
        this.context = context;
        this.consumer = context.consumer();
        this.messages = messages;
    }

    List<ReceivedMessage> messages() {
        return messages;
    }

    boolean isOnOtherThread() {
        return worker != Thread.currentThread();
    }

    /**
     * Interrupts the handler, and prevents a commit that has not begun.
     *
     * @return whether this call has interrupted a running handler
     */
    boolean interrupt() {
        lock.lock();
        try {
            boolean interrupts = inHandler && !interrupted;
            interrupted = true;
            if (interrupts) {
                worker.interrupt();
            }
            return interrupts;
        } finally {
            lock.unlock();
        }
    }

    /** Where the handler is; empty if it has returned. */
    Optional<StackTraceElement[]> handlerStack() {
        return Locks.get(lock, () -> inHandler ? Optional.of(worker.getStackTrace()) : Optional.empty());
    }

    void run() {
        Deque<Observed> observed = new ArrayDeque<>();
        @Nullable Throwable thrown = null;
        try {
            ClientObserver observer = context.options().observer();
            if (observer != null) {
                messages.forEach(message -> observed.push(new Observed(message, observer.message(message))));
            }
            Optional<KvException> refusal = work();
            thrown = refusal.orElse(null);
            refusal.ifPresentOrElse(this::refused, this::committed);
        } catch (Throwable theirs) {
            HandlerFailure failure = new HandlerFailure(theirs);
            thrown = failure.exception();
            failed(failure);
        } finally {
            // In reverse order, because observations open nested scopes on this thread.
            for (Observed each : observed) {
                each.observation().ended(each.message().deliveries(), thrown);
            }
        }
    }

    private record Observed(ReceivedMessage message, ClientObserver.Observation observation) {}

    /** Repeats the handler after conflicts, until the delivery is revoked. Returns why the commit failed. */
    private Optional<KvException> work() throws Exception {
        try (Contention contention = new Contention(
                context.cluster(), context.handler().getClass(), System::nanoTime, LockSupport::parkNanos)) {
            return work(contention);
        }
    }

    private Optional<KvException> work(Contention contention) throws Exception {
        Cluster cluster = context.cluster();
        long waitNanos = context.options().deadline().toNanos() / 2;
        List<Range> fetched = List.of();
        while (true) {
            CallOptions options = context.options().withHistoryChanges(cluster.historyChanges());
            BufferedTransaction tx = new BufferedTransaction(
                    (wanted, optional) -> {
                        contention.beforeRead(wanted, waitNanos);
                        return new BatchRead(cluster, options, wanted, optional).await();
                    },
                    fetched);
            try {
                handle(new HandlerTransaction(tx, this::extend));
                consumer.acknowledgeIn(tx, messages);
                tx.close();
            } catch (Exception thrown) {
                Optional<CompactedException> compacted = new HandlerFailure(thrown).find(CompactedException.class);
                if (compacted.filter(tx::lostItsSnapshot).isEmpty()) {
                    throw thrown;
                }
                continue;
            } finally {
                fetched = tx.end();
            }
            try {
                contention.commit(tx.commit().orElseThrow(), options);
                return Optional.empty();
            } catch (ConflictException | CompactedException overtaken) {
                contention.beforeRetry(waitNanos);
            } catch (KvException refusal) {
                return Optional.of(refusal);
            }
        }
    }

    private void handle(HandlerTransaction tx) throws Exception {
        enterHandler();
        try {
            context.handler().handle(messages, tx);
            tx.finishReads(STAGES_WAIT_MAX);
        } finally {
            tx.end();
            leaveHandler();
        }
        if (isInterrupted() || worker.isInterrupted()) {
            // The handler may have returned early because of the interrupt, which may also be its executor's.
            throw new InterruptedException("the handler was interrupted");
        }
    }

    private void extend(Settlement extension) {
        try {
            BlockingCalls.await(
                    context.cluster().call(DeliveryRpcs.settle(consumer.extending(extension)), context.options()));
        } catch (OutcomeUnknownException unknown) {
            context.cluster().abandon(unknown.id());
            throw unknown;
        }
    }

    private void committed() {
        context.health().succeeded();
        messages.forEach(message -> consumer.forget(message.token()));
    }

    private void refused(KvException refusal) {
        if (refusal instanceof DeliveryGoneException && messages.size() == 1) {
            LOG.log(Level.WARNING, () -> this + " was taken back before its commit; nothing was committed");
            // The token that is gone may be another one that the handler has settled.
            consumer.settle(Settlement.retry(messages.get(0), Duration.ZERO, refusal.toString()));
        } else if (refusal instanceof OutcomeUnknownException unknown) {
            // If the commit was applied, there is nothing to release. Otherwise the messages are redelivered, and a
            // late copy of the commit is refused for its old tokens.
            context.cluster().abandon(unknown.id());
            Duration delay = backOff(unknown);
            messages.forEach(message -> consumer.postpone(message, delay));
        } else {
            failed(new HandlerFailure(refusal));
        }
    }

    private void failed(HandlerFailure failure) {
        if (isInterrupted() || messages.stream().noneMatch(message -> consumer.holds(message.token()))) {
            giveBack();
            return;
        }
        Optional<RetryLaterException> later = failure.find(RetryLaterException.class);
        Optional<KvException> error = failure.transientError(context.cluster().scheduler());
        if (later.isPresent()) {
            postpone(later.get().delay());
        } else if (messages.size() > 1
                && error.map(HandlerRun::dependsOnMessage).orElse(true)) {
            LOG.log(Level.WARNING, () -> this + " has failed, and is retried in halves: " + failure.reason());
            giveBack();
        } else if (error.isPresent()) {
            postpone(backOff(error.get()));
        } else {
            fail(messages.get(0), failure);
        }
    }

    /** Returns the messages that the consumer still holds to its buffer; only once, since another run may take them. */
    void giveBack() {
        if (givenBack.compareAndSet(false, true)) {
            consumer.split(messages);
        }
    }

    /** Whether other messages may succeed in spite of the error. */
    private static boolean dependsOnMessage(KvException error) {
        return error instanceof RejectedException
                || error instanceof OutOfSpaceException
                || error instanceof ProtocolMismatchException;
    }

    private Duration backOff(KvException error) {
        Duration delay = consumer.backoff(messages.get(0));
        context.health().blocked(toString(), error, delay);
        return delay;
    }

    private void postpone(Duration delay) {
        messages.forEach(message -> consumer.postpone(message, delay));
    }

    private void fail(ReceivedMessage message, HandlerFailure failure) {
        Consume consume = context.consume();
        // Below log format 9, this would delete a message in a dead-letter queue, also one that was sent there
        // directly.
        boolean dead = failure.isAnyOf(consume.notRetried())
                && message.sent().queue().equals(consume.queue())
                && !consume.queue().endsWith(".dead");
        String outcome =
                dead ? " has failed, and is not retried" : " has failed, " + message.failures() + " times before";
        consumer.settle(
                dead
                        ? Settlement.dead(message, failure.reason())
                        : Settlement.retry(message, Duration.ZERO, failure.reason()));
        context.health().failed(message.id(), this + outcome, failure);
    }

    private void enterHandler() throws InterruptedException {
        lock.lock();
        try {
            if (interrupted) {
                throw new InterruptedException("the delivery was taken back");
            }
            inHandler = true;
        } finally {
            lock.unlock();
        }
    }

    private void leaveHandler() {
        lock.lock();
        try {
            inHandler = false;
            if (interrupted) {
                // The interrupt was meant for the handler, not for the next task of this thread.
                Thread.interrupted();
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isInterrupted() {
        return Locks.get(lock, () -> interrupted);
    }

    @Override
    public String toString() {
        String first = "message " + messages.get(0).id() + " of queue "
                + context.consume().queue();
        return messages.size() == 1 ? first : "the batch of " + messages.size() + " from " + first;
    }
}
