package io.ratiskv.server.failover;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another member when this leader's disk delays the cluster. A slow follower does not delay
 * writes.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; the transfer runs on the executor.
 */
public final class SlowLeader {
    private static final Logger LOG = LoggerFactory.getLogger(SlowLeader.class);

    /** The minimum time between attempts, so that disks that are slow in turn do not cause constant leader changes. */
    static final Duration PAUSE = Duration.ofMinutes(1);

    /** Transfers leadership, and returns whether another member is now the leader. */
    @FunctionalInterface
    public interface HandingOver {
        boolean toAnother() throws InterruptedException;
    }

    private final BooleanSupplier holdsUp;
    private final HandingOver handingOver;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private long triedNanos;

    /**
     * @param holdsUp whether this member is the leader and its disk delays the others
     * @param executor runs the transfer, and may be blocked until it completes
     */
    public SlowLeader(BooleanSupplier holdsUp, HandingOver handingOver, Executor executor, LongSupplier nanoTime) {
        this.holdsUp = holdsUp;
        this.handingOver = handingOver;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.triedNanos = nanoTime.getAsLong() - PAUSE.toNanos();
    }

    public void check() {
        long now = nanoTime.getAsLong();
        // Also sampled during the pause, so that the next sample covers only the time since this one.
        if (holdsUp.getAsBoolean() && now - triedNanos >= PAUSE.toNanos()) {
            triedNanos = now;
            executor.execute(this::handOver);
        }
    }

    private void handOver() {
        LOG.warn("Writes wait for this leader's disk, which is slower than those of the other members:"
                + " transferring leadership. See ratis_log_sync_seconds of this member.");
        try {
            if (!handingOver.toAnother()) {
                LOG.warn("No other member took over; retrying in {} s", PAUSE.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The member is stopping.
        }
    }
}
