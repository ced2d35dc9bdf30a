package io.ratiskv.client;

import java.util.List;

/**
 * The result of a {@link Delete}.
 *
 * @param revision the store revision after the operation; unchanged if nothing was deleted
 * @param deleted the number of deleted keys
 * @param previous the deleted entries, if they were requested
 */
public record DeleteResult(long revision, long deleted, List<KeyValue> previous) implements OpResult, WriteResult {}
