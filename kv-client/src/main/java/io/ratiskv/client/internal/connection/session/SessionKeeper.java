package io.ratiskv.client.internal.connection.session;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.SessionFencedException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.codec.Responses;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.Renewals;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each write the request id that makes its retries idempotent, and maintains the session that this requires. It
 * opens the session with the first write, queues writes while the session's window is full, and never lets the cluster
 * discard a response that the caller has not received.
 *
 * <p>The cluster also limits the bytes of a session's responses, which the client cannot foresee. A write that it
 * refuses for that reason gives up its sequence, which would keep later responses from being confirmed, and returns to
 * its place in the queue. The number of writes in flight then grows again from one.
 *
 * <p>The queue is bounded by the client's calls in flight, and each write waits at most until its deadline.
 *
 * <p>Thread: network.
 */
public final class SessionKeeper {
    private static final int FORMER_MAX = 16;

    private final String identity;
    private final boolean hasStableIdentity;
    private final SessionOpener opener;
    private final UnresolvedWrites unresolved;
    private final Supplier<UnknownOutcomeResolver> resolver;
    private final ResponseConfirmer confirmer;
    private final Network network;
    private final NavigableSet<Write> waiting =
            new TreeSet<>(Comparator.<Write>comparingInt(write -> write.rank).thenComparingLong(write -> write.number));
    /** Writes that wait for storage space, without blocking other writes. */
    private final Set<Write> postponed = new LinkedHashSet<>();

    private final List<Visitor> visitors = new ArrayList<>();

    /** For each watch that writes wait for, the number of the first such write. Ascending. */
    private final Deque<Long> holds = new ArrayDeque<>();
    /** The sessions of the histories that the client has left, oldest first. */
    private final Deque<Session> former = new ArrayDeque<>();

    private @Nullable Session session;
    private @Nullable Supplier<KvException> refusal;
    private @Nullable Failure ended;
    private boolean fenced;
    private boolean takeover;
    // A new incarnation was requested. From then on the old one may be fenced, whether or not a response arrives.
    private boolean renewed;
    private int inFlight;
    private long submitted;
    /** Falls with each refusal for lack of room, and rises with each write that ends, until no write is waiting. */
    private long inFlightMax = Integer.MAX_VALUE;

    /** The last refusal for lack of room, while writes are waiting. */
    private @Nullable Failure windowFull;

    private int backoffs;
    private boolean backingOff;
    private boolean pumping;
    private boolean pumpAgain;

    /** An operation other than a write that needs an open session. */
    private record Visitor(long deadlineNanos, Consumer<Session> action, Consumer<Failure> failed) {}

    public SessionKeeper(
            String identity,
            boolean hasStableIdentity,
            SessionOpener opener,
            UnresolvedWrites unresolved,
            Supplier<UnknownOutcomeResolver> resolver,
            Network network) {
        this.network = network;
        this.hasStableIdentity = hasStableIdentity;
        this.identity = identity;
        this.opener = opener;
        this.unresolved = unresolved;
        this.resolver = resolver;
        this.confirmer = new ResponseConfirmer(network, this::session);
    }

    boolean hasStableIdentity() {
        return hasStableIdentity;
    }

    ResponseConfirmer confirmer() {
        return confirmer;
    }

    @Nullable
    Session session() {
        return session;
    }

    /** Returns whether another client has taken over the session. */
    public boolean isFenced() {
        return fenced;
    }

    /** Drops the session, because its id may be another client's in the new history. The next write opens one. */
    public void historyChanged() {
        if (session != null) {
            if (former.size() == FORMER_MAX) {
                former.removeFirst();
            }
            former.add(session);
            session = null;
        }
        unresolved.all().forEach(unresolved::unknowable);
    }

    /** Returns whether the write was made in a history that the client has left. */
    boolean isOfFormerHistory(RequestId id) {
        boolean isOfCurrentSession = session != null && session.id() == id.sessionId();
        return former.stream()
                .anyMatch(old -> old.id() == id.sessionId()
                        && (!isOfCurrentSession
                                || (old.incarnation() == id.incarnation()
                                        && id.sequence() < old.sequences().next())));
    }

    public void submit(Write write) {
        write.number = submitted++;
        enqueue(write);
        pump();
        write.awaitUnlessSent();
    }

    /** Sends no write that is submitted from now on, except renewals, until the result is run. */
    public Runnable holdLaterWrites() {
        long first = submitted;
        holds.add(first);
        return () -> {
            holds.remove(first);
            pump();
        };
    }

    private boolean isHeld(Write write) {
        return !holds.isEmpty() && write.rank > 0 && write.number >= holds.getFirst();
    }

