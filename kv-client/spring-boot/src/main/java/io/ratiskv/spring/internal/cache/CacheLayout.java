package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Maps the keys of one cache to keys of the store.
 *
 * <pre>
 * PREFIX NAME / 0xff DIGEST    the entry
 * PREFIX 0xff evicted/N        marker: its revision is that of the last change of any entry that maps to N
 * PREFIX 0xff cleared/N        marker: the same for clearing a cache
 * </pre>
 *
 * <p>The byte 0xff does not occur in UTF-8, so no cache name can reach into the keys that follow it.
 */
final class CacheLayout {
    /** Limits the number of markers of each kind. If two keys share a marker, the worst case is a skipped put. */
    private static final int MARKERS = 1_024;

    private final String prefix;
    private final String name;
    private final Bytes clearMarker;

    CacheLayout(String prefix, String name) {
        this.prefix = prefix;
        this.name = name;
        this.clearMarker = reserved(prefix, "cleared/" + Math.floorMod(name.hashCode(), MARKERS));
    }

    /** @throws IllegalArgumentException if the key cannot be identified across processes */
    CacheKey keyOf(Object key) {
        String digest = Base64.getUrlEncoder().withoutPadding().encodeToString(ObjectDigest.ofKey(key));
        int marker = Math.floorMod((name + digest).hashCode(), MARKERS);
        return new CacheKey(reserved(prefix + name + "/", digest), reserved(prefix, "evicted/" + marker));
    }

    /** The entries of the cache, without those of a cache whose name extends this one's. */
    KeyRange range() {
        return KeyRange.prefix(reserved(prefix + name + "/", ""));
    }

    Bytes clearMarker() {
        return clearMarker;
    }

    /** A key under the prefix that no text can produce. */
    static Bytes reserved(String prefix, String suffix) {
        byte[] before = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] after = suffix.getBytes(StandardCharsets.UTF_8);
        return Bytes.of(ByteBuffer.allocate(before.length + 1 + after.length)
                .put(before)
                .put((byte) 0xff)
                .put(after)
                .array());
    }
}
