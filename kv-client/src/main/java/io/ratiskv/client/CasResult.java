package io.ratiskv.client;

import java.util.Optional;

/**
 * The result of a compare-and-set.
 *
 * @param succeeded whether the comparison was true and the value was written
 * @param revision the store revision after the operation; on success, also the key's new modification revision
 * @param current the key's current state, if the comparison failed and the key exists
 */
public record CasResult(boolean succeeded, long revision, Optional<KeyValue> current) {}
