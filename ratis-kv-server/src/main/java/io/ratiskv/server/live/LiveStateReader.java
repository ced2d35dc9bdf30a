package io.ratiskv.server.live;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseListResponse;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.LeaseTimeToLiveResponse;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekResponse;
import io.ratiskv.protocol.ProtectedRangesResponse;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.RevisionTimesResponse;
import io.ratiskv.protocol.SessionListResponse;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.RangeEncoder;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.FutureRevisionException;
import io.ratiskv.server.mvcc.RangeCursor;
import io.ratiskv.server.mvcc.RangePage;
import io.ratiskv.server.mvcc.RangeTooLargeException;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.mvcc.WriteTxn;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.read.QueueReader;
import io.ratiskv.server.read.ReadRefusedException;
import io.ratiskv.server.read.StateReader;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.storage.StoreClosedException;
import io.ratiskv.server.storage.StoreException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads from the live store. A request that the store cannot serve is rejected. That includes a read of
 * damaged data: the client retries on the next member, which may have the same damage, so it must not stop them in turn.
 * The damage is reported, so that the store is rebuilt if possible. Any other failure of the disk terminates the
 * process.
 */
public final class LiveStateReader implements StateReader {
    /**
     * The maximum number of keys, existing or deleted, that are visited for one page. This takes a few milliseconds.
     */
    private static final long KEYS_PER_PAGE_MAX = 16_384;

    /**
     * The maximum number of bytes that are read for one page, returned or not. It exceeds a full page, so that a full
     * page is never cut short.
     */
    private static final long READ_BYTES_PER_PAGE_MAX = 2 * 1024 * 1024;

    private final LiveState live;
    private final FatalFaultHandler faults;
    private final LogTimeBound logTime;

    public LiveStateReader(LiveState live, FatalFaultHandler faults, LogTimeBound logTime) {
        this.live = live;
        this.faults = faults;
        this.logTime = logTime;
    }

    @Override
    public View viewAt(long revision) {
        return answer(() -> new LiveView(state().readAt(revision)));
    }

    @Override
    public long firstServedRevision() {
        try {
            return live.get().firstServedRevision();
        } catch (NotAppendedException noStore) {
            return 0; // The read reports it.
        }
    }

    @Override
    public long expiredUpTo() {
        return state().expiredUpTo(logTime.atMostMs());
    }

    @Override
    public ResolveResponse resolve(Command transaction) {
        return answer(() -> state().resolve(transaction));
    }

