/**
 * The wire protocol between clients and members: the generated messages, and the constants on which both sides must
 * agree.
 *
 * <p>Invariant: a released field number never changes its meaning; {@code GoldenBytesTest} checks this.
 *
 * <p>Not here: anything that opens a socket or keeps state.
 */
@NullMarked
package io.ratiskv.protocol;

import org.jspecify.annotations.NullMarked;
