package io.ratiskv.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The consistency level of a read.
 *
 * @param maxAge for {@link Kind#BOUNDED}, the maximum staleness of the data; otherwise zero
 */
public record Consistency(Kind kind, Duration maxAge) {
    /** The consistency levels. */
    public enum Kind {
        /** See {@link Consistency#LINEARIZABLE}. */
        LINEARIZABLE,
        /** See {@link Consistency#LOCAL}. */
        LOCAL,
        /** See {@link Consistency#bounded}. */
        BOUNDED
    }

    /**
     * The read reflects every write that was acknowledged to any client before the read started. This is the default.
     */
    public static final Consistency LINEARIZABLE = new Consistency(Kind.LINEARIZABLE, Duration.ZERO);

    /** The read returns whatever the contacted member has applied, which may be arbitrarily stale. */
    public static final Consistency LOCAL = new Consistency(Kind.LOCAL, Duration.ZERO);

    public Consistency {
        if (kind == Kind.BOUNDED && (maxAge.isNegative() || maxAge.toMillis() == 0)) {
            throw new InvalidArgumentException("consistency.maxAge", "must be at least a millisecond, is " + maxAge);
        }
    }

    /**
     * Returns bounded staleness: any member may serve the read if it can prove that its state is no older than
     * {@code maxAge}. If none can, the read throws {@link StaleReadException}.
     *
     * @param maxAge at least a millisecond
     */
    public static Consistency bounded(Duration maxAge) {
        return new Consistency(Kind.BOUNDED, maxAge);
    }

    // Written by hand, like hashCode, because the generated methods of a record are slow to link, which would delay the
    // first call of a process.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Consistency that && kind == that.kind && maxAge.equals(that.maxAge);
    }

    @Override
    public int hashCode() {
        return 31 * kind.hashCode() + maxAge.hashCode();
    }
}
