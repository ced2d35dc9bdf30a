/**
 * Benchmarks of how throughput and memory use depend on the size of values, the number of keys, members and clients,
 * and how well {@code kvctl plan} predicts them. Each {@code …Command} class is one subcommand of {@code bin/peers}.
 *
 * <p>Not here: the effect of background work on latency ({@code latency}).
 */
@NullMarked
package io.ratiskv.jepsen.peers.scaling;

import org.jspecify.annotations.NullMarked;
