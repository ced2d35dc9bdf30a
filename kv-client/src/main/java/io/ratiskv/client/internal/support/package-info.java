/**
 * Utilities that the other packages of the client share: waiting for calls, backoff, argument checks, and the base
 * classes of streams and subscriptions.
 *
 * <p>Not here: anything specific to keys, watches, leases or queues.
 */
@NullMarked
package io.ratiskv.client.internal.support;

import org.jspecify.annotations.NullMarked;
