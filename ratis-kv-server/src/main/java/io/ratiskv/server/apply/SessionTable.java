package io.ratiskv.server.apply;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.protocol.CloseSessionRequest;
import io.ratiskv.protocol.CloseSessionResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SessionListResponse;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.UserShares;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Makes writes idempotent by recording which have been executed, and their responses. It is replicated, and all its
 * limits are the same on every member. It is kept in memory, except for large responses, and written to the store with each entry's batch, one row
 * for each session that the entry touched.
 *
 * <p>Thread: the writer, or a holder of its lock.
 */
final class SessionTable {
    static final int SESSIONS_MAX = 100_000;

    /** The maximum bytes of stored responses over all sessions, including their overhead. */
    static final long RETAINED_BYTES_MAX = 256 * 1024 * 1024;

    /** The maximum sessions that one entry expires; later entries expire the rest. */
    static final int EXPIRED_PER_ENTRY_MAX = 256;

    static final long RETENTION_MILLIS_DEFAULT = TimeUnit.HOURS.toMillis(24);
    static final long RETENTION_MILLIS_MIN = TimeUnit.SECONDS.toMillis(1);
    static final long RETENTION_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

    private static final int LISTED_MAX = 1_000;

    /** The approximate memory overhead of a stored response. */
    private static final long ANSWER_OVERHEAD_BYTES = 128;

    private static final long SESSION_BYTES = 330;

    private final RocksStore store;
    private final NavigableMap<Long, Session> sessions;
    private final Map<Identity, Session> byIdentity = new LinkedHashMap<>();
    private final Deadlines deadlines = new Deadlines();
    private final List<Session> touched = new ArrayList<>();
    private final List<Session> gone = new ArrayList<>();
    final UserShares sessionShares = new UserShares(SESSIONS_MAX);
    final UserShares answerShares = new UserShares(RETAINED_BYTES_MAX);
    private long opened;
    private long retainedBytes;
    private long unsavedBytes;

    private SessionTable(RocksStore store, long opened) {
        this.store = store;
        this.sessions = SessionRows.load(store);
        this.opened = opened;
        for (Session session : sessions.values()) {
            byIdentity.put(Identity.of(session), session);
            deadlines.add(session);
            sessionShares.add(session.owner, 1);
            retain(session, retained(session));
        }
    }

    /** @param opened sessions ever opened */
    static SessionTable load(RocksStore store, long opened) {
        return new SessionTable(store, opened);
    }

    /** Opens a session, or takes one over; the same instance always gets the same incarnation. */
    Response open(OpenSessionRequest request, AccessCommands access, long nowMillis) {
        Session session = find(request.getIdentity(), access);
        if (session == null) {
            if (sessions.size() >= SESSIONS_MAX && !access.administers()) {
                return refusal(ErrorCode.TOO_MANY_SESSIONS, "there are too many open sessions", SESSIONS_MAX);
            }
            if (sessionShares.isFull(access.user())) {
                return refusal(
                        ErrorCode.TOO_MANY_SESSIONS, "this user has too many open sessions", sessionShares.most());
            }
            session = new Session(++opened, request.getIdentity());
            session.owner = access.user();
            sessionShares.add(session.owner, 1);
            session.begin(request.getInstance());
            sessions.put(session.id, session);
            byIdentity.put(Identity.of(session), session);
        } else {
            if (session.isPastInstance(request.getInstance())) {
                return refusal(ErrorCode.SESSION_FENCED, "a newer instance has taken the session over", 0);
            }
            deadlines.remove(session);
            if (session.instance != request.getInstance()) {
                session.takeOver(request.getInstance());
            }
        }
        session.retentionMillis = granted(request.getRetentionMs());
        session.lastUsedMillis = nowMillis;
        deadlines.add(session);
        touch(session);
        return Response.newBuilder()
                .setOpenSession(OpenSessionResponse.newBuilder()
                        .setSessionId(session.id)
                        .setIncarnation(session.incarnation)
                        .setNextSequence(session.nextSequence())
                        .setRetentionMs(session.retentionMillis)
                        .addAllUnconfirmed(session.unconfirmed())
                        .setWindow(Session.WINDOW))
                .build();
    }

    /** Ends a session. Idempotent: a session that no longer exists counts as closed. */
    Response close(CloseSessionRequest request, AccessCommands access) {
        Session session = sessions.get(request.getSessionId());
        if (session != null && !access.mayUse(session.owner)) {
            return refusal(ErrorCode.SESSION_NOT_FOUND, "the session was never opened, or has ended", 0);
        }
        if (session == null && request.getSessionId() > opened) {
            return refusal(ErrorCode.SESSION_NOT_FOUND, "the session was never opened", 0);
        }
        if (session != null && request.getIncarnation() < session.incarnation) {
            return refusal(ErrorCode.SESSION_FENCED, "a newer incarnation has taken the session over", 0);
        }
        if (session != null) {
            deadlines.remove(session);
            forget(session);
        }
        return Response.newBuilder()
                .setCloseSession(CloseSessionResponse.getDefaultInstance())
                .build();
    }

