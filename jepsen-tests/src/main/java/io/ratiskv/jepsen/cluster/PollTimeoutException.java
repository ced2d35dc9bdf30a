package io.ratiskv.jepsen.cluster;

import java.time.Duration;

/** Thrown when a condition did not hold within its timeout. It might still have held later. */
public final class PollTimeoutException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    PollTimeoutException(String what, Duration timeout) {
        super("timed out after " + timeout.toSeconds() + " s waiting for " + what);
    }
}
