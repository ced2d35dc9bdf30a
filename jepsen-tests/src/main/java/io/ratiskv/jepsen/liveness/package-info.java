/**
 * Tests that a healthy majority serves every kind of client while the faults of the other members never end. Start with
 * {@link io.ratiskv.jepsen.liveness.LivenessRun}.
 *
 * <p>Invariant: members and clients run with their default timeouts, and the seed determines the whole plan.
 *
 * <p>Not here: checking what the clients read ({@code run}, {@code checker}).
 */
@NullMarked
package io.ratiskv.jepsen.liveness;

import org.jspecify.annotations.NullMarked;
