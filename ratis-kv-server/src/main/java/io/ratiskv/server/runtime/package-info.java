/**
 * Provides timers, threads, ordered shutdown and other basics of the process. Start with {@link AlarmClock}, then
 * {@link PeriodicTask} and {@link Stops}. {@link OrderlyStop} and {@link ProcessExit} end the process.
 *
 * <p>Invariant: a periodic task keeps running regardless of what it throws, and services stop in reverse startup order.
 *
 * <p>Not here: anything specific to keys, logs or membership.
 */
@NullMarked
package io.ratiskv.server.runtime;

import org.jspecify.annotations.NullMarked;
