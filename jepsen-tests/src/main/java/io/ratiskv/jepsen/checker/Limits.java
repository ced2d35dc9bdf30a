package io.ratiskv.jepsen.checker;

import java.time.Duration;

/**
 * The resources that a search may use before its verdict becomes unknown.
 *
 * @param time the duration of the search over all partitions
 * @param memoBytes the estimated size of the memoized states; they are released after each partition
 * @param explanationTime the time for minimizing a violation; the verdict does not depend on it
 */
public record Limits(Duration time, long memoBytes, Duration explanationTime) {
    /** For histories of some 100,000 calls on a small heap. */
    public static final Limits DEFAULT = new Limits(Duration.ofSeconds(60), 256L << 20, Duration.ofSeconds(5));

    /** With this time. */
    public Limits within(Duration newTime) {
        return new Limits(newTime, memoBytes, explanationTime);
    }
}
