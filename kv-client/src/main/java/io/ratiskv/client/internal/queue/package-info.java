/**
 * Implements queue operations and consumers. Start with {@link OpenConsumer}, then {@link HandlingConsumer}.
 *
 * <p>Invariant: a handler's writes are committed together with the acknowledgement of its message, or not at all.
 */
@NullMarked
package io.ratiskv.client.internal.queue;

import org.jspecify.annotations.NullMarked;
