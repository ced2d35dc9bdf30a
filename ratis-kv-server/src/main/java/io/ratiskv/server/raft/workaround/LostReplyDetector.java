package io.ratiskv.server.raft.workaround;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a follower's responses to entries were lost: everything was sent, the follower has reported no progress
 * for a while, and something still waits for it.
 *
 * <p>Ratis 3.3.1 never resends an entry whose response was lost with a connection. Resending the last entry is enough,
 * because the follower responds with the end of its log or with the entry that it needs next.
 *
 * <p>Test: {@code LostReplyDetectorTest}. Can go when Ratis resends such entries.
 *
 * <p>Thread: the appender's.
 */
public final class LostReplyDetector {
    /** Longer than a response usually takes. An unnecessary resend is harmless. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private final LongSupplier nanoTime;
    private @Nullable Progress last;
    private long sinceNanos;

    public LostReplyDetector(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * How far a follower is, as its leader knows.
     *
     * @param match last entry that it is known to have
     * @param next the entry that it is sent next
     * @param commit last entry that it is known to have committed
     * @param logNext the entry that the leader appends next
     * @param leaderCommit last entry that the leader has committed
     */
    public record Progress(long match, long next, long commit, long logNext, long leaderCommit) {
        boolean allSent() {
            return next > 0 && next >= logNext && match < next - 1;
        }

        boolean awaited() {
            return leaderCommit < logNext - 1 || commit < leaderCommit;
        }
    }

    /** Asked about once a second. */
    public boolean sendAgain(Progress now) {
        if (!now.equals(last) || !now.allSent() || !now.awaited()) {
            last = now;
            sinceNanos = nanoTime.getAsLong();
            return false;
        }
        if (nanoTime.getAsLong() - sinceNanos < RESPONSE_TIMEOUT.toNanos()) {
            return false;
        }
        last = null;
        return true;
    }
}
