package io.ratiskv.server.reservation;

import io.ratiskv.server.mvcc.KeyInterval;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys that a transaction reads, and those that it writes. Immutable. */
public final class Claim {
    private final KeyRanges reads;
    private final KeyRanges writes;
    private final KeyRanges limitedReads;

    public Claim(Stream<KeyInterval> reads, Stream<KeyInterval> writes) {
        this(reads, writes, Stream.empty());
    }

    /** @param limitedReads ranges of which it reads a part that is not known yet, such as the first key */
    public Claim(Stream<KeyInterval> reads, Stream<KeyInterval> writes, Stream<KeyInterval> limitedReads) {
        this.limitedReads = new KeyRanges(limitedReads);
        this.reads = new KeyRanges(reads);
        this.writes = new KeyRanges(writes);
    }

    /** Whether the other transaction conflicts if this one commits while it runs. */
    boolean defeats(Claim other) {
        return defeatsAt(other) != null;
    }

    /** Returns the start of a read of the other transaction that this one {@link #defeats}; null if there is none. */
    byte @Nullable [] defeatsAt(Claim other) {
        // A writer that reads nothing of such a range usually appends to it, beyond the limit.
        boolean competes = other.limitedReads.overlaps(reads) || other.limitedReads.overlaps(limitedReads);
        byte[] range = competes ? other.limitedReads.firstShared(writes) : null;
        return range != null ? range : other.reads.firstShared(writes);
    }

    long bytes() {
        return reads.bytes() + writes.bytes() + limitedReads.bytes();
    }
}