    /**
     * Decides whether a write is to be executed.
     *
     * @return null if the caller must execute it and then {@link #keep} its response. Otherwise the response: the
     *     original one, or a refusal, which is not stored so that the same write may be retried
     */
    byte @Nullable [] answerFor(WriteId write, AccessCommands access, long nowMillis) {
        Session session = sessions.get(write.getSessionId());
        if (session == null || !access.mayUse(session.owner)) {
            return refused(ErrorCode.SESSION_NOT_FOUND, "the session was never opened, or has ended", 0);
        }
        if (write.getIncarnation() > session.incarnation) {
            return Response.newBuilder()
                    .setError(Error.newBuilder()
                            .setCode(ErrorCode.INVALID_ARGUMENT)
                            .setField("write_id.incarnation")
                            .setMessage("there was no such incarnation yet"))
                    .build()
                    .toByteArray();
        }
        adopt(session, access);
        if (write.getIncarnation() == session.incarnation) {
            session.lastUsedMillis = nowMillis;
            int kept = session.answers().size();
            long freed = session.confirm(write.getOldestUnanswered());
            retain(session, -retained(freed, kept - session.answers().size()));
            touch(session);
        }
        Session.Verdict verdict = session.classify(write.getIncarnation(), write.getSequence());
        return switch (verdict) {
            case EXECUTE -> noSpace(session, access);
            case KNOWN -> knownAnswer(session, write.getSequence());
            case FENCED ->
                refused(ErrorCode.SESSION_FENCED, "a newer incarnation has taken over; the write was not applied", 0);
            case DISCARDED ->
                refused(ErrorCode.RESULT_DISCARDED, "the answer was confirmed earlier and is no longer kept", 0);
            case WINDOW_FULL -> windowFull("the session", Session.WINDOW);
        };
    }

    /** Stores the response to a write that {@link #answerFor} let through. */
    void keep(WriteId write, byte[] answer) {
        Session session = sessions.get(write.getSessionId());
        if (session == null) {
            throw new IllegalStateException("no session " + write.getSessionId());
        }
        session.keep(new StoredResponse(write.getSequence(), write.getIncarnation(), answer, StoredResponse.INLINE));
        retain(session, retained(answer.length, 1));
        unsavedBytes += answer.length;
        touch(session);
    }

    /**
     * Expires the sessions that have been idle for their retention time, earliest deadline first. Returns their ids.
     */
    List<Long> expire(long nowMillis) {
        List<Long> ended = new ArrayList<>();
        while (ended.size() < EXPIRED_PER_ENTRY_MAX) {
            Session session = deadlines.takeEnded(nowMillis, this::session);
            if (session == null) {
                break;
            }
            forget(session);
            ended.add(session.id);
        }
        return ended;
    }

    /** Log time at which the next session ends; {@code Long.MAX_VALUE} if there is none. */
    long nextDeadlineMillis() {
        return deadlines.next(this::session);
    }

    /** Ends the sessions of removed users, except the one whose command is running. Returns their ids. */
    List<Long> endOfUsers(LongPredicate areGone, long running) {
        List<Session> ended = sessions.values().stream()
                .filter(session -> session.id != running && areGone.test(session.owner))
                .toList();
        ended.forEach(session -> {
            deadlines.remove(session);
            forget(session);
        });
        return ended.stream().map(session -> session.id).toList();
    }

    /** Puts everything that changed since the last call into the batch. */
    void save(StoreBatch batch) {
        for (Session session : touched) {
            session.touched = false;
            if (sessions.containsKey(session.id)) {
                SessionRows.save(batch, session);
            }
        }
        gone.forEach(session -> SessionRows.delete(batch, session));
        touched.clear();
        gone.clear();
        unsavedBytes = 0;
    }

    /** Returns the size of the new responses that the next {@link #save} adds to its batch. */
    long unsavedBytes() {
        return unsavedBytes;
    }

    /** Looks up the outcome of a write; empty if there is no such session. */
    Optional<ResolveResponse> resolve(ResolveRequest request) {
        Session session = sessions.get(request.getSessionId());
        if (session == null) {
            return Optional.empty();
        }
        ResolveResponse.Builder response = ResolveResponse.newBuilder();
        StoredResponse kept = session.answerTo(request.getSequence());
        if (kept != null) {
            response.setState(ResolveResponse.State.ANSWERED)
                    .setAnswer(UnsafeByteOperations.unsafeWrap(SessionRows.response(store, session, kept)));
        } else if (session.classify(session.incarnation, request.getSequence()) == Session.Verdict.DISCARDED) {
            response.setState(ResolveResponse.State.CONFIRMED);
        }
        return Optional.of(response.build());
    }

    boolean isAnswered(WriteId write) {
        Session session = sessions.get(write.getSessionId());
        return session != null && session.answerTo(write.getSequence()) != null;
    }

