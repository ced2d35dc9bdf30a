/**
 * Runs lock holders and consumers as separate processes, so that they can be paused at any point. Start with
 * {@link io.ratiskv.jepsen.holder.LockHolder}; {@link io.ratiskv.jepsen.holder.HolderProcess} controls it.
 *
 * <p>Invariant: timestamps come from {@link java.lang.System#nanoTime}, which all processes on a Linux machine share,
 * so the calls of several holders can be merged into one order.
 *
 * <p>Not here: checking.
 */
@NullMarked
package io.ratiskv.jepsen.holder;

import org.jspecify.annotations.NullMarked;
