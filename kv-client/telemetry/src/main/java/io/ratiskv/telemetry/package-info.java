/**
 * Reports the client's calls, messages, watches and caches as metrics and traces. Start with
 * {@link io.ratiskv.telemetry.MicrometerObserver} or {@link io.ratiskv.telemetry.OpenTelemetryObserver}.
 *
 * <p>Invariant: no class here needs more than one telemetry library, and no tag value of a metric comes from user data.
 *
 * <p>Not here: the metrics of members, which they serve at {@code /metrics}.
 */
@NullMarked
package io.ratiskv.telemetry;

import org.jspecify.annotations.NullMarked;
