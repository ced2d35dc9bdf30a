/**
 * Leases, whose keys are deleted when they end, and fencing, which rejects the writes of a lock holder that has been
 * superseded. Read {@link LeaseTable}, then {@link FenceTable}.
 *
 * <p>Both tables are kept in memory, and written to the store with the batch of the entry that changed them. Every call
 * is given the current log time.
 *
 * <p>Invariants: a lease never expires before its time to live has passed, in log time, since it was granted or last
 * renewed. The newest token of a range never decreases.
 *
 * <p>Not here: the states of keys ({@code mvcc}); interpreting commands and deleting keys ({@code apply}); clocks.
 */
@NullMarked
package io.ratiskv.server.lease;

import org.jspecify.annotations.NullMarked;
