/**
 * Tracks available space and decides which writes are still accepted. Read {@link SpacePolicy}, then
 * {@link GroupSpace}, then {@link WriteAdmission}.
 *
 * <p>There are two limits: the database quota, which each leader enforces on its own store, and the free space on every
 * member's disk. The leader refuses growth before it enters the log, so the decision can use local measurements.
 * Commands that free space, and those that a consumer needs in order to start, are always accepted, throttled at worst,
 * using the margin that the limits leave.
 *
 * <p>Not here: measuring the disk or the store (the composition root passes measurements in), reclaiming space (the
 * composition root arranges that too).
 */
@NullMarked
package io.ratiskv.server.space;

import org.jspecify.annotations.NullMarked;
