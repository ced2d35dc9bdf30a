package io.ratiskv.client.internal.queue;

import static io.ratiskv.client.internal.support.ClientLog.LOG;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumerStalledException;
import io.ratiskv.client.ConsumerState;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.SessionFencedException;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.ConsumerRef;
import io.ratiskv.client.internal.cluster.Taken;
import io.ratiskv.client.internal.codec.DeliveryRpcs;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.client.internal.lease.KeptLease;
import io.ratiskv.client.internal.support.Locks;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that is registered with the cluster until it is closed. It fetches the messages that were assigned to it,
 * keeps them from timing out while they wait, and registers again under another id after losing its lease.
 *
 * <p>It suspends its intake when it is stopped, or when the application has not polled for a whole handler time. A
 * prefetch of 0 would also release the messages that are being processed. So while the application has any, it lowers
 * its prefetch to 1, which admits no further message, and only then unregisters.
 *
 * <p>Invariant: each delivery is received once, from whichever member, because tokens increase and each request starts
 * after the last one received.
 *
 * <p>Thread-safe and non-blocking. Its owner is notified on any thread, usually the network thread.
 */
final class OpenConsumer {
    /** Processes the consumer's messages. Its methods must not block. */
    interface Owner {
        /** Signals that a message may be ready, or that the consumer has ended. */
        void ready();

        /** Signals that the members have revoked a delivery that the owner has polled and not settled. */
        void revoked(long token);

        /** Why the owner makes no progress. */
        default Optional<KvException> stall() {
            return Optional.empty();
        }

        default int abandonedHandlers() {
            return 0;
        }
    }

    /** Held messages are checked ten times in each handler time, within these bounds. */
    private static final long CHECK_MIN_NANOS = Duration.ofMillis(20).toNanos();

    private static final long CHECK_MAX_NANOS = Duration.ofMillis(100).toNanos();

    /** A response with this many bytes of bodies may have left out messages that did not fit. */
    private static final long LARGE_RESPONSE_BYTES = 512 << 10;

