package io.ratiskv.server.monitoring;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line for each new leader, and one per minute while no leader is known. Ratis logs every step of every
 * election, which amounts to several lines per second while there is no majority; {@code logback.xml} suppresses those.
 *
 * <p>Thread: {@code timer}.
 */
public final class LeaderLog {
    static final Duration AGAIN_AFTER = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLog.class);

    private final Supplier<LogStatus> status;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private long ledTerm = -1;
    private long ledNanos;
    private long loggedNanos;

    /** @param timeout how long an election may take before it is logged */
    public LeaderLog(Supplier<LogStatus> status, Duration timeout, LongSupplier nanoTime) {
        this.status = status;
        this.timeout = timeout;
        this.nanoTime = nanoTime;
        this.ledNanos = nanoTime.getAsLong();
        this.loggedNanos = ledNanos - AGAIN_AFTER.toNanos();
    }

    /** Called twice a second. */
    public void check() {
        LogStatus now = status.get();
        long nanos = nanoTime.getAsLong();
        if (now.leaderId() != null) {
            if (now.term() != ledTerm) {
                LOG.info("{} leads term {}.", MemberId.nameOf(now.leaderId()), now.term());
            }
            ledTerm = now.term();
            ledNanos = nanos;
            loggedNanos = nanos - AGAIN_AFTER.toNanos();
        } else if (nanos - ledNanos >= timeout.toNanos() && nanos - loggedNanos >= AGAIN_AFTER.toNanos()) {
            loggedNanos = nanos;
            LOG.warn(
                    "This member has known no leader for {} s: a majority of the members is unreachable or"
                            + " not running.",
                    Duration.ofNanos(nanos - ledNanos).toSeconds());
        }
    }
}
