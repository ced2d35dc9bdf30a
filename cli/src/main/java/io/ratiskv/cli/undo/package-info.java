/**
 * Undoes changes to keys, as an ordinary client. Start with {@link HistoryPlanner}.
 *
 * <p>A planner decides on a {@link Step} for each key, as of one revision. A {@link PlanFile} holds the steps, and
 * {@link PlanWriter} commits them.
 *
 * <p>Invariants: no key is written that has changed since the revision of the plan. Memory does not grow with the
 * number of keys.
 *
 * <p>Not here: options and output ({@code command.kv}).
 */
@NullMarked
package io.ratiskv.cli.undo;

import org.jspecify.annotations.NullMarked;
