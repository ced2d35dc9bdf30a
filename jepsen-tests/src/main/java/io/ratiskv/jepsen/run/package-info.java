/**
 * Executes complete runs: a cluster, concurrent workloads, scheduled faults and the final checks. Start with
 * {@link io.ratiskv.jepsen.run.Runner}.
 *
 * <p>Invariant: a run in which too little happened is not reported as valid, and no process outlives its run.
 *
 * <p>Not here: checking histories ({@code checker}), injecting faults ({@code nemesis}).
 */
@NullMarked
package io.ratiskv.jepsen.run;

import org.jspecify.annotations.NullMarked;
