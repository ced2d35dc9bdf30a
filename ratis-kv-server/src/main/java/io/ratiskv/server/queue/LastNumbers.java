package io.ratiskv.server.queue;

/** The last ids and tokens that were assigned. None is ever reused. */
final class LastNumbers {
    long queue;
    long message;
    long token;
}
