package io.ratiskv.jepsen.peers.harness;

import java.time.Duration;

/**
 * The durations of a benchmark's phases.
 *
 * @param warmUp the load on each new cluster before the first measurement
 * @param settle the unmeasured load before each measurement
 * @param measured each measurement
 */
public record Timing(Duration warmUp, Duration settle, Duration measured) {}
