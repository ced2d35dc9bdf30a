package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.UnavailableException.Tried;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.DecodedRange;
import io.ratiskv.client.internal.codec.ErrorKind;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.codec.Responses;
import io.ratiskv.client.internal.connection.routing.EndpointFailures;
import io.ratiskv.client.internal.connection.routing.HistoryPin;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.internal.connection.transport.Outgoing;
import io.ratiskv.client.internal.connection.transport.Repetitions;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.Renewals;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.WriteId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one call to member after member until one responds or the deadline passes. An attempt that times out stays open
 * while the call also tries another member, and the first response wins. A member that already has the request gets it
 * again only as {@code Repetitions} permits. The call backs off after each round over all candidates. Of several
 * attempts of a scan, only the one that is furthest ahead is kept, and the others are cancelled.
 *
 * <p>Thread: network.
 */
public final class RetryingCall {
    /** From this size on, sending a request in vain costs more than a round trip that avoids it. */
    private static final int LARGE_BYTES = 16 * 1024;

    private static final int INQUIRY_TIMEOUTS_MAX = 2;

    private final Network network;
    private Request template;
    private final Route route;
    private final long deadlineNanos;
    private final Supplier<@Nullable WriteId> writeId;
    private final ResponseSink sink;
    private final @Nullable Throttle throttle;

    /** The index of this call in {@link LiveCalls}, which maintains it; negative if it is not there. */
    int place = -1;
    /** When {@link #wake} is due. */
    long wakeNanos;

    private final TriedMembers tried = new TriedMembers();
    private final Set<Endpoint> askedThisRound = new HashSet<>();
    private final List<Attempt> open = new ArrayList<>();
    private @Nullable Attempt current;
    private @Nullable Error lastError;
    /** The client's changes of history when the request was made, and when this call began to use its session. */
    private long madeAfterChanges;

    private final long begunAfterChanges;

    /** The newest revision that the client had seen before the first attempt. */
    private long seenBefore;

    private long graceNanos;
    private long comeBackAfterMs;
    private int silences;
    private int unansweredInquiries;
    private int rounds;
    private boolean maybeApplied;
    private boolean over;
    private boolean askedAfterLoss;
    private boolean awaitedTunnel;
    private boolean optional;

    /** @param writeId called for each attempt */
    public RetryingCall(
            Network network,
            Request template,
            Route route,
            long deadlineNanos,
            Supplier<@Nullable WriteId> writeId,
            ResponseSink sink) {
        this.network = network;
        this.template = template;
        this.route = route;
        this.deadlineNanos = deadlineNanos;
        this.writeId = writeId;
        this.sink = sink;
        this.throttle = network.throttles().of(template.getBodyCase());
        this.begunAfterChanges = network.members().history().changes();
        this.madeAfterChanges = begunAfterChanges;
    }

    /** Declares that the request's revisions were read when the client had changed its history this often. */
    public RetryingCall madeAfter(long historyChanges) {
        madeAfterChanges = historyChanges;
        return this;
    }

    /** Accepts the response to an earlier attempt for this long after the deadline. */
    public RetryingCall withGrace(long nanos) {
        graceNanos = nanos;
        return this;
    }

    public RetryingCall withPriority(Rpc.Priority priority) {
        optional = priority == Rpc.Priority.OPTIONAL;
        return this;
    }

    public void start() {
        startAfter(null);
    }

    /**
     * @param refusal the error of an earlier call for the same request; it is reported unless a later response arrives
     */
    public void startAfter(@Nullable Error refusal) {
        lastError = refusal;
        seenBefore = network.members().history().newestRevision();
        network.calls().add(this);
        if (!optional) {
            network.retries().called();
        }
        next();
    }

    /**
     * Returns the last failure of each endpoint that this call tried, or that failed for earlier calls and that this
     * call had no time to try.
     */
    public List<Tried> tried() {
        TriedMembers all = tried.copy();
        network.members().failures().forEachLast(route, all::failedIfUnknown);
        for (Attempt attempt : open) {
            String sent = "sent " + attempt.ageMillis() + " ms ago, no response yet";
            all.failedIfUnknown(new Tried(attempt.endpoint().toString(), delayOf(attempt, sent)));
        }
        network.members().failures().forEachOfTunnels(all::explain);
        return all.all();
    }

