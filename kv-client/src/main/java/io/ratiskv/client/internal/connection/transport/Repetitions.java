package io.ratiskv.client.internal.connection.transport;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request may be sent again on the connection that already carries it. TCP loses no single frame, so
 * a missing response nearly always means a slow member, whose work a repetition would add to. Only a faulty proxy drops
 * frames. One request at a time is repeated to test for that, and the others only after such a test has succeeded.
 *
 * <p>Thread: network.
 */
public final class Repetitions {
    /** How long a late response counts. It spans the pauses of a client that only renews leases. */
    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private @Nullable Exchange tested;
    private boolean losesFrames;
    private long latencyNanos;
    private long measuredNanos;

    /** Records a response that has arrived after its timeout. */
    public void late(long tookNanos, long nowNanos) {
        losesFrames = false;
        latencyNanos = tookNanos;
        measuredNanos = nowNanos;
    }

    /** Records that a repetition has had its response before the original. */
    public void overtaken() {
        losesFrames = true;
        latencyNanos = 0;
    }

    public boolean losesFrames() {
        return losesFrames;
    }

    /** Tests an exchange until it ends, unless another is being tested or the member is known to be this slow. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public boolean tryTest(Exchange original, long ageNanos, long nowNanos) {
        boolean expected = nowNanos - measuredNanos < MEMORY_NANOS && ageNanos < 2 * latencyNanos;
        if (expected || (tested != null && tested != original)) {
            return false;
        }
        tested = original;
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    void ended(Exchange exchange) {
        if (tested == exchange) {
            tested = null;
        }
    }
}
