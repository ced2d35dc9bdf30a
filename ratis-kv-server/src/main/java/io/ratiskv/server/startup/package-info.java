/**
 * Decides whether a member resumes on its disk, founds a cluster or waits to be added, and revises that decision if
 * other members contradict it. Start with {@link GroupJoin}, then {@link DiskReview} and {@link FounderYield}.
 *
 * <p>Invariant: a decision is stored in the data directory before Raft starts on it.
 *
 * <p>Not here: creating the services (the composition root), and the leader's side of an admission
 * ({@code membership}).
 */
@NullMarked
package io.ratiskv.server.startup;

import org.jspecify.annotations.NullMarked;
