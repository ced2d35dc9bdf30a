/**
 * How a member divides its memory, for the member itself and for the tools that size it. Start with
 * {@link io.ratiskv.protocol.memory.MemoryPlan}.
 *
 * <p>Invariant: the plan sizes only what is local to a member, so it never affects the result of applying an entry.
 */
@NullMarked
package io.ratiskv.protocol.memory;

import org.jspecify.annotations.NullMarked;
