/**
 * Benchmarks of how background work and slow members affect latency. Start with
 * {@link io.ratiskv.jepsen.peers.latency.LatencyCommand}.
 *
 * <p>Invariant: a disturbance is compared with the measurement just before it, on the same cluster at the same rate.
 * <p>Not here: checking that responses are correct, which the fault tests do.
 */
@NullMarked
package io.ratiskv.jepsen.peers.latency;

import org.jspecify.annotations.NullMarked;
