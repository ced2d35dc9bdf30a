package io.ratiskv.jepsen.history;

/** A response in a lock history. */
public sealed interface LockResponse {
    /** The lock is ours. */
    record Acquired(long fence) implements LockResponse {}

    /** The write took effect. */
    record At(long revision) implements LockResponse {}

    /** A write that took effect. */
    record Effect(long fence, String value, long revision) implements LockResponse {}

    /** Nothing to report. */
    record Done() implements LockResponse {}
}
