package io.ratiskv.client;

import java.time.Duration;
import java.util.List;

/**
 * The state of a lease in the store.
 *
 * @param ttl the granted time to live
 * @param remaining how long the lease is valid at least, from the time of the read
 * @param keyCount the number of attached keys
 * @param keys the attached keys, if they were requested
 */
public record LeaseInfo(long id, Duration ttl, Duration remaining, long keyCount, List<Bytes> keys) {}
