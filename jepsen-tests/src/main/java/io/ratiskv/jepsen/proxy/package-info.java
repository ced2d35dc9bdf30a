/**
 * A frame-aware TCP proxy between clients and one member. Start with {@link io.ratiskv.jepsen.proxy.FrameProxy}.
 *
 * <p>Invariant: it does only what a network with retrying peers can do. A response is lost entirely or not at all, and
 * the bytes of a connection are never reordered. The same seed makes the same decision for the same request.
 *
 * <p>Not here: connections between the members' Raft ports.
 */
@NullMarked
package io.ratiskv.jepsen.proxy;

import org.jspecify.annotations.NullMarked;
