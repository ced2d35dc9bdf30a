package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps the keys of one cache to keys of the store.
 *
 * <pre>
 * PREFIX NAME / 0xff DIGEST    the entry
 * PREFIX NAME / TEXT           the legacy key, which release 0.2 reads, writes and evicts
 * PREFIX 0xff evicted/N        marker: its revision is that of the last change of any entry that maps to N
 * PREFIX 0xff cleared/N        marker: the same for clearing a cache
 * </pre>
 *
 * <p>The byte 0xff does not occur in UTF-8, so no cache name and no key text can reach into the keys that follow it.
 */
final class CacheLayout {
    /** Limits the number of markers of each kind. If two keys share a marker, the worst case is a skipped put. */
    private static final int MARKERS = 1_024;

    /** The longest key that a member can be configured to accept. */
    private static final int LEGACY_KEY_BYTES_MAX = 16 * 1024;

    private final String prefix;
    private final String name;
    private final boolean legacyKeys;
    private final Bytes clearMarker;

    CacheLayout(String prefix, String name, boolean legacyKeys) {
        this.prefix = prefix;
        this.name = name;
        this.legacyKeys = legacyKeys;
        this.clearMarker = reserved(prefix, "cleared/" + Math.floorMod(name.hashCode(), MARKERS));
    }

    /** @throws IllegalArgumentException if the key cannot be identified across processes */
    CacheKey keyOf(Object key) {
        String digest = Base64.getUrlEncoder().withoutPadding().encodeToString(ObjectDigest.ofKey(key));
        int marker = Math.floorMod((name + digest).hashCode(), MARKERS);
        return new CacheKey(
                reserved(prefix + name + "/", digest), legacyKeyOf(key), reserved(prefix, "evicted/" + marker));
    }

    /** The keys to delete for a key that has no digest; null if there are none. */
    @Nullable
    CacheKey legacyOnly(Object key) {
        Bytes legacy = legacyKeyOf(key);
        return legacy == null ? null : new CacheKey(legacy, null, clearMarker);
    }

    private @Nullable Bytes legacyKeyOf(Object key) {
        if (!legacyKeys) {
            return null;
        }
        String text = key.toString();
        String identity = key.getClass().getName() + "@" + Integer.toHexString(System.identityHashCode(key));
        Bytes legacy = Bytes.of(prefix + name + "/" + text);
        return Objects.equals(text, identity) || legacy.length() > LEGACY_KEY_BYTES_MAX ? null : legacy;
    }

    /** What clearing deletes. With legacy keys, the range of the cache {@code a} includes that of {@code a/b}. */
    KeyRange range() {
        return legacyKeys ? KeyRange.prefix(prefix + name + "/") : KeyRange.prefix(reserved(prefix + name + "/", ""));
    }

    Bytes clearMarker() {
        return clearMarker;
    }

    /** A key under the prefix that cannot be a legacy key. */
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