    /** Ends the call now, with the outcome known so far. */
    public void end(String reason, @Nullable KvException own) {
        if (!over) {
            boolean unsure = isUnsure();
            List<Tried> known = tried();
            finish();
            countIfOverloaded(unsure, own);
            sink.failed(new Failure(reason, lastError, false, unsure, known, own));
        }
    }

    /** Counts only rejections that reach the caller: a call that succeeded on retry needed no throttling. */
    private void countIfOverloaded(boolean unsure, @Nullable KvException own) {
        Error error = lastError;
        // Not for a rate quota: the throttle would hold back deletes and acknowledgements too, which members accept.
        if (throttle != null
                && !optional
                && !unsure
                && own == null
                && error != null
                && error.getCode() == ErrorCode.OVERLOADED
                && !isRateLimited(error)) {
            throttle.refused(error.getRetryAfterMs());
        }
    }

    private void next() {
        if (over) {
            return;
        }
        if (!fitsHistory()) {
            return;
        }
        long now = network.nanoTime();
        if (deadlineNanos - now <= 0) {
            expire(now);
            return;
        }
        if (optional && (isUnsure() || (lastError != null && lastError.getCode() != ErrorCode.NOT_LEADER))) {
            end("an optional request is not retried", null);
            return;
        }
        if (lastError != null && !isUnsure() && !sink.isWorthRetrying(deadlineNanos - now)) {
            end("the deadline leaves no time to retry", null);
            return;
        }
        withdraw(Attempt::isInquiry);
        Endpoint endpoint = network.members().choose(route, askedThisRound);
        if (endpoint == null) {
            noneLeft();
            return;
        }
        askedThisRound.add(endpoint);
        Connection connection = network.members().connection(endpoint);
        // A timeout that grows at a failed member would keep the call there long after the others have a new leader.
        boolean lastResort = route.only() == null && network.members().isLastResort(endpoint);
        long timeout = lastResort ? network.policy().timeoutNanos(0, deadlineNanos - now) : timeoutNanos();
        Attempt inFlight = open.isEmpty() ? null : inFlightOn(connection, lastResort, now);
        if (inFlight == null) {
            send(new Attempt(this, connection, now, needsInquiry(endpoint)), timeout, now);
        } else {
            current = inFlight;
            inFlight.awaitAgain(now);
            wakeIn(Math.min(timeout, network.policy().attemptNanos(0)), now);
        }
    }

    private void expire(long now) {
        if (deadlineNanos + graceNanos - now > 0 && isUnsure()) {
            withdraw(attempt -> !attempt.isWritten());
            current = null;
            wakeNanos = deadlineNanos + graceNanos;
            network.calls().wakes(this);
        } else {
            EndpointFailures failures = network.members().failures();
            KvException noToken = failures.supplierFailure(route);
            end("no response within the deadline", noToken != null ? noToken : failures.onlyWrongClusters(route));
        }
    }

    private void withdraw(Predicate<Attempt> unwanted) {
        for (int i = open.size() - 1; i >= 0; i--) {
            if (unwanted.test(open.get(i))) {
                open.remove(i).withdraw();
            }
        }
    }

    /** A large write is not uploaded to a member just to be redirected, unless asking keeps it from being sent. */
    private boolean needsInquiry(Endpoint endpoint) {
        return requestBytes() >= LARGE_BYTES
                && unansweredInquiries < INQUIRY_TIMEOUTS_MAX
                && writeId.get() != null
                && network.members().count() > 1
                && !endpoint.equals(network.members().leader().leader());
    }

    /** Sends the request to the member that has responded, unless that names another as the leader. */
    void inquired(Attempt inquiry, StatusResponse status) {
        for (Member member : status.getMembersList()) {
            if (member.getId().equals(status.getLeaderId()) && !member.getId().equals(status.getMemberId())) {
                Error.Builder redirect =
                        Error.newBuilder().setCode(ErrorCode.NOT_LEADER).setMessage("the leader is " + member.getId());
                redirect.getLeaderBuilder().setClientAddress(member.getClientAddress());
                refused(inquiry, redirect.build());
                return;
            }
        }
        open.remove(inquiry);
        if (current == inquiry && fitsHistory()) {
            long now = network.nanoTime();
            send(new Attempt(this, inquiry.connection(), now, false), timeoutNanos(), now);
        }
    }

