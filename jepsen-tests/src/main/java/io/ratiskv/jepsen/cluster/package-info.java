/**
 * Runs members as operating system processes. Start with {@link io.ratiskv.jepsen.cluster.LocalCluster}.
 *
 * <p>Invariant: after {@code close}, every process that was started is dead. Logs and data remain.
 *
 * <p>Not here: workloads and checkers.
 */
@NullMarked
package io.ratiskv.jepsen.cluster;

import org.jspecify.annotations.NullMarked;
