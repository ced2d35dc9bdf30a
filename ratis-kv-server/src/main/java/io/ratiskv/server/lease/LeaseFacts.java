package io.ratiskv.server.lease;

/**
 * A snapshot of a lease.
 *
 * @param grant the unique number of its grant; {@link LeaseTable#ANY_GRANT} if it was not numbered
 * @param deadlineMillis the log time at which it expires unless it is renewed
 * @param keys the number of attached keys
 */
public record LeaseFacts(long id, long grant, long ttlMillis, long deadlineMillis, int keys) {}