    private void send(Attempt attempt, long timeout, long now) {
        Connection connection = attempt.connection();
        open.add(attempt);
        current = attempt;
        connection.send(attempt);
        if (!attempt.isInquiry()) {
            sink.sent();
        }
        if (template.hasTake() || template.hasReservation()) {
            network.members().checks().monitor(connection);
        }
        wakeIn(timeout, now);
    }

    /**
     * Fails the call as a restored cluster would, and returns false, if it refers to a history that the client has
     * left. The new history may have a session and revisions with the same numbers.
     */
    private boolean fitsHistory() {
        HistoryPin history = network.members().history();
        if (madeAfterChanges == history.changes()) {
            return true;
        }
        if (begunAfterChanges != history.changes() && namesSession()) {
            failFinally(
                    errorOfEndedHistory(ErrorCode.SESSION_NOT_FOUND, "the session")
                            .build(),
                    null);
        } else if (history.repeatsRevisionsOf(madeAfterChanges)) {
            if (EarlierRevisions.areNamedBy(template)) {
                failFinally(
                        errorOfEndedHistory(ErrorCode.COMPACTED, "a revision in the request")
                                .setRevision(1)
                                .build(),
                        null);
            } else {
                template = EarlierRevisions.withoutMinimum(template);
            }
        }
        return !over;
    }

    private boolean namesSession() {
        return writeId.get() != null
                || template.hasCloseSession()
                || template.getResolve().getSessionId() != 0;
    }

    private static Error.Builder errorOfEndedHistory(ErrorCode code, String subject) {
        return Error.newBuilder()
                .setCode(code)
                .setMessage(subject + " belongs to a history that has ended: the cluster was restored or rebuilt");
    }

    /** Returns the open attempt that another one on this connection would only duplicate, if there is one. */
    private @Nullable Attempt inFlightOn(Connection connection, boolean lastResort, long now) {
        List<Attempt> sent = openOn(connection);
        if (sent.isEmpty()) {
            return null;
        }
        Attempt latest = sent.get(sent.size() - 1);
        boolean inTransit = !latest.isWritten() || latest.parts() > 0 || connection.isReceiving();
        return inTransit || (lastResort && connection.isSuspect()) || !tryRepeat(sent, now) ? latest : null;
    }

    private boolean tryRepeat(List<Attempt> sent, long now) {
        Attempt original = sent.get(0);
        Repetitions repetitions = original.connection().repetitions();
        if (repetitions.losesFrames() && network.retries().take()) {
            return true;
        }
        boolean affordable =
                requestBytes() < LARGE_BYTES || (sent.size() == 1 && original.ageNanos() > deadlineNanos - now);
        return affordable && repetitions.tryTest(original, original.ageNanos(), now);
    }

    private List<Attempt> openOn(Connection connection) {
        return open.stream()
                .filter(attempt -> attempt.connection() == connection)
                .toList();
    }

    /** Tells the connections whether the timeouts of this call were due to a lost frame or to slow members. */
    private void learnFrom(Attempt answered) {
        if (openOn(answered.connection()).indexOf(answered) > 0) {
            answered.connection().repetitions().overtaken();
        } else if (answered.isLate() && !template.hasTake()) {
            open.forEach(attempt -> attempt.connection().repetitions().late(answered.ageNanos(), network.nanoTime()));
        }
    }

    private void noneLeft() {
        if (awaitsTunnel()) {
            return;
        }
        KvException permanentError = network.members().failures().permanentError(route);
        if (Refusals.isOfTokenSupplier(permanentError)) {
            backOff(0);
        } else if (permanentError != null && open.isEmpty()) {
            end("no endpoint can serve the request", permanentError);
        } else if (route.only() != null && open.isEmpty()) {
            // The caller wants only this member, so its rejection is final.
            end("the member cannot serve the request", null);
        } else {
            backOff(comeBackAfterMs);
        }
    }

    /** A call that only one member can serve waits, once, for a tunnel to that member that is being opened. */
    private boolean awaitsTunnel() {
        Endpoint only = route.only();
        if (only == null || awaitedTunnel || !open.isEmpty()) {
            return false;
        }
        awaitedTunnel = network.members().afterTunnelAttempt(only, () -> {
            if (!over) {
                askAgainIfConnected(only);
                wakeIn(0);
            }
        });
        if (awaitedTunnel) {
            current = null;
            wakeIn(remainingNanos());
        }
        return awaitedTunnel;
    }

