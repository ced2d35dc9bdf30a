package io.ratiskv.client;

import java.util.Optional;

/**
 * The result of a permission check; see {@link AccessControl#test}.
 *
 * @param notCovered the first key or name in the range that none of the user's roles covers; empty if the operation is
 *     allowed or has no range
 */
public record AccessVerdict(boolean allowed, Optional<Bytes> notCovered) {}