    /** Lists the sessions that retain the most, and among equals the oldest. */
    SessionListResponse largest(int limit, Permissions permissions, long nowMillis) {
        SessionListResponse.Builder response = SessionListResponse.newBuilder();
        sessions.values().stream()
                .sorted(Comparator.comparingLong(session -> -retained(session)))
                .limit(limit > 0 ? Math.min(limit, LISTED_MAX) : LISTED_MAX)
                .forEach(session -> response.addSessionsBuilder()
                        .setId(session.id)
                        .setIdentity(session.identity)
                        .setUser(permissions.nameOf(session.owner))
                        .setResponses(session.answers().size())
                        .setResponseBytes(retained(session))
                        .setIdleMs(Math.max(0, nowMillis - session.lastUsedMillis)));
        return response.build();
    }

    int size() {
        return sessions.size();
    }

    /**
     * Large responses count too, because they are on the heap until their clients have read them. The collector can
     * round their size up to twice as much.
     */
    long heapBytes() {
        return 2 * retainedBytes + sessions.size() * SESSION_BYTES;
    }

    long retainedBytes() {
        return retainedBytes;
    }

    /** Continues the ids after the number that the function gives for the last one. */
    void moveIds(LongUnaryOperator move) {
        opened = move.applyAsLong(opened);
    }

    /** Sessions ever opened. */
    long opened() {
        return opened;
    }

    /** The user who opened a session; 0 if it has no owner or does not exist. */
    long ownerOf(long id) {
        Session session = sessions.get(id);
        return session == null ? Permissions.NOBODY : session.owner;
    }

    /** The client's own session, or else an unowned one from before there were users. */
    private @Nullable Session find(String identity, AccessCommands access) {
        Session own = byIdentity.get(new Identity(access.user(), identity));
        if (own != null) {
            return own;
        }
        Session adopted = byIdentity.get(new Identity(Permissions.NOBODY, identity));
        if (adopted == null || !access.mayUse(Permissions.NOBODY)) {
            return null;
        }
        adopt(adopted, access);
        return adopted;
    }

    /** An unowned session goes to its first user, unless that user has another session of the same identity. */
    private void adopt(Session session, AccessCommands access) {
        if (session.owner != Permissions.NOBODY || access.user() == Permissions.NOBODY) {
            return;
        }
        Identity own = new Identity(access.user(), session.identity);
        if (!byIdentity.containsKey(own)) {
            byIdentity.remove(Identity.of(session));
            // Unowned sessions were not counted in any share.
            session.owner = own.owner();
            sessionShares.add(session.owner, 1);
            answerShares.add(session.owner, retained(session));
            byIdentity.put(own, session);
            touch(session);
        }
    }

    /** Clients of different users may have the same name. */
    private record Identity(long owner, String name) {
        static Identity of(Session session) {
            return new Identity(session.owner, session.identity);
        }
    }

    private Session session(long id) {
        Session session = sessions.get(id);
        if (session == null) {
            throw new IllegalStateException("no session " + id);
        }
        return session;
    }

    private void touch(Session session) {
        if (!session.touched) {
            session.touched = true;
            touched.add(session);
        }
    }

    private void forget(Session session) {
        sessions.remove(session.id);
        byIdentity.remove(Identity.of(session));
        sessionShares.add(session.owner, -1);
        retain(session, -retained(session));
        gone.add(session);
    }

    private void retain(Session session, long bytes) {
        retainedBytes += bytes;
        answerShares.add(session.owner, bytes);
    }

    /** Returns why no further response can be stored, or null. Administrators must always be able to intervene. */
    private byte @Nullable [] noSpace(Session session, AccessCommands access) {
        if (answerShares.isFull(session.owner)) {
            return windowFull("the user's sessions together", answerShares.most());
        }
        return retainedBytes < RETAINED_BYTES_MAX || access.administers()
                ? null
                : windowFull("all sessions together", RETAINED_BYTES_MAX);
    }

    private byte[] knownAnswer(Session session, long sequence) {
        StoredResponse kept = session.answerTo(sequence);
        if (kept == null) {
            throw new IllegalStateException("no answer kept for " + sequence);
        }
        return SessionRows.response(store, session, kept);
    }

    private static byte[] windowFull(String whose, long limit) {
        return refused(
                ErrorCode.SESSION_WINDOW_FULL, whose + " has too many unconfirmed answers; nothing was done", limit);
    }

    private static byte[] refused(ErrorCode code, String message, long limit) {
        return refusal(code, message, limit).toByteArray();
    }

    private static Response refusal(ErrorCode code, String message, long limit) {
        return Response.newBuilder()
                .setError(Error.newBuilder().setCode(code).setMessage(message).setLimit(limit))
                .build();
    }

    private static long granted(long asked) {
        return asked == 0
                ? RETENTION_MILLIS_DEFAULT
                : Math.min(RETENTION_MILLIS_MAX, Math.max(RETENTION_MILLIS_MIN, asked));
    }

    private static long retained(Session session) {
        return retained(session.answerBytes(), session.answers().size());
    }

    private static long retained(long bytes, long answers) {
        return bytes + answers * ANSWER_OVERHEAD_BYTES;
    }
}
