package io.ratiskv.server.apply;

import java.lang.ref.WeakReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The original response to a write, stored until the client confirms that it has received it. A large one leaves the
 * heap once it is in a chunk, and is read from the store for a retry.
 */
final class StoredResponse {
    /** The response is stored in the session's own row. */
    static final long INLINE = 0;

    /** A chunk has at most 256 responses of this size, which bounds how often the retries of its writes read it. */
    private static final int LARGE_BYTES = 32 * 1024;

    private final long sequence;
    private final long incarnation;
    private final int length;
    private byte @Nullable [] bytes;

    /** Lets concurrent retries share one copy of a large response. */
    private @Nullable WeakReference<byte[]> copy;

    /** Which chunk it was moved to; changes once at most. */
    private long chunk;

    StoredResponse(long sequence, long incarnation, byte[] bytes, long chunk) {
        this.sequence = sequence;
        this.incarnation = incarnation;
        this.length = bytes.length;
        this.bytes = bytes;
        moveTo(chunk);
    }

    long sequence() {
        return sequence;
    }

    /** Which incarnation wrote it. */
    long incarnation() {
        return incarnation;
    }

    int length() {
        return length;
    }

    /** @param stored reads the response from its chunk */
    byte[] bytes(Supplier<byte[]> stored) {
        byte[] found = copy == null ? bytes : copy.get();
        if (found == null) {
            found = stored.get();
            copy = new WeakReference<>(found);
        }
        return found;
    }

    long chunk() {
        return chunk;
    }

    void moveTo(long newChunk) {
        chunk = newChunk;
        if (newChunk != INLINE && length >= LARGE_BYTES) {
            bytes = null;
        }
    }
}
