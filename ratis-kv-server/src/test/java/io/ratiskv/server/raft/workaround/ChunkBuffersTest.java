package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class ChunkBuffersTest {
    private static final int IN_FLIGHT = GrpcConfigKeys.Server.INSTALL_SNAPSHOT_REQUEST_ELEMENT_LIMIT_DEFAULT;

    private final ChunkBuffers buffers = new ChunkBuffers(new RaftProperties());

    @Test
    void chunks_of_any_size_stay_intact_while_they_can_be_in_flight() {
        List<InstallSnapshotRequestProto> read = new ArrayList<>();
        List<InstallSnapshotRequestProto> sent = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            read.add(chunk(Integer.toString(i).repeat(i % 7)));
            sent.add(buffers.copy(read.get(i)));

            int oldest = Math.max(0, i - IN_FLIGHT);
            assertThat(sent.subList(oldest, i + 1)).isEqualTo(read.subList(oldest, i + 1));
        }
    }

    @Test
    void the_buffer_of_an_acknowledged_chunk_is_reused() {
        InstallSnapshotRequestProto first = buffers.copy(chunk("first"));
        for (int i = 0; i <= IN_FLIGHT; i++) {
            buffers.copy(chunk("later"));
        }

        assertThat(first).isEqualTo(chunk("later"));
    }

    private static InstallSnapshotRequestProto chunk(String data) {
        InstallSnapshotRequestProto.Builder chunk = InstallSnapshotRequestProto.newBuilder();
        chunk.getSnapshotChunkBuilder()
                .addFileChunksBuilder()
                .setFilename("000001.sst")
                .setData(ByteString.copyFromUtf8(data));
        return chunk.build();
    }
}
