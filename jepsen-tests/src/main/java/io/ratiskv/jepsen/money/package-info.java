/**
 * Moves money between databases and the store with every protocol of {@code kv-transactions}, while services,
 * databases and members fail. Start with {@link io.ratiskv.jepsen.money.MoneyRun}.
 *
 * <p>Invariant: the services know nothing of the faults; where one of them dies is seen from its SQL and its commits
 * alone.
 */
@NullMarked
package io.ratiskv.jepsen.money;

import org.jspecify.annotations.NullMarked;
