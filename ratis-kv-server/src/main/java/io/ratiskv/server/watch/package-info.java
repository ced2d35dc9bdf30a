/**
 * Streams changes to clients as they are applied. Start with {@link WatchService}, then read {@code WatchHub} and
 * {@code WatchDelivery}.
 *
 * <p>Invariants: a watch receives every event that it requested, once and in revision order, or is notified that it
 * does not (by a reset, an error or the end of its connection). The data buffered for a slow client is bounded and does
 * not slow down other clients: events are encoded once for all equal watches, and a watch that falls behind reads
 * history.
 *
 * <p>Not here: changing state; sockets ({@code transport}); anything that blocks the apply thread.
 */
@NullMarked
package io.ratiskv.server.watch;

import org.jspecify.annotations.NullMarked;