    /** Renewals come first. While the session lacks room, so do writes whose responses cannot be what fills it. */
    private void enqueue(Write write) {
        boolean overtakes = windowFull != null && !Requests.mayReturnValues(write.request());
        write.rank = Renewals.include(write.request()) ? 0 : overtakes ? 1 : 2;
        waiting.add(write);
    }

    /**
     * Handles a write that was not applied for lack of space. It frees its slot in the window for other writes, such as
     * deletes that free space, and is later resubmitted as a new write.
     */
    void postponed(Write write, Session through, RequestId id) {
        landed();
        through.sequences().answered(id.sequence());
        postponed.add(write);
        pump();
    }

    /** Resubmits a postponed write. */
    void resume(Write write) {
        if (postponed.remove(write)) {
            submit(write);
        }
    }

    /** Runs {@code action} once there is a session. */
    public void withSession(long deadlineNanos, Consumer<Session> action, Consumer<Failure> failed) {
        visitors.add(new Visitor(deadlineNanos, action, failed));
        pump();
    }

    /**
     * Like {@link #withSession}, but with a new incarnation, after which unapplied writes of the current one can never
     * be applied. It waits for writes in flight, and later writes wait for it.
     */
    void withNewIncarnation(long deadlineNanos, Consumer<Session> action, Consumer<Failure> failed) {
        takeover = true;
        withSession(deadlineNanos, action, failed);
    }

    /** Stops tracking a write whose outcome is no longer needed, so that the cluster may discard it. */
    public void settled(RequestId id) {
        unresolved.remove(id);
        forgettable(id);
    }

    /** Lets the cluster discard the write's response. */
    void forgettable(RequestId id) {
        release(id);
        pump();
    }

    private void release(RequestId id) {
        stored(id, StoredResponses.UNKNOWN_BYTES, true);
        if (session != null && session.id() == id.sessionId()) {
            session.sequences().answered(id.sequence());
        }
    }

    /** Records what the cluster stores for an open sequence, unless that is known already. */
    void stored(RequestId id, int bytes, boolean mayHaveChanged) {
        if (session != null
                && session.id() == id.sessionId()
                && session.sequences().isOpen(id.sequence())) {
            session.stored().add(id.sequence(), bytes, mayHaveChanged && hasStableIdentity);
        }
    }

    private void remember(RequestId id) {
        Optional<RequestId> dropped = unresolved.add(id);
        if (isOfFormerHistory(id)) {
            unresolved.unknowable(id);
        }
        dropped.ifPresent(this::release);
    }

    /**
     * Writes that fail immediately, as many expired ones do, re-enter this method. It handles them in a loop instead of
     * recursively.
     */
    private void pump() {
        pumpAgain = true;
        if (pumping) {
            return;
        }
        pumping = true;
        try {
            while (pumpAgain) {
                pumpAgain = false;
                pumpOnce();
            }
            if (waiting.isEmpty()) {
                inFlightMax = Integer.MAX_VALUE;
                windowFull = null;
            }
            confirmer.update(inFlight == 0 && waiting.isEmpty() && refusal == null);
        } finally {
            pumping = false;
        }
    }

    private void pumpOnce() {
        Session through = session;
        Supplier<KvException> reason = refusal;
        if (reason != null) {
            drain(waiting).forEach(write -> write.fail(reason.get()));
        }
        Failure end = ended;
        if (end != null) {
            List<Visitor> refused = List.copyOf(visitors);
            visitors.clear();
            refused.forEach(visitor -> visitor.failed().accept(end));
            return;
        }
        if (takeover && inFlight > 0) {
            return;
        }
        if (through == null || takeover) {
            open();
            return;
        }
        if (!visitors.isEmpty()) {
            List<Visitor> ready = List.copyOf(visitors);
            visitors.clear();
            ready.forEach(visitor -> visitor.action().accept(through));
        }
        sendWaiting(through);
    }

    private void sendWaiting(Session through) {
        while (!waiting.isEmpty()
                && isCurrent(through)
                && !takeover
                && !isHeld(waiting.first())
                && through.hasCapacity()
                && inFlight < inFlightMax) {
            Write write = waiting.first();
            waiting.remove(write);
            if (!write.isOver()) {
                inFlight++;
                long sequence = through.sequences().allocate();
                write.send(through, new RequestId(identity, through.id(), through.incarnation(), sequence));
            }
        }
        // An unresolved write keeps all later responses from being confirmed. The other half of the window remains for
        // the writes that continue while the oldest one is resolved.
        if ((through.sequences().retained() >= through.window() / 2 || hasFilled(through))
                && unresolved.oldestHeld(through).isPresent()) {
            resolver.get().settleOldest();
        }
    }

    /** Whether the session has reached its own limit, and not one that it shares with others. */
    private boolean hasFilled(Session through) {
        Failure full = windowFull;
        return full != null && full.error() != null && full.error().getLimit() <= through.window();
    }

