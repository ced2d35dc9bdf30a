package io.ratiskv.jepsen.cluster;

import java.time.Duration;

/** Thrown when a condition did not hold within its timeout. It might still have held later. */
public final class WaitedInVainException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    WaitedInVainException(String what, Duration timeout) {
        super("waited " + timeout.toSeconds() + " s in vain for " + what);
    }
}
