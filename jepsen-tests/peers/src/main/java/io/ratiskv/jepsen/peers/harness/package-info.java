/**
 * What all benchmarks share: the common options, the lock that serializes runs, and a ratis-kv cluster with a load
 * generator. Start with {@link io.ratiskv.jepsen.peers.harness.Benchmark}.
 *
 * <p>Not here: the parameter that a benchmark varies, or the faults that it injects.
 */
@NullMarked
package io.ratiskv.jepsen.peers.harness;

import org.jspecify.annotations.NullMarked;
