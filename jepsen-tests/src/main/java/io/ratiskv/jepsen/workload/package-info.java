/**
 * The workloads, which use the cluster through the client library. Start with
 * {@link io.ratiskv.jepsen.workload.CounterWorkload}.
 *
 * <p>Invariant: an outcome is recorded as the client reported it. A wrongly reported outcome is a violation.
 *
 * <p>Not here: faults.
 */
@NullMarked
package io.ratiskv.jepsen.workload;

import org.jspecify.annotations.NullMarked;
