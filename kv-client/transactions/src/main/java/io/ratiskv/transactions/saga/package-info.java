/**
 * Sagas and TCC: sequences of steps in several services that either all complete, or are undone if one of them refuses.
 * To use them, start with {@link io.ratiskv.transactions.saga.Saga}. To read the code, start with the state machine in
 * {@code Transitions}, and continue with {@code SagaTurn}.
 *
 * <p>A saga consists of a record and one message, its <em>turn</em>, in the queue of its definition and version, with
 * the saga's ID as the message group. Only the process that holds the turn writes the record, unless an operator ends
 * the saga. Each of its commits settles or extends the turn, so the store rejects the commit of a process that has lost
 * it. The start of a step is not recorded: after a crash, each open step counts as possibly started, and is run again
 * or undone.
 *
 * <p>Invariant: a saga that is running, being undone or retried while stuck has a turn that is delivered, ready or
 * delayed. Outdated delayed turns are recognized by their number, and {@code LostTurns} replaces a turn that an
 * operator has removed.
 *
 * <p>Invariant: a saga that was in flight at a restore ({@code Restores}) begins an undo only if a service reports that
 * its lost run began one, or if an operator compensates it while it is stuck.
 *
 * <p>Invariant: an accepted signal or command takes effect. Each is stored as a separate key. The commit that accepts
 * one reads the record, and each commit that writes the record reads the {@code PendingInputs}, so the store serializes
 * the two. An input is deleted only by the commit that acts on it, or together with the finished saga.
 *
 * <p>Not here: the effects of a step in its own service (see {@link io.ratiskv.client.recipes.JdbcInbox}).
 */
@NullMarked
package io.ratiskv.transactions.saga;

import org.jspecify.annotations.NullMarked;
