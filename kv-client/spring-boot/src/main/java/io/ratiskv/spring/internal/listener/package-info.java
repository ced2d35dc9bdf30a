/**
 * Calls the methods with {@code @KvListener}, and declares queues and bindings. Not API. Start with
 * {@link io.ratiskv.spring.internal.listener.KvListeners}.
 *
 * <p>Invariant: a message is acknowledged only after the work of its listener has succeeded.
 */
@NullMarked
package io.ratiskv.spring.internal.listener;

import org.jspecify.annotations.NullMarked;
