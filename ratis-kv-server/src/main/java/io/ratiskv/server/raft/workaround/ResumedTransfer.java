package io.ratiskv.server.raft.workaround;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Marks the chunks of a transfer that omits tables, by numbering them from a high base. Ratis 3.3.1 cannot resume a
 * transfer, and installs whatever files it receives. A follower recognizes these chunks by their numbers, and Ratis
 * alone rejects them as out of order, instead of replacing the data with an incomplete snapshot.
 *
 * <p>Test: {@code ResumedTransferIT}. Can go when Ratis resumes transfers.
 */
public final class ResumedTransfer {
    /** No complete transfer has this many chunks. */
    private static final int FIRST_INDEX = 1 << 30;

    private ResumedTransfer() {}

    /** The chunk as the leader sends it. */
    public static InstallSnapshotRequestProto mark(InstallSnapshotRequestProto chunk) {
        return renumbered(chunk, FIRST_INDEX);
    }

    static boolean isMarked(InstallSnapshotRequestProto chunk) {
        return chunk.getSnapshotChunk().getRequestIndex() >= FIRST_INDEX;
    }

    /** The chunk as Ratis expects it. */
    static InstallSnapshotRequestProto unmark(InstallSnapshotRequestProto chunk) {
        return renumbered(chunk, -FIRST_INDEX);
    }

    private static InstallSnapshotRequestProto renumbered(InstallSnapshotRequestProto chunk, int offset) {
        return chunk.toBuilder()
                .setSnapshotChunk(chunk.getSnapshotChunk().toBuilder()
                        .setRequestIndex(chunk.getSnapshotChunk().getRequestIndex() + offset))
                .build();
    }
}