    private static final ExponentialBackoff RETRY_BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(10), Duration.ofMillis(1_280));

    private final Cluster cluster;
    private final CallOptions options;
    private final ConsumerLease leases;
    private final Consume consume;
    private final Owner owner;
    private final ConsumerRegistration changes;
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final HeldMessages held;
    private final DeliveryExtender extender;
    /** The prefetch that the members have confirmed; 0 while a registration is in flight. */
    private int registered;

    private @Nullable KeptLease lease;
    private long id;
    /** Counts registrations. Responses to requests of earlier ones are dropped. */
    private int turn;

    private @Nullable Call<Taken> asking;
    private boolean waitsForSpace;
    private int failures;
    private @Nullable KvException trouble;
    private @Nullable KvException end;

    private boolean stopped;
    /** The application has not polled for a whole handler time. */
    private boolean idle;
    /** It has left the members because it is stopped or idle. */
    private boolean unregistered;
    /** Since when a message has been ready without a poll; null if none is. */
    private @Nullable Long readySinceNanos;

    private boolean checking;
    /** When the members last had no message that this client had not received. */
    private long caughtUpNanos = System.nanoTime();

    private boolean behind;

    OpenConsumer(Cluster cluster, CallOptions options, ConsumerLease leases, Consume consume, Owner owner) {
        this.cluster = cluster;
        this.options = options.waiting(false);
        this.leases = leases;
        this.consume = consume;
        this.owner = owner;
        this.changes = new ConsumerRegistration(cluster, this.options);
        this.held = new HeldMessages(consume);
        this.extender = new DeliveryExtender(cluster, this.options, consume, lock, held);
    }

    /** Completes when it is registered for the first time, or cannot be. */
    CompletableFuture<Boolean> open() {
        leases.join(this);
        if (end().isPresent()) {
            leases.leave(this); // Closed before it had joined.
        }
        register();
        return opened;
    }

    /** The next message; empty if none is ready. */
    Optional<ReceivedMessage> poll() {
        return pollBatch().stream().findFirst();
    }

    /**
     * Returns the next batch, whose handler time starts now; empty if none is ready. Resumes the intake of an idle
     * consumer.
     */
    List<ReceivedMessage> pollBatch() {
        boolean continues;
        boolean resumes;
        int now;
        List<ReceivedMessage> next;
        lock.lock();
        try {
            next = stopped ? List.of() : held.take(System.nanoTime());
            resumes = idle;
            idle = false;
            readySinceNanos = null;
            continues = waitsForSpace && !held.isFull();
            waitsForSpace &= !continues;
            now = turn;
        } finally {
            lock.unlock();
        }
        if (resumes) {
            adjustIntake();
        }
        if (continues) {
            ask(now);
        }
        return next;
    }

    /** How many polls, up to {@code max}, would return a batch or resume the intake. */
    int usefulPolls(int max) {
        return Locks.get(lock, () -> Math.max(idle ? 1 : 0, held.readyBatches(max, System.nanoTime())));
    }

    /** Takes no more messages, and releases those that were not polled. The polled ones can still be settled. */
    void stopTaking() {
        Locks.get(lock, () -> stopped = true);
        adjustIntake();
        owner.ready();
    }

    boolean isStopped() {
        return Locks.get(lock, () -> stopped || end != null);
    }

    /** The queue's handler time; 0 before the first message. */
    long handlerNanos() {
        return Locks.get(lock, held::handlerNanos);
    }

    /** Returns why the consumer has ended; empty while it may receive more messages. */
    Optional<KvException> end() {
        return Locks.get(lock, () -> Optional.ofNullable(end));
    }

    ConsumerState state() {
        Optional<KvException> atMembers = Locks.get(lock, () -> Optional.ofNullable(trouble));
        return new ConsumerState(
                consume.queue(),
                consume.name(),
                owner.abandonedHandlers(),
                atMembers.or(owner::stall).or(this::idleStall));
    }

    private Optional<KvException> idleStall() {
        return Locks.get(lock, () -> idle && unregistered && !stopped)
                ? Optional.of(new ConsumerStalledException(
                        consume.queue(),
                        "the application has not taken a message for a whole handler time, so the waiting messages"
                                + " were released. Check its executor, its handlers or its demand"))
                : Optional.empty();
    }

    /** Removes a message that is settled or whose delivery was revoked. */
    void forget(long token) {
        lock.lock();
        try {
            noteProgress(token);
            held.forget(token);
        } finally {
            lock.unlock();
        }
        adjustIntake();
    }

    /** An application that finishes a message was only busy, and will poll again. */
    private void noteProgress(long token) {
        HeldMessage message = held.find(token);
        if (message != null && message.state == HeldMessage.State.ACTIVE) {
            idle = false;
            readySinceNanos = null;
        }
    }

    boolean holds(long token) {
        return Locks.get(lock, () -> held.find(token) != null);
    }

    /** Adds the acknowledgement of each message that the transaction does not settle in another way. */
    void acknowledgeIn(BufferedTransaction tx, List<ReceivedMessage> messages) {
        Set<Long> settled = tx.settlements().stream()
                .filter(settlement -> settlement.kind() != Settlement.Kind.EXTEND)
                .map(Settlement::token)
                .collect(Collectors.toSet());
        tx.settlements().forEach(this::postponing);
        if (consume.throttled()
                && !settled.isEmpty()
                && tx.commit().orElseThrow().writes().size() == tx.settlements().size()) {
            tx.settlements().forEach(this::noteReturn);
        }
        messages.stream()
                .filter(message -> !settled.contains(message.token()))
                .forEach(message -> tx.settle(Settlement.done(message)));
    }

    /** See {@link HeldMessages#noteReturn}. */
    void noteReturn(Settlement settlement) {
        Locks.run(lock, () -> held.noteReturn(settlement, System.nanoTime()));
    }

    /** Records an extension that the caller is about to send, and returns the one to send instead. */
    Settlement extending(Settlement extension) {
        return Locks.get(lock, () -> {
            HeldMessage message = held.find(extension.token());
            if (message == null) {
                return extension;
            }
            long nanos = message.requested(
                    extension.time().toNanos(), consume.extensionLimit().toNanos(), System.nanoTime());
            return Settlement.extend(message.message, Duration.ofNanos(nanos));
        });
    }

    /**
     * Counts the settlement, if it is a postponement. Call it before sending, while the message is still held.
     */
    Settlement postponing(Settlement settlement) {
        return Locks.get(lock, () -> {
            HeldMessage message = held.find(settlement.token());
            if (message != null
                    && settlement.kind() == Settlement.Kind.RELEASE
                    && !settlement.time().isZero()) {
                held.postponements().add(message.message.id());
            }
            return settlement;
        });
    }

    /** Makes a polled message wait without a failure. */
    void postpone(ReceivedMessage message, Duration delay) {
        settle(postponing(Settlement.later(message, delay)));
    }

    /** See {@link Postponements#backoff}. */
    Duration backoff(ReceivedMessage message) {
        return Locks.get(lock, () -> held.postponements().backoff(message));
    }

    /** See {@link HeldMessages#split}. */
    void split(List<ReceivedMessage> batch) {
        Locks.run(lock, () -> held.split(batch));
        adjustIntake();
    }

    /** Settles a message, and retries that for as long as this consumer holds it. */
    void settle(Settlement settlement) {
        noteReturn(settlement);
        lock.lock();
        try {
            noteProgress(settlement.token());
            held.settle(settlement.token());
        } finally {
            lock.unlock();
        }
        settle(settlement, 0);
    }

    private void settle(Settlement settlement, int tries) {
        if (!holds(settlement.token())) {
            return;
        }
        cluster.call(DeliveryRpcs.settle(settlement), options).handle((done, failure) -> {
            if (failure instanceof OutcomeUnknownException unknown) {
                // The retry has the same token, so it is idempotent.
                cluster.abandon(unknown.id());
            }
            // Members close a consumer for a lost grant, but not while its credentials are being replaced.
            if ((failure instanceof KvException missed && isTransient(missed)) || Refusals.isOfAccess(failure)) {
                cluster.after(pauseNanos(tries), () -> settle(settlement, tries + 1));
            } else if (failure instanceof ProtocolMismatchException refused) {
                // Ending releases the message, whereas its timeout would count as a failure.
                warn("the consumer of queue " + consume.queue() + " ends, because it cannot settle a message: "
                        + refused);
                Locks.run(lock, () -> trouble = refused);
                end(refused);
            } else {
                forget(settlement.token());
            }
            return true;
        });
    }

    /** Brings the registration in line with the messages that the consumer wants. Costs no request if it already is. */
    private void adjustIntake() {
        Runnable step;
        lock.lock();
        try {
            boolean suspended = stopped || idle;
            if (end != null || (suspended && unregistered)) {
                return;
            } else if (suspended && held.active() == 0) {
                // Leaving earlier would turn a failure that is still in flight into a release.
                step = held.settling() == 0 ? unregister() : () -> {};
            } else if (unregistered || (registered != 0 && registered != wantedPrefetch())) {
                unregistered = false;
                registered = 0;
                step = this::register;
            } else if (suspended && registered != 0) {
                List<ReceivedMessage> unstarted = held.settleUnstarted();
                step = () -> unstarted.forEach(message -> settle(Settlement.release(message), 0));
            } else {
                return;
            }
        } finally {
            lock.unlock();
        }
        step.run();
    }

    private int wantedPrefetch() {
        return stopped || idle ? 1 : ConsumerSettings.capacity(consume);
    }

    /**
     * Called under the lock, so that no later registration overtakes it. Returns what remains to do without the lock.
     */
    private Runnable unregister() {
        Call<Taken> unwanted = asking;
        changes.leave(id, consume.queue(), lease);
        unregistered = true;
        turn++;
        asking = null;
        lease = null;
        id = 0;
        trouble = null;
        held.clear();
        return () -> {
            if (unwanted != null) {
                unwanted.giveUp();
            }
            idleStall().ifPresent(stall -> warn(stall.toString()));
        };
    }

    /** Runs periodically while messages are held. */
    private void check() {
        long now = System.nanoTime();
        boolean notifies;
        lock.lock();
        try {
            checking = false;
            notifies = held.unthrottle(now);
            if (held.readyBatches(1, now) == 0) {
                readySinceNanos = null;
            } else if (readySinceNanos == null) {
                readySinceNanos = now;
            } else if (now - readySinceNanos >= held.handlerNanos()) {
                idle = true;
            }
            scheduleCheck();
        } finally {
            lock.unlock();
        }
        adjustIntake();
        extender.check(now);
        if (notifies) {
            owner.ready();
        }
    }

    private void scheduleCheck() {
        if (!checking && !held.all().isEmpty()) {
            checking = true;
            cluster.after(Math.max(CHECK_MIN_NANOS, Math.min(CHECK_MAX_NANOS, held.handlerNanos() / 10)), this::check);
        }
    }

    /** Releases all its messages. Completes when the members have removed the consumer. */
    CompletableFuture<Boolean> close() {
        return end(new ClientClosedException("the consumer was closed", Outcome.NOT_APPLIED, null));
    }

    private CompletableFuture<Boolean> end(KvException reason) {
        Call<Taken> unwanted;
        long last;
        KeptLease on;
        lock.lock();
        try {
            if (end != null) {
                return CompletableFuture.completedFuture(false);
            }
            end = reason;
            turn++;
            unwanted = asking;
            last = id;
            on = lease;
            held.clear();
        } finally {
            lock.unlock();
        }
        opened.completeExceptionally(reason);
        if (unwanted != null) {
            unwanted.giveUp();
        }
        owner.ready();
        return changes.leave(last, consume.queue(), on).handle((left, failure) -> {
            // Not earlier: when a lease ends, members treat its consumers as crashed and their running messages as
            // failed.
            leases.leave(this);
            return true;
        });
    }

    /** Drops all messages, which go or have gone to other consumers, and registers again. */
    void leaseLost(KeptLease lost) {
        List<Long> revoked;
        long before;
        lock.lock();
        try {
            if (lease != lost || end != null) {
                return;
            }
            lease = null;
            before = id;
            id = 0;
            revoked = held.clear();
        } finally {
            lock.unlock();
        }
        revoked.forEach(owner::revoked);
        // Leases report their end on a thread that must not call the client.
        cluster.after(0, () -> {
            changes.leave(before, consume.queue(), lost);
            register();
        });
    }

    /** Starts a new registration. Registering again is harmless, and updates the prefetch. */
    private void register() {
        int now;
        Call<Taken> unwanted;
        lock.lock();
        try {
            if (end != null || unregistered) {
                return;
            }
            now = ++turn;
            registered = 0;
            unwanted = asking;
            asking = null;
            waitsForSpace = false;
        } finally {
            lock.unlock();
        }
        if (unwanted != null) {
            unwanted.giveUp();
        }
        leases.get().handle((granted, failure) -> {
            if (failure == null) {
                register(now, granted);
            } else {
                failed(now, failure, this::register);
            }
            return true;
        });
    }

    private void register(int now, KeptLease on) {
        CompletableFuture<Boolean> standing;
        int prefetch;
        lock.lock();
        try {
            if (turn != now) {
                return;
            }
            if (lease != on) {
                lease = on;
                id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
            }
            prefetch = wantedPrefetch();
            // Sent under the lock, so that a concurrent close is ordered after it.
            standing = changes.send(new ConsumerRef(
                    id, consume.queue(), on.id(), prefetch, ConsumerSettings.concurrency(consume), consume.name()));
        } finally {
            lock.unlock();
        }
        standing.handle((stands, failure) -> {
            if (failure == null) {
                Locks.get(lock, () -> registered = turn == now ? prefetch : registered);
                opened.complete(true);
                adjustIntake();
                ask(now);
            } else if (failure instanceof LeaseNotFoundException) {
                leases.lost(on);
                // If the lease was lost before this consumer registered, this is the only notification.
                leaseLost(on);
            } else {
                failed(now, failure, this::register);
            }
            return true;
        });
    }

    private void ask(int now) {
        Call<Taken> call;
        lock.lock();
        try {
            if (turn != now) {
                return;
            }
            waitsForSpace = held.isFull();
            if (waitsForSpace) {
                return;
            }
            call = cluster.call(DeliveryRpcs.take(id, held.lastToken(), held.tokens()), options);
            asking = call;
        } finally {
            lock.unlock();
        }
        call.handle((taken, failure) -> {
            if (failure == null) {
                received(now, taken);
            } else {
                failed(now, failure, () -> ask(now));
            }
            return true;
        });
    }

    private void received(int now, Taken taken) {
        List<Long> revoked;
        lock.lock();
        try {
            if (turn != now) {
                return;
            }
            long nowNanos = System.nanoTime();
            caughtUpNanos = behind ? caughtUpNanos : nowNanos;
            behind = isLarge(taken);
            revoked = held.update(taken, caughtUpNanos, nowNanos);
            scheduleCheck();
            if (!taken.isUnknown()) {
                failures = 0;
                trouble = null;
            }
        } finally {
            lock.unlock();
        }
        revoked.forEach(owner::revoked);
        adjustIntake();
        if (!taken.messages().isEmpty()) {
            owner.ready();
            if (!consume.batchWait().isZero()) {
                cluster.after(consume.batchWait().toNanos(), owner::ready);
            }
        }
        if (taken.isUnknown()) {
            // The member is behind, or the queue was deleted. Registering again is harmless.
            cluster.after(nextPauseNanos(), this::register);
        } else {
            ask(now);
        }
    }

    private static boolean isLarge(Taken taken) {
        long bytes = 0;
        for (ReceivedMessage message : taken.messages()) {
            bytes += message.body().length();
        }
        return bytes >= LARGE_RESPONSE_BYTES;
    }

    private void failed(int now, Throwable thrown, Runnable again) {
        Throwable cause = Futures.cause(thrown);
        KvException reason = cause instanceof KvException own
                ? own
                : new ServerFaultException("internal error in the client: " + cause, Outcome.UNKNOWN, null);
        if (reason instanceof OutcomeUnknownException unknown) {
            cluster.abandon(unknown.id());
        }
        boolean isNew;
        lock.lock();
        try {
            if (turn != now) {
                return;
            }
            isNew = trouble == null || trouble.getClass() != reason.getClass();
            trouble = reason;
            behind = true;
        } finally {
            lock.unlock();
        }
        // A failure of the first registration ends the consumer. Afterwards it retries until the client is closed or
        // fenced.
        if (!opened.isDone() || reason instanceof ClientClosedException || reason instanceof SessionFencedException) {
            end(reason);
        } else {
            if (isNew) {
                warn("the consumer of queue " + consume.queue() + " gets no messages, and keeps trying: " + reason);
            }
            cluster.after(nextPauseNanos(), again);
        }
    }

    /** Logs off the network thread, because log handlers may be slow. */
    private void warn(String text) {
        cluster.callbacks().execute(() -> LOG.log(Level.WARNING, text));
    }

    /** Whether the same call may succeed later. */
    static boolean isTransient(KvException failure) {
        return failure.retryable() || failure.outcome() == Outcome.UNKNOWN || Refusals.isOfTokenSupplier(failure);
    }

    private long nextPauseNanos() {
        return Locks.get(lock, () -> pauseNanos(failures++));
    }

    /** Returns the jittered backoff before a retry. */
    static long pauseNanos(int tries) {
        return RETRY_BACKOFF.equalJitterNanos(tries, ThreadLocalRandom.current());
    }
}
