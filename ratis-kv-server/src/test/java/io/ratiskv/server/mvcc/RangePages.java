package io.ratiskv.server.mvcc;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Creates pages without a store. */
public final class RangePages {
    private RangePages() {}

    public static RangePage last(List<KeyVersion> found, boolean more, byte @Nullable [] nextKey, OptionalLong count) {
        return new RangePage(found, true, more, nextKey, count, Expiry.NEVER);
    }

    /**
     * A key that was created at an odd revision has a time to live.
     *
     * @param overwrites since the key was created, each in a revision of its own
     */
    public static KeyVersion keyVersion(byte[] key, byte[] value, long created, long overwrites, long lease) {
        Expiry expiry = created % 2 == 0 ? null : new Expiry(overwrites, created);
        return RowCodec.alive(
                key, created, created + overwrites, overwrites + 1, lease, expiry, ByteBuffer.wrap(value));
    }
}
