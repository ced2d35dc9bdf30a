package io.ratiskv.server.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.StoreReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Loads sessions from the store's rows, and saves them there. */
final class SessionRows {
    /** Session rows sort before chunks, so that on loading each chunk finds its session. */
    private static final char SESSION = 'S';

    private static final char CHUNK = 'U';

    private SessionRows() {}

    static NavigableMap<Long, Session> load(RocksStore store) {
        NavigableMap<Long, Session> sessions = new TreeMap<>();
        try (StoreCursor cursor = store.cursorOverAll(Family.SESSIONS)) {
            for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                byte[] key = cursor.key();
                long id = KeyLayout.numberOfRow(key, 0);
                if (key[0] == SESSION) {
                    sessions.put(id, decode(id, SessionRow.parseFrom(cursor.row())));
                } else {
                    Session session = sessions.get(id);
                    if (session == null) {
                        throw unreadable("answers of session " + id + " are there, but the session is not", null);
                    }
                    addChunk(session, KeyLayout.numberOfRow(key, 1), AnswerChunk.parseFrom(cursor.row()));
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw unreadable("a session's row cannot be read", e);
        }
        return sessions;
    }

    /** Returns a response of the session, from the heap or else from its chunk. */
    static byte[] response(StoreReader store, Session session, StoredResponse answer) {
        return answer.bytes(() -> {
            byte[] row = store.get(Family.SESSIONS, KeyLayout.row(CHUNK, session.id, answer.chunk()));
            try {
                return AnswerChunk.parseFrom(row == null ? new byte[0] : row).getAnswersList().stream()
                        .filter(stored -> stored.getSequence() == answer.sequence())
                        .findFirst()
                        .orElseThrow(() -> unreadable("a response of session " + session.id + " is missing", null))
                        .getAnswer()
                        .toByteArray();
            } catch (InvalidProtocolBufferException e) {
                throw unreadable("a session's row cannot be read", e);
            }
        });
    }

    /** Puts what has changed of a session into the batch. */
    static void save(StoreBatch batch, Session session) {
        if (session.chunks.isRowFull()) {
            AnswerChunk.Builder chunk = AnswerChunk.newBuilder();
            session.chunks.inRow().forEach(answer -> chunk.addAnswers(stored(answer)));
            batch.put(
                    Family.SESSIONS,
                    KeyLayout.row(CHUNK, session.id, session.chunks.moveOut()),
                    chunk.build().toByteArray());
        }
        for (long chunk : session.chunks.takeEmpty()) {
            batch.delete(Family.SESSIONS, KeyLayout.row(CHUNK, session.id, chunk));
        }
        batch.put(
                Family.SESSIONS,
                KeyLayout.row(SESSION, session.id),
                encode(session).toByteArray());
    }

    static void delete(StoreBatch batch, Session session) {
        batch.delete(Family.SESSIONS, KeyLayout.row(SESSION, session.id));
        if (session.chunks.hasAny()) {
            batch.deleteRange(
                    Family.SESSIONS,
                    KeyLayout.row(CHUNK, session.id, 0),
                    KeyLayout.row(CHUNK, session.id, session.chunks.next));
        }
    }

    /**
     * Passes the sessions from a key on to the visitor until it returns false, in a form that is equal on all members.
     * Which responses are in chunks depends on the steps in which a member wrote its entries, so they are replaced with
     * a sum of their hashes.
     */
    static void visitComparable(StoreReader store, byte[] from, BiPredicate<byte[], byte[]> visitor) {
        new RowRange(Family.SESSIONS, KeyLayout.row(SESSION), KeyLayout.row(CHUNK))
                .visit(store, from, (key, row) -> visitor.test(key, comparable(store, key, row)));
    }

    private static byte[] comparable(StoreReader store, byte[] key, byte[] bytes) {
        long id = KeyLayout.numberOfRow(key, 0);
        try (StoreCursor chunks =
                store.cursor(Family.SESSIONS, KeyLayout.row(CHUNK, id), KeyLayout.row(CHUNK, id + 1))) {
            SessionRow row = SessionRow.parseFrom(bytes);
            long responses = hashOfUnconfirmed(row.getAnswersList(), row);
            for (boolean valid = chunks.seekToFirst(); valid; valid = chunks.next()) {
                responses +=
                        hashOfUnconfirmed(AnswerChunk.parseFrom(chunks.row()).getAnswersList(), row);
            }
            byte[] rest =
                    row.toBuilder().clearAnswers().clearNextChunk().build().toByteArray();
            return ByteBuffer.allocate(Long.BYTES + rest.length)
                    .putLong(responses)
                    .put(rest)
                    .array();
        } catch (InvalidProtocolBufferException e) {
            throw unreadable("a session's row cannot be read", e);
        }
    }

    private static long hashOfUnconfirmed(List<StoredAnswer> answers, SessionRow session) {
        long sum = 0;
        for (StoredAnswer answer : answers) {
            if (answer.getSequence() >= session.getConfirmedBelow()) {
                RollingHash hash = new RollingHash(0);
                hash.add(answer.toByteArray());
                sum += hash.value();
            }
        }
        return sum;
    }

    private static StoreException unreadable(String what, @Nullable Throwable cause) {
        return new StoreException(StoreException.Kind.CORRUPT, what + ": " + StoreException.REFILL, cause);
    }

    private static SessionRow encode(Session session) {
        SessionRow.Builder row = SessionRow.newBuilder()
                .setIdentity(session.identity)
                .setIncarnation(session.incarnation)
                .setInstance(session.instance)
                .setFirstSequence(session.firstSequence)
                .setHighestSequence(session.highestSequence)
                .setConfirmedBelow(session.confirmedBelow)
                .setRetentionMs(session.retentionMillis)
                .setLastUsedMs(session.lastUsedMillis)
                .setNextChunk(session.chunks.next)
                .setOwner(session.owner);
        for (Session.Past past : session.past) {
            row.addPast(PastIncarnation.newBuilder()
                    .setIncarnation(past.incarnation())
                    .setInstance(past.instance())
                    .setEndSequence(past.endSequence()));
        }
        for (SequenceRanges.Range range : session.neverExecuted.ranges()) {
            row.addNeverExecuted(
                    SequenceRange.newBuilder().setFrom(range.from()).setTo(range.to()));
        }
        for (StoredResponse answer : session.chunks.inRow()) {
            row.addAnswers(stored(answer));
        }
        return row.build();
    }

    private static Session decode(long id, SessionRow row) {
        Session session = new Session(id, row.getIdentity());
        session.incarnation = row.getIncarnation();
        session.instance = row.getInstance();
        session.firstSequence = row.getFirstSequence();
        session.highestSequence = row.getHighestSequence();
        session.confirmedBelow = row.getConfirmedBelow();
        session.retentionMillis = row.getRetentionMs();
        session.lastUsedMillis = row.getLastUsedMs();
        session.chunks.next = row.getNextChunk();
        session.owner = row.getOwner();
        for (PastIncarnation past : row.getPastList()) {
            session.past.addLast(new Session.Past(past.getIncarnation(), past.getInstance(), past.getEndSequence()));
        }
        for (SequenceRange range : row.getNeverExecutedList()) {
            session.neverExecuted.add(range.getFrom(), range.getTo());
        }
        for (StoredAnswer answer : row.getAnswersList()) {
            session.keep(kept(answer, StoredResponse.INLINE));
        }
        return session;
    }

    private static void addChunk(Session session, long number, AnswerChunk chunk) {
        for (StoredAnswer answer : chunk.getAnswersList()) {
            if (answer.getSequence() >= session.confirmedBelow) {
                session.keep(kept(answer, number));
            }
        }
    }

    private static StoredAnswer stored(StoredResponse answer) {
        return StoredAnswer.newBuilder()
                .setSequence(answer.sequence())
                .setIncarnation(answer.incarnation())
                .setAnswer(UnsafeByteOperations.unsafeWrap(answer.bytes(() -> {
                    throw new IllegalStateException("the response is not in its session's row");
                })))
                .build();
    }

    private static StoredResponse kept(StoredAnswer answer, long chunk) {
        return new StoredResponse(
                answer.getSequence(),
                answer.getIncarnation(),
                answer.getAnswer().toByteArray(),
                chunk);
    }
}
