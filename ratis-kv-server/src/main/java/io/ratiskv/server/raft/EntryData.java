package io.ratiskv.server.raft;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Decodes the commands of a log entry without copying Ratis' bytes. The decoded keys and values share those immutable
 * bytes, and keep them in memory for as long as they are referenced.
 */
final class EntryData extends ByteOutput {
    private static final byte[] NOTHING = {};

    private byte[] bytes = NOTHING;
    private int offset;
    private int length;

    private EntryData() {}

    static CommandBatch decode(ByteString data) throws IOException {
        EntryData entry = new EntryData();
        org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWriteTo(data, entry);
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(entry.bytes, entry.offset, entry.length)
                .newCodedInput();
        in.enableAliasing(true);
        CommandBatch batch = CommandBatch.parseFrom(in);
        in.checkLastTagWas(0);
        return batch;
    }

    /** The whole entry, or one of several pieces. */
    @Override
    public void writeLazy(byte[] value, int from, int count) {
        if (length == 0) {
            bytes = value;
            offset = from;
            length = count;
        } else {
            write(value, from, count);
        }
    }

    @Override
    public void write(byte[] value, int from, int count) {
        byte[] joined = new byte[Math.addExact(length, count)];
        System.arraycopy(bytes, offset, joined, 0, length);
        System.arraycopy(value, from, joined, length, count);
        bytes = joined;
        offset = 0;
        length = joined.length;
    }

    @Override
    public void write(byte value) {
        write(new byte[] {value}, 0, 1);
    }

    @Override
    public void write(ByteBuffer value) {
        byte[] copy = new byte[value.remaining()];
        value.get(copy);
        write(copy, 0, copy.length);
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        write(value);
    }
}