    private boolean isCurrent(Session other) {
        // The windows are compared, because a session of a former history may have the same numbers.
        return session != null && session.sequences() == other.sequences();
    }

    private void open() {
        // Checked first, because this runs for every write and thousands may be waiting.
        if (opener.isAsking()) {
            return;
        }
        waiting.removeIf(Write::isOver);
        if (waiting.isEmpty() && visitors.isEmpty()) {
            return;
        }
        long latest = 0;
        long now = network.nanoTime();
        for (Write write : waiting) {
            latest = Math.max(latest, write.deadlineNanos() - now);
        }
        for (Visitor visitor : visitors) {
            latest = Math.max(latest, visitor.deadlineNanos() - now);
        }
        if (latest == 0) {
            return;
        }
        if (takeover && !renewed) {
            opener.renew();
            renewed = true;
        }
        opener.ask(now + latest, this::opened, this::notOpened);
    }

    private void opened(OpenSessionResponse response) {
        Session before = session;
        long first = Session.firstSequence(response.getIncarnation(), response.getNextSequence());
        for (Session old : former) {
            if (old.id() == response.getSessionId() && old.incarnation() == response.getIncarnation()) {
                // No two writes may have the same request id.
                first = Math.max(first, old.sequences().next());
            }
        }
        if (before == null) {
            // These writes of an earlier run were applied, but their responses were never confirmed.
            for (long sequence : response.getUnconfirmedList()) {
                if (!SequenceWindow.isOfConfirmations(sequence)) {
                    remember(new RequestId(
                            identity, response.getSessionId(), Session.incarnationOf(sequence), sequence));
                }
            }
        }
        int window = response.getWindow() > 0 ? response.getWindow() : Session.WINDOW_DEFAULT;
        StoredResponses stored = new StoredResponses();
        if (before != null && before.id() == response.getSessionId()) {
            first = Math.max(first, before.sequences().next());
            stored = before.stored();
        }
        SequenceWindow sequences = new SequenceWindow(first, unresolved.sequencesOf(response.getSessionId()));
        session = new Session(
                response.getSessionId(),
                response.getIncarnation(),
                window,
                response.getNextSequence(),
                sequences,
                stored);
        takeover = false;
        renewed = false;
        pump();
    }

    private void notOpened(Failure failure) {
        boolean fatal = failure.isFinal() || (failure.own() != null && !Refusals.isOfTokenSupplier(failure.own()));
        long now = network.nanoTime();
        // Only expired operations fail. Others may have joined since, with later deadlines.
        List<Visitor> ended = visitors.stream()
                .filter(visitor -> fatal || visitor.deadlineNanos() - now <= 0)
                .toList();
        visitors.removeAll(ended);
        takeover &= renewed || !visitors.isEmpty();
        ended.forEach(visitor -> visitor.failed().accept(failure));
        if (fatal) {
            drain(waiting).forEach(write -> write.fail(Errors.ofRead(failure)));
        }
        pump();
    }

    /** Fails a write whose deadline expired before it was sent. */
    void expired(Write write) {
        if (postponed.remove(write)) {
            write.failWithRefusal();
            return;
        }
        if (!waiting.remove(write)) {
            return;
        }
        if (session != null && isHeld(write)) {
            write.fail(new UnavailableException(
                    "no member has started the watch of an earlier subscriber within the deadline", List.of(), null));
        } else if (session != null && !takeover && session.hasCapacity() && windowFull != null) {
            write.fail(Errors.ofRead(windowFull));
        } else if (session != null && !takeover) {
            write.fail(new OverloadedException(
                    "the session's window of " + session.window() + " outstanding writes is full"
                            + unresolved
                                    .oldest()
                                    .map(id -> "; the oldest write with an unknown outcome is " + id)
                                    .orElse(""),
                    Duration.ZERO,
                    List.of(),
                    null));
        } else {
            write.fail(notOpenedInTime(write.deadlineNanos()));
        }
    }

    /** Returns the failure of an operation whose deadline has expired while it waited for the session. */
    public KvException notOpenedInTime(long deadlineNanos) {
        KvException noToken = opener.supplierFailure();
        boolean isAborted = deadlineNanos - network.nanoTime() > 0;
        if (noToken != null && !isAborted) {
            return noToken;
        }
        String what = session == null ? "no session could be opened" : "the session could not be taken over";
        List<UnavailableException.Tried> tried = opener.tried();
        return new UnavailableException(what + " within the deadline" + Errors.listTried(tried), tried, null);
    }

