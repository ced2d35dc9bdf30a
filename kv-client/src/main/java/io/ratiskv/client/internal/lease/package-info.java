/**
 * Grants leases and keeps them alive. Start with {@link LeaseKeeper}.
 *
 * <p>Invariant: the client never considers a lease valid for longer than the store keeps it ({@link LeaseTerm}).
 */
@NullMarked
package io.ratiskv.client.internal.lease;

import org.jspecify.annotations.NullMarked;
