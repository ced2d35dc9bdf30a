/**
 * Speaks the wire protocol frame by frame, for tests that address a specific member or frame. Start with
 * {@link io.ratiskv.jepsen.wire.WireConnection}.
 *
 * <p>Invariant: the caller receives exactly what the member sent. Nothing is retried and no redirect is followed.
 *
 * <p>Not here: workloads, which use the client library.
 */
@NullMarked
package io.ratiskv.jepsen.wire;

import org.jspecify.annotations.NullMarked;
