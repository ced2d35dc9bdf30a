package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.LogStatus;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up leadership when this leader does not apply committed entries. It still sends heartbeats, so no other member
 * would start an election, but it responds to no write. As a follower it continues to store entries and to vote.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; the transfer runs on the executor.
 */
public final class StalledLeader {
    private static final Logger LOG = LoggerFactory.getLogger(StalledLeader.class);

    /** Five seconds between attempts, during each of which writes are blocked. */
    static final int PAUSE_CHECKS = 10;

    private final Supplier<LogStatus> status;
    private final SlowLeader.HandingOver handingOver;
    private final Executor executor;
    private final ApplyProgress progress = new ApplyProgress();
    private int pauseLeft;

    /** @param executor runs the transfer, and may be blocked until it completes */
    public StalledLeader(Supplier<LogStatus> status, SlowLeader.HandingOver handingOver, Executor executor) {
        this.status = status;
        this.handingOver = handingOver;
        this.executor = executor;
    }

    /** Called twice a second. */
    public void check() {
        LogStatus log = status.get();
        // Counted in every role, so that a stalled follower that wins an election resigns at once.
        progress.check(log, true);
        if (pauseLeft > 0) {
            pauseLeft--;
        } else if (log.isLeader() && progress.isStalled()) {
            pauseLeft = PAUSE_CHECKS;
            executor.execute(() -> handOver(log.appliedIndex() + 1));
        }
    }

    private void handOver(long entry) {
        LOG.warn(
                "This leader has not applied the committed entry {} for ten seconds or more, and gives up its"
                        + " leadership. Check its disk and its CPU.",
                entry);
        try {
            if (!handingOver.toAnother()) {
                LOG.warn("No other member can take over; retrying in {} s", PAUSE_CHECKS / 2);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The member is stopping.
        }
    }
}
