package io.ratiskv.jepsen.history;

/** The properties of every recorded call that reports need to draw it and to plot its latency. */
public interface Recorded {
    /** The position of an event that never occurred. */
    int NEVER = Integer.MAX_VALUE;

    /** Logical client; has at most one call open, and none after one that ended in {@code INFO}. */
    int process();

    /** What was called: {@code read}, {@code txn}. */
    String function();

    /** The outcome that the client reported. */
    Completion completion();

    /** The position of the invocation among all events of the history. */
    int invokedAt();

    /**
     * The position at which the client reported the outcome; {@link #NEVER} if the call was in flight when the history
     * ended.
     */
    int endedAt();

    /** Nanoseconds of the invocation since the history began. */
    long invokedNanos();

    /** Nanoseconds of the end since the history began; meaningless if {@code endedAt} is {@link #NEVER}. */
    long endedNanos();

    /** Describes the call in one line. */
    String describe();

    /** Place of the completion that bounds when it took effect; {@link #NEVER} if it may still do so. */
    default int completedAt() {
        return completion() == Completion.INFO ? NEVER : endedAt();
    }

    /** Whether the client learnt that it happened. */
    default boolean ok() {
        return completion() == Completion.OK;
    }
}
