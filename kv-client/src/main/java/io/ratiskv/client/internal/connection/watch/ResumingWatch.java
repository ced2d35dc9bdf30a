package io.ratiskv.client.internal.connection.watch;

import static io.ratiskv.client.internal.support.ClientLog.LOG;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.internal.codec.ErrorKind;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.routing.EndpointFailures;
import io.ratiskv.client.internal.connection.routing.HistoryPin;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WatchResponse;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a watch open across member failures, resuming it on another member at its last position. Only a permanent
 * error, the application, or closing the client ends it, and so does the deadline of a start that a caller awaits.
 *
 * <p>It moves to another member when the connection breaks, the watch is rejected temporarily, or the health checks
 * bypass the member. It also moves when the
 * member sends nothing at all for three progress intervals, does not respond to a control request for twice that time,
 * or sends nothing for this watch for twelve times that time. It does not resume until the delivered items have been
 * taken, so a hung application costs one window however often it is reconnected, and costs the members nothing.
 *
 * <p>Thread: network, except where noted.
 */
final class ResumingWatch implements WatchAttempt.Observer, WatchBuffer.Source {
    private static final long PROGRESS_DEFAULT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PROGRESS_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int PING_AFTER_PROGRESSES = 2;
    private static final int STUCK_AFTER_PROGRESSES = 12;
    private static final int WINDOW_BYTES_MAX = 64 * 1024;
    // All members of this client's cluster may be down for a while, but the watch does not wait forever once it finds
    // another cluster in their place.
    private static final int WRONG_CLUSTER_ROUNDS = 20;
    // Consumed bytes are reported at a quarter of the window, or after this time without incoming data.
    private static final long CREDIT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    // A watch whose member is silent for this long must not keep those of other members waiting for their turn.
    private static final long TURN_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    // Members audit each refusal, and a login with a password is expensive.
    private static final long SUSPENDED_PAUSE_MILLIS = 1_000;

    private final Network network;
    private final Duration deadline;
    private final Watch watch;
    private final WatchBuffer call;
    private final Consumer<ResumingWatch> gone;
    private final WatchAssembler assembler;
    private final IncompleteRevisions incomplete;
    private final long progressNanos;
    private final long creditBytes;
    private final Set<Endpoint> askedThisRound = new HashSet<>();
    private final AtomicBoolean creditDue = new AtomicBoolean();
    private final AtomicBoolean creditSoon = new AtomicBoolean();
    private volatile boolean waitsForConsumer;
    private @Nullable WatchAttempt current;
    private @Nullable Future<?> timer;
    private @Nullable Error tooMany;
    private @Nullable Long noTokenSinceNanos;
    // The leader when the member was chosen. A watch that prefers the leader moves once for each new one.
    private @Nullable Endpoint knownLeader;
    // A member failed in this round for a reason other than its watch limit, so it may accept the watch later.
    private boolean refusedOtherwise;
    private boolean wasThere;
    private boolean advanced;
    // Whether the watch is starting, or resuming after it was open.
    private boolean starting = true;
    private boolean needsTurn;
    private long resumePauseMillis;
    private boolean progressWanted;
    // The client's changes of history when the watch last had a valid position.
    private long historyChanges;
    // The newest revision that the client had seen when the current attempt began.
    private long seenBefore;
    private int silences;
    private int rounds;
    private boolean over;

    ResumingWatch(
            Network network,
            Duration deadline,
            Watch watch,
            SharedEvents events,
            IncompleteRevisions incomplete,
            WatchBuffer call,
            Consumer<ResumingWatch> gone) {
        this.incomplete = incomplete;
        this.network = network;
        this.deadline = deadline;
        this.historyChanges = network.members().history().changes();
        this.watch = watch;
        this.call = call;
        this.gone = gone;
        this.assembler = new WatchAssembler(watch, new DeliveredKeys(DeliveredKeys.KEYS_MAX), events);
        this.progressNanos = watch.progress().isZero()
                ? PROGRESS_DEFAULT_NANOS
                : Math.max(PROGRESS_MIN_NANOS, watch.progress().toNanos());
        int window = watch.windowBytes() == 0 ? WINDOW_BYTES_MAX : Math.min(watch.windowBytes(), WINDOW_BYTES_MAX);
        this.creditBytes = Math.max(1, window / 4);
        call.started().onGiveUp(() -> onLoop(() -> endUnlessStarted("aborted by the caller")));
    }

