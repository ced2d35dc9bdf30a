package io.ratiskv.server.mvcc;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One page of the result of a range read. */
public final class RangePage {
    private final List<KeyVersion> keyVersions;
    private final boolean last;
    private final byte @Nullable [] nextKey;
    private final boolean more;
    private final OptionalLong count;
    private final long deadlineMillis;

    RangePage(
            List<KeyVersion> keyVersions,
            boolean last,
            boolean more,
            byte @Nullable [] nextKey,
            OptionalLong count,
            long deadlineMillis) {
        this.keyVersions = keyVersions;
        this.last = last;
        this.more = more;
        this.nextKey = nextKey;
        this.count = count;
        this.deadlineMillis = deadlineMillis;
    }

    public List<KeyVersion> keyVersions() {
        return keyVersions;
    }

    /** The earliest {@link Expiry#deadlineMillis} of the keys that the read has returned or counted so far. */
    public long deadlineMillis() {
        return deadlineMillis;
    }

    /** No page follows. The rest is set only then. */
    public boolean isLast() {
        return last;
    }

    /** Whether the limit truncated the result. */
    public boolean more() {
        return more;
    }

    /** The first key that was not returned, if the limit truncated a result in ascending key order. */
    public byte @Nullable [] nextKey() {
        return nextKey;
    }

    /** Keys in the whole range, if asked for. */
    public OptionalLong count() {
        return count;
    }
}
