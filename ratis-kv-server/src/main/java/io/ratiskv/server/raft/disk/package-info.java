/**
 * Manages the files in a member's data directory other than the store: its identity, the Raft log and snapshots. Start
 * with {@link DataDirectory}, then read {@link SnapshotArchive}.
 *
 * <p>Invariant: every file on which a restart depends is durable, both content and name, before another process learns
 * of it. The documentation of the package {@code raft} has a table of what is synced when.
 *
 * <p>Not here: the running Raft server ({@code raft}), the store ({@code storage}).
 */
@NullMarked
package io.ratiskv.server.raft.disk;

import org.jspecify.annotations.NullMarked;
