package io.ratiskv.server.metrics;

import java.util.function.LongSupplier;

/**
 * A counter whose value is maintained elsewhere and sampled at each scrape. If sampling fails, it reports its last
 * value. Thread-safe.
 */
public final class SampledCounter {
    private volatile LongSupplier source = () -> 0;
    private volatile long last;

    SampledCounter() {}

    /** Sets the source of the value, which must not block for long. */
    public void from(LongSupplier newSource) {
        source = newSource;
    }

    double value() {
        try {
            last = source.getAsLong();
        } catch (RuntimeException notNow) {
            // For example, there is no store at the moment. The last value is reported.
        }
        return last;
    }
}
