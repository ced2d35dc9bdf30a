package io.ratiskv.server.apply;

/** The original response to a write, stored until the client confirms that it has received it. */
final class StoredResponse {
    /** The response is stored in the session's own row. */
    static final long INLINE = 0;

    private final long sequence;
    private final long incarnation;
    private final byte[] bytes;
    /** Which chunk it was moved to; changes once at most. */
    private long chunk;

    StoredResponse(long sequence, long incarnation, byte[] bytes, long chunk) {
        this.sequence = sequence;
        this.incarnation = incarnation;
        this.bytes = bytes;
        this.chunk = chunk;
    }

    long sequence() {
        return sequence;
    }

    /** Which incarnation wrote it. */
    long incarnation() {
        return incarnation;
    }

    byte[] bytes() {
        return bytes;
    }

    long chunk() {
        return chunk;
    }

    void moveTo(long newChunk) {
        chunk = newChunk;
    }
}
