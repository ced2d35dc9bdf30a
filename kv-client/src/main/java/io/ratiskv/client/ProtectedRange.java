package io.ratiskv.client;

/**
 * A key range that only writes with a {@link Fence} may change.
 *
 * @param newestToken the highest fencing token that the range has seen; 0 for none
 */
public record ProtectedRange(KeyRange keys, long newestToken) {}
