package io.ratiskv.server.read;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves reads at the consistency that they request. A read first waits until the state is fresh enough, as established
 * by a read index, a minimum revision or a proof of age. A key that is in memory is then returned on the same thread.
 * Any other read runs on the {@code read-*} pool against a stable view, page by page, and no faster than the client
 * accepts the pages.
 *
 * <p>Thread: {@link #applied} on the apply thread, {@link #tick} on the timer thread, the rest on any.
 */
public final class ReadService {
    private static final Logger LOG = LoggerFactory.getLogger(ReadService.class);

    private static final int SMALL_RANGE_BYTES_MAX = 128 * 1024;

    private final IndexWaits readIndexes;
    private final StateReader state;
    private final Supplier<LogStatus> status;
    final ReadLimits limits;
    private final LongSupplier nanoTime;
    private final Alarm alarm;
    private final Freshness freshness;
    private final AppliedIndexWaiters indexes;
    private final AppliedIndexWaiters revisions;
    private final Set<Pause> pauses = ConcurrentHashMap.newKeySet();
    // The ranges that hold a view while they wait for their clients.
    private final Set<RangeTask> openStreams = ConcurrentHashMap.newKeySet();
    private final RangeBudget largeRanges;
    private final RangeBudget smallRanges;
    final FairReads pool;
    final KeyReads keys;
    private volatile @Nullable Thread applying;

    /**
     * @param nanoTime the clock of deadlines and ages
     * @param alarm has {@link #tick} run
     */
    public ReadService(
            ReadIndexSource readIndexes,
            StateReader state,
            Supplier<LogStatus> status,
            FairReads pool,
            KeyReads keys,
            ReadLimits limits,
            LongSupplier nanoTime,
            Alarm alarm) {
        this.readIndexes = new IndexWaits(readIndexes, alarm);
        this.state = state;
        this.status = status;
        this.pool = pool;
        this.keys = keys;
        this.largeRanges = new RangeBudget(limits.rangeBytesMax());
        this.smallRanges = new RangeBudget(limits.rangeBytesMax() / 2);
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.alarm = alarm;
        this.freshness = new Freshness(nanoTime);
        this.indexes = new AppliedIndexWaiters(limits.waitersMax(), 0, alarm);
        this.revisions = new AppliedIndexWaiters(limits.waitersMax(), 0, alarm);
    }

    /**
     * Everything up to {@code index} is applied and visible, and the store is at {@code revision}. Called after each
     * apply.
     */
    public void applied(long index, long revision) {
        applying = Thread.currentThread();
        indexes.advance(index);
        revisions.advance(revision);
    }

    /** Lets waits end at their deadlines. Called by the alarm. */
    public void tick() {
        long now = nanoTime.getAsLong();
        Earliest due = new Earliest();
        indexes.tick(now, due);
        revisions.tick(now, due);
        readIndexes.tick(now, due);
        for (Pause pause : pauses) {
            if (pause.endNanos - now <= 0) {
                pause.run();
            } else {
                due.add(pause.endNanos);
            }
        }
        due.set(alarm);
    }

    /** Serves a range, with one part for each page. */
    public void range(RangeRequest request, long deadlineNanos, ReadReply<RangeResponse> reply) {
        if (request.getRevision() < 0 || request.getMinRevision() < 0 || request.getLimit() < 0) {
            reply.refused(Refusal.of(ErrorCode.INVALID_ARGUMENT, "revision and limit must not be negative"));
            return;
        }
        RangeTask task = new RangeTask(this, request, pageBytes(request), deadlineNanos, reply);
        Awaiting read = failure -> {
            if (failure == null) {
                long now = nanoTime.getAsLong();
                reply.fresh(now);
                task.start(now);
            } else {
                reply.refused(refusalFor(request, failure));
            }
        };
        long minRevision = Math.max(request.getMinRevision(), state.firstServedRevision());
        freshEnough(request, deadlineNanos, read.afterwards(revisions, minRevision, deadlineNanos));
    }

    /** Looks up the outcome of a write, linearizably. */
    public void resolve(ResolveRequest request, long deadlineNanos, ReadReply<ResolveResponse> reply) {
        ask(s -> s.resolve(request.getSessionId(), request.getSequence()), deadlineNanos, reply);
    }

    /** Runs a query against the newest state, linearizably, and responds in one part. */
    public <T extends MessageLite> void ask(Function<StateReader, T> question, long deadlineNanos, ReadReply<T> reply) {
        linearizable(deadlineNanos, failure -> {
            if (failure != null) {
                reply.refused(refusalOf(failure));
                return;
            }
            reply.fresh(nanoTime.getAsLong());
            serve(respond -> answer(question, reply, respond), deadlineNanos, reply);
        });
    }

    /**
     * Starts a read on the pool once the client can accept a response, and repeats it if there is no memory for that.
     *
     * @param read passes the response to its argument, or refuses the request
     */
    public <T extends MessageLite> void serve(Consumer<Consumer<T>> read, long deadlineNanos, ReadReply<T> reply) {
        Runnable later = () -> reply.whenWritable(pause(deadlineNanos, () -> serve(read, deadlineNanos, reply)));
        Consumer<T> respond = response -> {
            if (reply.accepts(response.getSerializedSize())) {
                reply.part(response, false);
            } else {
                later.run();
            }
        };
        onPool(
                reply.owner(),
                () -> {
                    try {
                        if (reply.isGone()) {
                            return;
                        }
                        if (reply.isWritable()) {
                            read.accept(respond);
                        } else if (deadlineNanos - nanoTime() > 0) {
                            later.run();
                        } else {
                            reply.refused(Refusal.of(
                                    ErrorCode.DEADLINE_EXCEEDED,
                                    "the deadline passed while earlier responses were being sent"));
                        }
                    } catch (RuntimeException | Error e) {
                        LOG.error("A query of the state failed", e);
                        reply.refused(Refusal.of(ErrorCode.INTERNAL, "the read failed on this member: " + e));
                    }
                },
                reply::refused);
    }

    /**
     * Runs {@code ready} once the state here holds everything that was acknowledged before this call, and {@code
     * minRevision}; or {@code refused}. Either runs on any thread and must not block.
     */
    public void whenFresh(long minRevision, long deadlineNanos, Runnable ready, Consumer<Refusal> refused) {
        Awaiting awaiting = failure -> {
            if (failure == null) {
                ready.run();
            } else {
                refused.accept(refusalOf(failure));
            }
        };
        long least = Math.max(minRevision, state.firstServedRevision());
        linearizable(deadlineNanos, awaiting.afterwards(revisions, least, deadlineNanos));
    }

    /** Runs a task that may read from the disk on the pool, or {@code refused} if too many wait. */
    public void onPool(ReadOwner owner, Runnable task, Consumer<Refusal> refused) {
        execute(pool, owner, task, refused);
    }

    /** Returns an executor for such tasks, which throws {@link RejectedExecutionException} if too many wait. */
    public Executor pool(ReadOwner owner) {
        return pool.of(owner);
    }

    private <T> void answer(Function<StateReader, T> question, ReadReply<T> reply, Consumer<T> respond) {
        T answer = null;
        Refusal refusal = null;
        try {
            answer = question.apply(state);
        } catch (ReadRefusedException e) {
            refusal = e.refusal();
        }
        // Check permissions first, so that an unauthorized caller does not learn what is absent either.
        Refusal forbidden = reply.forbidden();
        if (forbidden != null) {
            reply.refused(forbidden);
        } else if (refusal != null) {
            reply.refused(refusal);
        } else {
            respond.accept(requireNonNull(answer));
        }
    }

    private int pageBytes(RangeRequest request) {
        long asked = Integer.toUnsignedLong(request.getPageBytes());
        return asked == 0 ? limits.pageBytesDefault() : (int) Math.min(asked, limits.pageBytesMax());
    }

    private void freshEnough(RangeRequest request, long deadlineNanos, Awaiting read) {
        // A revision that is applied here never changes again, so no round can make the response fresher.
        if (request.getRevision() > 0 && request.getRevision() <= revisions.reached()) {
            read.ended(null);
            return;
        }
        switch (request.getConsistency()) {
            case LOCAL -> read.ended(null);
            case BOUNDED -> {
                if (freshness.ageMs() <= request.getMaxAgeMs()) {
                    read.ended(null);
                } else {
                    linearizable(deadlineNanos, read);
                }
            }
            case LINEARIZABLE -> linearizable(deadlineNanos, read);
            case UNRECOGNIZED ->
                read.ended(new ReadRefusedException(Refusal.of(
                        ErrorCode.INVALID_ARGUMENT, "unknown consistency " + request.getConsistencyValue())));
        }
    }

    private void linearizable(long deadlineNanos, Awaiting read) {
        long asked = nanoTime.getAsLong();
        Awaiting proved = failure -> {
            if (failure == null) {
                freshness.proved(asked);
            }
            read.ended(failure);
        };
        readIndexes.await(deadlineNanos, (index, failure) -> {
            if (failure == null) {
                proved.afterwards(indexes, index, deadlineNanos).ended(null);
            } else {
                read.ended(failure);
            }
        });
    }

    /** The continuation of a wait. It is not a future, because reads are frequent and almost none has to wait. */
    @FunctionalInterface
    private interface Awaiting {
        /** @param failure null if the awaited condition holds */
        void ended(@Nullable Throwable failure);

        /** Returns a continuation that also waits until {@code number} has been reached. */
        default Awaiting afterwards(AppliedIndexWaiters numbers, long number, long deadlineNanos) {
            return failure -> {
                if (failure != null || numbers.reached() >= number) {
                    ended(failure);
                } else {
                    numbers.await(number, deadlineNanos).whenComplete((ignored, late) -> ended(late));
                }
            };
        }
    }

    /** Whether the calling thread may serve reads from memory. Writes must not wait for reads. */
    boolean mayAnswerHere() {
        return Thread.currentThread() != applying;
    }

    StateReader.View open(RangeRequest request) {
        return state.viewAt(request.getRevision());
    }

    long expiredUpTo() {
        return state.expiredUpTo();
    }

    /** The greatest possible age of what {@code request} reads now, in milliseconds; 0 where age does not apply. */
    long ageMs(RangeRequest request) {
        boolean exact = request.getConsistency() == Consistency.LINEARIZABLE || request.getRevision() > 0;
        return exact ? 0 : freshness.ageMs();
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    void execute(FairReads threads, ReadOwner owner, Runnable task, Consumer<Refusal> refused) {
        try {
            threads.execute(owner, task);
        } catch (RejectedExecutionException e) {
            refused.accept(overloaded("too many reads wait on this member", limits.queueMax()));
        }
    }

    /** Ranges that hold little have their own budget, so that they never wait for large sorts. */
    RangeBudget budgetFor(long bytes) {
        return bytes <= SMALL_RANGE_BYTES_MAX ? smallRanges : largeRanges;
    }

    /** Counts a stream until it is {@link #resumed}. */
    void parked(RangeTask stream) {
        openStreams.add(stream);
    }

    void resumed(RangeTask stream) {
        openStreams.remove(stream);
    }

    /** Runs {@code resume} once: at the given time, or earlier when the result is run. */
    Runnable pause(long endNanos, Runnable resume) {
        Pause pause = new Pause(endNanos, resume);
        pauses.add(pause);
        alarm.by(endNanos);
        return pause;
    }

    /** Forgets its read when it ends, because a stalled connection may refer to it for much longer. */
    private final class Pause implements Runnable {
        private final long endNanos;
        private Runnable resume;

        Pause(long endNanos, Runnable resume) {
            this.endNanos = endNanos;
            this.resume = resume;
        }

        @Override
        public void run() {
            if (pauses.remove(this)) {
                Runnable read = resume;
                resume = () -> {};
                read.run();
            }
        }
    }

    /** Ranges whose readers have not taken all pages. */
    public int openStreams() {
        return openStreams.size();
    }

    Refusal overloaded(String message, long limit) {
        return Refusal.overloaded(message, limit, limits.retryAfter());
    }

    Refusal stale(RangeRequest request, long ageMs) {
        String age = ageMs == Freshness.UNKNOWN_AGE_MS ? "unknown" : ageMs + " ms";
        return Refusal.of(
                        ErrorCode.STALE_READ,
                        "this member's state cannot be proved to be at most " + request.getMaxAgeMs()
                                + " ms old; its age is " + age)
                .field("range.max_age_ms")
                .limit(request.getMaxAgeMs(), ageMs)
                .retryAfter(limits.retryAfter());
    }

    private Refusal refusalFor(RangeRequest request, Throwable failure) {
        return request.getConsistency() == Consistency.BOUNDED && request.getMinRevision() <= revisions.reached()
                ? stale(request, freshness.ageMs())
                : refusalOf(failure);
    }

    private Refusal refusalOf(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof ReadRefusedException refused) {
            return refused.refusal();
        }
        if (cause instanceof TimeoutException) {
            return Refusal.of(ErrorCode.DEADLINE_EXCEEDED, "the read " + cause.getMessage());
        }
        if (cause instanceof AppliedIndexWaiters.TooManyWaitersException) {
            return Refusal.overloaded(String.valueOf(cause.getMessage()), limits.waitersMax(), limits.retryAfter());
        }
        if (cause instanceof NotAppendedException) {
            return Refusal.ofFailure(cause, status.get(), limits.retryAfter());
        }
        LOG.error("A read failed while it waited for a fresh state", cause);
        return Refusal.of(ErrorCode.INTERNAL, "the read failed on this member: " + cause);
    }
}
