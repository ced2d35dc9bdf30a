/**
 * Checks recorded histories. Start with {@link io.ratiskv.jepsen.checker.RegisterZones}.
 *
 * <p>Invariant: a checker that cannot decide reports unknown; it never passes by running out of time.
 *
 * <p>Not here: clients and processes. A clock is read only to limit the time of a search.
 */
@NullMarked
package io.ratiskv.jepsen.checker;

import org.jspecify.annotations.NullMarked;
