package io.ratiskv.gateway.tests.pairs;

/**
 * The form of a read of keys. A server cannot tell a light read from a heavy one of the same form before it has run it,
 * so those of one connection may be served in the order of their arrival.
 */
enum Form {
    KEY,
    BATCH,
    RANGE,
    WAITERS,
    OTHER
}
