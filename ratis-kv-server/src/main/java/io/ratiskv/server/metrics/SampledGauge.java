package io.ratiskv.server.metrics;

import java.util.function.DoubleSupplier;

/**
 * A gauge that is sampled at each scrape. It is NaN until it has a source, and whenever sampling fails; for example, a
 * member has no store while it installs a snapshot. Thread-safe.
 */
public final class SampledGauge {
    private volatile DoubleSupplier source = () -> Double.NaN;

    SampledGauge() {}

    /** Sets the source of the value, which must not block for long. */
    public void from(DoubleSupplier newSource) {
        source = newSource;
    }

    /** Like {@link #from}, with 1 for true and 0 for false. */
    public void when(java.util.function.BooleanSupplier state) {
        source = () -> state.getAsBoolean() ? 1 : 0;
    }

    /** Returns the current value, or NaN if it is unknown. */
    public double now() {
        return value();
    }

    double value() {
        try {
            return source.getAsDouble();
        } catch (RuntimeException notNow) {
            return Double.NaN;
        }
    }
}
