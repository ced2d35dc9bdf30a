package io.ratiskv.jepsen.checker;

/**
 * The isolation levels against which transactions are checked. Each level includes the guarantees of the previous one.
 */
public enum Isolation {
    /** The transactions appear to run serially in some order. */
    SERIALIZABLE,
    /** That order also preserves the order of each process's own transactions. */
    SESSION_SERIALIZABLE,
    /** That order also puts a transaction first if it completed before another started. */
    STRICT_SERIALIZABLE
}
