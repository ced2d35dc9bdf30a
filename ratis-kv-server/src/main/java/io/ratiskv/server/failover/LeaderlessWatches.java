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
 * <p>Thread: {@code timer}.
 */
public final class LeaderlessWatches {
    private final Supplier<LogStatus> status;
    private final Duration timeout;
    private final Consumer<Refusal> end;
    private final LongSupplier nanoTime;
    private boolean leaderless;
    private long sinceNanos;

    /**
     * @param timeout how long the member may be without a leader
     * @param end terminates all watches and waiting consumers
     */
    public LeaderlessWatches(
            Supplier<LogStatus> status, Duration timeout, Consumer<Refusal> end, LongSupplier nanoTime) {
        this.status = status;
        this.timeout = timeout;
        this.end = end;
        this.nanoTime = nanoTime;
    }

    public void check() {
        if (status.get().leaderId() != null) {
            leaderless = false;
            return;
        }
        long now = nanoTime.getAsLong();
        if (!leaderless) {
            leaderless = true;
            sinceNanos = now;
        }
        if (now - sinceNanos >= timeout.toNanos()) {
            end.accept(Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "this member has known no leader for " + timeout.toMillis() + " ms; try another member"));
        }
    }
}
