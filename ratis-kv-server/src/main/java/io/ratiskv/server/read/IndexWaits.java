package io.ratiskv.server.read;

import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the reads that wait for a read index, grouped by the round that provides it. Hundreds of reads may wait, and
 * per-read work dominates the cost of a read. A round may outlast the timeout of one of its reads, so each read expires
 * at its own deadline.
 *
 * <p>Thread: any. Reads are completed on the thread that ends the round or ticks.
 */
final class IndexWaits {
    private static final Logger LOG = LoggerFactory.getLogger(IndexWaits.class);

    /** One read that waits. */
    interface Read {
        /** @param index to be applied before it is read; 0 if there is a failure */
        void complete(long index, @Nullable Throwable failure);
    }

    private record Wait(long deadlineNanos, Read read) {
        void complete(long index, @Nullable Throwable failure) {
            try {
                read.complete(index, failure);
            } catch (RuntimeException | Error e) {
                LOG.error("A read failed to continue; the other reads of its round are not affected", e);
            }
        }
    }

    private final ReadIndexSource source;
    private final Alarm alarm;
    private final Set<Round> open = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Round newest;

    /** @param alarm has {@link #tick} run */
    IndexWaits(ReadIndexSource source, Alarm alarm) {
        this.source = source;
        this.alarm = alarm;
    }

    /**
     * Completes {@code read} with an index that covers every write acknowledged before this call, or with a failure.
     */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    void await(long deadlineNanos, Read read) {
        CompletableFuture<Long> index = source.readIndex();
        Wait wait = new Wait(deadlineNanos, read);
        Round round = newest;
        if (round == null || round.index != index || !round.add(wait)) {
            round = new Round(index);
            round.add(wait);
            open.add(round);
            newest = round;
            index.whenComplete(round::ended);
        }
        if (!index.isDone()) {
            alarm.by(deadlineNanos);
        }
    }

    /** Fails the reads whose deadline has expired, and adds the other deadlines to {@code due}. */
    void tick(long nowNanos, Earliest due) {
        open.forEach(round -> round.expire(nowNanos, due));
    }

    /** The reads that wait for the same future. */
    private final class Round {
        private final CompletableFuture<Long> index;
        private List<Wait> waits = new ArrayList<>();
        private boolean over;

        Round(CompletableFuture<Long> index) {
            this.index = index;
        }

        /** Returns false if the round is over, in which case the read must wait for another round. */
        synchronized boolean add(Wait wait) {
            return !over && waits.add(wait);
        }

        void ended(@Nullable Long found, @Nullable Throwable failure) {
            open.remove(this);
            List<Wait> completed;
            synchronized (this) {
                over = true;
                completed = waits;
                waits = List.of();
            }
            completed.forEach(wait -> wait.complete(found == null ? 0 : found, failure));
        }

        void expire(long nowNanos, Earliest due) {
            List<Wait> expired = new ArrayList<>();
            synchronized (this) {
                if (!over) {
                    waits.removeIf(wait -> wait.deadlineNanos - nowNanos <= 0 && expired.add(wait));
                }
                waits.forEach(wait -> due.add(wait.deadlineNanos));
            }
            expired.forEach(wait -> wait.complete(0, new TimeoutException("waited for a majority of the members")));
        }
    }
}
