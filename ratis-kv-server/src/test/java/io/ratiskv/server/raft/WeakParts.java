package io.ratiskv.server.raft;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import io.ratiskv.server.read.ReadIndexSource;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.RatisReadIndex;

/** Mutant sources of read indexes that violate linearizability, as replacements for the read barrier. */
public final class WeakParts {
    private WeakParts() {}

    /**
     * Ratis' own read index: skips the question whenever nothing was committed since the last confirmed read. Followers
     * ask the leader's barrier as they should.
     */
    public static ReadIndexSource ratisReadIndex(RatisMember member, ReadIndexSource barrier) {
        return () ->
                member.leadership().status().isLeader() ? RatisReadIndex.of(member.division()) : barrier.readIndex();
    }

    /** Reads the locally applied state, regardless of leadership. */
    public static ReadIndexSource noBarrier() {
        return () -> CompletableFuture.completedFuture(0L);
    }

    /** A leader does not confirm its leadership with the other members. Followers ask it as usual. */
    public static ReadIndexSource minority(RatisMember member, ReadIndexSource barrier) {
        return () -> {
            LogStatus status = member.leadership().status();
            return status.leaderReady() ? CompletableFuture.completedFuture(status.commitIndex()) : barrier.readIndex();
        };
    }

    /** Has the index confirmed, and does not wait until it is applied. */
    public static ReadIndexSource notAwaited(ReadIndexSource barrier) {
        return () -> barrier.readIndex().thenApply(index -> 0L);
    }

    /** Any process at a member's address responds as that member. */
    public static RaftParts answeringForOthers() {
        return new RaftParts() {
            @Override
            public RequesteeGuard requesteeGuard(RaftPeerId self) {
                return new RequesteeGuard(self) {
                    @Override
                    public boolean isMeantHere(RaftRpcRequestProto request) {
                        return true;
                    }
                };
            }
        };
    }
}
