package io.ratiskv.jepsen.nemesis;

import java.time.Duration;

/**
 * The frequency and duration of faults.
 *
 * @param interval the mean time between two starts; each actual interval is 0.5 to 1.5 times this
 * @param lastsMin the shortest duration; it should exceed an election, or a paused leader would not be replaced
 * @param lastsMax the longest duration
 * @param concurrentMax the maximum number of concurrent faults, at least 1
 */
public record Pace(Duration interval, Duration lastsMin, Duration lastsMax, int concurrentMax) {
    public Pace {
        if (interval.isNegative() || interval.isZero() || lastsMin.isNegative() || lastsMax.compareTo(lastsMin) < 0) {
            throw new IllegalArgumentException("invalid pace: " + interval + ", " + lastsMin + " to " + lastsMax);
        }
        if (concurrentMax < 1) {
            throw new IllegalArgumentException("at least one fault at a time, not " + concurrentMax);
        }
    }
}
