/**
 * Compacts history and reclaims disk space in the background. Start with {@link Housekeeping}, then
 * {@link SpaceMonitor} and {@link SpaceReclaimer}.
 *
 * <p>Invariant: history is compacted only by a command in the log, so all members compact at the same position.
 * Deleting and rewriting rows afterwards is local, and never changes what can be read.
 *
 * <p>Not here: the space limits and admission rules ({@code space}), and applying a compaction ({@code mvcc}).
 */
@NullMarked
package io.ratiskv.server.compaction;

import org.jspecify.annotations.NullMarked;
