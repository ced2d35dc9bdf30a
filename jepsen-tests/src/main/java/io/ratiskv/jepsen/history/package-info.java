/**
 * Records the requests and responses of clients in real-time order. Start with
 * {@link io.ratiskv.jepsen.history.History}.
 *
 * <p>Invariant: an invocation is recorded before the request is sent, and a completion after the response has arrived.
 *
 * <p>Not here: checking ({@code checker}).
 */
@NullMarked
package io.ratiskv.jepsen.history;

import org.jspecify.annotations.NullMarked;
