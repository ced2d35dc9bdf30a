package io.ratiskv.server.failover;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Terminates this member's watches and waiting consumers when it has had no leader for too long. The member may be
 * partitioned while the others continue, and a watch cannot distinguish that from a range without changes. The clients
 * resume on another member at the same position. No watch can be opened here until there is a leader again.
 *
 * <p>The same applies to a follower that knows a leader but applies none of its commits, as with a hung disk.
 *
 * <p>Thread: {@code timer}.
 */
public final class LeaderlessWatches {
    private final Supplier<LogStatus> status;
    private final LongSupplier knownCommitIndex;
    private final Duration timeout;
    private final Consumer<Refusal> end;
    private final LongSupplier nanoTime;
    private boolean leaderless;
    private long sinceNanos;
    private long lastApplied;

    /**
     * @param knownCommitIndex the newest entry that any member is known to have committed
     * @param timeout how long the member may be without a leader
     * @param end terminates all watches and waiting consumers
     */
    public LeaderlessWatches(
            Supplier<LogStatus> status,
            LongSupplier knownCommitIndex,
            Duration timeout,
            Consumer<Refusal> end,
            LongSupplier nanoTime) {
        this.status = status;
        this.knownCommitIndex = knownCommitIndex;
        this.timeout = timeout;
        this.end = end;
        this.nanoTime = nanoTime;
    }

    public void check() {
        LogStatus log = status.get();
        boolean stalled =
                !log.isLeader() && log.appliedIndex() == lastApplied && lastApplied < knownCommitIndex.getAsLong();
        lastApplied = log.appliedIndex();
        if (log.leaderId() != null && !stalled) {
            leaderless = false;
            return;
        }
        long now = nanoTime.getAsLong();
        if (!leaderless) {
            leaderless = true;
            sinceNanos = now;
        }
        if (now - sinceNanos >= timeout.toNanos()) {
            String what = log.leaderId() == null ? "known no leader" : "applied no committed entry";
            end.accept(Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "this member has " + what + " for " + timeout.toMillis() + " ms; try another member"));
        }
    }
}