    private void askAgainIfConnected(Endpoint endpoint) {
        if (network.members().isConnected(endpoint)) {
            askedThisRound.remove(endpoint);
        }
    }

    private void backOff(long retryAfterMs) {
        long nanos = network.policy().backOffNanos(rounds++, retryAfterMs);
        if (retryAfterMs > 0 && nanos > remainingNanos() && open.isEmpty()) {
            end("the member asks for a retry after the deadline", null);
            return;
        }
        askedThisRound.clear();
        comeBackAfterMs = 0;
        current = null;
        wakeIn(nanos);
    }

    private void refusedForOverload() {
        if (open.isEmpty()) {
            end("the member is overloaded, and this client has used up its retry budget", null);
        } else {
            wakeIn(timeoutNanos());
        }
    }

    private long remainingNanos() {
        return deadlineNanos - network.nanoTime();
    }

    /** Returns how long to wait for a response before also trying another member. */
    private long timeoutNanos() {
        boolean othersLeft = route.only() == null && network.members().count() > askedThisRound.size();
        // A member may hold a long poll before it responds.
        long waits = TimeUnit.MILLISECONDS.toNanos(template.getTake().getWaitMs());
        return waits + network.policy().timeoutNanos(silences, othersLeft ? remainingNanos() : Long.MAX_VALUE);
    }

    private void wakeIn(long nanos) {
        wakeIn(nanos, network.nanoTime());
    }

    private void wakeIn(long nanos, long now) {
        wakeNanos = now + Math.max(0, Math.min(nanos, deadlineNanos - now));
        network.calls().wakes(this);
    }

    /** Called at {@link #wakeNanos}, when an attempt has timed out or the backoff has ended. */
    void wake() {
        if (over) {
            return;
        }
        Attempt silent = current;
        if (silent != null) {
            if (optional && remainingNanos() > 0 && isOnlySlow(silent)) {
                // It has no other attempt. A reservation, for example, waits in line.
                wakeIn(timeoutNanos());
                return;
            }
            silences += silent.timedOut() ? 1 : 0;
            unansweredInquiries += silent.isInquiry() && open.stream().noneMatch(Attempt::isWritten) ? 1 : 0;
            doubt(silent);
            current = null;
            overdue(silent);
        }
        next();
    }

    private void doubt(Attempt attempt) {
        if (route.only() == null) {
            network.members().checks().doubt(attempt.connection());
        }
    }

    /** Tries another member without waiting for the attempt's timeout, unless its response is arriving. */
    void bypassed(Attempt attempt) {
        if (!over && current == attempt && route.only() == null && attempt.parts() == 0) {
            current = null;
            wakeIn(0);
        }
    }

    /** The member responds to other requests, and no other member could serve this one. */
    private boolean isOnlySlow(Attempt attempt) {
        return !attempt.isMemberSilent()
                && attempt.endpoint().equals(network.members().leader().leader());
    }

    private void overdue(Attempt attempt) {
        if (isOnlySlow(attempt)) {
            // The response was lost, or is slow.
            askedThisRound.remove(attempt.endpoint());
        } else if (attempt.isMemberSilent()) {
            network.members().leader().lost(attempt.endpoint());
        }
        String silence = "no response within " + attempt.ageMillis() + " ms";
        tried.failed(attempt.endpoint(), delayOf(attempt, silence), ErrorDetail.NONE);
    }

    /** Returns why an attempt has no response, without blaming a member that is waiting for this process. */
    private static String delayOf(Attempt attempt, String ofMember) {
        return attempt.connection().isLoggingIn() ? "the login is waiting for this client's credentials" : ofMember;
    }

    private void failFinally(@Nullable Error error, @Nullable KvException own) {
        boolean unsure = isUnsure();
        finish();
        sink.failed(new Failure("refused", error, true, unsure, tried(), own));
    }

    private boolean isUnsure() {
        return maybeApplied || open.stream().anyMatch(Attempt::isWritten);
    }

    private void finish() {
        over = true;
        open.forEach(Attempt::withdraw);
        open.clear();
        network.calls().remove(this);
    }

    boolean isOver() {
        return over;
    }

