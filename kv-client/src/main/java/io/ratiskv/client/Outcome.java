package io.ratiskv.client;

/** Whether the operation of a failed call was applied. */
public enum Outcome {
    /** The store applied the operation; only its response is missing. */
    APPLIED,
    /**
     * The store has not applied the operation, and never will under its request id. A failed read also has this
     * outcome.
     */
    NOT_APPLIED,
    /**
     * The operation may have been applied, or may be applied later. {@link KvClient#resolve} determines the outcome.
     */
    UNKNOWN
}
