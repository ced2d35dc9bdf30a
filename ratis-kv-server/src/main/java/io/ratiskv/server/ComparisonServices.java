package io.ratiskv.server;

import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.compare.ComparedMember;
import io.ratiskv.server.compare.MemberComparison;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.http.Check;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.raft.LeadershipTransfer;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.runtime.PeriodicTask;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Connects the continuous comparison to the member, and starts its threads. */
final class ComparisonServices {
    private ComparisonServices() {}

    static MemberComparison start(CoreServices on) {
        ExecutorService rowReader = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                Threads.named("compare-rows"),
                new ThreadPoolExecutor.DiscardOldestPolicy());
        on.stops().push(rowReader::shutdownNow);
        Live live = new Live(on.member(), on.preGroup().peers());
        MemberComparison comparison = new MemberComparison(on.config().compare(), live, rowReader, System::nanoTime);
        on.member().withholdsSnapshotsIf(comparison::objectionToSnapshot);
        on.preGroup().monitoring().sources().comparison.set(comparison);

        ScheduledExecutorService rounds = Executors.newSingleThreadScheduledExecutor(Threads.named("compare"));
        on.stops().push(rounds::shutdownNow);
        PeriodicTask.every(
                rounds, MemberComparison.ROUND_INTERVAL.toMillis(), "compare the members", comparison::round);
        return comparison;
    }

    /** A restart does not repair a difference, so a member that differs is not ready, but stays live. */
    static Check readiness(MemberComparison comparison) {
        boolean unfit = comparison.isUnfitToServe();
        return Check.of("comparison", !unfit, unfit ? "this member differs from the majority" : "no objection");
    }

    private record Live(RatisMember member, MemberConnections peers) implements ComparedMember {
        @Override
        public Leadership leadership() {
            return member.leadership();
        }

        @Override
        public ReplicatedState state() {
            return member.state().get();
        }

        @Override
        public long termInLog(long index) {
            return member.termInLog(index);
        }

        @Override
        public CompletableFuture<HashResponse> ask(Peer peer, ComparisonRequest request) {
            return peers.compare(peer, request);
        }

        @Override
        public CompletableFuture<Void> transferLeadership(String to) {
            return member.group().transferLeadership(MemberId.parse(to), LeadershipTransfer.ATTEMPT);
        }
    }
}