    /** Whether it reads a range of keys, which may keep a member busy for long. */
    boolean isScan() {
        return !template.getRange().getRangeEnd().isEmpty();
    }

    /** The status of one member shows which history it has, and so is available from members of any. */
    boolean needsAdmission() {
        return route.only() == null || !template.hasStatus();
    }

    /** Returns whether it overtakes other requests on its connection. */
    boolean isUrgent() {
        return Renewals.include(template);
    }

    int requestBytes() {
        return template.getSerializedSize();
    }

    /** Returns the request for one attempt, with the remaining time. */
    Outgoing copy(long requestId) {
        long millis = TimeUnit.NANOSECONDS.toMillis(remainingNanos() + graceNanos);
        int deadlineMs = (int) Math.max(1, Math.min(millis, Integer.MAX_VALUE));
        return new Outgoing(requestId, deadlineMs, writeId.get(), template);
    }

    /** Records another part of the response, which restarts the attempt timeout. */
    void continued(Attempt attempt, long bytes) {
        if (bytes > network.answerBytesMax()) {
            failFinally(null, Errors.answerTooLarge(bytes, network.answerBytesMax()));
            return;
        }
        if (isScan()) {
            withdrawThoseBehind(attempt);
        }
        if (current == attempt) {
            wakeIn(timeoutNanos());
        }
    }

    /**
     * An attempt that has stalled further ahead stays open until this one overtakes it, because it may still continue.
     */
    private void withdrawThoseBehind(Attempt ahead) {
        withdraw(other -> other.parts() < ahead.parts());
        if (current == null || !open.contains(current)) {
            current = ahead;
        }
    }

    void answered(Attempt attempt, List<Response> frames, long bytes) {
        if (bytes > network.answerBytesMax()) {
            failFinally(null, Errors.answerTooLarge(bytes, network.answerBytesMax()));
            return;
        }
        if (isLeadersWork()) {
            network.members().leader().proven(attempt.endpoint());
        }
        succeeded(attempt);
        if (accepts(attempt, Responses.revision(frames.getLast()))) {
            sink.answered(frames);
        }
    }

    /** Returns whether the response could be passed on directly. Otherwise it is handled like any other. */
    boolean found(Attempt attempt, DecodedRange answer) {
        if (over || !template.hasRange() || answer.bytes() > network.answerBytesMax()) {
            return false;
        }
        succeeded(attempt);
        if (accepts(attempt, answer.results().getFirst().revision())) {
            sink.found(answer);
        }
        return true;
    }

    /** Fails the call, and returns false, if the revision of its response shows that the cluster has lost writes. */
    private boolean accepts(Attempt attempt, long revision) {
        HistoryPin history = network.members().history();
        boolean isComparable = begunAfterChanges == history.changes() && Requests.getsNewestRevision(template);
        if (history.accepts(attempt.connection(), revision, isComparable ? seenBefore : 0)) {
            return true;
        }
        Outcome outcome = template.hasRange() || Requests.readsOnly(template) ? Outcome.NOT_APPLIED : Outcome.APPLIED;
        sink.failed(new Failure("refused", null, true, false, List.of(), history.refuseFromNowOn(revision, outcome)));
        return false;
    }

    private boolean isLeadersWork() {
        return route.leaderFirst()
                && switch (template.getBodyCase()) {
                    case RANGE,
                            LEASE_TIME_TO_LIVE,
                            LEASE_LIST,
                            PROTECTED_RANGES,
                            QUEUE_LIST,
                            QUEUE_STATUS,
                            PEEK,
                            REVISION_TIMES,
                            SESSION_LIST,
                            TOPIC_LIST,
                            TAKE -> false;
                    default -> true;
                };
    }

    private boolean isRepeatedAtSameMember(Attempt attempt) {
        Attempt latest = current;
        return latest != null
                && open.contains(latest)
                && latest.isWritten()
                && latest.endpoint().equals(attempt.endpoint());
    }

