package io.ratiskv.server.raft;

import io.ratiskv.server.raft.disk.ReceivedSnapshots;
import io.ratiskv.server.raft.workaround.PeerRequests;
import io.ratiskv.server.raft.workaround.TermFile;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Exposes the durability of Ratis' log to the code that responds to other members. A server has one group. Thread: any.
 */
final class LogDisk implements PeerRequests.Disk {
    private final RaftServer server;
    /** A lower bound on the term that is on disk. It avoids a lookup for every response. */
    private volatile long durableTerm = -1;

    LogDisk(RaftServer server) {
        this.server = server;
    }

    @Override
    public long logEnd() throws IOException {
        RaftLog log = division().getRaftLog();
        return Math.max(log.getNextIndex() - 1, log.getSnapshotIndex());
    }

    @Override
    public long syncedEnd() throws IOException {
        return division().getRaftLog().getFlushIndex();
    }

    @Override
    public void sync(long term) throws IOException {
        RaftServer.Division division = division();
        if (term > durableTerm) {
            // Ratis writes term and vote under the lock of its division, except in its elections: see TermFile.
            synchronized (division) {
                TermFile.write(
                        term,
                        division.getRaftStorage().getMetadataFile(),
                        division.getInfo().getCurrentRole());
            }
            durableTerm = term;
        }
        ((KvStateMachine) division.getStateMachine()).awaitDurableTerm();
    }

    @Override
    public void syncReceived(InstallSnapshotRequestProto piece) throws IOException {
        if (!piece.getSnapshotChunk().getDone()) {
            ReceivedSnapshots received = new ReceivedSnapshots(
                    division().getRaftStorage().getStorageDir().getRoot().toPath());
            received.syncFiles(piece);
        }
        ((KvStateMachine) division().getStateMachine()).syncNames();
    }

    private RaftServer.Division division() throws IOException {
        return server.getDivision(server.getGroupIds().iterator().next());
    }
}
