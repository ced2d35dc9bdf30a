package io.ratiskv.client;

/**
 * The result of a compaction.
 *
 * @param revision the current store revision
 * @param compactRevision the oldest revision that can still be read
 */
public record CompactResult(long revision, long compactRevision) implements WriteResult {}
