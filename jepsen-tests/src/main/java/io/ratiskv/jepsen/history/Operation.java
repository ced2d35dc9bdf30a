package io.ratiskv.jepsen.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One register operation of one client, from before its request was sent until after its response arrived.
 *
 * @param process the logical client; it has at most one call in flight, and makes none after a call that ended with
 *     {@code INFO}
 * @param kind the operation
 * @param key the register
 * @param value the value written or read; null if a read found no key or did not succeed
 * @param expectedRevision the modification revision that a compare-and-set expects; 0 if the key must not exist
 * @param expected the value written at that revision, for checkers that ignore revisions; null if there is none or it
 *     was not recorded
 * @param completion the outcome that the client reported
 * @param revision the store revision in the response: that of the write, or that at which the key was read or compared;
 *     0 if unknown
 * @param modRevision for a read or a rejected compare-and-set, the revision at which the value was written; 0 if there
 *     was no key
 * @param version for a read, the number of writes to the key; {@link #UNKNOWN} for other operations or if the response
 *     lacked it
 * @param found for a rejected compare-and-set, the actual value; otherwise, or if there was no key, null
 * @param invokedAt the position of the invocation among all events of the history
 * @param completedAt the position of the completion; {@link #NEVER} if the call may still take effect
 * @param endedAt the position at which the client reported the outcome, also for {@code INFO}; {@link #NEVER} if the
 *     call was in flight when the history ended
 * @param invokedNanos the time of the invocation, from the start of the history
 * @param endedNanos the time of the outcome, from the start of the history; undefined if {@code endedAt} is
 *     {@link #NEVER}
 * @param note the error message, or empty
 */
public record Operation(
        int process,
        Kind kind,
        String key,
        @Nullable String value,
        long expectedRevision,
        @Nullable String expected,
        Completion completion,
        long revision,
        long modRevision,
        long version,
        @Nullable String found,
        int invokedAt,
        int completedAt,
        int endedAt,
        long invokedNanos,
        long endedNanos,
        String note)
        implements Recorded {

    /** A version that no response reported. */
    public static final long UNKNOWN = -1;

    /** What can be asked of a register. */
    public enum Kind {
        READ,
        WRITE,
        /** Write if the key was last written at a certain revision. */
        CAS
    }

    /** Whether it wrote, if it happened at all. */
    public boolean writes() {
        return kind != Kind.READ;
    }

    /** The store compared and did not write: as good as a read of what it found. */
    public boolean refused() {
        return kind == Kind.CAS && completion == Completion.FAIL && revision > 0;
    }

    @Override
    public String function() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String describe() {
        String what = switch (kind) {
            case READ -> "read " + key + " -> " + (ok() ? value + " (written at " + modRevision + ")" : "?");
            case WRITE -> "write " + key + " = " + value;
            case CAS ->
                "cas " + key + " = " + value + " if written at " + expectedRevision
                        + (refused() ? ", which held " + found + " (written at " + modRevision + ")" : "");
        };
        return "process " + process + ": " + what + ", " + completion + (revision > 0 ? " at revision " + revision : "")
                + ", events " + invokedAt + ".." + (endedAt == NEVER ? "" : endedAt)
                + (note.isEmpty() ? "" : " (" + note + ")");
    }
}
