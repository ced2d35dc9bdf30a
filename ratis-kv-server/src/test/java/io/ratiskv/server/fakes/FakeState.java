package io.ratiskv.server.fakes;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseListResponse;
import io.ratiskv.protocol.LeaseStatus;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.LeaseTimeToLiveResponse;
import io.ratiskv.protocol.ProtectedRangesResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevisionTimesResponse;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.read.QueueReader;
import io.ratiskv.server.read.ReadRefusedException;
import io.ratiskv.server.read.StateReader;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A state whose ranges have a chosen number of pages, one key in each; counts the views that are open. */
public final class FakeState implements StateReader {
    private final AtomicInteger openViews = new AtomicInteger();
    private final AtomicInteger pagesRead = new AtomicInteger();
    private final AtomicInteger suspensions = new AtomicInteger();
    private volatile long sortBytes;
    private volatile long sortBytesPerPage;
    private volatile long revision = 1;
    private volatile long firstServedRevision;
    private volatile int pages = 1;
    private volatile int pageBytes = 1;
    private final AtomicInteger pauses = new AtomicInteger();
    private volatile boolean inMemory;
    private volatile boolean broken;
    private volatile Runnable beforePage = () -> {};

    public void become(long newRevision, int newPages, int newPageBytes) {
        revision = newRevision;
        pages = newPages;
        pageBytes = newPageBytes;
    }

    /** From now on a sort holds this much more with each page that it reads, up to a total. */
    public void sortsGrow(long bytesPerPage, long bytes) {
        sortBytesPerPage = bytesPerPage;
        sortBytes = bytes;
    }

    public int suspensions() {
        return suspensions.get();
    }

    /** From now on the first page of a range is at hand, if it is the only one. */
    public void keepInMemory() {
        inMemory = true;
    }

    /** The next so many pages are empty. */
    public void pause(int times) {
        pauses.set(times);
    }

    /** From now on reading a page ends with an error. */
    public void breakDown() {
        broken = true;
    }

    /** From now on the current revision is that of a restored state, before its first entry. */
    public void restore() {
        firstServedRevision = revision + 1;
    }

    @Override
    public long firstServedRevision() {
        return firstServedRevision;
    }

    public void beforeEachPage(Runnable action) {
        beforePage = action;
    }

    public int openViews() {
        return openViews.get();
    }

    public int pagesRead() {
        return pagesRead.get();
    }

    @Override
    public View viewAt(long wanted) {
        if (wanted > revision) {
            throw new ReadRefusedException(
                    Refusal.revision(ErrorCode.FUTURE_REVISION, "newest revision is " + revision, revision));
        }
        openViews.incrementAndGet();
        return new FakeView(wanted == 0 ? revision : wanted);
    }

    @Override
    public RangeResponse waiters(RangeRequest request) {
        throw new UnsupportedOperationException("this state has no detached leases");
    }

    @Override
    public LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
        return LeaseTimeToLiveResponse.newBuilder()
                .setLease(LeaseStatus.newBuilder().setId(request.getId()))
                .build();
    }

    @Override
    public LeaseListResponse leases(LeaseListRequest request, Caller caller) {
        return LeaseListResponse.newBuilder()
                .addLeases(LeaseStatus.newBuilder().setId(request.getAfter() + 1))
                .build();
    }

    @Override
    public RevisionTimesResponse revisionTimes() {
        return RevisionTimesResponse.getDefaultInstance();
    }

    @Override
    public ProtectedRangesResponse protectedRanges(Caller caller) {
        return ProtectedRangesResponse.getDefaultInstance();
    }

    @Override
    public QueueReader queues() {
        return new FakeQueues();
    }

    @Override
    public ResolveResponse resolve(long sessionId, long sequence) {
        return ResolveResponse.newBuilder()
                .setState(ResolveResponse.State.ANSWERED)
                .setAnswer(ByteString.copyFromUtf8(sessionId + "/" + sequence))
                .build();
    }

    private final class FakeView implements View {
        private final long at;
        private boolean closed;

        FakeView(long at) {
            this.at = at;
        }

        @Override
        public long revision() {
            return at;
        }

        @Override
        public byte @Nullable [] atOnce(RangeRequest request, long ageMs) {
            if (!inMemory || pages != 1) {
                return null;
            }
            RangeResponse.Builder whole = range(request, 0).next().toBuilder().setAgeMs(ageMs);
            return Response.newBuilder().setRange(whole).build().toByteArray();
        }

        @Override
        public Pages range(RangeRequest request, int bytes) {
            return new Pages() {
                private int next;
                private int turns;

                @Override
                public RangeResponse next() {
                    if (closed) {
                        throw new IllegalStateException("read after close");
                    }
                    if (broken) {
                        throw new InternalError("on purpose");
                    }
                    beforePage.run();
                    turns++;
                    pagesRead.incrementAndGet();
                    if (pauses.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                        return RangeResponse.newBuilder().setRevision(at).build();
                    }
                    return RangeResponse.newBuilder()
                            .setRevision(at)
                            .addKvs(KeyValue.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k" + next++))
                                    .setValue(ByteString.copyFrom(new byte[pageBytes])))
                            .build();
                }

                @Override
                public boolean isDone() {
                    return next >= pages;
                }

                @Override
                public long heldBytes() {
                    boolean sorts = request.getSortTarget() != SortTarget.KEY;
                    return 4 * 1024 + (sorts ? Math.min(sortBytes, (long) turns * sortBytesPerPage) : 0);
                }

                @Override
                public void suspend() {
                    suspensions.incrementAndGet();
                }
            };
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                openViews.decrementAndGet();
            }
        }
    }
}
