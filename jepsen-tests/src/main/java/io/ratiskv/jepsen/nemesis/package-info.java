/**
 * The kinds of fault and their schedule. A {@code Nemesis} is one kind; the {@code Schedule} mixes several according to
 * a seed and records the timeline.
 *
 * <p>Invariant: no fault remains active after the schedule stops.
 *
 * <p>Not here: checking histories.
 */
@NullMarked
package io.ratiskv.jepsen.nemesis;

import org.jspecify.annotations.NullMarked;
