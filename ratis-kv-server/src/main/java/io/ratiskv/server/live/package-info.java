/**
 * Adapts this member's live store to its readers: reads, watches, permission checks, backups and status. Start with
 * {@link LiveStateReader}, then {@link EventRelay}.
 *
 * <p>Invariant: installing a snapshot may replace the store at any time, so nothing here keeps a reference to one. A
 * store that cannot be read terminates the process.
 *
 * <p>Not here: replacing the store ({@code raft}), and deciding how fresh a read must be ({@code read}).
 */
@NullMarked
package io.ratiskv.server.live;

import org.jspecify.annotations.NullMarked;