    @Override
    public ResolveResponse resolve(long sessionId, long sequence) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setSessionId(sessionId)
                .setSequence(sequence)
                .build();
        return answer(() -> state().resolve(request))
                .orElseThrow(() -> new ReadRefusedException(Refusal.of(
                        ErrorCode.SESSION_NOT_FOUND,
                        "there is no session " + sessionId + ": it was closed or has expired")));
    }

    @Override
    public LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
        return withinBound(answer(() -> state().leases().timeToLive(request, logTime.atMostMs()))
                .orElseThrow(() -> new ReadRefusedException(Refusal.leaseNotFound(request.getId()))));
    }

    static LeaseTimeToLiveResponse withinBound(LeaseTimeToLiveResponse answer) {
        if (answer.getSerializedSize() > WriteTxn.ANSWER_BYTES_MAX) {
            throw new ReadRefusedException(Refusal.resultTooLarge(
                    "the lease has more keys than fit into one response",
                    WriteTxn.ANSWER_BYTES_MAX,
                    answer.getSerializedSize()));
        }
        return answer;
    }

    @Override
    public RangeResponse waiters(RangeRequest request) {
        return answer(() -> state().leases().waiters(request));
    }

    @Override
    public LeaseListResponse leases(LeaseListRequest request, Caller caller) {
        return answer(() -> state().leases().list(request, caller, logTime.atMostMs()));
    }

    @Override
    public RevisionTimesResponse revisionTimes() {
        return answer(() -> state().retention().revisionTimes().toBuilder()
                .setNowMs(System.currentTimeMillis())
                .build());
    }

    @Override
    public ProtectedRangesResponse protectedRanges(Caller caller) {
        return answer(() -> state().leases().protectedRanges(caller));
    }

    @Override
    public SessionListResponse largestSessions(int limit) {
        return answer(() -> state().largestSessions(limit, logTime.atMostMs()));
    }

    @Override
    public QueueReader queues() {
        return new LiveQueueReader();
    }

    private ReplicatedState state() {
        try {
            return live.get();
        } catch (NotAppendedException e) {
            throw new ReadRefusedException(
                    Refusal.of(ErrorCode.UNAVAILABLE, e.detail().orElse("not serving now")));
        }
    }

    private <T> T answer(Supplier<T> read) {
        ReplicatedState state = state();
        try {
            return read.get();
        } catch (CompactedException e) {
            throw new ReadRefusedException(
                    Refusal.revision(ErrorCode.COMPACTED, String.valueOf(e.getMessage()), e.oldestReadable()));
        } catch (FutureRevisionException e) {
            throw new ReadRefusedException(
                    Refusal.revision(ErrorCode.FUTURE_REVISION, String.valueOf(e.getMessage()), e.newest()));
        } catch (RangeTooLargeException e) {
            throw new ReadRefusedException(
                    Refusal.tooLarge("range.sort_target", String.valueOf(e.getMessage()), e.limit(), 0));
        } catch (StoreClosedException e) {
            throw new ReadRefusedException(
                    Refusal.of(ErrorCode.UNAVAILABLE, "this member is stopping or installing a snapshot"));
        } catch (StoreException e) {
            if (state.damage().reportIfCorrupt(e)) {
                throw new ReadRefusedException(Refusal.of(
                        ErrorCode.UNAVAILABLE,
                        "this member's copy of the data is damaged; use another member: " + e.getMessage()));
            }
            faults.halt("The store cannot be read. If it happens again after a restart, the disk is damaged.", e);
            throw e;
        }
    }

    private final class LiveQueueReader implements QueueReader {
        @Override
        public TakeResponse take(TakeRequest request) {
            return answer(() -> state().queues().take(request));
        }

        @Override
        public QueueListResponse list(QueueListRequest request, Caller caller) {
            return answer(() -> state().queues().list(request, caller, logTime.atMostMs()));
        }

        @Override
        public QueueStatusResponse status(QueueStatusRequest request) {
            return answer(() -> state().queues().status(request, logTime.atMostMs()))
                    .orElseThrow(() -> notFound(request.getQueue()));
        }

        @Override
        public PeekResponse peek(PeekRequest request) {
            return answer(() -> state().queues().peek(request, logTime.atMostMs()))
                    .orElseThrow(() -> notFound(request.getQueue()));
        }

        @Override
        public TopicListResponse topics(TopicListRequest request, Caller caller) {
            return answer(() -> state().queues().topics(request, caller));
        }

        private ReadRefusedException notFound(String queue) {
            return new ReadRefusedException(Refusal.queueNotFound(queue));
        }
    }

    private final class LiveView implements View {
        private final ReadView view;
        private @Nullable RangeCursor cursor;
        private long deadline = Long.MAX_VALUE;

        LiveView(ReadView view) {
            this.view = view;
        }

        @Override
        public long revision() {
            return view.revision();
        }

        @Override
        public long deadline() {
            return deadline;
        }

        RangePage seen(RangePage page) {
            deadline = Math.min(deadline, page.deadlineMillis());
            return page;
        }

        @Override
        public byte @Nullable [] atOnce(RangeRequest request, long ageMs) {
            return answer(() -> {
                RangePage page = view.atOnce(RangeMessages.query(request));
                return page == null ? null : RangeEncoder.response(view.revision(), seen(page), ageMs);
            });
        }

        @Override
        public Pages range(RangeRequest request, int pageBytes) {
            return answer(() -> {
                closeCursor();
                RangeCursor opened = view.range(RangeMessages.query(request));
                cursor = opened;
                return new LivePages(this, opened, pageBytes);
            });
        }

        @Override
        public void close() {
            // A range that its client abandoned still has an open cursor.
            closeCursor();
            view.close();
        }

        private void closeCursor() {
            RangeCursor open = cursor;
            cursor = null;
            if (open != null) {
                open.close();
            }
        }
    }

    private final class LivePages implements Pages {
        private final LiveView view;
        private final RangeCursor cursor;
        private final int pageBytes;
        private boolean done;

        LivePages(LiveView view, RangeCursor cursor, int pageBytes) {
            this.view = view;
            this.cursor = cursor;
            this.pageBytes = pageBytes;
        }

        @Override
        public RangeResponse next() {
            return answer(() -> {
                RangePage page = view.seen(cursor.next(pageBytes, KEYS_PER_PAGE_MAX, READ_BYTES_PER_PAGE_MAX));
                done = page.isLast();
                return RangeMessages.response(view.revision(), page).build();
            });
        }

        @Override
        public boolean isDone() {
            return done;
        }

        @Override
        public long heldBytes() {
            return cursor.heldBytes();
        }

        @Override
        public void suspend() {
            cursor.suspend();
        }
    }
}
