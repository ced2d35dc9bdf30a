package io.ratiskv.server.raft.workaround;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Bounds the heap of one snapshot transfer. Ratis 3.3.1 never cancels the timeout of a chunk, which keeps the chunk
 * reachable for 24 s: 2.8 GiB at 1 Gbit/s. The chunks of a transfer therefore share a few buffers, each of which is
 * overwritten only after the follower has acknowledged its chunk.
 *
 * <p>Not thread-safe. Tests: {@code ChunkBuffersTest}, {@code InterruptedFillIT}. Can go when Ratis releases
 * acknowledged chunks.
 */
public final class ChunkBuffers {
    private final byte[][] buffers;
    private int next;

    public ChunkBuffers(RaftProperties settings) {
        // Ratis reads one more chunk before it waits for the oldest of those in flight.
        buffers = new byte[GrpcConfigKeys.Server.installSnapshotRequestElementLimit(settings) + 1][0];
    }

    /** Returns an equal chunk whose data is in the next buffer. Ratis puts a part of one file into each chunk. */
    public InstallSnapshotRequestProto copy(InstallSnapshotRequestProto chunk) {
        SnapshotChunkProto parts = chunk.getSnapshotChunk();
        FileChunkProto part = parts.getFileChunks(0);
        return chunk.toBuilder()
                .setSnapshotChunk(
                        parts.toBuilder().setFileChunks(0, part.toBuilder().setData(buffered(part.getData()))))
                .build();
    }

    private ByteString buffered(ByteString data) {
        if (buffers[next].length < data.size()) {
            buffers[next] = new byte[data.size()];
        }
        byte[] buffer = buffers[next];
        next = (next + 1) % buffers.length;
        data.copyTo(buffer, 0);
        return UnsafeByteOperations.unsafeWrap(buffer, 0, data.size());
    }
}
