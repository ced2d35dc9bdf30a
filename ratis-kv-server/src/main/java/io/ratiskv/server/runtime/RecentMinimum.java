package io.ratiskv.server.runtime;

/**
 * Tracks the minimum of the latest samples. Unlike a mean of latencies, it ignores pauses, and rises only with a lasting
 * delay. It is zero until there are enough samples.
 *
 * <p>Not thread-safe.
 */
public final class RecentMinimum {
    private final long[] samples;
    private int next;

    public RecentMinimum(int count) {
        this.samples = new long[count];
    }

    /** Replaces the oldest sample, and returns the minimum. */
    public long add(long sample) {
        samples[next] = sample;
        next = (next + 1) % samples.length;
        long minimum = sample;
        for (long other : samples) {
            minimum = Math.min(minimum, other);
        }
        return minimum;
    }
}
