package io.ratiskv.client;

import java.util.Optional;

/**
 * The result of a {@link Put}.
 *
 * @param revision the revision that the put created
 * @param previous the key's previous state, if it was requested and the key existed
 */
public record PutResult(long revision, Optional<KeyValue> previous) implements OpResult, WriteResult {}
