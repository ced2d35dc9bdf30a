package io.ratiskv.jepsen.history;

import org.jspecify.annotations.Nullable;

/**
 * The state of a register immediately after a call.
 *
 * @param value the value read or written; null if the register was never written
 * @param modRevision the store revision of that write; 0 if there was none, {@link #UNKNOWN} if the response lacked it
 */
public record RegisterResponse(@Nullable String value, long modRevision) {
    /** The response contained no revision. */
    public static final long UNKNOWN = -1;
}
