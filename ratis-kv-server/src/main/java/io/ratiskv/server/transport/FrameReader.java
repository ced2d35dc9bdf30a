package io.ratiskv.server.transport;

import io.netty.buffer.ByteBuf;
import io.ratiskv.protocol.Protocol;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection's bytes into frames. Each frame is copied once, into an array that the decoded message then
 * shares. Oversized frames are skipped without being stored.
 *
 * <p>Thread: the channel's event loop.
 */
public final class FrameReader {
    /** Receives the frames in order of arrival. */
    public interface Sink {
        /** A whole frame, without its length. */
        void frame(byte[] body);

        /** A frame of {@code length} bytes is being skipped. {@code requestId} is 0 if it could not be read. */
        void skipped(long requestId, int length, Reason reason);

        /** The input is not framed correctly, so nothing after it can be decoded. */
        void garbage(int length);
    }

    /** Why a frame was skipped. */
    public enum Reason {
        TOO_LARGE,
        NO_ROOM
    }

    // The request id is the first field: a tag and up to ten bytes.
    private static final int ID_BYTES_MAX = 11;

    private int frameBytesMax;
    private final ByteBudget budget;
    private final Sink sink;
    private final byte[] idBytes = new byte[ID_BYTES_MAX];
    private int lengthBytesRead;
    private int length;
    private int read;
    private byte @Nullable [] body;
    private @Nullable Reason skipping;
    private boolean ended;

    public FrameReader(int frameBytesMax, ByteBudget budget, Sink sink) {
        this.frameBytesMax = frameBytesMax;
        this.budget = budget;
        this.sink = sink;
    }

    int limit() {
        return frameBytesMax;
    }

    /** Sets the size limit for subsequent frames. */
    void limit(int newFrameBytesMax) {
        frameBytesMax = newFrameBytesMax;
    }

    /** Returns whether a frame has been received partially. */
    boolean inFrame() {
        return lengthBytesRead > 0;
    }

    /** Consumes all of {@code in}, but does not release it. */
    public void read(ByteBuf in) {
        while (!ended && in.isReadable()) {
            if (lengthBytesRead < Protocol.LENGTH_BYTES) {
                length = (length << Byte.SIZE) | in.readUnsignedByte();
                if (++lengthBytesRead == Protocol.LENGTH_BYTES) {
                    begin();
                }
            } else if (skipping != null) {
                skip(in, skipping);
            } else if (body != null) {
                fill(in, body);
            }
        }
    }

    /** Stops reading and releases any partial frame. */
    public void end() {
        ended = true;
        if (body != null) {
            release(length);
            body = null;
        }
    }

    /** Small frames are not counted: the number of connections bounds them. */
    private boolean reserve(int bytes) {
        return bytes <= ConnectionMemory.FREE_FRAME_BYTES || budget.reserve(bytes);
    }

    private void release(int bytes) {
        if (bytes > ConnectionMemory.FREE_FRAME_BYTES) {
            budget.release(bytes);
        }
    }

    private void begin() {
        read = 0;
        if (length <= 0 || length > Protocol.FRAME_BYTES_MAX) {
            // No build sends this length: the peer uses another protocol, or the stream is out of sync.
            ended = true;
            sink.garbage(length);
        } else if (length > frameBytesMax) {
            skipping = Reason.TOO_LARGE;
        } else if (!reserve(length)) {
            skipping = Reason.NO_ROOM;
        } else {
            body = new byte[length];
        }
    }

    private void fill(ByteBuf in, byte[] into) {
        int take = Math.min(in.readableBytes(), length - read);
        in.readBytes(into, read, take);
        read += take;
        if (read < length) {
            return;
        }
        int bytes = length;
        body = null;
        next();
        try {
            sink.frame(into);
        } finally {
            release(bytes);
        }
    }

    private void skip(ByteBuf in, Reason reason) {
        int take = Math.min(in.readableBytes(), length - read);
        int known = Math.min(ID_BYTES_MAX, length);
        boolean reported = read >= known;
        if (!reported) {
            in.getBytes(in.readerIndex(), idBytes, read, Math.min(take, known - read));
        }
        in.skipBytes(take);
        read += take;
        int skipped = length;
        boolean done = read == length;
        if (done) {
            next();
        }
        if (!reported && (done || read >= known)) {
            // Reported as soon as the id is known: the sender may be waiting before it has sent the rest.
            sink.skipped(requestId(known), skipped, reason);
        }
    }

    private void next() {
        lengthBytesRead = 0;
        length = 0;
        skipping = null;
    }

    private long requestId(int known) {
        if (idBytes[0] != Frames.REQUEST_ID_TAG) {
            return 0;
        }
        long id = 0;
        for (int i = 1; i < known; i++) {
            id |= (long) (idBytes[i] & 0x7f) << (7 * (i - 1));
            if (idBytes[i] >= 0) {
                return id;
            }
        }
        return 0;
    }
}
