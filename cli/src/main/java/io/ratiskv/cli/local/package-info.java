/**
 * Runs a cluster of member processes on this machine. Start with {@link ClusterProcesses}.
 *
 * <p>Invariant: a process is signalled only if its process ID and start time match those of the member that was
 * started.
 *
 * <p>Not here: picocli, output and fault injection. {@code jepsen.cluster} also starts members, but it owns their
 * processes: it kills them when it exits and injects host, clock and disk faults. The members of this package outlive
 * kvctl and are found again through their pid files.
 */
@NullMarked
package io.ratiskv.cli.local;

import org.jspecify.annotations.NullMarked;
