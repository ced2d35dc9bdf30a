package io.ratiskv.server.read;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedOutputStream;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams one range to a client, page by page. A page is read only when the client can accept it. In between, the task
 * is parked and holds its view until the client resumes or disconnects, or the deadline expires. While the task finds
 * no keys to send, as during a count, it sends empty parts so that the client does not consider the member unresponsive
 * and retry. Before each turn it checks whether the client is still waiting.
 *
 * <p>Between turns it keeps only what it cannot read again, and reserves that much. If the reservation cannot grow, or
 * there is no memory for the first page, the task releases everything, waits, and starts again; a sort of unknown size
 * then reserves the most that it can need. A range of one page reserves nothing.
 *
 * <p>A linearizable read of the newest state that meets an expired key starts again until that key is deleted. Omitting
 * the key instead would give one revision two contents.
 *
 * <p>Thread: {@code read-*}, one at a time. {@link #start} and {@link #wake} may be called on any thread and do not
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

    // How long a range may wait for its client while other ranges wait for its memory; less than the default deadline.
    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private static final int PREFETCHED_KEYS_MAX = 64;

    // The pause before a read that has met an expired key starts again. It doubles up to the maximum.
    private static final long EXPIRY_PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long EXPIRY_PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(128);

    // A range that has sent a part cannot start again. It fails only for a key that had been expired for this long when
    // it began, because a range in which keys expire all the time would otherwise never finish.
    private static final long EXPIRY_GRACE_MILLIS = 1_000;

    private static final long UNKNOWN = -1;

    /** The kinds of turn, which do not queue behind each other. Ranges thus finish however many wait to begin. */
    private enum Turn {
        KEY,
        BATCH,
        FIRST,
        LATER
    }

    private final ReadService reads;
    private final RangeRequest request;
    private final int pageBytes;
    private final long deadlineNanos;
    private final ReadReply<RangeResponse> reply;
    private volatile Runnable wake = () -> {};
    /** What it holds of a budget, or must hold before it starts again. */
    private long wantedBytes;
    /** The budget that it holds or waits for. */
    private @Nullable RangeBudget budget;

    private boolean sentKeys;
    private long revision;
    /** Whether a part has named the revision, which is then that of the result. */
    private boolean announced;

    /** It is asked once, so that keys which expire later do not delay the read. */
    private long expiredUpTo = UNKNOWN;

    private long expiryPauseNanos;
    private boolean waitedForDisk;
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
     * the read. It must not take the room for which earlier reads have waited.
     */
    void start(long nowNanos) {
        silentSinceNanos = nowNanos;
        if (!reply.isWritable()) {
            park();
        } else if (!reads.mayAnswerHere() || reply.hasDelayedReads() || !servedFromMemory(nowNanos)) {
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
            if (hasMetExpiredKey(now)) {
                return false;
            }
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
        if (whole == null || !reply.accepts(whole.length)) {
            return false;
        }
        reply.answered(whole);
        return true;
    }

    private RangeResponse aged(RangeResponse page) {
        return ageMs == 0 ? page : page.toBuilder().setAgeMs(ageMs).build();
    }

    Object connection() {
        return reply.owner().connection();
    }

    long wantedBytes() {
        return wantedBytes;
    }

    /** Resumes the task if it waits for its {@link RangeBudget}. */
    void wake() {
        // The timer does that, because a full pool would end the task within the release of another.
        reads.pause(reads.nanoTime(), () -> wake.run());
    }

    @Override
    public void run() {
        try {
            if (reply.isGone()) {
                close();
            } else if (reply.isCancelled()) {
                refuse(Refusal.of(ErrorCode.CANCELLED, "the client cancelled the read"));
            } else if (deadlineNanos - reads.nanoTime() <= 0) {
                String awaited = expiryPauseNanos == 0 ? "the range was read" : "the range's expired keys were deleted";
                refuse(Refusal.of(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before " + awaited));
            } else if (view == null && wantedBytes > 0 && !isAdmitted()) {
                awaitBudget();
            } else if (!reply.isWritable()) {
                park(); // Responses to other requests have filled the client's buffer in the meantime.
            } else if (view != null) {
                read(false);
            } else if (open()) {
                read(true);
            }
        } catch (ReadRefusedException e) {
            boolean outwaited =
                    announced && request.getRevision() == 0 && e.refusal().code() == ErrorCode.COMPACTED;
            refuse(
                    outwaited
                            ? reads.overloaded("history was compacted while the range waited for memory", 0)
                            : e.refusal());
        } catch (RuntimeException | Error e) {
            LOG.error("reading a range failed", e);
            refuse(Refusal.of(ErrorCode.INTERNAL, "the read failed on this member: " + e));
        }
    }

    private boolean open() {
        // Computed before the view is taken, so the view can only be newer.
        ageMs = announced ? ageMs : reads.ageMs(request);
        if (request.getConsistency() == Consistency.BOUNDED && ageMs > request.getMaxAgeMs()) {
            refuse(reads.stale(request, ageMs));
            return false;
        }
        view = reads.open(announced ? request.toBuilder().setRevision(revision).build() : request);
        Refusal forbidden = reply.forbidden();
        if (forbidden != null) {
            refuse(forbidden);
            return false;
        }
        pages = view.range(request, pageBytes);
        return true;
    }

    private void read(boolean begins) {
        StateReader.Pages from = pages;
        if (from == null) {
            throw new IllegalStateException("a range is read before it is opened");
        }
        for (int i = 0; i < PAGES_PER_TURN; i++) {
            RangeResponse page = next(from, request);
            if (from.isDone() && request.getFurtherCount() > 0) {
                page = withFurther(page);
            }
            if (!from.isDone() && excludesExpiredKeys()) {
                noteExpiryOnce();
            }
            if (hasMetExpiredKey(requireNonNull(view))) {
                awaitDeletion();
                return;
            }
            if (begins && i == 0 && !reply.accepts(responseBytes(page, from.isDone()))) {
                close();
                enqueue();
                return;
            }
            if (from.isDone()) {
                close();
                reply.part(aged(page), false);
                return;
            }
            long now = reads.nanoTime();
            boolean empty = page.getKvsCount() == 0;
            revision = page.getRevision();
            if (!sentKeys && !reserve(from.heldBytes(), empty)) {
                close();
                enqueue();
                return;
            }
            if (!empty || now - silentSinceNanos >= progressNanos()) {
                announced = true;
                sentKeys |= !empty;
                silentSinceNanos = now;
                reply.part(page, true);
            }
            if (empty) {
                break; // The scan has passed many keys and is not finished.
            }
            if (!reply.isWritable()) {
                break;
            }
        }
        from.suspend();
        continueLater();
    }

    private boolean excludesExpiredKeys() {
        return request.getConsistency() == Consistency.LINEARIZABLE && request.getRevision() == 0;
    }

    private void noteExpiryOnce() {
        if (expiredUpTo == UNKNOWN) {
            expiredUpTo = reads.expiredUpTo();
        }
    }

    private boolean hasMetExpiredKey(StateReader.View read) {
        if (read.deadline() == Long.MAX_VALUE || !excludesExpiredKeys()) {
            return false;
        }
        noteExpiryOnce();
        return read.deadline() <= expiredUpTo - (announced ? EXPIRY_GRACE_MILLIS : 0);
    }

    private void awaitDeletion() {
        if (announced) {
            refuse(Refusal.of(ErrorCode.UNAVAILABLE, "the range has expired keys that are not deleted yet")
                    .retryAfter(Duration.ofNanos(EXPIRY_PAUSE_NANOS_MAX)));
            return;
        }
        close();
        expiryPauseNanos = Math.clamp(2 * expiryPauseNanos, EXPIRY_PAUSE_NANOS_MIN, EXPIRY_PAUSE_NANOS_MAX);
        reads.pause(reads.nanoTime() + expiryPauseNanos, this::enqueue);
    }

    private void continueLater() {
        if (reply.isWritable()) {
            enqueue();
        } else {
            park();
        }
    }

    /** The later pages of a range may have any size. */
    private int responseBytes(RangeResponse first, boolean isLast) {
        return isLast ? first.getSerializedSize() : request.getCountOnly() ? 0 : Integer.MAX_VALUE;
    }

    /** Reserves what the range holds now, or releases its reservation and sets what it must wait for. */
    private boolean reserve(long heldBytes, boolean mayGrow) {
        if (mayGrow && heldBytes <= wantedBytes) {
            return true;
        }
        RangeBudget suitable = reads.budgetFor(heldBytes);
        if (suitable != budget) {
            release();
        }
        budget = suitable;
        boolean reserved = suitable.resize(this, heldBytes);
        boolean sorts = request.getSortTarget() != SortTarget.KEY && !request.getCountOnly();
        wantedBytes = !reserved && mayGrow && sorts ? Math.max(heldBytes, sortBytes()) : heldBytes;
        return reserved;
    }

    /** A sort keeps only as many keys as its limit, such as the first waiter of a lock. */
    private long sortBytes() {
        long most = reads.limits.sortBytesMax();
        int keyBytes = reads.limits.pageBytesMax();
        return request.getLimit() > 0 && request.getLimit() < most / keyBytes ? request.getLimit() * keyBytes : most;
    }

    private boolean isAdmitted() {
        if (budget == null) {
            budget = reads.budgetFor(wantedBytes);
            budget.await(this);
        }
        return budget.admits(this);
    }

    private void awaitBudget() {
        long now = reads.nanoTime();
        if (now - silentSinceNanos >= progressNanos() && reply.accepts(0) && reply.isWritable()) {
            announced = true;
            silentSinceNanos = now;
            reply.part(RangeResponse.newBuilder().setRevision(revision).build(), true);
        }
        RangeBudget awaited = requireNonNull(budget); // Another thread may run the task once it is paused.
        wake = reads.pause(now + Math.min(deadlineNanos - now, progressNanos()), this::enqueue);
        if (awaited.admits(this)) {
            wake.run();
        }
    }

    private RangeResponse next(StateReader.Pages from, RangeRequest range) {
        long begunNanos = reads.nanoTime();
        RangeResponse page = from.next();
        // Afterwards, the prefetches wait for the disk instead, and are measured.
        if (!waitedForDisk && isKey(range)) {
            waitedForDisk = reads.keys.speed.record(reads.nanoTime() - begunNanos, page.getSerializedSize());
        }
        return page;
    }

    private static boolean isKey(RangeRequest range) {
        return range.getRangeEnd().isEmpty();
    }

    /** Starts to prefetch further keys, and returns the index at which to continue. */
    private int prefetch(int from, int to) {
        for (int i = from; i < to; i++) {
            RangeRequest further = request.getFurther(i);
            if (isKey(further)
                    && reply.mayInclude(further)
                    && !reads.keys.prefetch(reply.owner(), () -> load(further))) {
                return i;
            }
        }
        return to;
    }

    private void load(RangeRequest key) {
        long begunNanos = reads.nanoTime();
        try (StateReader.View own = reads.open(request)) {
            int bytes = own.range(key, pageBytes).next().getSerializedSize();
            reads.keys.speed.record(reads.nanoTime() - begunNanos, bytes);
        } catch (RuntimeException e) {
            LOG.debug("A prefetch failed; the read of the key reports the cause", e);
        }
    }

    /** Fills the last page with the results of further ranges. The client requests those that are missing. */
    private RangeResponse withFurther(RangeResponse page) {
        RangeResponse.Builder filled = page.toBuilder();
        int roomBytes = pageBytes - page.getSerializedSize();
        long endNanos = reads.nanoTime() + FURTHER_NANOS_MAX;
        int prefetched = 0;
        for (int i = 0; i < request.getFurtherCount(); i++) {
            RangeRequest further = request.getFurther(i);
            if (roomBytes <= 0 || endNanos - reads.nanoTime() <= 0 || !reply.mayInclude(further)) {
                break;
            }
            if (waitedForDisk) {
                prefetched = prefetch(
                        Math.max(prefetched, i + 1), Math.min(request.getFurtherCount(), i + PREFETCHED_KEYS_MAX));
            }
            StateReader.Pages of = requireNonNull(view).range(further, roomBytes);
            RangeResponse result = aged(next(of, further));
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
        long now = reads.nanoTime();
        if (view == null) {
            release(); // It has not started, and does not wait with a reservation.
        } else if (now - silentSinceNanos >= STALL_NANOS_MAX
                && reply.isStalled()
                && requireNonNull(budget).hasWaiting()) {
            refuse(reads.overloaded("too many ranges wait for their readers", 0));
            return;
        } else {
            reads.parked(this);
        }
        long endNanos = view == null ? deadlineNanos : now + Math.min(deadlineNanos - now, STALL_NANOS_MAX);
        reply.whenWritable(reads.pause(endNanos, () -> {
            reads.resumed(this);
            enqueue();
        }));
    }

    private void enqueue() {
        boolean readsKeys = isKey(request)
                && (request.getFurtherCount() == 0
                        || request.getFurtherList().stream().allMatch(RangeTask::isKey));
        Turn turn = view != null
                ? Turn.LATER
                : request.getFurtherCount() > 0 ? Turn.BATCH : readsKeys ? Turn.KEY : Turn.FIRST;
        reads.execute(
                readsKeys ? reads.keys.threads() : reads.pool, reply.owner().as(turn), this, this::refuse);
    }

    private void refuse(Refusal refusal) {
        close();
        reply.refused(refusal);
    }

    private void close() {
        closeView();
        release();
    }

    private void release() {
        if (budget != null) {
            budget.release(this);
            budget = null;
        }
    }

    private void closeView() {
        StateReader.View open = view;
        view = null;
        pages = null;
        if (open != null) {
            open.close();
        }
    }
}