    /** Handles a member's error, which is either final or a reason to retry elsewhere or later. */
    void refused(Attempt attempt, Error error) {
        open.remove(attempt);
        ErrorKind kind = ErrorKind.of(error.getCode());
        tried.failed(attempt.endpoint(), Errors.sentence(error), ErrorDetail.NONE);
        lastError = error;
        if (kind == ErrorKind.REFUSED && !maybeApplied && isRepeatedAtSameMember(attempt)) {
            return; // Failing now would leave the outcome unknown; the response to the repetition settles it.
        }
        boolean isLatest = current == attempt || open.isEmpty();
        if (kind.isLastWord()
                || (error.getCode() == ErrorCode.SESSION_WINDOW_FULL
                        && isLatest
                        && sink.endsAtFullWindow(isUnsure()))) {
            failFinally(error, null);
            return;
        }
        maybeApplied |= kind == ErrorKind.UNKNOWN;
        if (error.getCode() == ErrorCode.NOT_LEADER) {
            network.members().notLeader(attempt.endpoint(), error.getLeader());
        } else if (error.getCode() == ErrorCode.SHUTTING_DOWN || error.getCode() == ErrorCode.NO_LEADER) {
            network.members().leader().lost(attempt.endpoint());
        }
        if (ErrorKind.isOfOneMember(error.getCode())) {
            doubt(attempt);
        }
        if (error.getCode() == ErrorCode.OVERLOADED) {
            network.retries().refused(network.nanoTime());
        }
        if (optional && error.getCode() != ErrorCode.NOT_LEADER) {
            next();
            return;
        }
        if (QuotaErrors.isStorage(error.getCode(), error.getField()) && !isUnsure()) {
            end("refused by a quota", null);
            return;
        }
        if (isRateLimited(error) && open.isEmpty() && !isUnsure()) {
            retryWithinRate(error);
            return;
        }
        if (error.getCode() == ErrorCode.OUT_OF_SPACE && !isUnsure() && postponed(error)) {
            return;
        }
        if (current == attempt) {
            current = null;
            askAfter(error);
        }
    }

    private void succeeded(Attempt attempt) {
        if (silences > 0) {
            learnFrom(attempt);
        }
        open.remove(attempt);
        if (lastError != null && isRateLimited(lastError)) {
            network.retries().succeededWithinRate();
        }
        finish();
    }

    private static boolean isRateLimited(Error error) {
        return QuotaErrors.isRate(error.getCode(), error.getField());
    }

    /** A write waits outside of its session's window, which stays free for deletes and acknowledgements. */
    private void retryWithinRate(Error error) {
        if (!network.retries().take()) {
            end("refused by a quota", null);
        } else if (!postponed(error)) {
            current = null;
            backOff(error.getRetryAfterMs());
        }
    }

    /** Ends this call if its sink sends the request again later, as a new one. */
    private boolean postponed(Error error) {
        boolean postponed =
                sink.postponed(new Failure("refused", error, false, false, tried(), null), error.getRetryAfterMs());
        if (postponed) {
            finish();
        }
        return postponed;
    }

    private void askAfter(Error error) {
        ErrorCode code = error.getCode();
        if (code == ErrorCode.OVERLOADED && !isUrgent() && !network.retries().take()) {
            refusedForOverload();
        } else if (route.only() == null && ErrorKind.isOfOneMember(code)) {
            // Other members may be able to serve now, so its retry delay applies only after all have been tried.
            comeBackAfterMs = Math.max(comeBackAfterMs, error.getRetryAfterMs());
            next();
        } else if (error.getRetryAfterMs() > 0 || code == ErrorCode.OVERLOADED) {
            backOff(error.getRetryAfterMs());
        } else {
            next();
        }
    }

    /** Fails a request that exceeds a limit of the member, and so was not sent. */
    void unsendable(Attempt attempt, KvException reason) {
        open.remove(attempt);
        if (!over) {
            failFinally(null, reason);
        }
    }

    /** @param sent whether the member may have received the request */
    void lost(Attempt attempt, String reason, boolean sent) {
        open.remove(attempt);
        if (over) {
            return;
        }
        maybeApplied |= sent;
        tried.failed(attempt.endpoint(), reason, attempt.connection().failure());
        if (current == attempt) {
            current = null;
            if (route.only() != null && attempt.connection().wasWelcomed() && !askedAfterLoss) {
                // The member behind this connection may have restarted long ago.
                askedAfterLoss = true;
                askedThisRound.remove(attempt.endpoint());
            }
            // The lost connection may have been replaced: by a tunnel, or a tunnel by a direct connection.
            askAgainIfConnected(attempt.endpoint());
            next();
        }
    }
}
