package io.ratiskv.server.read;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedOutputStream;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.runtime.Earliest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams one range to a client, page by page. A page is read only when the client can accept it. In between, the task
 * is parked and holds its view until the client resumes or disconnects, or the deadline expires. While the task finds
 * no keys to send, as during a count, it sends empty parts so that the client does not consider the member unresponsive
 * and retry. Before each turn it checks whether the client is still waiting.
 *
 * <p>Thread: {@code read-*}, one at a time. {@link #start} and {@link #expire} may be called on any thread and do not
 * block.
 */
final class RangeTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RangeTask.class);
    // After this many pages the task yields the thread to other reads.
    private static final int PAGES_PER_TURN = 4;

    // Well below the default attempt timeout of clients that do not ask for an interval.
    private static final long PROGRESS_MILLIS_DEFAULT = 200;

    // A request's further ranges do not yield the thread, so none of them begins after this time.
    private static final long FURTHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final ReadService reads;
    private final RangeRequest request;
    private final int pageBytes;
    private final long deadlineNanos;
    private final ReadReply<RangeResponse> reply;
    private final AtomicBoolean parked = new AtomicBoolean();
    private StateReader.@Nullable View view;
    private StateReader.@Nullable Pages pages;
    private long ageMs;
    /** When the state was fresh enough, or the last part was sent. */
    private long silentSinceNanos;

    RangeTask(
            ReadService reads,
            RangeRequest request,
            int pageBytes,
            long deadlineNanos,
            ReadReply<RangeResponse> reply) {
        this.reads = reads;
        this.request = request;
        this.pageBytes = pageBytes;
        this.deadlineNanos = deadlineNanos;
        this.reply = reply;
    }

    /**
     * Called when the state is fresh enough; reads as soon as the client can accept a response. Data in memory is
     * returned on the calling thread where that is allowed, because a handoff to another thread would cost more than
     * the read.
     */
    void start(long nowNanos) {
        silentSinceNanos = nowNanos;
        if (!reply.isWritable()) {
            park();
        } else if (!reads.mayAnswerHere() || !servedFromMemory(nowNanos)) {
            enqueue();
        }
    }

    private boolean servedFromMemory(long nowNanos) {
        if (deadlineNanos - nowNanos <= 0 || request.getFurtherCount() > 0) {
            return false;
        }
        ageMs = reads.ageMs(request);
        if (request.getConsistency() == Consistency.BOUNDED && ageMs > request.getMaxAgeMs()) {
            return false;
        }
        byte[] whole;
        try (StateReader.View now = reads.open(request)) {
            whole = now.atOnce(request, ageMs);
            Refusal forbidden = whole == null ? null : reply.forbidden();
            if (forbidden != null) {
                refuse(forbidden);
                return true;
            }
        } catch (ReadRefusedException e) {
            refuse(e.refusal());
            return true;
        } catch (RuntimeException | Error e) {
            LOG.error("reading a key in memory failed", e);
            refuse(Refusal.of(ErrorCode.INTERNAL, "the read failed on this member: " + e));
            return true;
        }
        if (whole == null) {
            return false;
        }
        reply.answered(whole);
        return true;
    }

    private RangeResponse aged(RangeResponse page) {
        return ageMs == 0 ? page : page.toBuilder().setAgeMs(ageMs).build();
    }

    /**
     * Resumes the task so that it ends, if it is parked past its deadline; otherwise adds the deadline to {@code due}.
     */
    void expire(long nowNanos, Earliest due) {
        if (deadlineNanos - nowNanos <= 0) {
            unpark();
        } else {
            due.add(deadlineNanos);
        }
    }

    @Override
    public void run() {
        try {
            if (reply.isGone()) {
                close();
            } else if (reply.isCancelled()) {
                refuse(Refusal.of(ErrorCode.CANCELLED, "the client cancelled the read"));
            } else if (deadlineNanos - reads.nanoTime() <= 0) {
                refuse(Refusal.of(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before the range was read"));
            } else if (!reply.isWritable()) {
                park(); // Responses to other requests have filled the client's buffer in the meantime.
            } else if (open()) {
                read();
            }
        } catch (ReadRefusedException e) {
            refuse(e.refusal());
        } catch (RuntimeException | Error e) {
            LOG.error("reading a range failed", e);
            refuse(Refusal.of(ErrorCode.INTERNAL, "the read failed on this member: " + e));
        }
    }

    private boolean open() {
        if (view != null) {
            return true;
        }
        // Computed before the view is taken, so the view can only be newer.
        ageMs = reads.ageMs(request);
        if (request.getConsistency() == Consistency.BOUNDED && ageMs > request.getMaxAgeMs()) {
            refuse(reads.stale(request, ageMs));
            return false;
        }
        view = reads.open(request);
        Refusal forbidden = reply.forbidden();
        if (forbidden != null) {
            refuse(forbidden);
            return false;
        }
        pages = view.range(request, pageBytes);
        return true;
    }

    private void read() {
        StateReader.Pages from = pages;
        if (from == null) {
            throw new IllegalStateException("a range is read before it is opened");
        }
        for (int i = 0; i < PAGES_PER_TURN; i++) {
            RangeResponse page = from.next();
            if (from.isDone()) {
                RangeResponse last = request.getFurtherCount() == 0 ? page : withFurther(page);
                close();
                reply.part(aged(last), false);
                return;
            }
            long now = reads.nanoTime();
            boolean empty = page.getKvsCount() == 0;
            if (!empty || now - silentSinceNanos >= progressNanos()) {
                silentSinceNanos = now;
                reply.part(page, true);
            }
            if (empty) {
                break; // The scan has passed many keys and is not finished.
            }
            if (!reply.isWritable()) {
                park();
                return;
            }
        }
        enqueue();
    }

    /** Fills the last page with the results of further ranges. The client requests those that are missing. */
    private RangeResponse withFurther(RangeResponse page) {
        RangeResponse.Builder filled = page.toBuilder();
        int roomBytes = pageBytes - page.getSerializedSize();
        long endNanos = reads.nanoTime() + FURTHER_NANOS_MAX;
        for (RangeRequest further : request.getFurtherList()) {
            if (roomBytes <= 0 || endNanos - reads.nanoTime() <= 0 || !reply.mayInclude(further)) {
                break;
            }
            StateReader.Pages of = requireNonNull(view).range(further, roomBytes);
            RangeResponse result = aged(of.next());
            roomBytes -= CodedOutputStream.computeMessageSize(RangeResponse.FURTHER_FIELD_NUMBER, result);
            if (!of.isDone() || roomBytes < 0) {
                break;
            }
            filled.addFurther(result);
        }
        return filled.build();
    }

    private long progressNanos() {
        long asked = Integer.toUnsignedLong(request.getProgressMs());
        return TimeUnit.MILLISECONDS.toNanos(asked == 0 ? PROGRESS_MILLIS_DEFAULT : asked);
    }

    private void park() {
        if (!reads.parked(this, view != null)) {
            refuse(reads.overloaded("too many ranges wait for their readers", 0));
            return;
        }
        parked.set(true);
        reads.expireAt(deadlineNanos);
        reply.whenWritable(this::unpark);
    }

    private void unpark() {
        if (parked.compareAndSet(true, false)) {
            reads.resumed(this);
            enqueue();
        }
    }

    private void enqueue() {
        if (!reads.execute(this)) {
            refuse(reads.overloaded("too many reads wait on this member", 0));
        }
    }

    private void refuse(Refusal refusal) {
        close();
        reply.refused(refusal);
    }

    private void close() {
        StateReader.View open = view;
        view = null;
        pages = null;
        if (open != null) {
            open.close();
        }
    }
}
