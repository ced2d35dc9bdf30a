package io.ratiskv.server.raft.direct;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/**
 * The wire format of direct connections. Each frame is a four-byte length followed by a message. The first frame is a
 * greeting, which the follower echoes. After that, the leader sends AppendEntries requests and the follower sends their
 * responses; on a connection for {@link Purpose#TABLES}, the messages are those of {@code snapshot.proto}.
 *
 * <p>The first byte of a direct connection is therefore 0, whereas it is 22 for TLS and the letter P for HTTP/2.
 */
final class Wire {
    static final int LENGTH_BYTES = Integer.BYTES;

    private Wire() {}

    static byte[] frame(byte[] content) {
        return ByteBuffer.allocate(LENGTH_BYTES + content.length)
                .putInt(content.length)
                .put(content)
                .array();
    }

    static byte[] frame(MessageLite message) {
        int size = message.getSerializedSize();
        ByteBuffer frame = ByteBuffer.allocate(LENGTH_BYTES + size).putInt(size);
        try {
            CodedOutputStream content = CodedOutputStream.newInstance(frame.array(), LENGTH_BYTES, size);
            message.writeTo(content);
            content.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("an array of the message's size", e);
        }
        return frame.array();
    }
}
