package org.apache.ratis.server.impl;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Builds the messages of scripted members with the package-private code that builds those of Ratis itself. */
public final class RatisMessages {
    private RatisMessages() {}

    /**
     * A request to a voter, as in {@link LeaderStateImpl#newAppendEntriesRequestProto}.
     *
     * @param commits the commit index of each member, beginning with the leader's
     */
    public static AppendEntriesRequestProto appendRequest(
            RaftGroupMemberId leader,
            RaftPeerId follower,
            long term,
            @Nullable TermIndex previous,
            List<CommitInfoProto> commits,
            List<LogEntryProto> entries) {
        long commit = ServerImplUtils.effectiveCommitIndex(commits.get(0).getCommitIndex(), previous, entries.size());
        return ServerProtoUtils.toAppendEntriesRequestProto(
                leader, follower, term, entries, commit, false, previous, commits, CallId.getAndIncrement(), null);
    }

    /** The response of a follower in the leader's term. */
    public static AppendEntriesReplyProto appendReply(
            AppendEntriesRequestProto request, AppendResult result, long nextIndex, long commitIndex) {
        RaftRpcRequestProto header = request.getServerRequest();
        boolean heartbeat = request.getEntriesCount() == 0;
        return ServerProtoUtils.toAppendEntriesReplyProto(
                RaftPeerId.valueOf(header.getRequestorId()),
                receiverOf(header),
                request.getLeaderTerm(),
                commitIndex,
                nextIndex,
                result,
                header.getCallId(),
                heartbeat || result != AppendResult.SUCCESS ? RaftLog.INVALID_LOG_INDEX : nextIndex - 1,
                heartbeat);
    }

    public static RequestVoteRequestProto voteRequest(
            RaftGroupMemberId candidate, RaftPeerId voter, long term, TermIndex lastEntry) {
        return ServerProtoUtils.toRequestVoteRequestProto(candidate, voter, term, lastEntry, false);
    }

    /** The response of a member, whose {@code VoteGuard} omits the last entry that Ratis adds. */
    public static RequestVoteReplyProto voteReply(
            RequestVoteRequestProto request, boolean granted, long term, boolean shouldShutdown) {
        RaftRpcRequestProto header = request.getServerRequest();
        return ServerProtoUtils.toRequestVoteReplyProto(
                        RaftPeerId.valueOf(header.getRequestorId()),
                        receiverOf(header),
                        granted,
                        term,
                        shouldShutdown,
                        null,
                        header.getCallId())
                .toBuilder()
                .clearLastEntry()
                .build();
    }

    private static RaftGroupMemberId receiverOf(RaftRpcRequestProto header) {
        return RaftGroupMemberId.valueOf(
                RaftPeerId.valueOf(header.getReplyId()), ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }
}
