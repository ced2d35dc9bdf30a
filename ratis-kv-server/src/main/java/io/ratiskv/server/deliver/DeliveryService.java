package io.ratiskv.server.deliver;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.read.FairReads;
import io.ratiskv.server.read.QueueReader;
import io.ratiskv.server.read.ReadRefusedException;
import io.ratiskv.server.read.ReadReply;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the long-poll requests of consumers. Each request waits until there is something to deliver or its deadline
 * expires. A consumer has at most one waiting request; a newer one replaces it. A request that names a queue instead
 * of a consumer waits until the queue has a message to receive.
 *
 * <p>Thread: any; never blocks. The state is read on the pool.
 */
public final class DeliveryService {
    /** Requests that wait: more than the cluster may have consumers. */
    static final int WAITING_MAX = 200_000;

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryService.class);
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final QueueReader queues;
    private final Barrier barrier;
    private final FairReads pool;
    private final LongSupplier nanoTime;
    private final Alarm alarm;
    /** By consumer. A request that names a queue has a negative number of its own. */
    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();

    /** The waiting requests that name a queue. No set is empty. */
    private final Map<String, Set<Waiting>> byQueue = new ConcurrentHashMap<>();

    private final AtomicLong lastNumber = new AtomicLong();
    /** Why requests are refused instead of waiting; null while they may wait. */
    private volatile @Nullable Refusal shutDown;

    /** Whether the state here holds everything that was acknowledged anywhere. */
    @FunctionalInterface
    public interface Barrier {
        /** Runs one of both, on any thread. */
        void whenFresh(long deadlineNanos, Runnable ready, Consumer<Refusal> refused);
    }

    public DeliveryService(QueueReader queues, Barrier barrier, FairReads pool, LongSupplier nanoTime, Alarm alarm) {
        this.queues = queues;
        this.barrier = barrier;
        this.pool = pool;
        this.nanoTime = nanoTime;
        this.alarm = alarm;
    }

    /** Responds as soon as the consumer holds something that the client does not know yet. */
    public void take(TakeRequest request, long deadlineNanos, ReadReply<TakeResponse> reply) {
        if (waiting.size() >= WAITING_MAX) {
            reply.refused(Refusal.overloaded("too many consumers wait at this member", WAITING_MAX, RETRY_AFTER));
            return;
        }
        Waiting next = new Waiting(request, deadlineNanos, reply);
        if (next.namesQueue()) {
            byQueue.compute(request.getQueue(), (queue, others) -> {
                Set<Waiting> all = others == null ? ConcurrentHashMap.newKeySet() : others;
                all.add(next);
                return all;
            });
        }
        Waiting before = waiting.put(next.key, next);
        if (next.answered.get()) {
            // A change of its queue answered it before it was in the map.
            waiting.remove(next.key, next);
        }
        if (before != null) {
            before.answer(TakeResponse.getDefaultInstance());
        }
        alarm.by(deadlineNanos);
        next.poll();
        Refusal closed = shutDown;
        if (closed != null) {
            next.refuse(closed);
        }
    }

    /** These consumers have got or lost messages. */
    public void delivered(Collection<Long> consumers) {
        for (long consumer : consumers) {
            Waiting request = waiting.get(consumer);
            if (request != null) {
                request.poll();
            }
        }
    }

    /** These queues have messages to receive. */
    public void deliverable(Collection<String> names) {
        for (String queue : names) {
            byQueue.getOrDefault(queue, Set.of()).forEach(Waiting::poll);
        }
    }

    /** Another state is live: any consumer may have got or lost messages. */
    public void changed() {
        delivered(List.copyOf(waiting.keySet()));
    }

    /** Refuses all waiting requests, so that their clients continue on another member. New requests may still wait. */
    public void endAll(Refusal why) {
        waiting.values().forEach(request -> request.refuse(why));
    }

    /** Refuses all that wait, and all that come. */
    public void shutDown(Refusal why) {
        shutDown = why;
        endAll(why);
    }

    /** Responds to requests whose deadline has expired. Called by the alarm. */
    public void tick() {
        long now = nanoTime.getAsLong();
        Earliest due = new Earliest();
        for (Waiting request : waiting.values()) {
            if (request.deadlineNanos - now <= 0) {
                request.reply.woken(now);
                request.timeOut();
            } else {
                due.add(request.deadlineNanos);
            }
        }
        // A tick visits every request, so ticks are rarer the more there are: 200 ms apart for 40,000.
        long pauseNanos = waiting.size() / 1_000 * 5_000_000L;
        due.set(next -> alarm.by(now + Math.max(next - now, pauseNanos)));
    }

    private final class Waiting {
        private final TakeRequest request;
        private final long key;
        private final long deadlineNanos;
        private final ReadReply<TakeResponse> reply;
        private final AtomicBoolean answered = new AtomicBoolean();
        /** How often something has changed since the state was last asked; it is being asked unless this is 0. */
        private final AtomicInteger changes = new AtomicInteger();
        /** Whether the state was once as new as the request. */
        private volatile boolean fresh;

        Waiting(TakeRequest request, long deadlineNanos, ReadReply<TakeResponse> reply) {
            this.request = request;
            this.deadlineNanos = deadlineNanos;
            this.reply = reply;
            this.key = namesQueue() ? lastNumber.decrementAndGet() : request.getConsumer();
        }

        boolean namesQueue() {
            return !request.getQueue().isEmpty();
        }

        /** Whether an empty response would be mistaken for the state of the queue. */
        private boolean isImmediate() {
            return namesQueue() && (request.getTokensCount() > 0 || request.getWaitMs() == 0);
        }

        void timeOut() {
            if (isImmediate()) {
                refuse(Refusal.of(ErrorCode.DEADLINE_EXCEEDED, "the queue was not read before the deadline"));
            } else {
                answer(TakeResponse.getDefaultInstance());
            }
        }

        void poll() {
            if (changes.getAndIncrement() > 0) {
                return;
            }
            enqueue();
        }

        private void enqueue() {
            reply.woken(nanoTime.getAsLong());
            try {
                pool.execute(reply.owner(), this::ask);
            } catch (RejectedExecutionException e) {
                refuse(Refusal.of(ErrorCode.OVERLOADED, "too many reads wait on this member")
                        .retryAfter(RETRY_AFTER));
            }
        }

        private void ask() {
            try {
                int seen = changes.get();
                while (!answered.get() && seen > 0) {
                    if (reply.isGone()) {
                        ends();
                        return;
                    }
                    boolean wasFresh = fresh;
                    TakeResponse response = reply.isWritable() ? queues.take(request) : null;
                    if (response == null || !reply.accepts(response.getSerializedSize())) {
                        reply.whenWritable(this::enqueue);
                        return;
                    }
                    Refusal forbidden = reply.forbidden();
                    if (forbidden != null) {
                        refuse(forbidden);
                    } else if (namesQueue()) {
                        answerAboutQueue(response, wasFresh);
                    } else if (response.getUnknown() && !fresh) {
                        // It may have been opened a moment ago, at a member that is ahead of this one.
                        barrier.whenFresh(deadlineNanos, this::pollAgain, this::refuse);
                    } else if (response.getMessagesCount() > 0
                            || response.getGoneCount() > 0
                            || response.getUnknown()) {
                        answer(response);
                    }
                    seen = changes.addAndGet(-seen);
                }
            } catch (ReadRefusedException e) {
                refuse(e.refusal());
            } catch (RuntimeException | Error e) {
                LOG.error("Could not read a consumer's messages", e);
                refuse(Refusal.of(ErrorCode.INTERNAL, "the read failed on this member: " + e));
            }
        }

        private void answerAboutQueue(TakeResponse response, boolean wasFresh) {
            // A state that has all the deliveries has applied the command that made them.
            boolean hasAll = request.getTokensCount() > 0 && response.getMessagesCount() == request.getTokensCount();
            if (!wasFresh && !hasAll) {
                barrier.whenFresh(deadlineNanos, this::pollAgain, this::refuse);
            } else if (response.getUnknown()) {
                refuse(Refusal.queueNotFound(request.getQueue()));
            } else if (isImmediate() || response.getDeliverable() > 0) {
                answer(response);
            }
        }

        private void pollAgain() {
            fresh = true;
            poll();
        }

        void answer(TakeResponse response) {
            if (ends()) {
                reply.part(response, false);
            }
        }

        private void refuse(Refusal refusal) {
            if (ends()) {
                reply.refused(refusal);
            }
        }

        private boolean ends() {
            waiting.remove(key, this);
            byQueue.computeIfPresent(request.getQueue(), (queue, all) -> {
                all.remove(this);
                return all.isEmpty() ? null : all;
            });
            return answered.compareAndSet(false, true);
        }
    }
}
