/**
 * Compares the members continuously: their log entries and state hashes at equal indexes, and their stored rows. Start
 * with {@link MemberComparison}.
 *
 * <p>Invariants: only values at the same log index are compared, so a member that is slow or silent
 * never counts as different. A difference is forgotten only when the members agree again or have left the cluster.
 * Nothing here changes the state, writes to the log or stops a member.
 *
 * <p>Not here: which rows must be equal ({@code apply}); sending requests ({@code peer}) and snapshots ({@code raft}).
 */
@NullMarked
package io.ratiskv.server.compare;

import org.jspecify.annotations.NullMarked;