    void start(Duration within) {
        if (!call.started().isDone()) {
            Future<?> limit = network.thread()
                    .after(within.toNanos(), () -> endUnlessStarted("no member has started it within the deadline"));
            call.started().onEnd(() -> limit.cancel(false));
        }
        open();
    }

    private void endUnlessStarted(String reason) {
        if (call.started().isDone()) {
            return;
        }
        EndpointFailures failures = network.members().failures();
        KvException noToken = failures.supplierFailure(Route.ANY);
        KvException known = noToken != null ? noToken : failures.onlyWrongClusters(Route.ANY);
        List<UnavailableException.Tried> tried = new ArrayList<>();
        failures.forEachLast(Route.ANY, tried::add);
        String message = "the watch was not opened: " + reason + Errors.listTried(tried);
        end(known != null ? known : new UnavailableException(message, tried, null));
    }

    /** Ends the watch; nothing more is delivered. */
    void end(KvException reason) {
        finish();
        call.endNow(reason);
    }

    private void refuse(KvException reason) {
        finish();
        call.endAfterwards(reason);
    }

    private void finish() {
        if (!over) {
            over = true;
            cancelTimer();
            if (current != null) {
                current.abandon();
                current = null;
            }
            cut();
            gone.accept(this);
        }
    }

    private void open() {
        // A watch that cannot be opened must not keep the others waiting.
        incomplete.remove(this);
        attempt();
    }

