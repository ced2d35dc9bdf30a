package io.ratiskv.jepsen.history;

/** The outcome of a call, as the client reported it. */
public enum Completion {
    /** It happened. */
    OK,
    /** It certainly did not happen and never will. */
    FAIL,
    /** It may have happened, or may still. */
    INFO
}
