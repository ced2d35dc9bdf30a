package io.ratiskv.server.read;

import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseListResponse;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.LeaseTimeToLiveResponse;
import io.ratiskv.protocol.ProtectedRangesResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.RevisionTimesResponse;
import io.ratiskv.protocol.SessionListResponse;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * Reads the applied state. The implementation wraps the state of {@code apply}.
 *
 * <p>Thread: any, but it may access the disk, so call it on the {@code read-*} pool.
 */
public interface StateReader {
    /**
     * A stable view of the state at {@code revision}, or the newest if 0.
     *
     * @throws ReadRefusedException {@code COMPACTED} or {@code FUTURE_REVISION}
     */
    View viewAt(long revision);

    /** The least revision at which reads are served. May be asked on any thread. */
    default long firstServedRevision() {
        return 0;
    }

    /** The latest {@link View#deadline} whose key may have expired by now. May be asked on any thread. */
    default long expiredUpTo() {
        return 0;
    }

    /** Looks up the outcome of a write in the newest state. */
    ResolveResponse resolve(long sessionId, long sequence);

    /** Looks up the response that is stored for the idempotency key of a transaction. */
    @SuppressWarnings("unused") // only a real store has idempotency keys
    default ResolveResponse resolve(Command transaction) {
        return ResolveResponse.getDefaultInstance();
    }

    /**
     * Returns a lower bound on a lease's remaining time to live, in the newest state.
     *
     * @throws ReadRefusedException {@code LEASE_NOT_FOUND} or {@code RESULT_TOO_LARGE}
     */
    LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request);

    /** Serves a range that selects the waiters of a lock or election, from the newest state. */
    RangeResponse waiters(RangeRequest request);

    /** A page of the leases that the caller may see, in the newest state. */
    LeaseListResponse leases(LeaseListRequest request, Caller caller);

    /** The protected ranges that the caller may see, in the newest state. */
    ProtectedRangesResponse protectedRanges(Caller caller);

    /** The sessions with the most bytes of stored responses, in the newest state. */
    @SuppressWarnings("unused") // only a real store has sessions
    default SessionListResponse largestSessions(int limit) {
        return SessionListResponse.getDefaultInstance();
    }

    /** When the revisions of the retained history were written. */
    RevisionTimesResponse revisionTimes();

    /** The queries about queues. */
    QueueReader queues();

    /** A stable view; holds resources of the store until closed. */
    interface View extends AutoCloseable {
        /** The revision that is read. */
        long revision();

        /**
         * The earliest end of a time to live among the keys that were read so far, in milliseconds on the state's own
         * clock; {@code Long.MAX_VALUE} if none has one.
         */
        default long deadline() {
            return Long.MAX_VALUE;
        }

        /**
         * Returns the whole response as the bytes of a {@code Response} if that needs no waiting, in particular for the
         * disk. Otherwise returns null, and the caller uses {@link #range}. May be called on any thread.
         *
         * @param ageMs the greatest possible age of the state, for the response
         */
        @SuppressWarnings("unused") // not all views can
        default byte @Nullable [] atOnce(RangeRequest request, long ageMs) {
            return null;
        }

        /**
         * Starts a range, and ends the previous one. The request's freshness has been dealt with before.
         *
         * @throws ReadRefusedException if the request asks for what cannot be
         */
        Pages range(RangeRequest request, int pageBytes);

        @Override
        void close();
    }

    /** The pages of one range, in order. Closing the view ends it and frees what it holds, also in the middle. */
    interface Pages {
        /**
         * Returns the next page. Every page carries {@code revision}; the last one also carries the fields that the
         * protocol defines only for it. An empty page that is not the last has used up its time slice, so the caller
         * should yield to other reads.
         */
        RangeResponse next();

        /** Whether {@link #next} has returned the last page. */
        boolean isDone();

        /** Returns the heap that it holds while it is suspended. That grows no further once a page has had keys. */
        long heldBytes();

        /** Frees what {@link #next} can read again. */
        void suspend();
    }
}
