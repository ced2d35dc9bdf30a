/**
 * Queues in the replicated state: the waiting messages, their assignment to consumers, and their settlement. Start with
 * {@link QueueTable}, then read {@code MessageTable} and {@code MessageQueue}.
 *
 * <p>The state is written to the store with the entry that changed it. Bodies and failure reasons are only in the store.
 * So are, from log format 5 on, the <em>cold</em> messages and message ids: those beyond what {@code MessageTiers} and
 * {@code KnownIds} keep in memory. Every call is given the current log time.
 *
 * <p>Invariant: no result depends on which messages or ids are cold. Members may differ in that, and so in their rows.
 *
 * <p>Invariant: a message is delivered to one consumer at a time, each time with a new token, and only the newest token
 * can settle it. The messages of a group are delivered one at a time, in the order in which they were sent. A
 * dead letter leaves that order, unless its queue holds groups.
 *
 * <p>A message is either assigned to a registered consumer, or {@linkplain QueueTable#receive received} without one.
 *
 * <p>Invariant: between two commands, everything in memory that affects an entry is a function of the stored rows.
 *
 * <p>Not here: the other effects of a command ({@code apply}); sending messages to consumers; clocks.
 */
@NullMarked
package io.ratiskv.server.queue;

import org.jspecify.annotations.NullMarked;
