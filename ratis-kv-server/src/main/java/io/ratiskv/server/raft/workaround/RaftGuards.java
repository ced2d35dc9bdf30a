package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.raft.disk.ConfigurationFile;
import io.ratiskv.server.raft.disk.KeptTables;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.MemoizedCheckedSupplier;

/**
 * Passes each request of another member to Ratis through its guard: {@link ApplyBacklog}, {@link CommitGuard},
 * {@link AppendGuard}, {@link VoteGuard} or {@link SnapshotGuard}. {@link PeerRequests} calls it for both transports.
 *
 * <p>Thread: as {@link PeerRequests.Handler} states.
 */
public final class RaftGuards implements PeerRequests.Handler {
    /** The transport is created before the server's only division, and started after it. */
    private final MemoizedCheckedSupplier<Guards, IOException> guards;

    private record Guards(
            StopGate gate,
            ApplyBacklog backlog,
            CommitGuard commits,
            AppendGuard appends,
            LeaderContact leader,
            VoteGuard votes,
            SnapshotGuard snapshots) {}

    public RaftGuards(
            RaftServer server,
            Function<RaftServer.Division, ConfigurationFile> configurationOf,
            Function<RaftServer.Division, KeptTables> keptTablesOf,
            Function<RaftServer.Division, CommitGuard> commitGuardOf,
            Function<RaftServer.Division, StopGate> gateOf) {
        this.guards = MemoizedCheckedSupplier.valueOf(() -> {
            RaftServer.Division division =
                    server.getDivision(server.getGroupIds().iterator().next());
            CommitGuard commits = commitGuardOf.apply(division);
            AppendGuard appends = new AppendGuard(division);
            LeaderContact leader = ((ElectionFence.Owner) division.getStateMachine()).leaderContact();
            return new Guards(
                    gateOf.apply(division),
                    new ApplyBacklog(division),
                    commits,
                    appends,
                    leader,
                    new VoteGuard(division, leader),
                    new SnapshotGuard(
                            division, configurationOf.apply(division), keptTablesOf.apply(division), commits, appends));
        });
    }

    @Override
    public void admit(AppendEntriesRequestProto request) throws IOException {
        guards.get().backlog().admit(request);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        Guards all = guards.get();
        return all.gate().pass(() -> {
            all.commits().check(request);
            all.leader().announced(request);
            return all.leader()
                    .handle(request.getLeaderTerm(), () -> all.appends().append(request));
        });
    }

    @Override
    public Optional<RequestVoteReplyProto> refuseWithoutWaiting(RequestVoteRequestProto request) throws IOException {
        return guards.get().votes().refuseRival(request);
    }

    @Override
    public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        guards.get().snapshots().requireKnownLastEntry();
        return guards.get().votes().vote(request);
    }

    @Override
    public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request, Future<?> earlierAppends)
            throws IOException {
        Guards all = guards.get();
        return all.gate()
                .pass(() -> all.leader()
                        .handle(request.getLeaderTerm(), () -> all.snapshots().install(request, earlierAppends)));
    }
}
