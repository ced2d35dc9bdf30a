package io.ratiskv.server.raft;

import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks whether this leader may overwrite one follower with its snapshot, and logs an objection that lasts.
 *
 * <p>Thread: one log appender.
 */
final class SnapshotConsent {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotConsent.class);

    /** A new leader objects until its first comparison, which is not worth a warning. */
    private static final Duration FIRST_WARNING = Duration.ofSeconds(10);

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final String follower;
    private final Function<String, Optional<String>> objection;
    private boolean objected;
    private long warningDueNanos;

    /** @param objection returns why the member with a Raft id must not be sent a snapshot */
    SnapshotConsent(String follower, Function<String, Optional<String>> objection) {
        this.follower = follower;
        this.objection = objection;
    }

    /** Thread: any. */
    Optional<String> objection() {
        return objection.apply(follower);
    }

    boolean isGiven() {
        Optional<String> reason = objection();
        long now = System.nanoTime();
        if (!objected) {
            warningDueNanos = now + FIRST_WARNING.toNanos();
        }
        objected = reason.isPresent();
        if (reason.isPresent() && now - warningDueNanos >= 0) {
            warningDueNanos = now + WARNING_INTERVAL.toNanos();
            LOG.warn(
                    "{} needs a snapshot and is not sent one: {}. See 'Members differ' in docs/operate/corruption.md.",
                    MemberId.nameOf(follower),
                    reason.get());
        }
        return reason.isEmpty();
    }
}
