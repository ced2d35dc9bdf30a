/**
 * Carries messages from a queue of one cluster to a queue of another, exactly once and in group order. It uses only the
 * client's public API. Start with {@link io.ratiskv.client.link.QueueLink}; {@code Carrier} has the algorithm.
 *
 * <p>Invariant: a message that has entered the target queue is listed in the {@code Ledger}, a key at the target, for
 * as long as the source can deliver it. A message is acknowledged at the source only after it was listed.
 */
@NullMarked
package io.ratiskv.client.link;

import org.jspecify.annotations.NullMarked;
