package io.ratiskv.client;

/**
 * A rolling hash of the effects of all commands up to a log index. All members have the same hash at the same index.
 *
 * @param hash the 64-bit hash
 */
public record StateHash(long appliedIndex, long revision, long hash) {}
