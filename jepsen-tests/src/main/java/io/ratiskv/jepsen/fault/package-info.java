/**
 * The mechanisms that damage a member's files, disk and clocks. Start with {@link io.ratiskv.jepsen.fault.FileDamage}.
 *
 * <p>Invariant: a fault reports what it changed, such as the file and offset, so that a test can show that it had an
 * effect.
 *
 * <p>Not here: managing processes ({@code cluster}).
 */
@NullMarked
package io.ratiskv.jepsen.fault;

import org.jspecify.annotations.NullMarked;