    void answered(Write write, Session through, RequestId id, Response response) {
        landed();
        backoffs = 0;
        through.stored().confirmed(write.confirmsBelow);
        stored(id, response.getSerializedSize(), hasStableIdentity && Responses.mayHaveChanged(response));
        through.sequences().answered(id.sequence());
        try {
            write.succeed(Responses.write(response));
        } catch (KvException unreadable) {
            write.fail(unreadable);
        }
        pump();
    }

    void failed(Write write, Session through, RequestId id, Failure failure) {
        landed();
        ErrorCode code =
                failure.isFinal() && failure.error() != null ? failure.error().getCode() : null;
        if (code == ErrorCode.SESSION_NOT_FOUND) {
            expiredSession(write, through, id, failure);
        } else if (code == ErrorCode.SESSION_WINDOW_FULL) {
            noRoom(write, through, id, failure);
        } else {
            KvException reason =
                    write.readsOnly() ? Errors.ofRead(failure.withoutEffect()) : Errors.ofWrite(failure, id);
            if (code == ErrorCode.SESSION_FENCED && isCurrent(through)) {
                fenced = true;
                refusal = () ->
                        new SessionFencedException(String.valueOf(reason.getMessage()), Outcome.NOT_APPLIED, null);
            }
            if (reason.outcome() == Outcome.UNKNOWN && !write.isOptional()) {
                remember(id);
            } else {
                if (failure.maybeApplied() && write.readsOnly()) {
                    stored(id, StoredResponses.UNKNOWN_BYTES, false);
                }
                through.sequences().answered(id.sequence());
            }
            write.fail(reason);
        }
        pump();
    }

    private void landed() {
        inFlight--;
        inFlightMax++;
    }

    /**
     * Returns whether a write that was refused for lack of room must give up its sequence, instead of being retried
     * with it. If it may have been applied, that costs a new incarnation, and is done only if nothing else helps.
     */
    boolean needsSequenceBack(Session through, RequestId id, boolean maybeApplied) {
        return maybeApplied
                ? takeover
                        || through.sequences().blocksLater(id.sequence())
                        || unresolved.oldestHeld(through).isPresent()
                : through.sequences().retained() > 1 || !waiting.isEmpty();
    }

    private void noRoom(Write write, Session through, RequestId id, Failure failure) {
        Failure full = new Failure(
                "the cluster has no room for the response", failure.error(), false, false, failure.tried(), null);
        boolean isFirst = windowFull == null;
        windowFull = full;
        if (isFirst) {
            drain(waiting).forEach(this::enqueue);
        }
        write.refused(full);
        inFlightMax = inFlight;
        if (!backingOff) {
            backingOff = true;
            network.thread().after(network.policy().backOffNanos(backoffs++, 0), () -> {
                backingOff = false;
                inFlightMax = Math.max(inFlightMax, inFlight + 1L);
                pump();
            });
        }
        if (failure.maybeApplied() && !write.readsOnly()) {
            requeueOnceFenced(write, id, failure);
        } else {
            through.sequences().answered(id.sequence());
            requeue(write);
        }
    }

    /** An earlier attempt may still arrive. Resolving finds its response, or makes sure that it will be refused. */
    private void requeueOnceFenced(Write write, RequestId id, Failure failure) {
        remember(id);
        unresolved.running.add(id);
        Call<Resolution> call = new Call<>();
        write.awaits(call);
        call.whenComplete((found, unresolvable) -> {
            unresolved.running.remove(id);
            if (found == null || found.outcome() == Outcome.UNKNOWN) {
                write.fail(Errors.ofWrite(failure, id));
            } else if (found.answer().isPresent()) {
                write.succeed(found.answer().get());
            } else {
                found.rejection().ifPresentOrElse(write::fail, () -> requeue(write));
                pump();
            }
        });
        resolver.get().resolve(id, write.deadlineNanos(), call);
    }

    /** Sends a write again, with a new request id and before the writes that were submitted after it. */
    private void requeue(Write write) {
        enqueue(write);
        write.await();
    }

    private void expiredSession(Write write, Session through, RequestId id, Failure failure) {
        if (isCurrent(through)) {
            session = null;
        }
        if (failure.maybeApplied() && !write.readsOnly()) {
            remember(id);
            write.fail(Errors.ofWrite(failure, id));
        } else {
            // Safe to resubmit: the write is read-only, or it was rejected and can never be applied under an ended
            // session.
            requeue(write);
        }
    }

    /** The client is closing: fails writes that still wait, and those that come later. */
    public void close(KvException reason) {
        refusal = () -> reason;
        List<Write> all = List.copyOf(postponed);
        postponed.clear();
        all.forEach(write -> write.fail(reason));
        ended = new Failure(String.valueOf(reason.getMessage()), null, false, false, List.of(), reason);
        pump();
    }

    private static List<Write> drain(Set<Write> writes) {
        List<Write> all = List.copyOf(writes);
        writes.clear();
        return all;
    }
}
