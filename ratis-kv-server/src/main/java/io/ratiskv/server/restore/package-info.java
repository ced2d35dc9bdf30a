/**
 * Verifies a backup file and creates the data directories of a new cluster from it, offline. Start with
 * {@link Restore}. {@link Salvage} makes a backup file from the data directory of a member that has lost its cluster.
 * {@link ReplicaStore} replays an archive, for a point-in-time restore or a standby.
 *
 * <p>Invariants: existing data is never overwritten, and an unfinished directory is not a valid member directory.
 *
 * <p>Not here: anything that involves a running member ({@code backup}).
 */
@NullMarked
package io.ratiskv.server.restore;

import org.jspecify.annotations.NullMarked;
