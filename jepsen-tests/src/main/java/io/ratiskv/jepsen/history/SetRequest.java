package io.ratiskv.jepsen.history;

/**
 * A request to a grow-only set. The response to a read is the elements in the order returned; that to an add is empty.
 */
public sealed interface SetRequest {
    /**
     * Puts an element in. Elements are unique in a history.
     *
     * @param element what is added
     */
    record Add(long element) implements SetRequest {}

    /** Asks for everything. */
    record ReadAll() implements SetRequest {}
}
