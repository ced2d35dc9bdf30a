package io.ratiskv.client.fake;

import io.ratiskv.protocol.CloseSessionRequest;
import io.ratiskv.protocol.CloseSessionResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WriteId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A session table that decides as a member does, which {@code SimulatedMemberTest} verifies. */
public final class FakeSessions {
    private static final Duration RETENTION_DEFAULT = Duration.ofDays(1);

    private static final class Session {
        final long id;
        final String identity;
        long instance;
        long incarnation = 1;
        long oldest = 1;
        long highest;
        final TreeMap<Long, Response> results = new TreeMap<>();
        final Set<Long> pastInstances = new HashSet<>();
        /** The start and the end of each range of sequences that an earlier incarnation has skipped. */
        final TreeMap<Long, Long> skipped = new TreeMap<>();
        /** The first sequence of each incarnation. */
        final List<Long> firstSequences = new ArrayList<>(List.of(1L));

        Session(long id, String identity, long instance) {
            this.id = id;
            this.identity = identity;
            this.instance = instance;
        }

        long bytes() {
            return results.values().stream()
                    .mapToLong(Response::getSerializedSize)
                    .sum();
        }

        long nextSequence() {
            return Math.max(highest + 1, oldest);
        }

        void takeOver(long newInstance) {
            long from = oldest;
            for (long executed : results.keySet()) {
                skipped.merge(from, executed, Math::max);
                from = executed + 1;
            }
            skipped.merge(from, nextSequence(), Math::max);
            pastInstances.add(instance);
            instance = newInstance;
            incarnation++;
            firstSequences.add(nextSequence());
        }

        boolean wasSkipped(long sequence) {
            return skipped.headMap(sequence, true).values().stream().anyMatch(end -> sequence < end);
        }

        /** Whether an incarnation cannot have executed the sequence, and never will. */
        boolean isFenced(long writer, long sequence) {
            boolean superseded = writer < incarnation;
            if (wasSkipped(sequence) || (superseded && sequence >= firstSequences.get((int) writer))) {
                return true;
            }
            return superseded && sequence >= oldest && !results.containsKey(sequence);
        }
    }

    /** The table's decision against a write. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final ErrorCode code;

        Refused(ErrorCode code) {
            super(code.name());
            this.code = code;
        }

        Error error() {
            return Error.newBuilder().setCode(code).setMessage("fake").build();
        }
    }

    private final Map<Long, Session> byId = new HashMap<>();
    private final Map<String, Session> byIdentity = new HashMap<>();
    private long lastId;
    private int window = 64;
    private long windowBytes = 4 * 1024 * 1024;

    public void window(int newWindow) {
        window = newWindow;
    }

    /** Sets the bytes of a session's responses at which further writes are refused. */
    public void windowBytes(long newBytes) {
        windowBytes = newBytes;
    }

    public long keptBytes() {
        return byId.values().stream().mapToLong(Session::bytes).sum();
    }

    /** Ends every session, as retention would. */
    public void expireAll() {
        byId.clear();
        byIdentity.clear();
    }

    public int open() {
        return byId.size();
    }

    /** Sequences whose results are kept. */
    public List<Long> kept(String identity) {
        Session session = byIdentity.get(identity);
        return session == null ? List.of() : List.copyOf(session.results.keySet());
    }

    OpenSessionResponse open(OpenSessionRequest request) {
        Session session = byIdentity.get(request.getIdentity());
        if (session == null) {
            session = new Session(++lastId, request.getIdentity(), request.getInstance());
            byIdentity.put(session.identity, session);
            byId.put(session.id, session);
        } else if (session.pastInstances.contains(request.getInstance())) {
            throw new Refused(ErrorCode.SESSION_FENCED);
        } else if (session.instance != request.getInstance()) {
            session.takeOver(request.getInstance());
        }
        return OpenSessionResponse.newBuilder()
                .setSessionId(session.id)
                .setIncarnation(session.incarnation)
                .setNextSequence(session.nextSequence())
                .setRetentionMs(request.getRetentionMs() == 0 ? RETENTION_DEFAULT.toMillis() : request.getRetentionMs())
                .addAllUnconfirmed(session.results.keySet())
                .setWindow(window)
                .build();
    }

    CloseSessionResponse close(CloseSessionRequest request) {
        Session session = byId.get(request.getSessionId());
        if (session != null) {
            if (request.getIncarnation() < session.incarnation) {
                throw new Refused(ErrorCode.SESSION_FENCED);
            }
            byId.remove(session.id);
            byIdentity.remove(session.identity);
        }
        return CloseSessionResponse.getDefaultInstance();
    }

    Response once(WriteId id, Supplier<Response> effect) {
        @Nullable Session session = byId.get(id.getSessionId());
        if (session == null) {
            throw new Refused(ErrorCode.SESSION_NOT_FOUND);
        }
        if (id.getIncarnation() == session.incarnation) {
            session.oldest = Math.max(session.oldest, id.getOldestUnanswered());
            session.results.headMap(session.oldest).clear();
        }
        if (session.isFenced(id.getIncarnation(), id.getSequence())) {
            throw new Refused(ErrorCode.SESSION_FENCED);
        }
        Response before = session.results.get(id.getSequence());
        if (before != null) {
            return before;
        }
        if (id.getSequence() < session.oldest) {
            throw new Refused(ErrorCode.RESULT_DISCARDED);
        }
        if (session.results.size() >= window || session.bytes() >= windowBytes) {
            throw new Refused(ErrorCode.SESSION_WINDOW_FULL);
        }
        session.highest = Math.max(session.highest, id.getSequence());
        Response answer = effect.get();
        session.results.put(id.getSequence(), answer);
        return answer;
    }

    ResolveResponse resolve(ResolveRequest request) {
        Session session = byId.get(request.getSessionId());
        if (session == null) {
            throw new Refused(ErrorCode.SESSION_NOT_FOUND);
        }
        Response answer = session.results.get(request.getSequence());
        if (answer != null) {
            return ResolveResponse.newBuilder()
                    .setState(ResolveResponse.State.ANSWERED)
                    .setAnswer(answer.toByteString())
                    .build();
        }
        return ResolveResponse.newBuilder()
                .setState(
                        request.getSequence() < session.oldest && !session.wasSkipped(request.getSequence())
                                ? ResolveResponse.State.CONFIRMED
                                : ResolveResponse.State.NOT_FOUND)
                .build();
    }
}
