/**
 * Sends consumers the messages that the replicated state has assigned to them. See {@link DeliveryService}.
 *
 * <p>Invariant: this package makes no decisions and stores nothing. A client obtains any message that it was not sent,
 * or lost with its connection, by repeating its request on any member.
 *
 * <p>Not here: which consumer gets which message ({@code queue}); sockets ({@code transport}).
 */
@NullMarked
package io.ratiskv.server.deliver;

import org.jspecify.annotations.NullMarked;
