/**
 * Tests two-phase commit over two databases while leaders are killed repeatedly and the store has no majority for
 * minutes. Start with {@link io.ratiskv.jepsen.decision.DecisionRun}.
 *
 * <p>Invariant: the checks use only what is read from the databases and the store after the last fault.
 */
@NullMarked
package io.ratiskv.jepsen.decision;

import org.jspecify.annotations.NullMarked;