    private void attempt() {
        if (over) {
            return;
        }
        HistoryPin history = network.members().history();
        if (history.repeatsRevisionsOf(historyChanges) && !assembler.restart()) {
            refuse(compacted("the watch's revision belongs to a history that has ended: the cluster was rebuilt", 1));
            return;
        }
        historyChanges = history.changes();
        seenBefore = history.newestRevision();
        Route route = watch.prefersLeader() ? Route.NEAREST_OR_LEADER : Route.NEAREST;
        Endpoint endpoint =
                starting && !watch.prefersLeader() ? network.members().draw(askedThisRound) : null;
        if (endpoint == null) {
            endpoint = network.members().choose(route, askedThisRound);
        }
        if (endpoint == null && starting) {
            // No untried member is left, so all are eligible again, including the one that was lost.
            askedThisRound.clear();
            endpoint = network.members().choose(route, askedThisRound);
        }
        knownLeader = network.members().leader().leader();
        starting = false;
        if (endpoint == null) {
            noneLeft();
            return;
        }
        askedThisRound.add(endpoint);
        long timeout = network.policy().attemptNanos(network.members().isLastResort(endpoint) ? 0 : silences);
        WatchAttempt attempt = new WatchAttempt(
                network.members().connection(endpoint),
                assembler.request(),
                (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeout)),
                this);
        current = attempt;
        advanced = false;
        attempt.start();
        network.members().checks().monitor(attempt.connection());
        wakeIn(timeout, () -> notOpened(attempt));
    }

    /** A caller that has chosen to fail needs no advice. */
    private CompactedException compacted(String reason, long oldestRevision) {
        String advice = watch.resetsWhenCompacted().isPresent()
                ? ""
                : ". The watch has ended, because it would miss changes. To receive the current state instead, use"
                        + " fromSnapshot() or resettingWhenCompacted(), and handle WatchItem.Reset";
        return new CompactedException(reason + advice, oldestRevision, null);
    }

    /** Ends the watch, and returns false, if the member's newest revision shows that the cluster has lost writes. */
    private boolean accepts(WatchAttempt attempt, long revision, long expected) {
        HistoryPin history = network.members().history();
        if (history.accepts(attempt.connection(), revision, historyChanges == history.changes() ? expected : 0)) {
            return true;
        }
        finish();
        call.endAfterwards(history.refuseFromNowOn(revision, Outcome.NOT_APPLIED));
        return false;
    }

    private void noneLeft() {
        KvException permanentError = network.members().failures().permanentError(Route.ANY);
        Error full = tooMany;
        if (permanentError == null && rounds >= WRONG_CLUSTER_ROUNDS) {
            permanentError = network.members().failures().onlyWrongClusters(Route.ANY);
        }
        KvException credentials = network.members().failures().refusedCredentials();
        if (permanentError != null && !outlasts(permanentError) && !awaitsToken(permanentError)) {
            refuse(permanentError);
        } else if (full != null && !refusedOtherwise && !wasThere) {
            refuse(new LimitReachedException(Errors.sentence(full), full.getLimit(), null));
        } else if (credentials != null && outlasts(credentials) && (wasThere || permanentError != null)) {
            // An established watch also reports the refusal if some members are merely unreachable.
            suspend(credentials);
            backOff(permanentError == null ? 0 : SUSPENDED_PAUSE_MILLIS);
        } else {
            backOff(0);
        }
    }

    /** Like a call, a watch retries a failing supplier for the client's deadline. */
    private boolean awaitsToken(KvException refusal) {
        if (!Refusals.isOfTokenSupplier(refusal)) {
            return false;
        }
        if (noTokenSinceNanos == null) {
            noTokenSinceNanos = network.nanoTime();
        }
        return network.nanoTime() - noTokenSinceNanos < deadline.toNanos();
    }

    /** Expired certificates get replaced, so every established watch outlasts those. */
    private boolean outlasts(KvException refusal) {
        return (watch.resumesWhenDenied() && call.started().isDone())
                ? Refusals.isOfAccess(refusal)
                : (refusal instanceof TlsException && wasThere);
    }

    private void suspend(KvException reason) {
        if (call.trouble().isEmpty()) {
            WatchRequest remainder = assembler.request();
            boolean missesChanges = remainder.getStartRevision() == 0 && !remainder.getSnapshot();
            LOG.log(
                    Level.WARNING,
                    "The watch ''{0}'' is suspended, and resumes when access is restored{1}: {2}",
                    watch.name(),
                    missesChanges ? ". It has not begun, so it will not receive the changes made until then" : "",
                    reason.getMessage());
        }
        call.setTrouble(reason);
        // That mark follows the missed changes, and ends the suspension.
        progressWanted = true;
    }

    private void backOff(long retryAfterMs) {
        askedThisRound.clear();
        tooMany = null;
        refusedOtherwise = false;
        wakeIn(network.policy().backOffNanos(rounds++, retryAfterMs), this::open);
    }

    private void wakeIn(long nanos, Runnable action) {
        cancelTimer();
        timer = network.thread().after(nanos, action);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void notOpened(WatchAttempt attempt) {
        silences++;
        network.members().checks().doubt(attempt.connection());
        refusedOtherwise = true;
        attempt.overdue();
        attempt.abandon();
        current = null;
        open();
    }

    @Override
    public void received(WatchAttempt attempt, WatchResponse frame) {
        if (attempt != current) {
            return;
        }
        boolean isNewest = frame.getKind() == WatchResponse.Kind.CREATED && attempt.startsNow();
        if (!accepts(attempt, frame.getRevision(), isNewest ? seenBefore : 0)) {
            return;
        }
        List<WatchItem> items;
        try {
            items = assembler.items(frame);
        } catch (OutOfOrderException untrue) {
            attempt.abandon();
            broken(attempt);
            return;
        }
        if (frame.getKind() == WatchResponse.Kind.CREATED) {
            opened(attempt);
        }
        long bytes = frame.getSerializedSize();
        for (int i = 0; i < items.size(); i++) {
            boolean last = i == items.size() - 1;
            advanced |= !(items.get(i) instanceof WatchItem.Progress);
            // The last item accounts for the frame's bytes.
            long now = call.offer(items.get(i), last ? bytes : 0, attempt);
            if (now > 0) {
                consumed(attempt, now);
            }
        }
        if (items.isEmpty()) {
            consumed(attempt, bytes);
        }
        if (frame.getKind() == WatchResponse.Kind.PROGRESS) {
            progressWanted = false;
            if (call.trouble().isPresent()) {
                LOG.log(Level.INFO, "The watch ''{0}'' has resumed.", watch.name());
                call.setTrouble(null);
            }
        }
        if (frame.getKind() != WatchResponse.Kind.CREATED && !incomplete.update(this, assembler.fragmentBytes())) {
            attempt.abandon();
            needsTurn = true;
            resumeLater();
        } else if (watch.prefersLeader()
                && assembler.fragmentBytes() == 0
                && hasNewLeaderOtherThan(attempt.endpoint())) {
            attempt.abandon();
            resumeLater();
        }
    }

    private boolean hasNewLeaderOtherThan(Endpoint serving) {
        Endpoint leader = network.members().leader().leader();
        return leader != null && !leader.equals(knownLeader) && !leader.equals(serving);
    }

    private void cut() {
        assembler.cut();
        incomplete.remove(this);
    }

    /** Resumes a watch that had to discard an incomplete revision. */
    void takeTurn() {
        wakeIn(0, this::attempt);
        checkTurnLater();
    }

    private void checkTurnLater() {
        network.thread().after(TURN_SILENCE_NANOS, this::checkTurn);
    }

    private void checkTurn() {
        if (current == null || current.idleNanos() > TURN_SILENCE_NANOS) {
            incomplete.endTurn(this);
        } else if (incomplete.hasTurn(this)) {
            checkTurnLater();
        }
    }

    private void opened(WatchAttempt attempt) {
        wasThere = true;
        call.started().complete(true);
        noTokenSinceNanos = null;
        silences = 0;
        askedThisRound.clear();
        if (progressWanted) {
            attempt.requestProgress();
        }
        wakeIn(progressNanos * PING_AFTER_PROGRESSES, () -> watchOver(attempt));
    }

    /** Checks that the member is still responsive. */
    private void watchOver(WatchAttempt attempt) {
        if (attempt != current) {
            return;
        }
        long due = progressNanos * PING_AFTER_PROGRESSES - attempt.silentNanos();
        if (attempt.isPinged()) {
            attempt.overdue();
            attempt.abandon();
            broken(attempt);
        } else if (isStuck(attempt)) {
            attempt.abandon();
            broken(attempt);
        } else if (due > 0) {
            wakeIn(due, () -> watchOver(attempt));
        } else {
            attempt.ping();
            wakeIn(progressNanos, () -> watchOver(attempt));
        }
    }

    /** While a control request is outstanding, no consumed bytes are reported, so only progress marks would arrive. */
    private boolean isStuck(WatchAttempt attempt) {
        long answerNanosMax =
                Math.max(progressNanos * PING_AFTER_PROGRESSES, network.policy().attemptNanos(0));
        return attempt.unansweredNanos() > answerNanosMax
                || (attempt.idleNanos() > progressNanos * STUCK_AFTER_PROGRESSES && call.isDrained());
    }

    @Override
    public void refused(WatchAttempt attempt, Error error) {
        if (attempt != current) {
            return;
        }
        if (error.getCode() == ErrorCode.FUTURE_REVISION && !accepts(attempt, error.getRevision(), seenBefore)) {
            return;
        }
        ErrorKind kind = ErrorKind.of(error.getCode());
        if (kind.isLastWord()) {
            current = null;
            KvException reason = error.getCode() == ErrorCode.COMPACTED
                    ? compacted(Errors.sentence(error), error.getRevision()).initDetail(Errors.detail(error))
                    : Errors.decided(error, false, null);
            if (outlasts(reason)) {
                suspend(reason);
                askedThisRound.clear();
                resumePauseMillis = SUSPENDED_PAUSE_MILLIS;
                resumeLater();
            } else {
                refuse(reason);
            }
            return;
        }
        if (ErrorKind.isOfOneMember(error.getCode())) {
            network.members().checks().doubt(attempt.connection());
        }
        if (error.getCode() == ErrorCode.TOO_MANY_WATCHES) {
            tooMany = error;
        } else {
            refusedOtherwise = true;
        }
        if (attempt.isCreated()) {
            broken(attempt);
        } else if (error.getRetryAfterMs() > 0 && !ErrorKind.isOfOneMember(error.getCode())) {
            current = null;
            cut();
            backOff(error.getRetryAfterMs());
        } else {
            current = null;
            open();
        }
    }

    @Override
    public void refused(WatchAttempt attempt, KvException reason) {
        if (attempt == current) {
            current = null;
            refuse(reason);
        }
    }

    @Override
    public void lost(WatchAttempt attempt, String reason) {
        if (attempt != current) {
            return;
        }
        if (attempt.isCreated()) {
            broken(attempt);
        } else {
            refusedOtherwise = true;
            current = null;
            open();
        }
    }

    /**
     * Resumes on another member after a short delay, so that the watches of a lost member do not all arrive together.
     */
    private void broken(WatchAttempt attempt) {
        askedThisRound.clear();
        askedThisRound.add(attempt.endpoint());
        rounds = advanced ? 0 : rounds + 1;
        resumeLater();
    }

    private void resumeLater() {
        current = null;
        cancelTimer();
        cut();
        starting = true;
        waitsForConsumer = true;
        resumeIfTaken();
    }

    private void resumeIfTaken() {
        if (!over && waitsForConsumer && call.isDrained()) {
            waitsForConsumer = false;
            if (needsTurn) {
                needsTurn = false;
                incomplete.await(this);
            } else {
                wakeIn(network.policy().backOffNanos(rounds, resumePauseMillis), this::open);
                resumePauseMillis = 0;
            }
        }
    }

    /** Any thread. */
    @Override
    public void consumed(WatchAttempt from, long bytes) {
        long due = from.consumed(bytes);
        if (due >= creditBytes || waitsForConsumer) {
            if (creditDue.compareAndSet(false, true)) {
                onLoop(this::returnCredit);
            }
        } else if (creditSoon.compareAndSet(false, true)) {
            onLoop(this::returnCreditSoon);
        }
    }

    private void returnCredit() {
        creditDue.set(false);
        resumeIfTaken();
        if (current != null) {
            current.returnCredit();
        }
    }

    private void returnCreditSoon() {
        network.thread().after(CREDIT_PAUSE_NANOS, this::returnCreditIfPaused);
    }

    /** A member with a smaller window than expected waits for this credit, because the quarter is never reached. */
    private void returnCreditIfPaused() {
        WatchAttempt attempt = current;
        if (attempt != null && attempt.idleNanos() < CREDIT_PAUSE_NANOS) {
            returnCreditSoon();
            return;
        }
        creditSoon.set(false);
        if (attempt != null) {
            attempt.returnCredit();
        }
    }

    /** Any thread. */
    @Override
    public void requestProgress() {
        onLoop(() -> {
            progressWanted = true;
            if (current != null) {
                current.requestProgress();
            }
        });
    }

    /** Any thread. */
    long lagNanos() {
        return call.lagNanos();
    }

    /** Any thread. */
    @Override
    public void close() {
        onLoop(this::finish);
    }

    private void onLoop(Runnable action) {
        try {
            network.loop().execute(action);
        } catch (RejectedExecutionException e) {
            call.endNow(new ClientClosedException("the client is closed", Outcome.NOT_APPLIED, null));
        }
    }
}
